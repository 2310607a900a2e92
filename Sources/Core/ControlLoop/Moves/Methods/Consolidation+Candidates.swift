import CapacityPlanner
import SchedulingModel

/// Which nodes may be emptied, and when.
extension Consolidation {
    func question(
        _ snapshot: ClusterSnapshot, _ candidates: [ConsolidationPlanner.OwnedNode], _ reserved: Set<NodeName>,
        _ view: ClusterView
    ) -> ConsolidationQuestion {
        let fixed = snapshot.pods.filter {
            $0.stopCost.kind == .repeats || EvictionCause.move.protection(of: $0, isYoung: false) != nil
                || !view.quotasAllowSuccessors(of: [$0])
                || view.pods[$0.key]?.replica.map { !$0.isReady || $0.isSafeToEvict } == true
        }
        return ConsolidationQuestion(
            snapshot: SnapshotDigest.text(of: snapshot), fixed: Set(fixed.map(\.key)).union(view.anchors),
            budgets: view.scaleDownLimits(for: .underutilized).nodeBudgets,
            staying: reserved.union(candidates.filter(\.mustStay).map(\.name)),
            pools: view.poolsWithoutLeaving.map { pool in
                [pool.minNodes, pool.maxNodes, pool.nodeCount, pool.priority].map(Int64.init)
                    + pool.offerings.map(\.pricePerHourMicroUSD)
            })
    }

    /// Bought nodes with pods, in pools that allow consolidation: most expensive first, then those with the fewest
    /// pods, then by name.
    func candidates(_ view: ClusterView) -> [ConsolidationPlanner.OwnedNode] {
        let pools = Set(view.templates.pools.filter(\.movesPods).map(\.name))
        var owned: [ConsolidationPlanner.OwnedNode] = []
        for launch in view.launches.all where pools.contains(launch.claim.pool) {
            // Earlier releases recorded a rest in the claim of the nodes to which they moved pods.
            let restsUntil = min(
                view.configuration.instant(at: WallTime(millis: launch.claim.restsUntilMillis)),
                launch.seenMillis + view.configuration.restMillis)
            if launch.tries == 0, restsUntil > view.now { continue }
            for machine in launch.claim.machines(.joined) {
                guard let node = view.cluster.node(of: machine), view.scaleDowns[node.name] == nil,
                    view.interrupted.notices[node.name] == nil,
                    self.state.occupancy[node.name] != nil, node.slice == nil
                else { continue }
                owned.append(view.owned(node, by: launch.claim))
            }
        }
        let podCounts = self.state.occupancy.mapValues(\.pods.count)
        return owned.sorted { one, other in
            (other.pricePerHourMicroUSD, podCounts[one.name] ?? 0, one.name)
                < (one.pricePerHourMicroUSD, podCounts[other.name] ?? 0, other.name)
        }
    }

    /// For each candidate, when its pods may be moved: once the node has had the same pods for `consolidateMillis`, and they have rested.
    func movableTimes(_ candidates: [ConsolidationPlanner.OwnedNode], _ view: ClusterView) -> [Instant] {
        candidates.map { node in
            let since = self.state.occupancy[node.name]?.sinceMillis ?? .max
            let restEnd: Instant = view.restEnd(of: view.workPods(on: node.name).map(\.state), for: .emptying)
            // A longer pause follows a move that saved nothing. In an unchanged cluster it would fail again.
            guard restEnd <= view.now + 2 * view.configuration.restMillis else { return .max }
            return max(since + view.consolidateMillis(of: node.name), restEnd)
        }
    }
}
