extension ServingAdvisor {
    /// The nearest traffic rates above and below the current one at which the recommendation switches between
    /// Kubernetes, serverless and both, to within 2 %.
    ///
    /// Costs rise in steps of whole nodes, so the recommendation may switch several times. The search starts with small
    /// changes of the rate, so that it finds the nearest switch.
    func turningPoints(from start: ServingOption, _ packings: [ReplicaPacking]) -> [TurningPoint] {
        var advisor = self
        // For traffic of several weeks, one average week is enough.
        if self.traffic.durationSeconds >= 2 * Traffic.weekSeconds { advisor.traffic = self.traffic.averageWeek }
        advisor.traffic = advisor.traffic.withoutRandomNoise
        let mean = self.traffic.requestCount / Double(self.traffic.durationSeconds)
        return advisor.turningPoints(from: start, requestsPerSecond: mean, packings)
    }

    private func turningPoints(
        from start: ServingOption, requestsPerSecond mean: Double, _ packings: [ReplicaPacking]
    ) -> [TurningPoint] {
        let load = Load(self.traffic, self.workload)
        /// The option recommended at this multiple of the traffic; nil if it is of the same kind as `start`. A change
        /// found with a small sample is confirmed with a full sample.
        func change(at factor: Double) -> ServingOption? {
            var winner: ServingOption?
            for limit in [self.rateSampleLimit, self.sampleLimit] {
                winner = self.winner(load, packings, times: factor, sampleLimit: limit)
                if winner?.kind.isLike(start.kind) ?? true { return nil }
            }
            return winner
        }
        return [1, -1].compactMap { direction in
            var (near, far) = (1.0, 1.0)
            var winner: ServingOption?
            for stride in Self.strides where winner == nil {
                near = far
                far *= direction > 0 ? stride : 1 / stride
                winner = change(at: far)
            }
            guard var found = winner else { return nil }
            while max(near, far) / min(near, far) > 1.02 {
                let middle = (near * far).squareRoot()
                if let other = change(at: middle) {
                    (far, found) = (middle, other)
                } else {
                    near = middle
                }
            }
            return TurningPoint(requestsPerSecond: mean * far, isAbove: direction > 0, option: found.name)
        }
    }

    private static let strides = [1.1, 1.15, 1.2, 1.3, 1.5, 2, 2, 4, 4, 8]

    private func winner(
        _ load: Load, _ packings: [ReplicaPacking], times factor: Double, sampleLimit: Int
    ) -> ServingOption? {
        let load = load.scaled(by: [Double](repeating: factor, count: load.work.count))
        // With several models, how many of them share a GPU depends on the load.
        let packings =
            self.workload[.models] > 1 ? ReplicaPacking.all(for: self.workload, load, in: self.pools) : packings
        let trial = ServingTrial(
            traffic: self.traffic, workload: self.workload, load: load, pools: self.pools, packings: packings,
            seed: self.seed, sampleLimit: sampleLimit, factor: factor, preferredClouds: self.preferredClouds)
        let options = trial.contenders()
        return self.choice(among: options, self.workload).map { options[$0.index] }
    }
}

extension ServingOption.Kind {
    /// Whether both are the same kind of option. Kubernetes on spot and on demand count as one kind.
    fileprivate func isLike(_ other: Self) -> Bool {
        if case (.kubernetes, .kubernetes) = (self, other) { true } else { self == other }
    }
}
