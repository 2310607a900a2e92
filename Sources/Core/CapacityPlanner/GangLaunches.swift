import SchedulingModel

/// The launches that could hold a whole gang, each of one offering.
struct GangLaunches {
    let gang: CapacityDemand.Gang
    /// The launches to try, best first. They are compared by these rules, in order:
    /// 1. The zone already has members of the gang.
    /// 2. All members of an elastic gang fit.
    /// 3. The members' preferred node affinity weighs more.
    /// 4. The pool has a higher priority.
    /// 5. The expected cost is lower.
    /// 6. The offering comes first in the order of the pools.
    ///
    /// If the gang's deadline calls for spot or for on-demand nodes, the other capacity type is left out or comes last.
    private(set) var candidates: [Launch] = []
    /// Why there are no candidates; nil if there are some.
    private(set) var refusal: UnservedPod.Reason?
    /// Pools whose limit does not allow all the nodes that the gang needs.
    private(set) var fullPools: [FullPool] = []

    init(
        _ gang: CapacityDemand.Gang, available: AvailableOfferings, interruptions: InterruptionModel,
        snapshot: ClusterSnapshot
    ) {
        self.gang = gang
        let shapes = DemandShape.shapes(of: gang.pods, in: snapshot)
        let problem = CoverProblem(
            shapes: shapes, offerings: available.offerings,
            costs: available.offerings.map { Double($0.pricePerHourMicroUSD) },
            pools: (available.poolByOffering, available.headroom))
        var found: [(launch: Launch, cost: Double, isPart: Bool)] = []
        var worst = UnservedPod.Reason.noOfferingFits
        // The lowest cost of nodes for the whole gang, once for the capacity types that its deadline prefers and once
        // for the other types. Offerings that are unavailable now count, too.
        var (wantedCost, otherCost) = (Double.infinity, Double.infinity)
        let nodeCounts = NodeCounts(gang, in: snapshot)
        for offering in available.offerings.indices where available.allows(offering, available.scope) {
            guard let needed = problem.nodesNeeded(on: offering) else { continue }
            for (wanted, count) in nodeCounts.tried(needed, headroom: available.headroom(of: offering)) {
                guard gang.requiredAxes.allSatisfy({ available.promises($0, offering, count: count) }) else {
                    if worst == .noOfferingFits { worst = .launchCannotPromiseDomain }
                    continue
                }
                let cost = interruptions.expectedCostPerHour(
                    available.offerings[offering], count: count, together: true)
                if gang.terms.allows(available.offerings[offering].key.capacityType) {
                    wantedCost = min(wantedCost, cost)
                } else {
                    otherCost = min(otherCost, cost)
                }
                worst = .offeringsExhausted
                if available.countWithinLimits(of: offering) < count {
                    self.fullPools.note(available.fullPool(of: offering, count: count))
                }
                guard available.isOpen(offering, count: count) else { continue }
                found.append((available.launch(of: offering, count: count), cost, count < wanted))
            }
        }
        func isFar(_ launch: Launch) -> Int {
            let zone = available.offerings[launch.offering].key.zone
            return gang.zones.isEmpty || gang.zones.contains(zone) ? 0 : 1
        }
        func isAllowed(_ launch: Launch) -> Bool {
            gang.terms.allows(available.offerings[launch.offering].key.capacityType)
        }
        let choosy = shapes.filter(\.pod.statesPlacement).map(\.pod.constraints)
        func order(_ candidate: (launch: Launch, cost: Double, isPart: Bool)) -> (Int, Int, Int, Int, Double, Int) {
            let offering = candidate.launch.offering
            let weight = choosy.reduce(0) { $0 + $1.affinityWeight(of: candidate.launch.template) }
            return (
                isFar(candidate.launch), candidate.isPart ? 1 : 0, -weight, -available.priority(of: offering),
                candidate.cost,
                offering
            )
        }
        let ordered = found.sorted { order($0) < order($1) }.map(\.launch)
        // The gang waits for spot only to save money, so it does not wait if another offering is cheaper.
        let waits = gang.terms == .patient && wantedCost <= otherCost && wantedCost < .infinity
        self.candidates = gang.terms == .patient && !waits ? ordered : ordered.filter(isAllowed)
        // An urgent gang uses spot if nothing else is available.
        if gang.terms == .urgent { self.candidates += ordered.filter { !isAllowed($0) } }
        self.refusal = self.candidates.isEmpty ? (ordered.isEmpty ? worst : .waitsForSpot) : nil
    }
}

/// The node counts that are tried for a gang.
private struct NodeCounts {
    private let memberCount: Int
    /// The number of members that cannot share a node with a similar member, because of host ports or anti-affinity.
    private let apartCount: Int
    /// Whether the gang may need more nodes than its requests suggest: members have pod affinity, anti-affinity or
    /// spread rules, or claim DRA devices.
    private let mayNeedMore: Bool
    private let isElastic: Bool

    init(_ gang: CapacityDemand.Gang, in snapshot: ClusterSnapshot) {
        let pods = gang.pods.map { snapshot.pods[$0] }
        self.memberCount = pods.count
        self.apartCount = pods.count(where: \.keepsItsLikeAway)
        self.mayNeedMore = pods.contains { $0.looksAtOtherPods || $0.claimsDevices }
        self.isElastic = gang.isElastic
    }

    /// - Parameters:
    ///   - needed: The number of nodes that the members' requests need.
    ///   - headroom: How many more nodes the pool may have. An elastic gang uses what is available.
    func tried(_ needed: Int, headroom: Int) -> [(wanted: Int, count: Int)] {
        let least = max(needed, self.apartCount)
        // Both counts are tried. Nodes that the planner leaves empty are not bought.
        let wanted = self.mayNeedMore && least < self.memberCount ? [least, self.memberCount] : [least]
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
    fileprivate var keepsItsLikeAway: Bool {
        self.hasHostPorts
            || self.keepsOthersAway
                && self.constraints.requiredPodAntiAffinity.contains { term in
                    term.topologyKey == "kubernetes.io/hostname"
                        && term.matches(namespace: self.key.namespace, labels: self.labels)
                }
    }
}

extension CoverProblem {
    /// The number of nodes of one offering that hold all pods by first fit; nil if some shape cannot run there.
    func nodesNeeded(on offering: Int) -> Int? {
        let shapes = Array(0..<self.shapeCount)
        guard shapes.allSatisfy({ self.mostAlone($0, on: offering) > 0 }) else { return nil }
        let order = shapes.sorted { (self.share($1, of: offering), $0) < (self.share($0, of: offering), $1) }
        var left = self.demand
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
