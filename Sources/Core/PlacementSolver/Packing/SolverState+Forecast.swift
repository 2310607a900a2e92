import SchedulingModel

/// Keeps `mix` and `forecast` up to date. Decisions change neither, so a trial pays nothing for them.
extension SolverState {
    /// The fewest pending pods that count in the forecast.
    private static let leastBatchCount = 12

    /// Adds a bound pod to the mix, or removes it if `sign` is -1.
    @inline(__always)
    mutating func countInMix(_ kind: BoundPodClasses.Kind, on node: Int, sign: Double) {
        guard let pool = self.occupancy.devices.pool(on: node, row: Int(kind.poolRow)) else { return }
        self.mix.count(kind.traits, kind.device, in: pool, of: self.occupancy.devices, sign: sign)
    }

    /// Adds a pod that is pending in the snapshot, as if it ran on the node.
    func count(shape: Int, on node: Int, in mix: inout PodMix) {
        let rule: ShapeRule = self.classes.rules[shape]
        guard let pool = self.occupancy.devices.pool(on: node, row: Int(rule.poolRow)) else { return }
        mix.count(rule.traits, rule.device, in: pool, of: self.occupancy.devices, sign: 1)
    }

    /// Lets a batch of pending single pods count in the forecast, until `forgetShapes`. A few pods do not count, so that
    /// they get the same nodes from the extender, which sees one pod at a time.
    package mutating func forecastBatch() {
        let pods: [Int] = self.singleDemand()
        guard pods.count >= Self.leastBatchCount else { return }
        var mix: PodMix = self.mix
        var nodeByShape: [Int: Int?] = [:]
        for pod in pods {
            let shape: Int = self.shape(of: pod)
            guard self.classes.rules[shape].poolRow >= 0 else { continue }
            let node: Int? =
                nodeByShape[shape]
                ?? NodeSearch(pod: pod, shape: shape).fullestNode(in: self.classes.shapes[shape].allowedNodes, self)?
                .node
            nodeByShape[shape] = .some(node)
            // A pod that fits nowhere may be a mistake, and says nothing about the use of free capacity.
            if let node { self.count(shape: shape, on: node, in: &mix) }
        }
        self.forecast = DemandForecast(mix, self.occupancy.devices)
    }

    /// Computes the forecast from the bound pods, unless there is one.
    @inline(__always)
    mutating func prepareForecast() {
        if self.forecast == nil { self.forecast = DemandForecast(self.mix, self.occupancy.devices) }
    }
}
