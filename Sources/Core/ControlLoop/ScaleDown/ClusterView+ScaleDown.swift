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

    func owned(_ node: NodeState, by claim: LaunchClaim) -> ConsolidationPlanner.OwnedNode {
        ConsolidationPlanner.OwnedNode(
            name: node.name, pool: claim.pool, pricePerHourMicroUSD: self.price(of: claim),
            mustStay: node.refusesDisruption)
    }
}
