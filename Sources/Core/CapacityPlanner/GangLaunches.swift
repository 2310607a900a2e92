package import SchedulingModel

/// The purchases that could complete a gang, each of one machine type in one zone.
struct GangLaunches {
    struct Candidate {
        /// One launch, or two if the first fills a capacity reservation.
        let launches: [Launch]
        /// The members that use existing nodes.
        let freePlaces: [PodKey: NodeName]
        fileprivate let cost: Double
        /// The cost if the members on free nodes of other zones needed machines too.
        fileprivate let costOfZone: Double
        /// Whether members of an elastic gang are left out.
        fileprivate let isPart: Bool
        fileprivate let mixesModels: Bool

        /// The launch that decides the price.
        var launch: Launch { self.launches[self.launches.count - 1] }
    }

    let gang: CapacityDemand.Gang
    /// The purchases to try, best first. They are compared by these rules, in order:
    /// 1. The zone already has members of the gang.
    /// 2. All members of an elastic gang fit.
    /// 3. The members' preferred node affinity weighs more.
    /// 4. The free nodes that the gang would use have the same GPU model.
    /// 5. The pool has a higher priority.
    /// 6. What is missing in the zone costs less, together with the empty bought nodes that the gang would keep.
    /// 7. The expected cost is lower.
    /// 8. The offering comes first in the order of the pools.
    ///
    /// If the gang's deadline calls for spot or for on-demand nodes, the other capacity type is left out or comes last.
    private(set) var candidates: [Candidate] = []
    /// Why there are no candidates; nil if there are some.
    private(set) var refusal: UnservedPod.Reason? = .noOfferingFits
    /// Whether an offering in a zone of the running members is sold out, or beyond a limit. Reservations do not count.
    private(set) var hasUnavailableOffering: Bool = false
    /// Pools whose limit does not allow all the nodes that the gang needs.
    private(set) var fullPools: [FullPool] = []
    /// How much of its price an empty bought node counts. If it were free, a gang that loses spot nodes would fill up on
    /// demand although another zone has spot. At its whole price, a cent's difference would buy all machines again.
    private static let keptShare: Double = 0.75

    private let available: AvailableOfferings
    private let interruptions: InterruptionModel
    /// The open offerings of capacity reservations.
    private let reservations: [Int]
    /// The lowest cost, for the capacity types that the gang's deadline prefers and for the others. Offerings that are
    /// unavailable now count, too.
    private var leastCosts: (wanted: Double, other: Double) = (.infinity, .infinity)

    init(
        _ gang: CapacityDemand.Gang, besides free: FreePlaces = FreePlaces(), available: AvailableOfferings,
        interruptions: InterruptionModel, snapshot: ClusterSnapshot
    ) {
        (self.gang, self.available, self.interruptions) = (gang, available, interruptions)
        self.reservations = available.offerings.indices.filter {
            available.offerings[$0].key.capacityType == .reserved && available.isOpen($0, count: 1)
        }
        let shapes = DemandShape.shapes(of: gang.pods, in: snapshot)
        let problem = CoverProblem(
            shapes: shapes, offerings: available.offerings,
            costs: available.offerings.map { Double($0.pricePerHourMicroUSD) },
            pools: (available.poolByOffering, available.headroom))
        let nodeCounts = NodeCounts(gang, shapes, in: snapshot)
        var shapeByPod: [PodKey: Int] = [:]
        for (index, shape) in shapes.enumerated() where !free.anywhere.isEmpty {
            for pod in shape.pods { shapeByPod[snapshot.pods[pod].key] = index }
        }
        let allowed: [Int] = available.offerings.indices.filter { available.allows($0, available.scope) }
        for (offering, places) in allowed.flatMap({ offering in free[offering].map { (offering, $0) } }) {
            var (missing, missingNear): ([Int], [Int]) = (problem.demand, problem.demand)
            if !places.all.isEmpty {
                for shape in places.all.keys.compactMap({ shapeByPod[$0] }) { missing[shape] -= 1 }
                for shape in places.near.compactMap({ shapeByPod[$0] }) { missingNear[shape] -= 1 }
                // A launcher may be anywhere.
                for index in shapes.indices where !shapes[index].pod.usesDevices { missingNear[index] = missing[index] }
            }
            guard let needed = problem.nodesNeeded(for: missing, on: offering), needed > 0 else { continue }
            let neededNear: Int? = missingNear == missing ? nil : problem.nodesNeeded(for: missingNear, on: offering)
            let reservation: Int? = self.reservation(beside: offering) {
                problem.nodesNeeded(for: missing, on: $0) == needed
            }
            for counts in nodeCounts.tried(needed, for: missing, headroom: available.headroom(of: offering)) {
                self.consider(
                    offering, after: reservation, counts, farCount: max(0, (neededNear ?? 0) - needed), places)
            }
        }
        self.rank(choosy: shapes.filter(\.pod.statesPlacement).map(\.pod.constraints))
    }

