import PlacementSolver
import SchedulingModel

extension PlanningCycle {
    /// The maximum number of bound pods from which the future demand is estimated. If there are more, an even sample is
    /// used.
    private static let evidenceLimit = 16_384

    /// Computes the fill plan: a packing of the free capacity with the pending single pods and with expected future
    /// pods. The future pods are estimated from the pods in the cluster.
    ///
    /// If too few pods request devices for an estimate, pods are packed by free capacity alone.
    mutating func planFill() {
        self.fillPlanIsDue = false
        var pending = DemandMix()
        var mix = DemandMix()
        let bound = self.snapshot.pods.indices.filter { self.isEvidence($0) }
        let stride = max(1, bound.count / Self.evidenceLimit)
        for position in Swift.stride(from: 0, to: bound.count, by: stride) {
            self.state.observe(bound[position], in: &mix)
        }
        for pod in self.snapshot.pods.indices
        where self.snapshot.pods[pod].schedulingPhase == .pending && self.state.node(of: pod) == nil {
            self.state.observe(pod, in: &mix)
            // Members of gangs that did not fit are left out: they cannot be placed until the cluster changes.
            if self.state.groups.topGroupByPod[pod] < 0 { self.state.observe(pod, in: &pending) }
        }
        guard mix.devicePodCount >= DemandMix.leastEvidence else { return }
        self.state.planFill(pending: pending, expecting: mix)
    }

    /// Whether the pod is bound and competes for nodes with devices. Only such pods help to estimate the future demand
    /// on these nodes.
    private func isEvidence(_ pod: Int) -> Bool {
        let state = self.snapshot.pods[pod]
        guard !state.isDaemonOrStaticPod, let node = self.state.node(of: pod) else { return false }
        return !state.deviceRequests.isEmpty || !self.snapshot.nodes[node].devicePools.isEmpty
    }
}
