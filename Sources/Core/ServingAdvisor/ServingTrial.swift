import SchedulingModel

/// Simulates every way to run the service, for one traffic recording and one workload.
struct ServingTrial {
    let traffic: Traffic
    let workload: Workload
    let load: Load
    let pools: [NodePool]
    /// How many replicas fit on a node of each offering.
    let packings: [ReplicaPacking]
    let seed: UInt64
    let sampleLimit: Int
    /// The load as a multiple of the recorded traffic.
    var factor = 1.0
    /// Whether results include a history for charts.
    var keepsHistory = false
    /// Empty if all clouds are equally welcome.
    var preferredClouds: Set<ServingCloud> = []
    /// The monthly cost of the cheapest option so far that meets the latency target. Kubernetes options that cost more
    /// cannot be recommended, so their latency need not be simulated.
    var dollarsToBeat = Double.infinity

    func options() -> [ServingOption] {
        let serverless = self.serverlessOptions()
        return self.kubernetesOptions() + serverless + [self.bothTogether(besides: serverless)]
    }

    /// A faster form of `options()`. It may skip the latency simulation of an option if a cheaper option already meets
    /// the latency target.
    func contenders() -> [ServingOption] {
        var options = self.serverlessOptions()
        options.append(self.bothTogether(besides: options))
        var trial = self
        for terms in [CapacityType.spot, .onDemand] {
            let rivals = options.filter { self.isQuick($0) && !$0.isInOtherCloud }
            trial.dollarsToBeat = rivals.compactMap(\.figures?.dollarsPerMonth).min() ?? .infinity
            options = trial.kubernetesOptions(on: [terms]) + options
        }
        return options
    }

    /// The number of models. Each gets an equal share of the traffic and has its own replicas.
    var modelCount: Int { Int(self.workload[.models]) }

    /// The load for one of the models.
    func ofOneModel(_ load: Load) -> Load {
        self.modelCount == 1
            ? load : load.scaled(by: [Double](repeating: 1 / Double(self.modelCount), count: load.work.count))
    }

    /// The requests for one model.
    func arrivals(_ load: Load, shares: [Double]? = nil) -> Arrivals {
        let shares = shares ?? [Double](repeating: self.factor, count: load.work.count)
        let models = Double(self.modelCount)
        return Arrivals(
            traffic: self.traffic, workload: self.workload,
            shares: models == 1 ? shares : shares.map { $0 / models },
            expectedCount: load.requestCount / models, seed: self.seed, limit: self.sampleLimit)
    }

    func perMillion(_ dollars: Double) -> Double {
        dollars / (self.load.requestCount * self.load.monthFactor) * 1e6
    }

    func history(instances: [Int], times copies: Int, cost: [Double]) -> ServingHistory? {
        self.keepsHistory ? ServingHistory(instances: instances.map { Double($0 * copies) }, cost: cost) : nil
    }

    func isQuick(_ option: ServingOption) -> Bool { option.meetsLatency(of: self.workload) }

    /// Bisects for the smallest count above `slow` whose option meets the latency target, to within 3 %, and returns
    /// that option. If even the largest count misses the target, returns the option for that count.
    func smallestQuick(above slow: Int, upTo most: Int, _ option: (Int) -> ServingOption) -> ServingOption {
        var (slow, quick) = (slow, max(most, slow + 1))
        var best = option(quick)
        while self.isQuick(best), quick - slow > max(1, quick / 32) {
            let count = (slow + quick) / 2
            let next = option(count)
            if self.isQuick(next) { (quick, best) = (count, next) } else { slow = count }
        }
        return best
    }
}