    /// - Parameter farCount: How many more machines would keep the whole gang in the offering's zone.
    private mutating func consider(
        _ offering: Int, after reservation: Int?, _ counts: (wanted: Int, count: Int), farCount: Int,
        _ free: FreePlaces.Places
    ) {
        guard self.gang.requiredAxes.allSatisfy({ self.available.promises($0, offering, count: counts.count) }) else {
            if self.refusal == .noOfferingFits { self.refusal = .launchCannotPromiseDomain }
            return
        }
        self.refusal = .offeringsExhausted
        var (left, launches, count) = (self.available, [Launch](), counts.count)
        if let reservation, case let reserved = left.headroom(of: reservation), reserved < count {
            launches.append(self.launch(of: reservation, count: reserved))
            left.add(reserved, of: reservation)
            count -= reserved
        }
        let paid: Double = launches.reduce(0) { $0 + self.cost(of: $1.offering, count: $1.count) }
        let cost: Double = paid + self.cost(of: offering, count: count)
        if self.isWanted(offering) {
            self.leastCosts.wanted = min(self.leastCosts.wanted, cost)
        } else {
            self.leastCosts.other = min(self.leastCosts.other, cost)
        }
        if left.countWithinLimits(of: offering) < count {
            self.fullPools.note(left.fullPool(of: offering, count: count))
        }
        guard left.isOpen(offering, count: count) else {
            let key: OfferingKey = left.offerings[offering].key
            if key.capacityType != .reserved, self.gang.zones.contains(key.zone) { self.hasUnavailableOffering = true }
            return
        }
        let kept: Double = Self.keptShare * free.keptPrice
        self.candidates.append(
            Candidate(
                launches: launches + [self.launch(of: offering, count: count)], freePlaces: free.all, cost: kept + cost,
                costOfZone: kept + paid + self.cost(of: offering, count: count + farCount),
                isPart: counts.count < counts.wanted, mixesModels: free.mixesModels))
    }

    /// A free machine counts as a millionth of a dollar, so that fewer are preferred.
    private func cost(of offering: Int, count: Int) -> Double {
        max(
            Double(count),
            self.interruptions.expectedCostPerHour(self.available.offerings[offering], count: count, together: true))
    }

    private func isWanted(_ offering: Int) -> Bool {
        self.gang.terms.allows(self.available.offerings[offering].key.capacityType)
    }

    // MARK: Capacity reservations

    private func reservation(beside offering: Int, where suits: (Int) -> Bool) -> Int? {
        self.reservations.first { self.canComplete($0, with: offering) && suits($0) }
    }

    /// Whether the gang may get machines of both offerings, in two launches.
    private func canComplete(_ reservation: Int, with offering: Int) -> Bool {
        let (reserved, other) = (self.available.offerings[reservation], self.available.offerings[offering])
        return other.key.capacityType != .reserved
            && (reserved.key.instanceType, reserved.key.zone) == (other.key.instanceType, other.key.zone)
            && reserved.template.slice == nil && reserved.template.knowsDomains(on: self.gang.allAxes)
            && self.gang.allAxes.allSatisfy { reserved.template.domain(on: $0) == other.template.domain(on: $0) }
            // An order may wait in the cloud's queue for days.
            && [reservation, offering].allSatisfy {
                self.available.pools[self.available.poolByOffering[$0]].launchWaitSeconds == 0
            }
    }

    private func launch(of offering: Int, count: Int) -> Launch {
        var launch: Launch = self.available.launch(of: offering, count: count)
        launch.isUsefulInPart =
            self.reservations.contains(offering)
            && self.available.offerings.indices.contains {
                self.canComplete(offering, with: $0) && self.available.isOpen($0, count: 1)
            }
        return launch
    }

    // MARK: The order

    /// Candidates that differ only in their machines.
    private struct Rivals: Hashable {
        /// Rules 1 to 5; less is better.
        let merits: [Int]
        let zone: String
        let isWanted: Bool
    }

