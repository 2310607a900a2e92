import PlacementSolver
import SchedulingModel

extension PlanningCycle {
    /// Computes the fill plan: a packing of the free capacity with the pending single pods and with expected future
    /// pods. The future pods are estimated from the pods in the cluster.
    ///
    /// If too few pods request devices for an estimate, pods are packed by free capacity alone.
    mutating func planFill() {
        self.fillPlanIsDue = false
        guard self.configuration.computesFillPlans else { return }
        var pending = DemandMix()
        var mix = self.state.mixOfBoundPods()
        for pod in self.state.demand() {
            self.state.observe(pod, in: &mix)
            // Members of gangs that did not fit are left out: they cannot be placed until the cluster changes.
            guard self.state.groups.topGroupByPod[pod] < 0, !self.passedPods.contains(pod) else { continue }
            self.state.observe(pod, in: &pending)
        }
        guard mix.devicePodCount >= DemandMix.leastEvidence else { return }
        self.state.planFill(pending: pending, expecting: mix)
    }
}

extension SolverState {
    /// The maximum number of bound pods from which the future demand is estimated. If there are more, an even sample is
    /// used.
    private static let evidenceLimit = 16_384

    /// The shapes of the bound and assumed pods that compete for nodes with devices.
    mutating func mixOfBoundPods() -> DemandMix {
        var mix = DemandMix()
        let bound = self.snapshot.pods.indices.filter { pod in
            self.node(of: pod).map { self.snapshot.pods[pod].competesForDevices(on: self.snapshot.nodes[$0]) } ?? false
        }
        for position in stride(from: 0, to: bound.count, by: max(1, bound.count / Self.evidenceLimit)) {
            self.observe(bound[position], in: &mix)
        }
        return mix
    }
}

extension PodState {
    /// Whether the pod helps to estimate the future demand on nodes with devices.
    func competesForDevices(on node: @autoclosure () -> NodeState) -> Bool {
        !self.isDaemonOrStaticPod && (!self.deviceRequests.isEmpty || !node().devicePools.isEmpty)
    }
}
