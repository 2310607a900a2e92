import SchedulingModel

/// All offerings of all pools, and how many more nodes each pool may have.
struct AvailableOfferings {
    let pools: [NodePool]
    /// In the order of the pools.
    let offerings: [NodeOffering]
    let poolByOffering: [Int]
    /// The pools, with counts that include the nodes that are about to be bought.
    private var grown: [NodePool]
    private let blocked: Set<OfferingKey>
    /// If set, only pools of this priority may be bought from.
    private var onlyPriority: Int?
    private var terms = DeadlineTerms.cheapest

    init(pools: [NodePool], blocked: Set<OfferingKey>) {
        self.pools = pools
        self.offerings = pools.flatMap(\.offerings)
        self.poolByOffering = pools.indices.flatMap { pool in pools[pool].offerings.map { _ in pool } }
        self.grown = pools
        self.blocked = blocked
    }

    /// Offerings that are not in back-off and whose pool is not at its limit.
    var openOfferings: [Int] {
        self.offerings.indices.filter { self.isOpen($0, count: 1) }
    }

    /// The priorities of the pools, highest first.
    var priorities: [Int] { Set(self.pools.map(\.priority)).sorted(by: >) }

    func priority(of offering: Int) -> Int { self.pools[self.poolByOffering[offering]].priority }

    func only(priority: Int) -> AvailableOfferings {
        var available = self
        available.onlyPriority = priority
        return available
    }

    func only(_ terms: DeadlineTerms) -> AvailableOfferings {
        var available = self
        available.terms = terms
        return available
    }

    func isOpen(_ offering: Int, count: Int) -> Bool {
        guard self.terms.allows(self.offerings[offering].key.capacityType) else { return false }
        if let onlyPriority, self.priority(of: offering) != onlyPriority { return false }
        return self.headroom(of: offering) >= count
            && !self.offerings[offering].isBlocked && !self.blocked.contains(self.offerings[offering].key)
    }

    /// - Parameter used: The number of nodes to buy, by offering.
    mutating func take(used: [Int: Int]) {
        self.grown = self.pools
        for (offering, count) in used { self.add(count, of: offering) }
    }

    private mutating func add(_ count: Int, of offering: Int) {
        let capacity = self.offerings[offering].capacity
        self.grown.add(count, with: capacity, toPoolAt: self.poolByOffering[offering])
    }

    /// How many more nodes each pool may have by `maxNodes`.
    var headroom: [Int] { self.grown.map(\.headroom) }

    /// How many more machines of the offering its pool may have.
    func headroom(of offering: Int) -> Int {
        let pool = self.poolByOffering[offering]
        return min(self.grown[pool].headroom, self.grown[pool].countWithinLimits(self.offerings[offering]))
    }

    /// Lowers the node count of each offering until all counts together fit the pools' limits. The cheapest nodes are
    /// kept.
    ///
    /// - Returns: Whether a number was lowered.
    func trim(_ counts: inout [Int: Int]) -> Bool {
        let wanted = counts
        var left = self
        for (_, offering) in wanted.keys.map({ (self.offerings[$0].pricePerHourMicroUSD, $0) }).sorted(by: <) {
            let count = min(wanted[offering, default: 0], left.headroom(of: offering))
            left.add(count, of: offering)
            counts[offering] = count > 0 ? count : nil
        }
        return counts != wanted
    }

    func isFull(_ offering: Int) -> Bool { self.headroom(of: offering) <= 0 }

    /// The offering's pool, with the limit that allows the fewest of its machines.
    func fullPool(of offering: Int) -> FullPool {
        let pool = self.grown[self.poolByOffering[offering]]
        var full = FullPool(name: pool.name, maxNodes: pool.maxNodes)
        if let limit = pool.tightestLimit(self.offerings[offering]), limit.count < pool.headroom {
            full.resource = limit.resource
        }
        return full
    }

    /// Pools at their limit that have a matching offering.
    func fullPools(offering isWanted: (NodeOffering) -> Bool) -> [FullPool] {
        self.pools.indices.compactMap { pool in
            self.offerings.indices.first {
                self.poolByOffering[$0] == pool && self.isFull($0) && isWanted(self.offerings[$0])
            }
        }.map(self.fullPool)
    }

    func launch(of offering: Int, count: Int) -> Launch {
        let pool = self.pools[self.poolByOffering[offering]]
        return Launch(
            offering: offering, count: count, template: self.offerings[offering].template, pool: pool.name,
            sharedLevel: pool.launchLevel, sharesNVLink: pool.launchSharesNVLink)
    }

    /// The on-demand price of the same instance type and zone in the same pool.
    func onDemandPrice(of offering: Int) -> Int64? {
        let key = self.offerings[offering].key
        return self.pools[self.poolByOffering[offering]].offerings.first {
            $0.key.capacityType == .onDemand && $0.key.instanceType == key.instanceType && $0.key.zone == key.zone
        }?.pricePerHourMicroUSD
    }

    /// Whether `count` nodes of one launch are guaranteed to share one topology domain (such as a rack or an NVLink
    /// domain) on the axis.
    func promises(_ axis: TopologyAxis, _ offering: Int, count: Int) -> Bool {
        if count == 1 { return true }
        let pool = self.pools[self.poolByOffering[offering]]
        let template = self.offerings[offering].template
        switch axis {
        case .host: return false
        case .nvlink: return pool.launchSharesNVLink
        case .label(let key): return template.labels[key] != nil
        case .level(let level):
            let isKnown = template.topologyPath.prefix(level + 1).allSatisfy { $0 != nil }
            return isKnown || pool.launchLevel.map { $0 >= level } ?? false
        }
    }
}

/// Nodes of one offering that are bought together.
struct Launch {
    var offering: Int
    var count: Int
    var template: NodeState
    var pool: String
    var sharedLevel: Int?
    var sharesNVLink: Bool
}
