public import SchedulingModel

/// Simulates recorded traffic on each way to run a service, and compares costs and latencies.
public struct ServingAdvisor: Sendable {
    var traffic: Traffic
    /// The caller's workload, with the traffic's average output tokens per request added. The workload's default values
    /// depend on that average.
    public let workload: Workload
    let pools: [NodePool]
    let seed: UInt64
    /// The maximum number of simulated requests per option. The three limits are for the main result, for each changed
    /// assumption, and for each changed traffic rate.
    var sampleLimit = 400_000
    var variationSampleLimit = 50_000
    var rateSampleLimit = 20_000
    /// Empty if all clouds are equally welcome.
    private(set) var preferredClouds: Set<ServingCloud> = []

    /// - Parameter pools: The nodes that can be bought, with prices and boot times.
    public init(traffic: Traffic, workload: Workload, pools: [NodePool], seed: UInt64 = 1) {
        self.traffic = traffic
        var workload = workload
        workload.tokensPerRequest = traffic.tokensPerRequest
        let answers = traffic.tokenQuantiles
        workload.tokensOfLongAnswer = answers.isEmpty ? 0 : answers[answers.count * 995 / 1000]
        workload.machineGPU =
            pools.flatMap(\.offerings).first { $0.key.instanceType == workload.machine }?
            .template.labels["nvidia.com/gpu.product"]
        self.workload = workload
        self.pools = pools
        self.seed = seed
    }

    /// Recommends another cloud than that of the pools only if nothing else meets the latency target. A move to another
    /// cloud has costs that no list price shows.
    package mutating func preferCloudOfPools() { self.preferredClouds = ServingCloud.all(of: self.pools) }

    /// - Parameter runner: Runs the trials. Every runner gives the same advice.
    public func advice(using runner: some TrialRunner = SerialTrialRunner()) -> Advice {
        let load = Load(self.traffic, self.workload)
        let found = runner.results(of: self.trials(load))
        let options = found.flatMap(\.options)
        let choice = self.choice(among: options, self.workload)
        let recommended = choice.map { options[$0.index] }
        // Trials with changed assumptions simulate fewer requests, which alone may change the recommendation. So their
        // results are compared with `alike`, the result for the unchanged workload at the same sample size.
        let alike = found.lazy.compactMap(\.unchanged).first
        let isAlikeQuick = alike?.meetsLatency(of: self.workload) ?? false
        let assumptions = found.compactMap(\.assumption).map { assumption in
            var assumption = assumption
            for index in assumption.changes.indices where assumption.changes[index].option == alike?.name {
                assumption.changes[index].option = recommended?.name
                if assumption.value != .latencySeconds, assumption.changes[index].meetsLatency == isAlikeQuick {
                    assumption.changes[index].meetsLatency = choice?.meetsLatency ?? false
                }
                if assumption.changes[index].dollarsPerMonth == alike?.figures?.dollarsPerMonth {
                    assumption.changes[index].dollarsPerMonth = recommended?.figures?.dollarsPerMonth ?? 0
                }
            }
            return assumption
        }
        return Advice(
            options: options, recommended: choice?.index, meetsLatency: choice?.meetsLatency ?? false,
            turningPoints: found.flatMap(\.turningPoints), assumptions: assumptions,
            traffic: Self.figures(load, startSeconds: self.traffic.startSeconds),
            cheaperInOtherCloud: self.cheaperInOtherCloud(than: recommended, among: options))
    }

    private func cheaperInOtherCloud(than recommended: ServingOption?, among options: [ServingOption]) -> ServingOption?
    {
        let dollars = { (option: ServingOption?) -> Double in option?.figures?.dollarsPerMonth ?? 0 }
        return options.filter {
            $0.isInOtherCloud && $0.meetsLatency(of: self.workload) && dollars($0) < dollars(recommended)
        }.min { dollars($0) < dollars($1) }
    }

    func choice(among options: [ServingOption], _ workload: Workload) -> (index: Int, meetsLatency: Bool)? {
        let runnable = options.enumerated().compactMap { index, option in option.figures.map { (index, $0) } }
        let quick = runnable.filter { options[$0.0].meetsLatency(of: workload) }
        let preferred = quick.filter { !options[$0.0].isInOtherCloud }
        if let best = (preferred.isEmpty ? quick : preferred).min(by: { $0.1.dollarsPerMonth < $1.1.dollarsPerMonth }) {
            return (best.0, true)
        }
        // Options within 2 % of the fastest count as equally fast, because the requests are random samples.
        guard let least = runnable.map({ $0.1.latency.quantile(0.99) }).min() else { return nil }
        let fastest = runnable.filter { $0.1.latency.quantile(0.99) <= least * 1.02 }
        return fastest.min { $0.1.dollarsPerMonth < $1.1.dollarsPerMonth }.map { ($0.0, false) }
    }

