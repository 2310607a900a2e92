import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Checks pods that are moved to save money: gangs move as a whole, annotations and budgets are respected, and every
/// pod fits elsewhere.
extension Auditor {
    /// One of the staying members that a move of their gang leaves behind. A member that exits during the notice gets a
    /// successor at once, on another node. That one need not move.
    func leftBehind(_ staying: [ObservedPod], by moved: [ObservedPod], of replica: SimulatedReplica) -> PodKey? {
        let peers: [ObservedPod] = moved.filter { $0.state.group == staying.first?.state.group }
        guard let noticed = peers.compactMap({ self.notices[$0.uid]?.atMillis }).min() else {
            return staying.map(\.state.key).min()
        }
        // Members that got their notice later follow at its end. Until then they must be enough to run.
        if staying.allSatisfy({ (self.notices[$0.uid]?.atMillis ?? .min) > noticed }),
            let gang = staying.first?.state.group.flatMap({ replica.view.groups[$0] }), staying.count >= gang.minMember
        {
            return nil
        }
        let exitCount: Int = self.notices.count { uid, notice in
            notice.pod.group == peers[0].state.group && notice.atMillis >= noticed - Self.noticeSpreadMillis
                && replica.view.pods[notice.pod.key].map { $0.uid != uid || $0.state.isTerminating } ?? true
        }
        let successors: [PodKey] = staying.map(\.state).filter { member in
            let isNewer: Bool = self.placedMillis[member.key] ?? .min > noticed
            return isNewer && !peers.contains { $0.state.node == member.node }
        }.map(\.key).sorted()
        return Set(staying.map(\.state.key)).subtracting(successors.prefix(exitCount)).min()
    }

    /// How far apart the notices of one move may take effect.
    private static let noticeSpreadMillis: Int64 = 60_000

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
                    && !keys.contains($0.state.key)
            }
            if let key = self.leftBehind(left, by: pods, of: replica) {
                self.report("gang \(group) is moved without \(key) at \(now)")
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
