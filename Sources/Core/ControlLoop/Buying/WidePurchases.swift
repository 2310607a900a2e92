import CapacityPlanner
import SchedulingModel

/// After a refusal, lets Karpenter choose among all offerings that suit a purchase, because it knows what is sold out.
///
/// The capacity type stays as planned. Karpenter would always prefer spot, whatever an interruption costs the work.
struct WidePurchases {
    private let snapshot: ClusterSnapshot
    private let vain: VainPurchases
    private let view: ClusterView
    private let blocked: Set<NodeOffering.ID>
    /// The offerings that Karpenter must not choose. It skips by itself those that it has found sold out.
    private let excluded: Set<NodeOffering.ID>

    /// The most purchases that one survey widens. Each costs a few passes over the pods.
    private static let purchaseLimit: Int = 32
    /// An offering may cost this many times as much as one outside the range. With 1, two equal pools would take turns type by type.
    private static let rivalFactor: Double = 2

    /// - Parameter snapshot: Has the pods of the purchases.
    init(in snapshot: ClusterSnapshot, avoiding vain: VainPurchases, _ view: ClusterView) {
        (self.snapshot, self.vain, self.view) = (snapshot, vain, view)
        let backoff: PoolBackoffs = view.launches.backoff
        let now: Int64 = view.now.seconds
        self.blocked = backoff.blocked(atSeconds: now)
        self.excluded = self.blocked.subtracting(backoff.knownToKarpenter).union(backoff.broken(atSeconds: now))
    }

    /// Gives ranges to the purchases. They use only what all the planned offerings leave of the limits.
    func widen(_ plan: inout PurchasePlan) {
        let wide: [Int] = plan.purchases.indices.filter {
            plan.purchases[$0].offering.capacityType != .reserved
                && self.view.launches.refusals.isRefusing(plan.purchases[$0].pool, self.view.now)
                && self.view.templates.pool(named: plan.purchases[$0].pool)?.usesNodeClaims == true
        }
        guard !wide.isEmpty, case let counted = self.view.countedPools else { return }
        for index in wide.prefix(Self.purchaseLimit) {
            var pools: [NodePool] = counted
            for (other, purchase) in plan.purchases.enumerated() where other != index { pools.add(purchase) }
            plan.purchases[index].range = self.range(of: plan.purchases[index], in: plan, pools)
        }
    }