    /// - Parameter choosy: The constraints of the members that say where they want to run.
    private mutating func rank(choosy: [SchedulingConstraints]) {
        let found: [Candidate] = self.candidates
        let rivals: [Rivals] = found.map { candidate in
            let zone: String = self.available.offerings[candidate.launch.offering].key.zone
            let isNear: Bool = self.gang.zones.isEmpty || self.gang.zones.contains(zone)
            let weight: Int = choosy.reduce(0) { $0 + $1.affinityWeight(of: candidate.launch.template) }
            let priority: Int = self.available.priority(of: candidate.launch.offering)
            return Rivals(
                merits: [isNear ? 0 : 1, candidate.isPart ? 1 : 0, -weight, candidate.mixesModels ? 1 : 0, -priority],
                zone: zone,
                isWanted: self.isWanted(candidate.launch.offering))
        }
        let zoneCosts: [Rivals: Double] = Dictionary(zip(rivals, found.map(\.costOfZone)), uniquingKeysWith: min)
        let costs: [(Double, Double, Int)] = zip(found, rivals).map {
            (max($0.cost, zoneCosts[$1] ?? 0), $0.cost, $0.launch.offering)
        }
        let ordered: [Candidate] = found.indices.sorted {
            rivals[$0].merits == rivals[$1].merits
                ? costs[$0] < costs[$1] : rivals[$0].merits.lexicographicallyPrecedes(rivals[$1].merits)
        }.map { found[$0] }
        // The gang waits for spot only to save money, so it does not wait if another offering is cheaper.
        let waits: Bool = self.leastCosts.wanted <= self.leastCosts.other && self.leastCosts.wanted < .infinity
        self.candidates =
            self.gang.terms == .patient && !waits ? ordered : ordered.filter { self.isWanted($0.launch.offering) }
        // An urgent gang uses spot if nothing else is available.
        if self.gang.terms == .urgent { self.candidates += ordered.filter { !self.isWanted($0.launch.offering) } }
        if !ordered.isEmpty { self.refusal = self.candidates.isEmpty ? .waitsForSpot : nil }
    }
}

/// The node counts that are tried for a gang.
private struct NodeCounts {
    /// For each shape, the members that cannot share a node with a similar member, because of host ports or anti-affinity.
    private let apartCounts: [Int]
    /// Whether the gang may need more nodes than its requests suggest: members have pod affinity, anti-affinity or
    /// spread rules, or claim DRA devices.
    private let mayNeedMore: Bool
    private let isElastic: Bool

    init(_ gang: CapacityDemand.Gang, _ shapes: [DemandShape], in snapshot: ClusterSnapshot) {
        let pods = gang.pods.map { snapshot.pods[$0] }
        self.apartCounts = shapes.map { $0.pods.count { snapshot.pods[$0].keepsItsLikeAway } }
        self.mayNeedMore = pods.contains { $0.looksAtOtherPods || $0.claimsDevices }
        self.isElastic = gang.isElastic
    }

    /// - Parameters:
    ///   - needed: The number of nodes that the members' requests need.
    ///   - missing: For each shape, the members that need a new node.
    ///   - headroom: How many more nodes the pool may have. An elastic gang uses what is available.
    func tried(_ needed: Int, for missing: [Int], headroom: Int) -> [(wanted: Int, count: Int)] {
        let least = max(needed, zip(missing, self.apartCounts).map(min).reduce(0, +))
        let memberCount: Int = missing.reduce(0, +)
        // Both counts are tried. Nodes that the planner leaves empty are not bought.
        let wanted = self.mayNeedMore && least < memberCount ? [least, memberCount] : [least]
        var tried: [(wanted: Int, count: Int)] = []
        for wanted in wanted {
            let count = self.isElastic && headroom > 0 ? min(wanted, headroom) : wanted
            if tried.last?.count != count { tried.append((wanted, count)) }
        }
        return tried
    }
}

extension PodState {
    /// Whether no similar pod can run on the same node.
    package var keepsItsLikeAway: Bool {
        self.hasHostPorts
            || self.keepsOthersAway
                && self.constraints.requiredPodAntiAffinity.contains { term in
                    term.topologyKey == "kubernetes.io/hostname"
                        && term.matches(namespace: self.key.namespace, labels: self.labels)
                }
    }
}

extension CoverProblem {
    /// The number of nodes of one offering that hold so many pods of each shape by first fit; nil if one cannot run there.
    func nodesNeeded(for demand: [Int], on offering: Int) -> Int? {
        let shapes = demand.indices.filter { demand[$0] > 0 }
        guard shapes.allSatisfy({ self.mostAlone($0, on: offering) > 0 }) else { return nil }
        let order = shapes.sorted { (self.share($1, of: offering), $0) < (self.share($0, of: offering), $1) }
        var left = demand
        var found = 0
        while left.contains(where: { $0 > 0 }) {
            let pattern = self.filled(offering, order: order, left: left)
            guard !pattern.counts.isEmpty else { return nil }
            let repeats = max(1, pattern.counts.map { left[$0.shape] / $0.pods }.min() ?? 1)
            for count in pattern.counts { left[count.shape] -= count.pods * repeats }
            found += repeats
        }
        return found
    }
}