    private static func figures(_ load: Load, startSeconds: Int64) -> TrafficFigures {
        let rates = load.requests.indices.map { load.requests[$0] / load.seconds(of: $0) }
        return TrafficFigures(
            requestCount: (load.requestCount * 1e6).rounded() / 1e6, durationSeconds: load.durationSeconds,
            requestsPerSecond: load.requestCount / Double(load.durationSeconds),
            peakRequestsPerSecond: rates.max() ?? 0,
            idleShare: Double(rates.count { $0 == 0 }) / Double(max(1, rates.count)),
            secondsPerRequest: load.secondsPerRequest, startSeconds: startSeconds,
            history: ServingHistory.averages(rates))
    }

    // MARK: Trials

    /// What one trial has found.
    private struct TrialResult {
        var options: [ServingOption] = []
        var turningPoints: [TurningPoint] = []
        var assumption: Assumption?
        /// The best option for the unchanged workload, simulated with the same small sample as the changed assumptions.
        var unchanged: ServingOption?
    }

    /// The longest trial is first, so that the others can run in parallel with it.
    private func trials(_ load: Load) -> [@Sendable () -> TrialResult] {
        let packings = ReplicaPacking.all(for: self.workload, load, in: self.pools)
        var trials: [@Sendable () -> TrialResult] = [{ self.comparison(load, packings) }]
        let values = self.workload.assumedValues
        for value in values { trials.append { TrialResult(assumption: self.assumption(value, packings)) } }
        if !values.isEmpty { trials.append { TrialResult(unchanged: self.best(self.workload, load, packings)) } }
        return trials
    }

    /// All options for the recorded traffic, and the request rates at which the recommended option changes.
    private func comparison(_ load: Load, _ packings: [ReplicaPacking]) -> TrialResult {
        let options = ServingTrial(
            traffic: self.traffic, workload: self.workload, load: load, pools: self.pools, packings: packings,
            seed: self.seed, sampleLimit: self.sampleLimit, keepsHistory: true, preferredClouds: self.preferredClouds
        ).options()
        guard let choice = self.choice(among: options, self.workload) else { return TrialResult(options: options) }
        return TrialResult(options: options, turningPoints: self.turningPoints(from: options[choice.index], packings))
    }

    private func best(_ workload: Workload, _ load: Load, _ packings: [ReplicaPacking]) -> ServingOption? {
        let options = ServingTrial(
            traffic: self.traffic, workload: workload, load: load, pools: self.pools, packings: packings,
            seed: self.seed, sampleLimit: self.variationSampleLimit, preferredClouds: self.preferredClouds
        ).contenders()
        return self.choice(among: options, workload).map { options[$0.index] }
    }

    private func assumption(_ value: Workload.Value, _ packings: [ReplicaPacking]) -> Assumption {
        let assumed = self.workload[value]
        // With several models, how many of them share a GPU depends on the load, so nodes have to be packed again.
        let isPackedAlike = ![.cpu, .memory, .gpus, .gpuMemory, .models].contains(value) && self.workload[.models] == 1
        // Half of one replica would be rounded up to one.
        let changes = [value == .minReplicas ? 0 : assumed / 2, assumed * 2].compactMap {
            changed -> Assumption.Change? in
            var workload = self.workload
            workload[value] = min(max(changed, value.range.lowerBound), value.range.upperBound)
            guard workload[value] != assumed else { return nil }
            let load = Load(self.traffic, workload)
            let best = self.best(
                workload, load, isPackedAlike ? packings : ReplicaPacking.all(for: workload, load, in: self.pools))
            return Assumption.Change(
                value: workload[value], option: best?.name, dollarsPerMonth: best?.figures?.dollarsPerMonth ?? 0,
                meetsLatency: best?.meetsLatency(of: workload) ?? false)
        }
        return Assumption(value: value, assumed: assumed, changes: changes)
    }
}

extension ServingOption {
    /// False also for an option that cannot run the workload.
    func meetsLatency(of workload: Workload) -> Bool {
        self.figures.map { $0.latency.quantile(0.99) <= workload[.latencySeconds] } ?? false
    }
}
