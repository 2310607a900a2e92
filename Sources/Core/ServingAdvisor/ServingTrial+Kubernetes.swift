import SchedulingModel

extension ServingTrial {
    /// Options with on-demand and with spot nodes. If new nodes start too late for the latency target, also options
    /// that keep nodes or replicas ready.
    func kubernetesOptions(on capacityTypes: [CapacityType] = [.onDemand, .spot]) -> [ServingOption] {
        let needed = self.neededReplicas
        let modelCount = self.modelCount
        let demand = needed.reduce(into: [:]) { $0[$1 * modelCount, default: 0] += 1 }
        return capacityTypes.flatMap { terms -> [ServingOption] in
            guard let packing = self.cheapest([terms], demand: demand),
                let pool = self.pools.first(where: { $0.name == packing.offering.pool })
            else {
                return [
                    ServingOption(
                        name: Self.name(terms), kind: .kubernetes(terms), outcome: .cannotRun(self.refusal(terms)))
                ]
            }
            let timeline = self.timeline(packing, pool)
            let plain = self.option(timeline, packing, pool)
            guard !self.isQuick(plain) else { return [plain] }
            return [plain] + self.keptReady(packing, pool, needed, demand, besides: timeline)
        }
    }

    /// Why no machine with this capacity type can run the workload, such as a resource request that exceeds the largest
    /// machine.
    private func refusal(_ terms: CapacityType) -> Refusal {
        let machines = self.pools.flatMap(\.offerings).filter {
            $0.key.capacityType == terms
                && (self.workload.machine == nil || self.workload.machine == $0.key.instanceType)
        }.map(\.template)
        guard !machines.isEmpty else { return .notSold }
        if self.pools.allSatisfy({ $0.maxNodes == 0 }) {
            return .limit("nodes of a pool (maxNodes)", "", needed: 1, most: 0)
        }
        let cards = machines.compactMap { $0.pool(for: .nvidiaGPU) }
        let limits: [(what: String, unit: String, needed: Double, most: Double)] = [
            ("GPUs per node", "", Double(self.workload.gpuCount), Double(cards.map(\.deviceCount).max() ?? 0)),
            (
                "GPU memory", "MiB", self.workload[.gpuMemory],
                Double(cards.compactMap(\.memoryMiBPerDevice).max() ?? 0)
            ),
            ("CPU", "cores", self.workload[.cpu], Double(machines.map { $0.allocatable[.cpu] }.max() ?? 0) / 1000),
            (
                "memory", "MiB", self.workload[.memory],
                Double((machines.map { $0.allocatable[.memory] }.max() ?? 0) >> 20)
            ),
        ]
        return limits.first { $0.needed > $0.most }.map { .limit($0.what, $0.unit, needed: $0.needed, most: $0.most) }
            ?? .noMachineFits
    }

    private static func name(_ terms: CapacityType) -> String {
        terms == .spot ? "Kubernetes on spot" : "Kubernetes on demand"
    }

    /// For each step, the replicas of one model needed at the target utilization. The backlog of requests that wait
    /// while nodes start is ignored.
    private var neededReplicas: [Int] {
        let perReplica = ReplicaTimeline.targetUse * self.workload[.concurrency] * Double(self.modelCount)
        let least = Int(self.workload[.minReplicas])
        return self.load.work.indices.map { max(least, Int((self.load.inFlight($0) / perReplica).rounded(.up))) }
    }

    /// The cheapest offering for `demand`, which maps a replica count to the number of steps that need it. Among
    /// offerings within 1 % of the lowest cost, the smallest nodes win, because they follow the load best; then the
    /// first key. If no pool allows enough nodes, returns the offering that comes closest.
    ///
    /// - Parameter cloud: Nil for any cloud.
    func cheapest(_ terms: [CapacityType], demand: [Int: Int], in cloud: ServingCloud? = nil) -> ReplicaPacking? {
        let sold = self.packings.filter {
            terms.contains($0.offering.key.capacityType) && cloud.map($0.mayBeIn) ?? true
        }
        let needed = min(demand.keys.max() ?? 0, sold.map(\.mostReplicas).max() ?? 0)
        let costs = sold.filter { $0.mostReplicas >= needed }.map { packing in
            (packing, demand.reduce(0.0) { $0 + packing.pricePerHour(for: $1.key) * Double($1.value) })
        }
        guard let least = costs.map(\.1).min() else { return nil }
        return costs.filter { $0.1 <= least * 1.01 }.min { $0.0.replicasPerNode < $1.0.replicasPerNode }?.0
    }

