import CapacityPlanner
import SchedulingModel

extension ClusterView {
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
                guard let node = self.cluster.node(of: machine.id), self.interrupted.notices[node.name] == nil else {
                    return false
                }
                return machine.phase == .leaving || self.scaleDowns[node.name].map { $0 != .cancelled } ?? false
            }
        }
        return counts
    }

    /// What each pool may still give up.
    var leeways: [String: PoolLeeway] {
        let budgets = self.scaleDownLimits.nodeBudgets
        return self.poolsWithoutLeaving.reduce(into: [:]) { leeways, pool in
            leeways[pool.name] = PoolLeeway(
                spareCount: pool.nodeCount - pool.minNodes, budget: budgets[pool.name] ?? .max)
        }
    }

    /// How long the bought node must have been empty before it is scaled down.
    func idleMillis(of name: NodeName) -> Int64 { max(self.configuration.idleMillis, self.poolDelayMillis(of: name)) }

    /// How long the pods on the bought node must not have changed before they are moved.
    func consolidateMillis(of name: NodeName) -> Int64 {
        max(self.configuration.consolidateMillis, self.poolDelayMillis(of: name))
    }

    private func poolDelayMillis(of name: NodeName) -> Int64 {
        let pool = self.nodes[name].flatMap(self.claim).flatMap { self.templates.pool(named: $0.pool) }
        return (pool?.consolidateAfterSeconds ?? 0).multipliedSaturated(by: 1000)
    }

    func owned(_ node: NodeState, by claim: LaunchClaim) -> ConsolidationPlanner.OwnedNode {
        ConsolidationPlanner.OwnedNode(
            name: node.name, pool: claim.pool, pricePerHourMicroUSD: self.price(of: claim),
            mustStay: node.refusesDisruption)
    }
}
