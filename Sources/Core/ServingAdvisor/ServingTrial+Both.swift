import SchedulingModel

/// Combines a fixed number of replicas on Kubernetes for the steady part of the traffic with a serverless platform of
/// the same cloud for the rest.
extension ServingTrial {
    private struct Split {
        let packing: ReplicaPacking
        /// The number of replicas for each model.
        let replicas: Int
        let platform: ServerlessPlatform
        let dollars: Double
        /// For each 15-second step, the share of requests that Kubernetes serves.
        let steady: [Double]
    }

    /// - Parameter serverless: The results for all traffic on each serverless platform. Platforms that cost more than
    ///   twice as much as the cheapest are not combined.
    func bothTogether(besides serverless: [ServingOption]) -> ServingOption {
        let refused = { (reason: Refusal) in
            ServingOption(name: "Both", kind: .both, outcome: .cannotRun(reason))
        }
        let costs = serverless.reduce(into: [:]) { $0[$1.name] = $1.figures?.dollarsPerMonth }
        let near = ServerlessPlatform.all.filter { platform in self.packings.contains { $0.mayBeIn(platform.cloud) } }
        let limit = 2 * (near.compactMap { costs[$0.name] }.min() ?? 0)
        let platforms = near.filter { platform in costs[platform.name].map { $0 <= limit } ?? false }
        guard !platforms.isEmpty else { return refused(.noPartner) }
        let perReplica = ReplicaTimeline.targetUse * self.workload[.concurrency] * Double(self.modelCount)
        let busy = self.load.work.indices.map { self.load.inFlight($0) / perReplica }.sorted()
        let counts = Set([0.1, 0.25, 0.5, 0.75, 0.9].map { Int(busy[Int($0 * Double(busy.count - 1))]) })
        guard counts.contains(where: { $0 > 0 }) else { return refused(.noSteadyPart) }
        // The number of replicas is chosen with the cheapest platform. The other platforms are then tried only with
        // that number.
        let ordered = platforms.sorted { costs[$0.name] ?? 0 < costs[$1.name] ?? 0 }
        var splits = counts.filter { $0 > 0 }.sorted().flatMap {
            self.splits(replicas: $0, perReplica: perReplica, [ordered[0]])
        }
        if let count = splits.min(by: { $0.dollars < $1.dollars })?.replicas {
            splits += self.splits(replicas: count, perReplica: perReplica, Array(ordered.dropFirst()))
        }
        guard let best = splits.min(by: { $0.dollars < $1.dollars }) else { return refused(.noPartner) }
        return self.option(best)
    }

    private func splits(replicas: Int, perReplica: Double, _ platforms: [ServerlessPlatform]) -> [Split] {
        let all = replicas * self.modelCount
        let steady = self.load.work.indices.map { step in
            min(1, Double(replicas) * perReplica / max(self.load.inFlight(step), 1e-9))
        }
        let rest = self.load.scaled(by: steady.map { 1 - $0 })
        return platforms.compactMap { platform in
            guard let packing = self.cheapest([.onDemand, .spot], demand: [all: 1], in: platform.cloud),
                packing.mostReplicas >= all
            else { return nil }
            let price = packing.pricePerHour(for: all) / 1e6
            let instances = self.instances(platform, rest, ready: platform.minReady)
            guard instances.needed.max() ?? 0 <= platform.maxInstances ?? .max else { return nil }
            let peaks = self.dollars(platform, rest, instances)
            return Split(
                packing: packing, replicas: replicas, platform: platform, dollars: price * 730 + peaks,
                steady: steady)
        }
    }

    private func option(_ split: Split) -> ServingOption {
        let steady = self.load.scaled(by: split.steady)
        let rest = self.load.scaled(by: split.steady.map { 1 - $0 })
        let timeline = ReplicaTimeline(
            self.ofOneModel(steady), self.terms(split.packing, nil, minReplicas: split.replicas, isFixed: true))
        let instances = self.instances(split.platform, rest, ready: split.platform.minReady)
        let parts = [
            (
                ReplicaQueue.sample(
                    timeline, self.ofOneModel(steady), concurrency: Int(self.workload[.concurrency]),
                    self.arrivals(steady, shares: split.steady.map { $0 * self.factor })), steady.requestCount
            ),
            (
                InstanceQueue.sample(
                    instances, self.rules(split.platform, ready: split.platform.minReady),
                    self.ofOneModel(rest), self.arrivals(rest, shares: split.steady.map { (1 - $0) * self.factor })),
                rest.requestCount
            ),
        ]
        let total = max(1, self.load.requestCount)
        let nodes = Double(timeline.peakNodes)
        let price = split.packing.pricePerHour(for: split.replicas * self.modelCount) / 1e6 * 730
        let peaks = split.platform.chargesInstances ? instances.counts.map(Double.init) : rest.work
        let perPeak = (split.dollars - price) / max(peaks.reduce(0, +), 1e-9)
        let perStep = price / Double(peaks.count)
        let figures = ServingFigures(
            dollarsPerMonth: split.dollars, dollarsPerMillion: self.perMillion(split.dollars),
            latency: LatencySample.merged(parts.map { ($0.0, $0.1 / total) }),
            gpuUse: nodes > 0 ? self.gpuUse(steady, timeline, split.packing) : nil,
            nodes: self.nodes(timeline, split.packing, nil, fixed: split.replicas * self.modelCount),
            history: self.history(
                instances: zip(timeline.ready, instances.counts).map { $0 + $1 }, times: self.modelCount,
                cost: peaks.map { perStep + $0 * perPeak }))
        return ServingOption(
            name: "Kubernetes and \(split.platform.name)", kind: .both, outcome: .runs(figures))
    }
}