    /// - Parameter ready: The minimum number of replicas per model; nil for the user's own minimum.
    private func timeline(_ packing: ReplicaPacking, _ pool: NodePool, ready: Int? = nil) -> ReplicaTimeline {
        ReplicaTimeline(
            self.ofOneModel(self.load),
            self.terms(packing, pool, minReplicas: ready ?? Int(self.workload[.minReplicas])))
    }

    func terms(
        _ packing: ReplicaPacking, _ pool: NodePool?, minReplicas: Int, isFixed: Bool = false
    ) -> ReplicaTimeline.Terms {
        ReplicaTimeline.Terms(
            packing: packing, pool: pool, trafficStart: self.traffic.startSeconds, modelCount: self.modelCount,
            concurrency: Int(self.workload[.concurrency]), startSeconds: self.workload[.startSeconds],
            bootSeconds: Double(pool?.bootSeconds ?? 0), minReplicas: minReplicas, isFixed: isFixed, seed: self.seed)
    }

    private func option(
        _ timeline: ReplicaTimeline, _ packing: ReplicaPacking, _ pool: NodePool, ready: Int? = nil
    ) -> ServingOption {
        let terms = packing.offering.key.capacityType
        let dollars = self.dollars(timeline, packing)
        // An option without a higher replica minimum is still simulated if it costs up to 50 % more than
        // `dollarsToBeat`. An autoscaler that reacts late overshoots, so the variant that keeps replicas ready can cost
        // less.
        let isTooDear = dollars > self.dollarsToBeat * (ready == nil ? 1.5 : 1)
        let latency =
            isTooDear
            ? LatencySample()
            : ReplicaQueue.sample(
                timeline, self.ofOneModel(self.load), concurrency: Int(self.workload[.concurrency]),
                self.arrivals(self.load))
        var nodes = self.nodes(timeline, packing, pool)
        nodes.readyReplicas = ready
        let figures = ServingFigures(
            dollarsPerMonth: dollars, dollarsPerMillion: self.perMillion(dollars), latency: latency,
            gpuUse: self.gpuUse(self.load, timeline, packing), nodes: nodes,
            history: self.history(
                instances: timeline.ready, times: self.modelCount, cost: timeline.nodes.map(Double.init)))
        let isReady = pool.warmNodes > 0 || pool.minNodes > 0 || !pool.schedules.isEmpty
        return ServingOption(
            name: Self.name(terms) + (packing.sharesCards ? ", shared GPUs" : "")
                + (isReady ? ", nodes kept ready" : "")
                + (ready.map { ", \($0 * self.modelCount) replicas kept ready" } ?? ""),
            kind: .kubernetes(terms),
            outcome: .runs(figures))
    }

    func dollars(_ timeline: ReplicaTimeline, _ packing: ReplicaPacking) -> Double {
        timeline.nodeSeconds / 3600 * self.load.monthFactor * Double(packing.offering.pricePerHourMicroUSD) / 1e6
    }

    func gpuUse(_ load: Load, _ timeline: ReplicaTimeline, _ packing: ReplicaPacking) -> Double? {
        guard self.workload.needsGPU, let cards = packing.offering.template.pool(for: .nvidiaGPU) else { return nil }
        let places = Double(cards.deviceCount) / Double(self.workload.gpuCount) * self.workload[.concurrency]
        return min(1, load.workSeconds / (timeline.nodeSeconds * places))
    }

