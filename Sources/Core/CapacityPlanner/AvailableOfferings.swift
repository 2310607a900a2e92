import SchedulingModel

/// All offerings of all pools, and how many more nodes each pool may have.
struct AvailableOfferings {
    private(set) var pools: [NodePool]
    /// In the order of the pools.
    let offerings: [NodeOffering]
    let poolByOffering: [Int]
    /// The pools, with counts that include the nodes that are about to be bought.
    private var grown: [NodePool]
    private let blocked: Set<OfferingKey>
    /// If set, only pools of this priority may be bought from.
    private var onlyPriority: Int?
    /// If set, only these offerings may be bought.
    private var onlyOfferings: Set<Int>?
    private var terms = DeadlineTerms.cheapest
    var scope = PurchaseScope.all
    /// The nodes that are about to be bought, by offering.
    private var taken: [Int: Int] = [:]
    private let nowSeconds: Int64?

    /// No machine is bought that would end within this time: it would be replaced soon after it has started.
    private static let leastLifeSeconds: Int64 = 1800

    init(pools: [NodePool], blocked: Set<OfferingKey>, atSeconds now: Int64? = nil) {
        self.nowSeconds = now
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

    func only(offerings: [Int]) -> AvailableOfferings {
        var available = self
        available.onlyOfferings = Set(offerings)
        return available
    }

    func only(_ terms: DeadlineTerms) -> AvailableOfferings {
        var available = self
        available.terms = terms
        return available
    }

    /// How long a machine that is bought now would run at most; nil if it has no known end.
    func lifeSeconds(of offering: Int) -> Int64? {
        [self.secondsToEnd(of: offering), self.pools[self.poolByOffering[offering]].nodeLifeSeconds]
            .compactMap(\.self).min()
    }

    private func secondsToEnd(of offering: Int) -> Int64? {
        self.nowSeconds.flatMap { self.offerings[offering].endSeconds?.subtractingSaturated($0) }
    }

    func allows(_ offering: Int, _ scope: PurchaseScope) -> Bool {
        if scope.avoidsSpot, self.offerings[offering].key.capacityType == .spot { return false }
        if scope.needsNoAccelerator, self.offerings[offering].deviceCount > 0 { return false }
        if scope.isSeenByAutoscaler, self.pools[self.poolByOffering[offering]].isBesideAutoscaler { return false }
        return scope.runSeconds == 0 || self.lifeSeconds(of: offering) ?? .max >= scope.runSeconds
    }

    func isOpen(_ offering: Int, count: Int) -> Bool {
        if self.onlyOfferings?.contains(offering) == false { return false }
        guard self.allows(offering, self.scope), self.secondsToEnd(of: offering) ?? .max >= Self.leastLifeSeconds
        else { return false }
        guard self.terms.allows(self.offerings[offering].key.capacityType) else { return false }
        if let onlyPriority, self.priority(of: offering) != onlyPriority { return false }
        return self.headroom(of: offering) >= count
            && !self.offerings[offering].isBlocked && !self.blocked.contains(self.offerings[offering].key)
    }

    /// - Parameter used: The number of nodes to buy, by offering.
    mutating func take(used: [Int: Int]) {
        self.grown = self.pools
        self.taken = [:]
        for (offering, count) in used { self.add(count, of: offering) }
    }

    mutating func add(_ count: Int, of offering: Int) {
        self.grown.add(count, of: self.offerings[offering], toPoolAt: self.poolByOffering[offering])
        self.taken[offering, default: 0] += count
    }

    /// Keeps the rest of a limit on spending for the work that waits for it. Nothing is kept for work that would wait
    /// for ever, because it exceeds the limit together with the machines that stay.
    ///
    /// - Parameter staying: By pool, the price of the machines that are not expected to end.
    mutating func keepMoney(for full: FullPool, staying: [String: Int64]) {
        guard let limit = full.spendLimit else { return }
        let least = staying.filter { limit.scope != .pool || $0.key == full.name }.values
            .reduce(full.neededPerHourMicroUSD) { $0.addingSaturated($1) }
        guard least <= limit.maxPerHourMicroUSD else { return }
        self.pools.changeSpendLimits(ofPoolAt: self.pools.firstIndex { $0.name == full.name }) {
            if $0.scope == limit.scope { $0.isKeptForOthers = true }
        }
        self.take(used: self.taken)
    }

    /// How many more nodes each pool may have by `maxNodes`.
    var headroom: [Int] { self.grown.map(\.headroom) }

    /// How many more machines of the offering may be bought.
    func headroom(of offering: Int) -> Int {
        let count = self.countWithinLimits(of: offering)
        guard let supply = self.offerings[offering].supplyLimit else { return count }
        // The copies of an offering for open labels have one supply.
        let (pool, key) = (self.poolByOffering[offering], self.offerings[offering].key)
        let copies = self.taken.lazy.filter { self.poolByOffering[$0.key] == pool && self.offerings[$0.key].key == key }
        return min(count, max(0, copies.reduce(supply) { $0 - $1.value }))
    }

    /// How many more machines of the offering its pool may have.
    func countWithinLimits(of offering: Int) -> Int {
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

    /// - Parameter machines: The offering of each wanted machine, the most wanted first.
    func counts(ofFirstWithinLimits machines: [Int]) -> [Int: Int] {
        var (left, counts) = (self, [Int: Int]())
        for offering in machines where left.headroom(of: offering) > 0 {
            left.add(1, of: offering)
            counts[offering, default: 0] += 1
        }
        return counts
    }

    func isFull(_ offering: Int) -> Bool { self.countWithinLimits(of: offering) <= 0 }

    /// The offering's pool, with the limit that prevents `count` more of its machines. A limit on spending is named
    /// only if more money would be enough.
    func fullPool(of offering: Int, count: Int) -> FullPool {
        let pool = self.grown[self.poolByOffering[offering]]
        let price = self.offerings[offering].pricePerHourMicroUSD
        var full = FullPool(name: pool.name, maxNodes: pool.maxNodes)
        let limit = pool.tightestLimit(self.offerings[offering])
        if min(limit?.count ?? .max, pool.headroom) >= count {
            full.spendLimit = pool.spendLimits.filter { $0.allowedCount(atPrice: price) < count }
                .min { $0.maxPerHourMicroUSD < $1.maxPerHourMicroUSD }
            // The amount in use changes with every launch, and would change the status of every waiting pod.
            full.spendLimit?.usedPerHourMicroUSD = 0
            full.neededPerHourMicroUSD = price * Int64(count)
        } else if let limit, limit.count < pool.headroom {
            full.resource = limit.resource
        }
        return full
    }

    /// Pools at their limit that have a matching offering.
    func fullPools(offering isWanted: (NodeOffering) -> Bool) -> [FullPool] {
        var found: [FullPool] = []
        for offering in self.offerings.indices
        where self.isFull(offering) && self.allows(offering, self.scope) && isWanted(self.offerings[offering]) {
            found.note(self.fullPool(of: offering, count: 1))
        }
        return found
    }

    /// The first of a gang's members that no offering runs; nil unless an offering runs another of them.
    func blockingMember(among members: [Int], in snapshot: ClusterSnapshot) -> PodKey? {
        let pods = DemandShape.shapes(of: members, in: snapshot).map(\.pod)
        let unfit = pods.filter { pod in !self.offerings.contains { CoverProblem.runs(pod, on: $0.template) } }
        return unfit.count < pods.count ? unfit.first?.key : nil
    }

    func launch(of offering: Int, count: Int) -> Launch {
        let pool = self.pools[self.poolByOffering[offering]]
        return Launch(
            offering: offering, count: count, template: self.offerings[offering].template, pool: pool.name,
            sharedLevel: pool.launchLevel, sharesNVLink: pool.launchSharesNVLink)
    }

    /// - Parameter counts: The number of nodes, by offering.
    func launches(_ counts: [Int: Int]) -> [Launch] {
        counts.sorted { $0.key < $1.key }.map { self.launch(of: $0.key, count: $0.value) }
    }

    /// The same instance type and zone in the same pool, on demand.
    func onDemand(like offering: Int) -> NodeOffering? {
        let key = self.offerings[offering].key
        return self.pools[self.poolByOffering[offering]].offerings.first {
            $0.key.capacityType == .onDemand && $0.key.instanceType == key.instanceType && $0.key.zone == key.zone
        }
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
    /// See `Purchase.isUsefulInPart`.
    var isUsefulInPart: Bool = false
}

extension [FullPool] {
    /// Keeps one entry for each pool: the first, or the one that needs the least money.
    mutating func note(_ pool: FullPool) {
        guard let index = self.firstIndex(where: { $0.name == pool.name }) else { return self.append(pool) }
        let known = self[index]
        if pool.spendLimit != nil, known.spendLimit == nil || pool.neededPerHourMicroUSD < known.neededPerHourMicroUSD {
            self[index] = pool
        }
    }
}
