import CapacityPlanner
import SchedulingCycle
import SchedulingModel

extension ClusterView {
    /// What scaling down must respect: the number of warm nodes, and the pools' disruption budgets minus the
    /// disruptions in progress.
    func scaleDownLimits(for reason: NodeDisruptionBudget.Reason) -> ConsolidationPlanner.Limits {
        var limits = ConsolidationPlanner.Limits()
        lazy var disrupted: [String: Int] = self.disruptedCounts
        let hasBudgets: Bool = self.templates.pools.contains { !$0.disruptionBudgets.isEmpty }
        for pool in hasBudgets ? self.countedPools : self.templates.pools {
            limits.headroom[pool.name] = pool.warmNodes
            guard let most = pool.disruptionLimit(for: reason, atSeconds: self.wallSeconds) else { continue }
            limits.nodeBudgets[pool.name] = most - disrupted[pool.name, default: 0]
        }
        return limits
    }

    /// Nodes per pool that are being scaled down, replaced, or cleared for a gang. Nodes that the cloud reclaims do not count against the budget.
    private var disruptedCounts: [String: Int] {
        var counts: [String: Int] = [:]
        var cleared: Set<NodeName?> = []
        for case (let pod, .moved) in self.decisions.evictions { cleared.insert(self.pods[pod]?.state.node) }
        for launch in self.launches.all {
            counts[launch.claim.pool, default: 0] += launch.claim.machines.count { machine in
                guard let node = self.cluster.node(of: machine.id) else { return false }
                if self.isTaken(node.name) { return false }
                return machine.phase == .leaving || cleared.contains(node.name)
                    || self.fate(of: node.name).isClosed
            }
        }
        return counts
    }

    /// What each pool may still give up.
    var leeways: [String: PoolLeeway] {
        let budgets = NodeDisruptionBudget.Reason.allCases.map { self.scaleDownLimits(for: $0).nodeBudgets }
        return self.poolsWithoutLeaving.reduce(into: [:]) { leeways, pool in
            leeways[pool.name] = PoolLeeway(
                spareCount: pool.nodeCount - pool.minNodes, budgets: budgets.map { $0[pool.name] ?? .max })
        }
    }

    /// How long the bought node must have been empty before it is scaled down.
    ///
    /// An on-demand node does not wait for new work if that work could get a spot node. The delay of a Karpenter
    /// NodePool also applies if it is shorter than Berth's default. Once the month's limit is reached, no node waits longer
    /// than that default.
    func idleMillis(of name: NodeName) -> Int64 {
        let usual: Int64 = self.configuredIdleMillis(of: name)
        let isPaid: Bool = self.isMonthSpent && self.nodes[name].flatMap(self.claim).map(self.costsMoney) == true
        return isPaid ? min(usual, ControlLoopConfiguration().idleMillis) : usual
    }

    private func configuredIdleMillis(of name: NodeName) -> Int64 {
        let delay = self.poolDelayMillis(of: name)
        if delay > 0, let pool = self.pool(of: name), pool.launchesFailLate, pool.isBesideAutoscaler,
            self.configuration.idleMillis <= ControlLoopConfiguration().idleMillis
        {
            return delay
        }
        return max(self.hasSpotTwin(name) ? 0 : self.configuration.idleMillis, delay)
    }

    /// Whether the node is on demand, and its pool could now buy the same type as a spot machine at a lower cost.
    private func hasSpotTwin(_ name: NodeName) -> Bool {
        guard let claim = self.nodes[name].flatMap(self.claim), claim.offering.capacityType == .onDemand else {
            return false
        }
        let (backoff, price) = (self.launches.backoff[claim.pool], Double(self.price(of: claim)))
        return self.templates.pool(named: claim.pool)?.offerings.contains {
            $0.key.capacityType == .spot && $0.key.instanceType == claim.offering.instanceType
                && self.configuration.interruptions.expectedCostPerHour($0, count: 1, together: false) < price
                && !$0.isBlocked && !backoff.isBlocked($0.key, atSeconds: self.now.seconds)
        } ?? false
    }

    /// How long the pods on the bought node must not have changed before they are moved.
    func consolidateMillis(of name: NodeName) -> Int64 {
        max(
            self.configuration.consolidateMillis, self.poolDelayMillis(of: name),
            self.configuration.planner.queue.minRunSeconds.multipliedSaturated(by: 1000))
    }

    func poolDelayMillis(of name: NodeName) -> Int64 {
        (self.pool(of: name)?.consolidateAfterSeconds ?? 0).multipliedSaturated(by: 1000)
    }

    private func pool(of name: NodeName) -> NodePool? {
        self.nodes[name].flatMap(self.claim).flatMap { self.templates.pool(named: $0.pool) }
    }

    /// Whether the claim's pool was removed before a release that stores its provider had seen it.
    func lacksProvider(_ claim: LaunchClaim) -> Bool {
        claim.provider.isEmpty && self.templates.pool(named: claim.pool) == nil
    }

    func owned(_ node: NodeState, by claim: LaunchClaim) -> ConsolidationPlanner.OwnedNode {
        ConsolidationPlanner.OwnedNode(
            name: node.name, pool: claim.pool, pricePerHourMicroUSD: self.price(of: claim),
            mustStay: node.refusesDisruption || node.isUpgrading)
    }
}

/// What a pool may still give up.
struct PoolLeeway: Sendable {
    /// The nodes above the pool's minimum.
    var spareCount: Int
    /// The nodes that the pool's disruption budgets still allow, for each reason.
    var budgets: [Int]

    func covers(_ other: PoolLeeway) -> Bool {
        self.spareCount >= other.spareCount && zip(self.budgets, other.budgets).allSatisfy { $0 >= $1 }
    }
}
