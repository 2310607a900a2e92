import ClusterImport
import ControlLoop
import SchedulingModel

extension ClusterSnapshot {
    /// The snapshot without the pods that StatefulSets would not create, because an earlier pod stays pending in the plan.
    /// Nil if it has none of them.
    ///
    /// - Parameter notices: Gets a notice for each StatefulSet that loses pods.
    func withoutPods(
        behindPendingOnesOf sets: [OrderedStatefulSet], in published: PublishedPlan, _ notices: inout [InputDoubt]
    ) -> ClusterSnapshot? {
        guard !sets.isEmpty else { return nil }
        let reserved = Set(published.plan.preemptions.flatMap(\.reservations).map(\.pod))
        let staying = Set(
            published.plan.pending.map(\.pod).filter {
                !reserved.contains($0) && published.newNodes[$0] == nil && published.startingNodes[$0] == nil
            })
        let blocked = sets.compactMap { $0.uncreatedPods(in: self, staying: staying) }
        guard !blocked.isEmpty else { return nil }
        notices += blocked.map(\.notice)
        let uncreated = Set(blocked.flatMap(\.pods))
        return ClusterSnapshot(
            nodes: self.nodes, pods: self.pods.filter { !uncreated.contains($0.key) }, groups: self.groups,
            topology: self.topology, budgets: self.budgets)
    }
}
