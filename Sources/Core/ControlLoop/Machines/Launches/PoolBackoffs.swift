import CapacityPlanner
import SchedulingModel

/// The offerings that are in back-off, per pool. Two pools may buy the same machines in different ways, so one pool may
/// fail while the other works.
struct PoolBackoffs: Sendable {
    /// The initial back-off of each pool: the configured settings, and no failures.
    private let new: LaunchBackoff
    private var byPool: [String: LaunchBackoff] = [:]
    var shortages: Shortages = Shortages()
    /// Until when each spot offering counts as sold out.
    private var soldOutEnds: [NodeOffering.ID: Int64] = [:]
    /// The offerings whose last failure was that Karpenter found them sold out. A wide launch may allow them during their back-off.
    var knownToKarpenter: Set<NodeOffering.ID> = []
    /// The offerings whose last machine was reported, but never came. Only a node ends their back-off.
    var failingLate: Set<NodeOffering.ID> = []

    /// So many sold-out spot offerings of a pool stand for its more expensive ones too.
    private static let soldOutLimit: Int = 4
    private static let soldOutSeconds: Int64 = 300

    init(_ configuration: ControlLoopConfiguration) {
        var backoff = LaunchBackoff(seed: configuration.seed)
        backoff.firstWaitSeconds = configuration.firstBackoffSeconds
        backoff.longestWaitSeconds = configuration.longestBackoffSeconds
        backoff.setbacks.savingSeconds = configuration.restMillis / 1000
        self.new = backoff
    }

    subscript(pool: String) -> LaunchBackoff {
        get { self.byPool[pool] ?? self.new }
        set { self.byPool[pool] = newValue }
    }

    /// Backs off from the offering, and from the pool's other offerings that would be refused for the same reason.
    mutating func block(_ claim: LaunchClaim, because refusal: LaunchRefusal, _ view: PoolView) {
        let offerings = view.templates.pool(named: claim.pool)?.offerings.map(\.key) ?? []
        let others = offerings.filter { key in
            switch refusal {
            case .noCapacity, .invalid: false
            case .quota:
                key.instanceType == claim.offering.instanceType && key.capacityType == claim.offering.capacityType
            case .denied: true
            }
        }
        for key in Set(others + [claim.offering]).sorted() {
            self[claim.pool].launchFailed(key, atSeconds: view.now.seconds)
            // The refusal does not count if a back-off is running, but that may be about to end.
            self[claim.pool].pauseAgain(key, atSeconds: view.now.seconds)
            self.knownToKarpenter.remove(NodeOffering.ID(pool: claim.pool, key: key))
        }
    }

    mutating func noteLaunched(_ offering: NodeOffering.ID) {
        self.knownToKarpenter.remove(offering)
        if !self.failingLate.contains(offering) { self[offering.pool].launchSucceeded(offering.key) }
    }

    mutating func noteJoined(_ offering: NodeOffering.ID) {
        self[offering.pool].machineJoined(offering.key)
        if self.failingLate.remove(offering) != nil { self.noteLaunched(offering) }
    }

    /// - Parameter forgivesFirst: Whether an offering stays available if it has lost only one machine recently.
    func blocked(atSeconds now: Int64, forgivesFirst: Bool = false) -> Set<NodeOffering.ID> {
        self.offerings { $0.blocked(atSeconds: now, forgivesFirst: forgivesFirst) }
    }

    /// Offerings whose last machine did not start. Other offerings are tried first.
    func broken(atSeconds now: Int64) -> Set<NodeOffering.ID> {
        self.offerings { $0.setbacks.broken(atSeconds: now) }
    }

    mutating func noteSoldOut(_ offering: NodeOffering.ID, atSeconds now: Int64) {
        self.soldOutEnds[offering] = now + Self.soldOutSeconds
    }

    /// The spot offerings that are the last choice for waiting pods, because a pool of several types was refused several
    /// times in the last minutes. Asking for each in turn would take minutes. The other zones of the cheapest refused type
    /// are still asked first.
    func probablySoldOut(in pools: [NodePool], atSeconds now: Int64) -> Set<NodeOffering.ID> {
        guard self.soldOutEnds.values.count(where: { $0 > now }) >= Self.soldOutLimit else { return [] }
        return pools.reduce(into: []) { found, pool in
            let refused = pool.offerings.filter { self.soldOutEnds[$0.id] ?? .min > now }
            guard refused.count >= Self.soldOutLimit,
                let cheapest = refused.min(by: { $0.pricePerHourMicroUSD < $1.pricePerHourMicroUSD })
            else { return }
            let others = pool.offerings.filter {
                $0.key.capacityType == .spot && $0.key.instanceType != cheapest.key.instanceType
                    && $0.pricePerHourMicroUSD >= cheapest.pricePerHourMicroUSD
            }
            if !others.isEmpty { found.formUnion((refused + others).map(\.id)) }
        }
    }

    /// When the next back-off ends; nil if no offering is in back-off.
    func nextEnd(atSeconds now: Int64) -> Int64? {
        (self.byPool.values.compactMap { $0.nextEnd(atSeconds: now) } + self.shortages.endSeconds)
            .filter { $0 > now }.min()
    }

    private func offerings(_ keys: (LaunchBackoff) -> Set<OfferingKey>) -> Set<NodeOffering.ID> {
        self.byPool.reduce(into: []) { found, entry in
            for key in keys(entry.value) { found.insert(NodeOffering.ID(pool: entry.key, key: key)) }
        }
    }
}

extension [NodePool] {
    /// A copy of the pools in which these offerings are blocked from purchase.
    func blocking(_ offerings: Set<NodeOffering.ID>) -> [NodePool] {
        self.map { pool in
            var pool = pool
            for index in pool.offerings.indices {
                let id = NodeOffering.ID(pool: pool.name, key: pool.offerings[index].key)
                if offerings.contains(id) { pool.offerings[index].isBlocked = true }
            }
            return pool
        }
    }
}
