import CapacityPlanner
import SchedulingModel

/// The nodes that pools keep without any workload: their minimum, the minimums of their schedules, and warm nodes
/// (empty nodes kept ready for future pods).
extension ControlLoop {

    /// Whether any pool is configured to buy nodes from.
    package var hasPools: Bool { !self.templates.pools.isEmpty }

    /// The pools with their current node counts, including nodes that Berth did not buy, and the minimums that apply
    /// now.
    var countedPools: [NodePool] { self.launches.countedPools(self.poolView) }

    /// The pools, with node counts that leave out nodes that are already being scaled down or reclaimed. Pool minimums
    /// are checked against these counts.
    var poolsWithoutLeaving: [NodePool] {
        let leaving = self.leavingCounts
        return self.countedPools.map { pool in
            var pool = pool
            pool.nodeCount -= leaving[pool.name, default: 0]
            return pool
        }
    }

    /// Machines per pool that are being scaled down or reclaimed.
    private var leavingCounts: [String: Int] {
        let closed = self.closedNodes()
        var counts: [String: Int] = [:]
        for launch in self.launches.all {
            counts[launch.claim.pool, default: 0] += launch.claim.machines.count { machine in
                machine.phase == .leaving || self.cluster.nodeByMachine[machine.id].map(closed.contains) ?? false
            }
        }
        return counts
    }

    /// Nodes per pool that will be empty when all bought nodes have joined and all pending pods are placed. The result
    /// is empty if no pool keeps warm nodes.
    ///
    /// - Parameter used: Nodes that pending pods will run on.
    func emptyCounts(_ future: FutureCluster, _ used: Set<NodeName>) -> [String: Int] {
        guard self.templates.pools.contains(where: { $0.warmNodes > 0 }) else { return [:] }
        let holders = used.union(future.snapshot.pods.filter { !$0.isDaemonOrStaticPod }.compactMap(\.node))
        let unfit = holders.union(self.closedNodes())
        let pools = self.poolsByNode
        var counts: [String: Int] = [:]
        for node in future.snapshot.nodes where !unfit.contains(node.name) && !node.taints.contains(.unschedulable) {
            let launch = future.tokens[node.name].flatMap { self.launches[$0]?.claim.pool }
            guard let pool = launch ?? pools[node.name] ?? node.labels[NodePool.label] else { continue }
            counts[pool, default: 0] += 1
        }
        return counts
    }

    private var poolsByNode: [NodeName: String] {
        var pools: [NodeName: String] = [:]
        for launch in self.launches.all {
            for machine in launch.claim.machines {
                if let node = self.cluster.nodeByMachine[machine.id] { pools[node] = launch.claim.pool }
            }
        }
        return pools
    }

    /// Pools at or below their minimum or their number of warm nodes. Their launches are wanted even if no pod waits
    /// for them.
    func poolsInNeed(_ empty: [String: Int]) -> Set<String> {
        let inNeed = self.poolsWithoutLeaving.filter { pool in
            pool.nodeCount <= pool.minNodes || pool.warmNodes > 0 && empty[pool.name, default: 0] <= pool.warmNodes
        }
        return Set(inNeed.map(\.name))
    }

    /// Brings pools to their minimum and to their number of warm nodes. First cancels scale-downs that are in progress,
    /// then buys the cheapest offering that is not in back-off.
    ///
    /// - Parameter empty: Empty nodes per pool; nil while pending pods may need the remaining capacity below the pool's
    ///   limit.
    /// - Returns: What is bought.
    mutating func fillUp(_ empty: [String: Int]?, _ now: Instant) -> [Purchase] {
        guard self.launches.areListed(self.templates.pools) else { return [] }
        var bought: [Purchase] = []
        for var pool in self.poolsWithoutLeaving {
            let warm = empty.map { pool.warmNodes - $0[pool.name, default: 0] } ?? 0
            var missing = max(pool.minNodes - pool.nodeCount, warm)
            guard missing > 0 else { continue }
            missing -= self.keepDraining(missing, of: pool.name)
            // Counted again for each pool, because the last purchase may have used limits that several pools share.
            guard let counted = self.countedPools.first(where: { $0.name == pool.name }) else { continue }
            let headroom = counted.headroom
            pool.used = counted.used
            guard min(missing, headroom) > 0 else { continue }
            bought += [self.buyCheapest(min(missing, headroom), of: pool, now)].compactMap(\.self)
        }
        return bought
    }

