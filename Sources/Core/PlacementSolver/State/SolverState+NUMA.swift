import SchedulingModel

extension SolverState {
    /// Why the node's kubelet may refuse the pod beside the pods that are booked there. Nil if it has no NUMA policy.
    @inline(never)
    func numaConflict(of pod: Int, on node: Int) -> NUMAConflict? {
        guard let layout = self.snapshot.nodes[node].numa else { return nil }
        let pods = self.snapshot.pods
        return layout.conflict(of: pods[pod], beside: self.pods(on: node).filter { $0 != pod }.map { pods[$0] })
    }
}