    /// The zones in which the planned type suits, and the types that suit in all of them. Nil if that is one offering.
    private func range(of purchase: Purchase, in plan: PurchasePlan, _ pools: [NodePool]) -> OfferingRange? {
        guard let pool = pools.first(where: { $0.name == purchase.pool }) else { return nil }
        var offerings: [NodeOffering] = pool.offerings.filter { $0.supplyLimit != 0 }
        for index in offerings.indices { offerings[index].template.labels.merge(purchase.labels) { $1 } }
        let known: Set<NodeOffering.ID> = self.view.launches.backoff.knownToKarpenter
        guard let planned = offerings.first(where: { $0.key == purchase.offering }),
            let needs = PurchaseNeeds(
                of: purchase, on: planned, in: self.snapshot, keepsSpread: !known.contains(planned.id))
        else { return nil }
        let avoided: Set<NodeOffering.ID> = self.excluded.union(
            purchase.pods.compactMap { self.view.pods[$0]?.state }.flatMap { self.vain.offerings(for: $0).keys })
        let mostCost: Double = self.mostCost(of: purchase, planned, needs, among: offerings, pools)
        // If machines are larger, the planner must decide again how many are needed.
        let mayBeLarger: Bool =
            planned.deviceCount > 0 && !purchase.pods.isEmpty
            && plan.purchases.filter { $0.pool == pool.name }.map(\.nodeCount) == [1]
        let keepsMoney: Bool = plan.unserved.contains { $0.reason == .spendLimitReached }
        func suits(_ other: NodeOffering) -> Bool {
            let count: Int = known.contains(other.id) ? pool.countWithinLimits(other) : pool.availableCount(of: other)
            return count >= purchase.nodeCount && !avoided.contains(other.id)
                && (mayBeLarger || other.deviceCount <= planned.deviceCount)
                && (!keepsMoney || other.pricePerHourMicroUSD <= planned.pricePerHourMicroUSD)
                && self.cost(of: other, purchase) <= mostCost && needs.areMet(by: other)
        }
        let alike: [NodeOffering] = offerings.filter { $0.key.capacityType == planned.key.capacityType }
        let zonesByType: [String: Set<String>] = Dictionary(
            grouping: alike.filter(suits).map(\.key) + [planned.key], by: \.instanceType
        ).mapValues { Set($0.map(\.zone)) }
        let zones: Set<String> = zonesByType[planned.key.instanceType] ?? []
        let everywhere: Set<String> = Set(zonesByType.filter { $0.value.isSuperset(of: zones) }.keys)
        // A type that suits only some of these zones gets its turn before much more expensive ones.
        let leftOut: [NodeOffering] = alike.filter {
            !everywhere.contains($0.key.instanceType) && !self.blocked.contains($0.id) && suits($0)
        }
        let bound: Double = Self.rivalFactor * (leftOut.map { self.cost(of: $0, purchase) }.min() ?? .infinity)
        let types: [String] = everywhere.subtracting(
            alike.filter { self.cost(of: $0, purchase) > bound }.map(\.key.instanceType)
        )
        .union([planned.key.instanceType]).sorted()
        let failed: [OfferingKey] = avoided.filter { $0.pool == pool.name }.map(\.key)
            .filter { $0.capacityType == planned.key.capacityType }
        if pool.mayHaveOtherZones, zones.isSuperset(of: (alike.map(\.key) + failed).map(\.zone)), needs.allowAnyZone {
            return OfferingRange(instanceTypes: types, zones: [])
        }
        return types.count * zones.count > 1 ? OfferingRange(instanceTypes: types, zones: zones.sorted()) : nil
    }

    /// The expected cost above which it is better to ask for another capacity type or pool first.
    ///
    /// - Parameter own: The offerings of the purchase's pool.
    private func mostCost(
        of purchase: Purchase, _ planned: NodeOffering, _ needs: PurchaseNeeds, among own: [NodeOffering],
        _ pools: [NodePool]
    ) -> Double {
        let priority: Int? = pools.first { $0.name == planned.pool }?.priority
        let foreign: [NodeOffering] = pools.filter {
            $0.name != planned.pool && $0.priority == priority && $0.headroom > 0
        }
        .flatMap(\.offerings)
        func least(_ rivals: [NodeOffering]) -> Double {
            let open: [NodeOffering] = rivals.filter {
                [.onDemand, planned.key.capacityType].contains($0.key.capacityType) && !$0.isBlocked
                    && !self.blocked.contains($0.id) && needs.areMet(by: $0)
            }
            // The planner has had a reason to pass over a cheaper one.
            return open.map { self.cost(of: $0, purchase) }.filter { $0 >= self.cost(of: planned, purchase) }.min()
                ?? .infinity
        }
        return min(
            least(own.filter { $0.key.capacityType != planned.key.capacityType }), least(foreign) * Self.rivalFactor
        )
    }

    private func cost(of offering: NodeOffering, _ purchase: Purchase) -> Double {
        self.view.configuration.interruptions.expectedCostPerHour(
            offering, count: purchase.nodeCount, together: purchase.group != nil)
    }
}

extension [NodePool] {
    /// Counts the purchase towards all limits.
    fileprivate mutating func add(_ purchase: Purchase) {
        guard let position = self.firstIndex(where: { $0.name == purchase.pool }) else { return }
        let offerings: [NodeOffering] =
            purchase.range.map { self[position].offerings(in: $0, purchase.offering.capacityType) }
            ?? self[position].offerings.filter { $0.key == purchase.offering }
        if let bound = offerings.upperBound { self.add(purchase.nodeCount, of: bound, toPoolAt: position) }
    }
}
