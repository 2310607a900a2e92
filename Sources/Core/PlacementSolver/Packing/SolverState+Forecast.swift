import SchedulingModel

/// Keeps `mix` and `forecast` up to date. Decisions change neither, so a trial pays nothing for them.
extension SolverState {
    /// Adds a bound pod to the mix, or removes it if `sign` is -1.
    @inline(__always)
    mutating func countInMix(_ kind: BoundPodClasses.Kind, on node: Int, sign: Double) {
        guard let pool = self.occupancy.devices.pool(on: node, row: Int(kind.poolRow)) else { return }
        self.mix.count(kind.traits, kind.device, in: pool, of: self.occupancy.devices, sign: sign)
    }

    /// Adds a pod that is pending in the snapshot. Unless it is assumed, it counts on the first node that suits it.
    mutating func count(pending pod: Int, in mix: inout PodMix) {
        let shape: Int = self.shape(of: pod)
        let rule: ShapeRule = self.classes.rules[shape]
        guard let node = self.node(of: pod) ?? self.classes.shapes[shape].allowedNodes.first,
            let pool = self.occupancy.devices.pool(on: node, row: Int(rule.poolRow))
        else { return }
        mix.count(rule.traits, rule.device, in: pool, of: self.occupancy.devices, sign: 1)
    }

    /// Lets a batch of pending single pods count in the forecast, until `forgetShapes`. A few pods do not count, so that
    /// they get the same nodes from the extender, which sees one pod at a time.
    package mutating func forecastBatch() {
        let pods: [Int] = self.demand().filter { self.groups.topGroupByPod[$0] < 0 }
        guard pods.count >= DemandMix.leastEvidence else { return }
        var mix: PodMix = self.mix
        for pod in pods { self.count(pending: pod, in: &mix) }
        self.forecast = DemandForecast(mix, self.occupancy.devices)
    }

    /// Computes the forecast from the bound pods, unless there is one.
    @inline(__always)
    mutating func prepareForecast() {
        if self.forecast == nil { self.forecast = DemandForecast(self.mix, self.occupancy.devices) }
    }
}
