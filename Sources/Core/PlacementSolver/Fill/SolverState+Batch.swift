import SchedulingModel

extension SolverState {
    /// Makes a fill plan for these pending pods, if that starts more of them than placing them one by one. Otherwise there
    /// is no plan, because a fill plan spares no empty node.
    ///
    /// - Parameter pods: In the order in which they will be placed.
    package mutating func planBatch(of pods: [Int]) {
        self.forgetFillPlan()
        let plain: [Int] = pods.filter { pod in
            let shape: Int = self.shape(of: pod)
            return !self.classes.rules[shape].hasPreferences && !self.classes.rules[shape].isCoupledAcrossNodes
        }
        guard plain.count > 1 else { return }
        let oneByOne: BatchTrial = self.tryBatch(plain)
        guard oneByOne.refused.contains(where: { self.bestNode(for: $0) != nil }) else { return }
        var pending: DemandMix = DemandMix()
        for pod in pods { self.observe(pod, in: &pending) }
        self.planFill(pending: pending, expecting: DemandMix())
        if self.hasFillPlan, self.tryBatch(plain).served <= oneByOne.served { self.forgetFillPlan() }
    }

    private struct BatchTrial {
        let served: (thousandths: Double, podCount: Int)
        /// One pod of each shape that found no node.
        let refused: [Int]
    }

    private mutating func tryBatch(_ pods: [Int]) -> BatchTrial {
        let start: Checkpoint = self.checkpoint
        defer { self.rollback(to: start) }
        for pod in self.hasFillPlan ? pods : [] {
            if let place = self.keptNode(for: pod) { self.assume(pod, place) }
        }
        var refusedByShape: [Int: Int] = [:]
        for pod in pods where self.node(of: pod) == nil && refusedByShape[self.shape(of: pod)] == nil {
            if let place = self.bestNode(for: pod) {
                self.assume(pod, place)
            } else {
                refusedByShape[self.shape(of: pod)] = pod
            }
        }
        let placed: [Int] = pods.filter { self.node(of: $0) != nil }
        let devices: Double = self.servedDevices(of: placed, provesBound: false) { _ in true }.served
        return BatchTrial(served: ((1000 * devices).rounded(), placed.count), refused: refusedByShape.values.sorted())
    }
}
