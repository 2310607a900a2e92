import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Checks pods that are moved to save money: gangs move as a whole, annotations and budgets are respected, and every
/// pod fits elsewhere.
extension Auditor {
    mutating func checkMoves(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        self.checkReplacements(actions, of: replica, atMillis: now)
        var moved: [NodeName: [ObservedPod]] = [:]
        for action in actions {
            guard case .evict(let target, .consolidated(let node)) = action.kind,
                let pod = replica.view.pods[target.key], pod.uid == target.uid
            else { continue }
            moved[node, default: []].append(pod)
        }
        guard let (node, pods) = moved.first else { return }
        // Skip retries, which repeat the eviction of a single pod. The first attempt was already checked.
        let news = pods.filter { !replica.hasEvicted($0.uid) }
        guard news.count == pods.count else { return }
        self.emptiedCount += 1
        if moved.count > 1 { self.report("\(moved.keys.sorted()) are emptied at once at \(now)") }
        if let pod = pods.first(where: { $0.state.refusesDisruption }) {
            self.report("\(pod.state.key) is moved against its mark at \(now)")
        }
        let keys = Set(pods.map(\.state.key))
        for group in Set(pods.compactMap(\.state.group)).sorted() {
            let left = replica.view.pods.values.filter {
                $0.state.group == group && $0.state.node != nil && !$0.state.isTerminating
                    && !keys.contains($0.state.key)
            }
            if let pod = left.min(by: { $0.state.key < $1.state.key }) {
                self.report("gang \(group) is moved without \(pod.state.key) at \(now)")
            }
        }
        for budget in replica.view.budgets
        where pods.count(where: { budget.covers($0.state) }) > budget.disruptionsAllowed {
            self.report("the budget \(budget.name) does not allow what is moved off \(node) at \(now)")
        }
        // The other autoscaler buys for ordinary pods without devices.
        let isPlain = pods.allSatisfy { $0.mechanism == .scheduler && !$0.state.usesDevices }
        if isPlain, replica.view.pools.allSatisfy(\.isBesideAutoscaler) { return }
        self.checkRoom(for: keys, besides: node, of: replica, atMillis: now)
    }

    /// Checks that all moved pods fit on the other nodes, assuming that no other pod is added or removed.
    private mutating func checkRoom(
        for moved: Set<PodKey>, besides node: NodeName, of replica: SimulatedReplica, atMillis now: Int64
    ) {
        guard let published = replica.loop.published else { return }
        let places = Dictionary(published.plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        let pods = published.snapshot.pods.compactMap { state -> PodState? in
            var pod = state
            if let place = places[pod.key] { pod.schedulingPhase = .bound(place) }
            if moved.contains(pod.key) {
                pod.schedulingPhase = .pending
            } else if pod.node == nil || pod.node == node {
                return nil
            }
            return pod
        }
        let snapshot = ClusterSnapshot(
            nodes: published.snapshot.nodes.filter { $0.name != node }, pods: pods, groups: published.snapshot.groups,
            topology: published.snapshot.topology)
        guard let plan = try? Planner().plan(snapshot) else { return }
        if let pod = plan.pending.first { self.report("\(pod.pod) is moved off \(node) and has no place at \(now)") }
    }
}
