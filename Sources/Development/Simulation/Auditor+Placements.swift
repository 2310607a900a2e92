import ControlLoop
import SchedulingModel

/// Harm by placements: a gang that is released in part, and a node that is overcommitted.
extension Auditor {
    /// A gang member may first be released or bound only if at least `minMember` members are then bound or released.
    /// Members that their controller creates only after the leader has a node count too.
    mutating func checkReleases(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        var going: [PodKey: String] = replica.committed
        var gangs: Set<PodGroupKey> = []
        for action in actions {
            switch action.kind {
            case .release(let target, _), .bind(let target, _):
                guard going.updateValue(target.uid, forKey: target.key) != target.uid,
                    let pod = replica.view.pods[target.key], pod.pinnedNode == nil, let gang = pod.state.group
                else { continue }
                gangs.insert(gang)
            case .evict, .nominate, .read: break
            }
        }
        for gang in gangs.sorted().compactMap({ replica.view.groups[$0] }) {
            let placed: Int = replica.view.pods.values.count { pod in
                pod.state.group == gang.key && !pod.state.isTerminating
                    && (pod.state.node != nil || pod.pinnedNode != nil || going[pod.state.key] == pod.uid)
            }
            guard placed + replica.lateMembers.values.count(where: { $0.group == gang.key }) < gang.minMember else {
                continue
            }
            self.report("gang \(gang.key) is released with \(placed) of at least \(gang.minMember) members at \(now)")
        }
    }

    mutating func noteNode(_ node: NodeState, atMillis now: Int64) {
        self.allocatable[node.name, default: []].append((now, node.allocatable))
    }

    /// Checks that the pods Berth placed on a node fit the node's largest allocatable amounts of the last minute. Only
    /// resources that the new pod requests are checked. Other resources may be overcommitted by pods that were pinned
    /// to an earlier node with the same name. The simulated kube-scheduler binds every released pod that fits. So a pod
    /// that is still unbound after `leavingMillis` is stuck, and no longer counts. A single pod that does not fit is
    /// stuck after `pinMillis`, and so is any pod that is larger than the node, or whose selector no longer
    /// matches the node.
    ///
    /// - Parameter jumps: Those of the caller's clock. A jump forward stands for time that has passed.
    mutating func checkRoom(
        for newcomer: Assignment, _ store: SimulatedStore, jumps: [(atSeconds: Int64, seconds: Int64)] = [],
        atMillis now: Int64
    ) {
        self.placedMillis[newcomer.pod] = now
        guard now > self.forgiveUntilMillis, let requests = store.pods[newcomer.pod]?.state.requests else { return }
        let name = newcomer.node
        let times = ControlLoopConfiguration()
        let whole: ResourceAmounts = self.allocatable[name]?.last?.amounts ?? ResourceAmounts()
        var free: ResourceAmounts = whole
        for pod in store.pods.values where pod.state.node == name { free.subtract(pod.state.requests) }
        let ours = store.pods.values.filter { pod in
            let limit: ResourceAmounts = pod.state.group == nil ? free : whole
            let fits =
                pod.state.requests.entries.allSatisfy { $0.amount <= limit[$0.name] }
                && store.nodes[name].map(pod.state.constraints.selects) != false
            let heldSince = now - (fits ? times.leavingMillis : times.pinMillis)
            let placed: Int64 = self.placedMillis[pod.key] ?? now
            let skipped: Int64 = jumps.filter { $0.atSeconds > placed / 1000 }.reduce(0) { $0 + max(0, $1.seconds) }
            let isHeld = placed - 1000 * skipped > heldSince
            return pod.isPlacedByBerth && (pod.state.node ?? (isHeld ? pod.observed.pinnedNode : nil)) == name
        }
        let history = self.allocatable[name] ?? []
        let start = history.lastIndex { $0.atMillis < now - 60_000 } ?? 0
        var room = ResourceAmounts()
        for entry in history[min(start, history.count)...] { room.formMaximum(entry.amounts) }
        for pod in ours { room.subtract(pod.state.requests) }
        if let short = room.entries.first(where: { $0.amount < 0 && requests[$0.name] > 0 }) {
            let names = ours.map { "\($0.key)" }.sorted().joined(separator: ", ")
            self.report(
                "\(name) is over-committed by Berth: \(-short.amount) \(short.name) too few for \(names) at \(now)")
        }
    }
}
