package import SchedulingModel

/// Estimates what Berth would save if it could move all pods off a node. It counts devices, and makes no trial.
package struct MoveSaving {
    private let snapshot: ClusterSnapshot
    private let pools: [NodePool]
    private let anchors: Set<PodKey>
    private lazy var podsByNode: [NodeName?: [PodState]] = Dictionary(
        grouping: self.snapshot.pods.filter { $0.usesDevices && !$0.isDaemonOrStaticPod }, by: \.node)
    /// By pool.
    private lazy var nodeCounts: [String?: Int] = self.snapshot.nodes.reduce(into: [:]) {
        $0[$1.labels[NodePool.label], default: 0] += 1
    }
    /// The nodes in use with the most free devices.
    private lazy var roomiest: [NodeState] = {
        let pods = self.podsByNode
        let shares = self.snapshot.nodes.compactMap { node in
            pods[node.name].map { (node: node, share: ConsolidationPlanner.share(of: $0, on: node)) }
        }
        return shares.sorted { $0.share < $1.share }.prefix(16).map(\.node)
    }()

    /// - Parameter anchors: The replicas that stay off spot anyway.
    package init(in snapshot: ClusterSnapshot, pools: [NodePool], anchors: Set<PodKey>) {
        (self.snapshot, self.pools, self.anchors) = (snapshot, pools, anchors)
    }

    /// The node's price and the saving, in millionths of a dollar per hour. The saving is the price if the pods fit on
    /// another node, or else what spot or a smaller type saves. Nil if no pool has bought the node, or if it must stay
    /// for another reason.
    package mutating func perHour(leaving node: NodeState) -> (price: Int64, saving: Int64)? {
        let pods = self.podsByNode[node.name] ?? []
        guard let pool = self.pools.first(where: { $0.name == node.labels[NodePool.label] }), pool.movesPods,
            node.isSpot || node.isBoughtOnDemand, !node.refusesDisruption, let market = node.spotMarket,
            pods.allSatisfy({ EvictionCause.move.protection(of: $0, isYoung: false) == nil })
        else { return nil }
        let alike = pool.offerings.filter { $0.key.instanceType == market.instanceType }
        guard
            let own = alike.first(where: {
                $0.key.zone == market.zone && $0.key.capacityType == (node.isSpot ? .spot : .onDemand)
            })
        else { return nil }
        let (mayUseSpot, others) = (!pods.contains { self.anchors.contains($0.key) }, self.podsByNode)
        func suits(_ other: NodeState) -> Bool {
            (mayUseSpot || !other.isSpot)
                && pods.allSatisfy {
                    CoverProblem.runs($0, on: other)
                        && $0.constraints.affinityWeight(of: other) >= $0.constraints.affinityWeight(of: node)
                }
        }
        let fitsElsewhere = self.roomiest.contains {
            $0.name != node.name && suits($0)
                && ConsolidationPlanner.share(of: pods + (others[$0.name] ?? []), on: $0) <= 1
        }
        let price: Int64 = own.pricePerHourMicroUSD
        if fitsElsewhere, self.nodeCounts[pool.name, default: 0] > pool.minNodes { return (price, price) }
        let cheaper = pool.offerings.filter { offering in
            let isBetter =
                offering.key.instanceType == market.instanceType
                ? !node.isSpot && offering.key.capacityType == .spot
                : offering.pricePerHourMicroUSD < price / 2
                    && ConsolidationPlanner.share(of: pods, on: offering.template) <= 1
            return isBetter && suits(offering.template)
        }
        return (price, cheaper.map { max(0, price - $0.pricePerHourMicroUSD) }.max() ?? 0)
    }
}
