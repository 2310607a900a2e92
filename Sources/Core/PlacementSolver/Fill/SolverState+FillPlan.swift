import SchedulingModel

extension SolverState {
    /// Plans places for pending pods, and for enough further pods in the proportions of `mix` to fill the remaining
    /// free capacity.
    ///
    /// From then on `bestNode` tries these places first. There is no plan if no devices are requested or free.
    ///
    /// - Complexity: Limited by `FillConfiguration`. Tens of milliseconds on a cluster with a thousand different nodes.
    public mutating func planFill(pending: DemandMix = DemandMix(), expecting mix: DemandMix) {
        let configuration = pending.devicePodCount > 0 ? FillConfiguration.thorough : FillConfiguration()
        self.planFill(pending: pending, expecting: mix, configuration)
    }

    mutating func planFill(pending: DemandMix, expecting mix: DemandMix, _ configuration: FillConfiguration) {
        let previous = self.fillPlan
        self.fillPlan = .none
        var assembly = FillAssembly(self, pending: pending, expecting: mix, configuration)
        self.fillPlanCount += 1
        guard let plan = assembly?.plan(number: self.fillPlanCount, after: previous) else { return }
        self.fillPlan = plan
        for shape in plan.problem.shapes { self.rememberSubstitutes(ofShape: shape.shape) }
    }

    /// Removes the plan. `bestNode` then packs one pod at a time.
    public mutating func forgetFillPlan() {
        if self.hasFillPlan { self.fillPlan = .none }
    }

    /// Whether places are reserved for expected pods.
    public var hasFillPlan: Bool { !self.fillPlan.isNone }

    /// The total value of all planned places when the plan was made, in devices.
    @available(*, deprecated, message: "No decision depends on this value.")
    public var plannedFill: Double { self.fillPlan.plannedValue }

    /// The number of pods that the plan expects until no free devices are left.
    public var expectedPods: Double { self.fillPlan.expectedPods }

    /// Records which planned shapes have places that this shape could use.
    mutating func rememberSubstitutes(ofShape shape: Int) {
        let problem = self.fillPlan.problem
        guard let device = FillProblemBuilder.device(of: shape, in: self, partRow: problem.partRow) else { return }
        let requests = self.classes.shapes[shape].requests
        let profile = FillPlan.Profile(
            device: device, value: self.partValue(of: shape, device),
            needs: problem.resourceRows.map { row in requests.first { $0.row == row }?.amount ?? 0 },
            isAllowed: problem.classes.map { self.classes.shapes[shape].allowedNodes.contains($0.example) })
        self.fillPlan.rememberSubstitutes(ofShape: shape, profile)
    }

    private func partValue(of shape: Int, _ device: FillShape.Device) -> Double {
        device == .part ? FillProblemBuilder.deviceValue(of: shape, in: self, unitValues: [], roundsDown: false) : 0
    }
}
