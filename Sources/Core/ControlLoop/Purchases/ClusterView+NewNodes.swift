import SchedulingModel

extension ClusterView {
    /// The waiting single pods that go first on each of these nodes, because it was bought for them and is still empty.
    ///
    /// Small pods would otherwise take a large machine that joins before theirs. Theirs would stay unused, and a second large one
    /// would be bought.
    func podsAwaiting(_ nodes: Set<NodeName>) -> [PodKey: NodeName] {
        var places: [PodKey: NodeName] = [:]
        for node in nodes.sorted().compactMap({ self.nodes[$0] }) where !node.isClosed {
            guard let launch = self.claim(of: node).flatMap({ self.launches[$0.token] }),
                self.workPods(on: node.name).isEmpty
            else { continue }
            let free: FreeCapacity = FreeCapacity(on: node, beside: [])
            for keys in launch.plannedPods {
                let waiting: [ObservedPod] = keys.compactMap { places[$0] == nil ? self.pods[$0] : nil }.filter { pod in
                    self.place(of: pod) == nil && pod.state.group == nil && free.fits(pod.state)
                        && pod.state.constraints.untoleratedTaint(of: node) == nil
                }
                for pod in waiting { places[pod.state.key] = node.name }
                if !waiting.isEmpty { break }
            }
        }
        return places
    }
}
