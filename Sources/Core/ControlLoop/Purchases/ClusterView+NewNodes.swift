import SchedulingModel

extension ClusterView {
    /// The waiting single pods that go first on each of these nodes, because it was bought for them and is still empty.
    ///
    /// Small pods would otherwise take a large machine that joins before theirs. Theirs would stay unused, and a second large one
    /// would be bought.
    func podsAwaiting(_ nodes: Set<NodeName>) -> [PodKey: NodeName] {
        var places: [PodKey: NodeName] = [:]
        let empty: [NodeState] = nodes.sorted().compactMap { self.nodes[$0] }.filter {
            !$0.isClosed && self.workPods(on: $0.name).isEmpty
        }
        for case (let token?, let nodes) in Dictionary(grouping: empty, by: { self.claim(of: $0)?.token }) {
            let lots: [[PodState]] = (self.launches[token]?.plannedPods ?? []).map { keys in
                keys.compactMap { self.pods[$0] }.filter { self.place(of: $0) == nil && $0.state.group == nil }.map(
                    \.state)
            }
            for (node, lot) in zip(nodes, lots.sorted { $0.count > $1.count }) {
                let free: FreeCapacity = FreeCapacity(on: node, beside: self.pods(on: node.name))
                for pod in lot
                where free.fits(pod) && pod.constraints.selects(node)
                    && pod.constraints.untoleratedTaint(of: node) == nil
                {
                    // A pod may be in two launches.
                    places[pod.key] = min(node.name, places[pod.key] ?? node.name)
                }
            }
        }
        return places
    }
}