    func nodes(
        _ timeline: ReplicaTimeline, _ packing: ReplicaPacking, _ pool: NodePool?, fixed: Int? = nil
    ) -> ServingNodes {
        ServingNodes(
            offering: packing.offering.key, pool: packing.offering.pool, replicasPerNode: packing.replicasPerNode,
            sharesCards: packing.sharesCards, peakNodes: timeline.peakNodes,
            peakReplicas: timeline.peakReplicas * self.modelCount, fixedReplicas: fixed,
            warmNodes: pool?.warmNodes ?? 0, schedules: pool?.schedules ?? [],
            isAtLimit: timeline.peakNodes >= packing.mostNodes)
    }

    // MARK: Capacity that is kept ready

    /// Up to two options: one with a higher replica minimum, and one that keeps empty nodes ready. The second is left
    /// out if the pool already has warm nodes, a minimum or schedules.
    private func keptReady(
        _ packing: ReplicaPacking, _ pool: NodePool, _ needed: [Int], _ demand: [Int: Int],
        besides plain: ReplicaTimeline
    ) -> [ServingOption] {
        let isSet = pool.warmNodes > 0 || pool.minNodes > 0 || !pool.schedules.isEmpty
        let nodes = isSet ? nil : self.readyNodes(packing, pool, needed, besides: plain)
        return [nodes, self.readyReplicas(packing, pool, demand)].compactMap(\.self)
    }

    /// The option with the lowest replica minimum that meets the latency target. If no minimum meets it, the option
    /// with a minimum a little above the peak demand.
    private func readyReplicas(_ packing: ReplicaPacking, _ pool: NodePool, _ steps: [Int: Int]) -> ServingOption? {
        let (least, most) = (Int(self.workload[.minReplicas]), packing.mostReplicas / self.modelCount)
        let peak = (steps.keys.max() ?? 0) / self.modelCount
        guard peak > 0, most > least else { return nil }
        func option(ready count: Int) -> ServingOption {
            // With more replicas at all times, larger nodes may be cheaper.
            let demand = Dictionary(steps.map { (max($0.key, count * self.modelCount), $0.value) }, uniquingKeysWith: +)
            let packing = self.cheapest([packing.offering.key.capacityType], demand: demand) ?? packing
            let pool = self.pools.first { $0.name == packing.offering.pool } ?? pool
            return self.option(self.timeline(packing, pool, ready: count), packing, pool, ready: count)
        }
        // Requests arrive at random, so at times more replicas are busy than on average.
        let usual = min(most, peak + peak / 4 + 1)
        let first = self.smallestQuick(above: least, upTo: usual, option)
        guard !self.isQuick(first), usual < most else { return first }
        // A tight target needs replicas that are idle most of the time.
        let second = self.smallestQuick(above: usual, upTo: min(most, 4 * peak), option)
        return self.isQuick(second) ? second : first
    }

    /// Compares options that keep warm nodes at all times, or that raise the pool's minimum in busy hours. Returns the
    /// cheapest option that meets the latency target, or else the fastest.
    private func readyNodes(
        _ packing: ReplicaPacking, _ pool: NodePool, _ needed: [Int], besides plain: ReplicaTimeline
    ) -> ServingOption? {
        var options: [ServingOption] = []
        let modelCount = self.modelCount
        let nodes = needed.map { packing.nodes(for: $0 * modelCount) }
        let schedules = BusyHours(nodes, startSeconds: self.traffic.startSeconds).schedules
        if !schedules.isEmpty {
            var scheduled = pool
            scheduled.schedules = schedules
            options.append(self.option(self.timeline(packing, scheduled), packing, scheduled))
        }
        for count in [1, 2, 4, 8] where count <= max(1, plain.peakNodes) {
            var warm = pool
            warm.warmNodes = count
            options.append(self.option(self.timeline(packing, warm), packing, warm))
            // Further nodes would only raise the cost.
            if options.last.map(self.isQuick) ?? false { break }
        }
        if let best = options.filter(self.isQuick).min(by: {
            ($0.figures?.dollarsPerMonth ?? 0) < ($1.figures?.dollarsPerMonth ?? 0)
        }) {
            return best
        }
        return options.min {
            ($0.figures?.latency.quantile(0.99) ?? 0) < ($1.figures?.latency.quantile(0.99) ?? 0)
        }
    }
}
