import CapacityPlanner
import SchedulingModel

/// The nodes that pools keep without any workload: their minimum, the minimums of their schedules, and warm nodes
/// (empty nodes kept ready for future pods).
struct PoolMinimums {
    /// Nodes per pool that will be empty when all bought nodes have joined and all pending pods are placed. Counted only
    /// if a pool keeps warm nodes.
    private var emptyCounts: [String: Int] = [:]

    init(_ outlook: Outlook, _ view: ClusterView) {
        guard view.templates.pools.contains(where: { $0.warmNodes > 0 }) else { return }
        let future = outlook.future
        let holders = outlook.usedNodes.union(
            future.snapshot.pods.filter { !$0.isDaemonOrStaticPod }.compactMap(\.node))
        let unfit = holders.union(view.closedNodes())
        let pools = view.poolsByNode
        for node in future.snapshot.nodes where !unfit.contains(node.name) && !node.taints.contains(.unschedulable) {
            guard node.closingReport == nil else { continue }
            let launch = future.tokens[node.name].flatMap { view.launches[$0]?.claim.pool }
            guard let pool = launch ?? pools[node.name] ?? node.labels[NodePool.label] else { continue }
            self.emptyCounts[pool, default: 0] += 1
        }
    }

    /// Pools at or below their minimum or their number of warm nodes. Their launches are wanted even if no pod waits
    /// for them.
    func poolsInNeed(_ view: ClusterView) -> Set<String> {
        let inNeed = view.poolsWithoutLeaving.filter { pool in
            pool.nodeCount <= pool.minNodes
                || pool.warmNodes > 0 && self.emptyCounts[pool.name, default: 0] <= pool.warmNodes
        }
        return Set(inNeed.map(\.name))
    }

    /// - Parameter pool: The pool, counted without the nodes that are leaving.
    func missingCount(in pool: NodePool, keepsWarm: Bool) -> Int {
        max(pool.minNodes - pool.nodeCount, keepsWarm ? pool.warmNodes - self.emptyCounts[pool.name, default: 0] : 0)
    }

    /// The pool's usable nodes whose scale-down can still be cancelled, sorted.
    static func drainingNodes(of pool: String, _ view: ClusterView) -> [NodeName] {
        view.scaleDowns.steps.keys.sorted().filter { name in
            guard view.fate(of: name) == .closing, let node = view.nodes[name], let claim = view.claim(of: node)
            else { return false }
            return claim.pool == pool && node.drainSeconds == nil && view.templates.isUsable(node, claim)
        }
    }

    /// Up to `count` nodes of the pool's cheapest offering; nil if no offering can be bought now.
    static func cheapest(_ count: Int, of pool: NodePool, _ view: ClusterView) -> (Purchase, NodeOffering)? {
        let backoff = view.launches.backoff[pool.name]
        let blocked = backoff.blocked(atSeconds: view.now.seconds)
        let broken = backoff.setbacks.broken(atSeconds: view.now.seconds)
        let all = pool.offerings.filter {
            !blocked.contains($0.key) && $0.template.slice == nil && pool.availableCount(of: $0) > 0
                && $0.endSeconds ?? .max > view.wallSeconds + 2 * view.configuration.joinMillis / 1000
        }
        let soldOut = view.launches.backoff.probablySoldOut(in: [pool], atSeconds: view.now.seconds)
        let sound = all.filter { !broken.contains($0.key) }
        let open = [sound.filter { !soldOut.contains($0.id) }, sound].first { !$0.isEmpty } ?? all
        let costs = open.map { view.configuration.interruptions.expectedCostPerHour($0, count: 1, together: false) }
        guard let cheapest = zip(open, costs).min(by: { $0.1 < $1.1 })?.0 else { return nil }
        let count = min(count, pool.availableCount(of: cheapest))
        var purchase = Purchase(cheapest, of: pool, nodeCount: count, view.configuration.interruptions)
        purchase.deviceCount = cheapest.deviceCount
        purchase.isPriceEstimated = cheapest.isPriceEstimated
        let onDemand = OfferingKey(
            instanceType: cheapest.key.instanceType, zone: cheapest.key.zone, capacityType: .onDemand)
        purchase.isOnDemandPriceEstimated = pool.offerings.contains { $0.key == onDemand && $0.isPriceEstimated }
        // Use the configured pool: in `countedPools`, `minNodes` is the minimum that applies now.
        purchase.keptHoursPerWeek = view.templates.pool(named: pool.name)?
            .keptHoursPerWeek(ofNewest: count, atSeconds: view.wallSeconds)
        return (purchase, cheapest)
    }

    /// Sets for each purchase how many hours per week its nodes are kept. Nodes that are bought for pods count towards
    /// their pool's minimum, so the pool may keep them after the pods have ended.
    static func addKeptHours(to plan: inout PurchasePlan, _ view: ClusterView) {
        var counts = Dictionary(view.countedPools.map { ($0.name, $0.nodeCount) }) { $1 }
        for (index, purchase) in plan.purchases.enumerated() {
            let count = counts[purchase.pool, default: 0] + purchase.nodeCount
            counts[purchase.pool] = count
            let hours = view.templates.pool(named: purchase.pool)?.keptHoursPerWeek(
                ofNewest: purchase.nodeCount, of: count, atSeconds: view.wallSeconds)
            if hours != 0 { plan.purchases[index].keptHoursPerWeek = hours }
        }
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