    private mutating func buyCheapest(_ count: Int, of pool: NodePool, _ now: Instant) -> Purchase? {
        let backoff = self.launches.backoff[pool.name]
        let blocked = backoff.blocked(atSeconds: now.seconds)
        let broken = backoff.setbacks.broken(atSeconds: now.seconds)
        let all = pool.offerings.filter {
            !blocked.contains($0.key) && $0.template.slice == nil && pool.countWithinLimits($0) > 0
        }
        let sound = all.filter { !broken.contains($0.key) }
        let open = sound.isEmpty ? all : sound
        let costs = open.map { self.configuration.interruptions.expectedCostPerHour($0, count: 1, together: false) }
        guard let cheapest = zip(open, costs).min(by: { $0.1 < $1.1 })?.0 else {
            self.purchaseTimes.tryAgain(atMillis: backoff.nextEnd(atSeconds: now.seconds).map(Instant.init(seconds:)))
            return nil
        }
        let count = min(count, pool.countWithinLimits(cheapest))
        var purchase = Purchase(cheapest, of: pool, nodeCount: count, self.configuration.interruptions)
        purchase.deviceCount = cheapest.deviceCount
        // Use the configured pool: in `countedPools`, `minNodes` is the minimum that applies now.
        purchase.keptHoursPerWeek = self.templates.pool(named: pool.name)?
            .keptHoursPerWeek(ofNewest: count, atSeconds: self.wallSeconds)
        self.issue(.buy(purchase, minCount: 1))
        return purchase
    }

    /// Sets for each purchase how many hours per week its nodes are kept. Nodes that are bought for pods count towards
    /// their pool's minimum, so the pool may keep them after the pods have ended.
    func addKeptHours(to plan: inout PurchasePlan) {
        var counts = Dictionary(self.countedPools.map { ($0.name, $0.nodeCount) }) { $1 }
        for (index, purchase) in plan.purchases.enumerated() {
            let count = counts[purchase.pool, default: 0] + purchase.nodeCount
            counts[purchase.pool] = count
            let hours = self.templates.pool(named: purchase.pool)?.keptHoursPerWeek(
                ofNewest: purchase.nodeCount, of: count, atSeconds: self.wallSeconds)
            if hours != 0 { plan.purchases[index].keptHoursPerWeek = hours }
        }
    }

    /// - Returns: The number of scale-downs that were cancelled, at most `count`.
    private mutating func keepDraining(_ count: Int, of pool: String) -> Int {
        let pools = self.poolsByNode
        let kept = self.scaleDowns.steps.keys.sorted().filter { name in
            guard case .draining? = self.scaleDowns[name], pools[name] == pool, let node = self.nodes[name],
                let claim = self.claim(of: node)
            else { return false }
            return self.templates.isUsable(node, claim)
        }.prefix(count)
        for name in kept { self.issue(.keep(name)) }
        return kept.count
    }

    /// What scaling down must respect: the number of warm nodes, and the pools' disruption budgets minus the
    /// disruptions in progress.
    var scaleDownLimits: ConsolidationPlanner.Limits {
        var limits = ConsolidationPlanner.Limits()
        let disrupted = self.disruptedCounts
        for pool in self.countedPools {
            limits.headroom[pool.name] = pool.warmNodes
            guard let most = pool.disruptionLimit(atSeconds: self.wallSeconds) else { continue }
            limits.nodeBudgets[pool.name] = most - disrupted[pool.name, default: 0]
        }
        return limits
    }

    /// Nodes per pool that are being scaled down. Nodes that the cloud reclaims do not count against the budget.
    private var disruptedCounts: [String: Int] {
        var counts: [String: Int] = [:]
        for launch in self.launches.all {
            counts[launch.claim.pool, default: 0] += launch.claim.machines.count { machine in
                guard let node = self.cluster.node(of: machine.id), self.interruptions.notices[node.name] == nil else {
                    return false
                }
                return machine.phase == .leaving || self.scaleDowns[node.name].map { $0 != .cancelled } ?? false
            }
        }
        return counts
    }

    /// When a schedule or a disruption budget of a pool next begins or ends.
    var nextPoolChangeMillis: Instant? {
        let since = max(self.cycleMillis, .zero)
        let seconds = self.configuration.wallTime(at: since).seconds
        return self.templates.pools.compactMap { $0.nextChange(afterSeconds: seconds) }.min()
            .map { self.configuration.instant(at: WallTime(seconds: $0)) }
    }
}

extension Purchase {
    /// A purchase of nodes that no pod needs yet.
    fileprivate init(
        _ offering: NodeOffering, of pool: NodePool, nodeCount: Int, _ interruptions: InterruptionModel
    ) {
        let key = offering.key
        let onDemand = OfferingKey(instanceType: key.instanceType, zone: key.zone, capacityType: .onDemand)
        let expected = interruptions.expectedCostPerHour(offering, count: nodeCount, together: false)
        self.init(
            pool: pool.name, offering: key, nodeCount: nodeCount,
            pricePerHourMicroUSD: offering.pricePerHourMicroUSD * Int64(nodeCount),
            expectedCostPerHourMicroUSD: Int64(expected.rounded()),
            onDemandPricePerHourMicroUSD: pool.offerings.first { $0.key == onDemand }.map {
                $0.pricePerHourMicroUSD * Int64(nodeCount)
            })
    }
}
