/// Caches simulation results by the rules for starting and stopping instances. Platforms with the same rules differ
/// only in price, so they share the results.
private struct InstanceRuns {
    struct Key: Hashable {
        var rules: InstanceQueue.Rules
        var roundedToSeconds: Double
        var leastActiveSeconds: Double
    }

    var times: [Key: InstanceTimes] = [:]
    var latencies: [InstanceQueue.Rules: LatencySample] = [:]
}

extension ServingTrial {
    /// Returns one option for each serverless platform. If that option misses the latency target and the platform can
    /// keep instances warm, adds a second option with warm instances.
    func serverlessOptions() -> [ServingOption] {
        var runs = InstanceRuns()
        return ServerlessPlatform.all.flatMap { platform -> [ServingOption] in
            if let refusal = platform.refusal(of: self.workload, longestSeconds: self.longestSeconds) {
                return [ServingOption(name: platform.name, kind: .serverless, outcome: .cannotRun(refusal))]
            }
            let needed = self.instances(platform, ready: platform.minReady, &runs).needed.max() ?? 0
            if let most = platform.maxInstances, needed > most {
                let limit = Refusal.limit("instances at a time", "", needed: Double(needed), most: Double(most))
                return [ServingOption(name: platform.name, kind: .serverless, outcome: .cannotRun(limit))]
            }
            let plain = self.option(platform, ready: platform.minReady, &runs)
            guard platform.ready != nil, !self.isQuick(plain) else { return [plain] }
            return [plain, self.keptReady(platform, &runs)]
        }
    }

    var longestSeconds: Double {
        self.workload[.secondsPerRequest] + self.workload[.secondsPerToken] * (self.traffic.tokenQuantiles.last ?? 0)
    }

    private func option(
        _ platform: ServerlessPlatform, ready: Int, _ runs: inout InstanceRuns
    ) -> ServingOption {
        let instances = self.instances(platform, ready: ready, &runs)
        let rules = self.rules(platform, ready: ready)
        let latency =
            runs.latencies[rules]
            ?? InstanceQueue.sample(instances, rules, self.ofOneModel(self.load), self.arrivals(self.load))
        runs.latencies[rules] = latency
        let dollars = self.dollars(platform, self.load, instances)
        let concurrency = Double(platform.instance(for: self.workload).concurrency)
        let most = instances.wholeSeconds * concurrency * Double(self.modelCount)
        let figures = ServingFigures(
            dollarsPerMonth: dollars, dollarsPerMillion: self.perMillion(dollars),
            latency: latency,
            gpuUse: self.workload.needsGPU ? min(1, self.load.workSeconds / most) : nil,
            readyInstances: ready * self.modelCount,
            history: self.history(
                instances: instances.counts, times: self.modelCount,
                cost: platform.chargesInstances || ready > 0 ? instances.counts.map(Double.init) : self.load.work))
        let suffix = ready > platform.minReady ? ", \(ready * self.modelCount) kept ready" : ""
        return ServingOption(
            name: platform.name + suffix, kind: .serverless, outcome: .runs(figures),
            isInOtherCloud: !self.preferredClouds.isEmpty && !self.preferredClouds.contains(platform.cloud))
    }

    /// The option with the fewest warm instances that meets the latency target. If no number meets it, the option with
    /// enough warm instances for the peak load.
    private func keptReady(
        _ platform: ServerlessPlatform, _ runs: inout InstanceRuns
    ) -> ServingOption {
        let peak = self.instances(platform, ready: 0, &runs).needed.max() ?? 1
        // Requests arrive at random, so at times more instances are busy than on average.
        let most = min(platform.maxInstances ?? .max, peak + 1 + Int((3 * Double(peak).squareRoot()).rounded(.up)))
        return self.smallestQuick(above: platform.minReady, upTo: most) { self.option(platform, ready: $0, &runs) }
    }

    private func instances(_ platform: ServerlessPlatform, ready: Int, _ runs: inout InstanceRuns) -> InstanceTimes {
        let key = InstanceRuns.Key(
            rules: self.rules(platform, ready: ready), roundedToSeconds: platform.roundedToSeconds,
            leastActiveSeconds: platform.leastActiveSeconds)
        if let known = runs.times[key] { return known }
        let instances = self.instances(platform, self.load, ready: ready)
        runs.times[key] = instances
        return instances
    }

    /// The instances for one model.
    func instances(_ platform: ServerlessPlatform, _ load: Load, ready: Int = 0) -> InstanceTimes {
        InstanceTimes(
            self.ofOneModel(load), concurrency: platform.instance(for: self.workload).concurrency, platform: platform,
            startSeconds: self.workload[.startSeconds] + platform.startSeconds, ready: ready)
    }

    func dollars(_ platform: ServerlessPlatform, _ load: Load, _ instances: InstanceTimes) -> Double {
        platform.dollarsPerMonth(load, self.workload, instances: instances.times(self.modelCount))
    }

    func rules(_ platform: ServerlessPlatform, ready: Int) -> InstanceQueue.Rules {
        InstanceQueue.Rules(
            concurrency: platform.instance(for: self.workload).concurrency,
            startSeconds: self.workload[.startSeconds] + platform.startSeconds, idleSeconds: platform.idleSeconds,
            ready: ready, chargesInstances: platform.chargesInstances)
    }
}
