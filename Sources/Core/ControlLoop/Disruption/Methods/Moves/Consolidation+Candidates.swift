import CapacityPlanner
import SchedulingModel

/// Which nodes may be emptied, and when.
extension Consolidation {
    func question(
        _ snapshot: ClusterSnapshot, _ candidates: [ConsolidationPlanner.OwnedNode], _ reserved: Set<NodeName>,
        _ view: ClusterView
    ) -> ConsolidationQuestion {
        let fixed = snapshot.pods.filter {
            $0.repeatsWork || EvictionCause.move.protection(of: $0, isYoung: false) != nil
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
            }, hour: view.now.seconds / 3600)
    }

    /// How many more nodes of each pool may be emptied now. Without an active budget, a tenth of the pool's nodes may be
    /// at once, rounded up. The trials count the budgets.
    static func allowances(_ view: ClusterView) -> [String: Int] {
        var counts: [String: Int] = [:]
        for pool in view.countedPools {
            let hasBudget: Bool = pool.disruptionLimit(for: .underutilized, atSeconds: view.wallSeconds) != nil
            counts[pool.name] = hasBudget ? .max : (pool.nodeCount + 9) / 10
        }
        for name in view.disruptions.nodes(with: .emptying) {
            if let pool = view.nodes[name].flatMap(view.claim)?.pool { counts[pool]? -= 1 }
        }
        return counts
    }

    /// Most expensive first, then those with the fewest pods, then by name.
    private func inOrder(_ nodes: [NodeName], _ view: ClusterView) -> [NodeName] {
        nodes.map { name -> (Int64, Int, NodeName) in
            let price: Int64 = view.nodes[name].flatMap(view.claim).map(view.price) ?? 0
            return (-price, self.state.occupancy[name]?.pods.count ?? 0, name)
        }.sorted(by: <).map(\.2)
    }

    /// Bought nodes with pods, in pools that allow consolidation, `inOrder`. Those with a job that would repeat its
    /// work are left out, and so are those for whose pods too few devices are free.
    ///
    /// - Parameter reserved: Nodes that get no further pods.
    func candidates(
        in snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, _ view: ClusterView
    ) -> [ConsolidationPlanner.OwnedNode] {
        lazy var free: FreeDevices = FreeDevices(snapshot, besides: reserved.union(view.emptyBoughtNodes))
        let pools = Set(view.templates.pools.filter(\.movesPods).map(\.name))
        var owned: [NodeName: ConsolidationPlanner.OwnedNode] = [:]
        for launch in view.launches.all where pools.contains(launch.claim.pool) {
            // Earlier releases recorded a rest in the claim of the nodes to which they moved pods.
            let restsUntil = min(
                view.configuration.instant(at: WallTime(millis: launch.claim.restsUntilMillis)),
                launch.seenMillis + view.configuration.restMillis)
            if launch.tries == 0, restsUntil > view.now { continue }
            for machine in launch.claim.machines(.joined) {
                guard let node = view.cluster.node(of: machine), view.fate(of: node.name) == .stays,
                    self.state.occupancy[node.name] != nil, node.slice == nil,
                    !view.cluster.pods(on: node.name).contains(where: \.state.repeatsWork),
                    free.mayTakePods(of: node.name)
                else { continue }
                owned[node.name] = view.owned(node, by: launch.claim)
            }
        }
        return self.inOrder(Array(owned.keys), view).compactMap { owned[$0] }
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

extension PodState {
    /// Whether the pod belongs to a job whose successor would start from the beginning.
    var repeatsWork: Bool { self.stopCost.kind == .repeats && !self.isDaemonOrStaticPod }
}
