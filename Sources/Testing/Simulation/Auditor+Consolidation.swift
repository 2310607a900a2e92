import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Checks pods that are moved to save money: gangs move as a whole, annotations and budgets are respected, and every
/// pod fits elsewhere.
extension Auditor {
    /// Whether the member came after the others' notice. A member that exits during it gets its new node at once.
    func wasPlaced(_ member: ObservedPod, duringNoticeOf moved: [ObservedPod]) -> Bool {
        let notices: [Int64] = moved.filter { $0.state.group == member.state.group }.compactMap {
            self.noticedMillis[$0.uid]
        }
        guard let noticed = notices.min(), let placed = self.placedMillis[member.state.key] else { return false }
        return placed > noticed
    }

    mutating func checkMoves(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        self.checkReplacements(actions, of: replica, atMillis: now)
        var moved: [NodeName: [ObservedPod]] = [:]
        for action in actions {
            guard case .evict(let target, .consolidated(let node)) = action.kind,
                let pod = replica.view.pods[target.key], pod.uid == target.uid
            else { continue }
            moved[node, default: []].append(pod)
        }
        // Skip retries, which repeat the eviction of a single pod. The first attempt was already checked.
        moved = moved.filter { $0.value.allSatisfy { !replica.hasEvicted($0.uid) } }
        guard !moved.isEmpty else { return }
        let nodes: [NodeName] = moved.keys.sorted()
        let pods: [ObservedPod] = nodes.flatMap { moved[$0] ?? [] }
        self.emptiedCount += nodes.count
        if nodes.count > Self.emptyingLimit(of: replica) { self.report("\(nodes) are emptied at once at \(now)") }
        if let pod = pods.first(where: { $0.state.stopCost.kind == .repeats }) {
            self.report("\(pod.state.key) repeats its work to save money at \(now)")
        }
        if let pod = pods.first(where: { $0.state.refusesDisruption }) {
            self.report("\(pod.state.key) is moved against its mark at \(now)")
        }
        let keys = Set(pods.map(\.state.key))
        for group in Set(pods.compactMap(\.state.group)).sorted() {
            let left = replica.view.pods.values.filter {
                $0.state.group == group && $0.state.node != nil && !$0.state.isTerminating
                    && !keys.contains($0.state.key) && !self.wasPlaced($0, duringNoticeOf: pods)
            }
            if let pod = left.min(by: { $0.state.key < $1.state.key }) {
                self.report("gang \(group) is moved without \(pod.state.key) at \(now)")
            }
        }
        for budget in replica.view.budgets
        where pods.count(where: { budget.covers($0.state) }) > budget.disruptionsAllowed {
            self.report("the budget \(budget.name) does not allow what is moved off \(nodes) at \(now)")
        }
        // The other autoscaler buys for ordinary pods without devices.
        let isPlain = pods.allSatisfy { $0.mechanism == .scheduler && !$0.state.usesDevices }
        if isPlain, replica.view.pools.allSatisfy(\.isBesideAutoscaler) { return }
        self.checkRoom(for: keys, besides: nodes, of: replica, atMillis: now)
    }

    /// The pool's budget, or else a tenth of its machines.
    private static func emptyingLimit(of replica: SimulatedReplica) -> Int {
        guard let pool = replica.view.pools.first else { return 1 }
        return pool.mostDisruptions(for: .underutilized) ?? (pool.maxNodes + 9) / 10
    }

    /// Checks that all moved pods fit on the other nodes, assuming that no other pod is added or removed.
    private mutating func checkRoom(
        for moved: Set<PodKey>, besides nodes: [NodeName], of replica: SimulatedReplica, atMillis now: Int64
    ) {
        guard let published = replica.loop.published else { return }
        let places = Dictionary(published.plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        let pods = published.snapshot.pods.compactMap { state -> PodState? in
            var pod = state
            if let place = places[pod.key] { pod.schedulingPhase = .bound(place) }
            if moved.contains(pod.key) {
                pod.schedulingPhase = .pending
            } else if pod.node.map(nodes.contains) ?? true {
                return nil
            }
            return pod
        }
        let snapshot = ClusterSnapshot(
            nodes: published.snapshot.nodes.filter { !nodes.contains($0.name) }, pods: pods,
            groups: published.snapshot.groups, topology: published.snapshot.topology)
        guard let plan = try? Planner().plan(snapshot) else { return }
        if let pod = plan.pending.first { self.report("\(pod.pod) is moved off \(nodes) and has no place at \(now)") }
    }
}
