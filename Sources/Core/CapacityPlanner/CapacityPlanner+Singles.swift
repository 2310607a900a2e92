import SchedulingCycle
import SchedulingModel

/// Buys nodes for pods that do not belong to a gang.
extension CapacityPlanner {
    /// Buys nodes for single pods with the same deadline terms. Pods close to their deadline (`urgent`) use spot only
    /// if nothing else is available. Pods with time to spare (`patient`) wait for spot, unless no spot offering fits
    /// them or on-demand is cheaper.
    ///
    /// - Returns: A lower bound for the cost of nodes for these pods.
    func buySingles(
        _ singles: [Int], _ terms: DeadlineTerms, _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial,
        _ refusals: inout UnservedReasons
    ) throws(RefusedPlan) -> Double {
        guard terms != .cheapest else { return try self.buySingles(singles, &available, &trial, &refusals) }
        var (could, others) = ([Int](), [Int]())
        for shape in DemandShape.shapes(of: singles.filter { trial.isPending($0) }, in: trial.original) {
            let wanted = self.leastCost(of: shape.pod, available) { terms.allows($0) }
            let other = terms == .patient ? self.leastCost(of: shape.pod, available) { !terms.allows($0) } : .infinity
            if wanted < .infinity, wanted <= other { could += shape.pods } else { others += shape.pods }
        }
        var (limited, noted) = (available.only(terms), UnservedReasons())
        let bound = try self.buySingles(could.sorted(), &limited, &trial, &noted)
        available.take(used: trial.usedNodes)
        let waiting = could.filter { trial.isPending($0) }
        if terms == .patient { refusals.note(waiting, .waitsForSpot) }
        let rest = terms == .patient ? others : others + waiting
        return max(bound, try self.buySingles(rest.sorted(), &available, &trial, &refusals))
    }

    /// The expected cost of the cheapest node that runs the pod on the wanted capacity types, whether or not that node
    /// is available now. Infinite if there is no such node.
    private func leastCost(
        of pod: PodState, _ available: AvailableOfferings, on isWanted: (CapacityType) -> Bool
    ) -> Double {
        available.offerings.indices.filter { available.allows($0, available.scope) }.map { available.offerings[$0] }
            .filter { isWanted($0.key.capacityType) && CoverProblem.runs(pod, on: $0.template) }
            .map { self.interruptions.expectedCostPerHour($0, count: 1, together: false) }.min() ?? .infinity
    }

    /// Follows the pods' preferences, unless the pools' limits then keep more pods pending.
    ///
    /// - Returns: A lower bound for the cost of nodes for these pods.
    private func buySingles(
        _ singles: [Int], _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial,
        _ refusals: inout UnservedReasons
    ) throws(RefusedPlan) -> Double {
        var plain = (available: available, trial: trial, refusals: refusals)
        let bound = try self.buySingles(singles, followingPreferences: true, &available, &trial, &refusals)
        guard trial.placedCount(of: singles) < singles.count,
            available.offerings.indices.contains(where: available.isFull),
            singles.contains(where: {
                trial.original.pods[$0].statesPlacement || trial.original.pods[$0].replica != nil
            })
        else { return bound }
        let plainBound = try self.buySingles(
            singles, followingPreferences: false, &plain.available, &plain.trial, &plain.refusals)
        guard plain.trial.placedCount(of: singles) > trial.placedCount(of: singles) else { return bound }
        (available, trial, refusals) = plain
        return plainBound
    }

    private func buySingles(
        _ singles: [Int], followingPreferences: Bool, _ available: inout AvailableOfferings,
        _ trial: inout PurchaseTrial,
        _ refusals: inout UnservedReasons
    ) throws(RefusedPlan) -> Double {
        let (before, first) = (available, singles.filter { trial.isPending($0) })
        guard !first.isEmpty else { return 0 }
        let whole = self.choice(for: first, in: trial.original, available, &refusals)
        try self.buyByDomain(first, followingPreferences: followingPreferences, &available, &trial)
        if followingPreferences, case let waiting = first.filter(trial.isPending),
            waiting.count(where: { trial.original.pods[$0].replica != nil }) > 1
        {
            var ignored: UnservedReasons = UnservedReasons()
            let cheapest: Choice =
                waiting == first ? whole : self.choice(for: waiting, in: trial.original, available, &ignored)
            try self.buySecondMachines(insteadOf: cheapest, for: waiting, &available, &trial)
        }
        for priority in available.priorities {
            // Pools of lower priority may still fit the pods, so with several priorities a failure in this round is not
            // reported.
            let isOnly = available.priorities.count == 1
            for round in 0..<Self.coverRounds {
                let waiting = singles.filter { trial.isPending($0) }
                var noted = isOnly ? refusals : UnservedReasons()
                let open = available.only(priority: priority)
                let choice =
                    isOnly && round == 0 && waiting == first
                    ? whole : self.choice(for: waiting, in: trial.original, open, &noted)
                if isOnly { refusals = noted }
                guard !choice.launches.isEmpty else { break }
                let nodeCount = trial.boughtNodeCount
                var markets = trial.markets(of: waiting)
                trial.add(
                    markets.divide(choice.launches, for: waiting, in: trial.original, open, self.interruptions),
                    for: nil)
                var guided = trial
                try trial.replan()
                if trial.placedCount(of: waiting) < choice.nodes.reduce(0, { $0 + $1.pods.count }) {
                    try guided.replan(following: choice.nodes, after: nodeCount)
                    // Better packing must not cost a pod its turn in the queue.
                    let keepsTurns: Bool = waiting.allSatisfy {
                        !guided.isPending($0) || trial.isPending($0) || trial.turn(of: $0) == 0
                    }
                    if keepsTurns, guided.placedCount(of: waiting) > trial.placedCount(of: waiting) { trial = guided }
                }
                trial.dropUnusedNodes()
                if trial.boughtNodeCount == nodeCount { break }
                available.take(used: trial.usedNodes)
            }
        }
        try self.buyZoneByZone(first, &available, &trial)
        let served = first.filter { !trial.isPending($0) }
        guard served.count < first.count else { return whole.lowerBound }
        // The lower bound counts only the pods that got nodes.
        return self.provesBound ? self.lowerBound(for: served, in: trial.original, before) : 0
    }

    /// The maximum number of searches for each pool priority. The planner knows rules that `CoverSearch` does not, so
    /// the search is repeated for the pods that are left over.
    private static let coverRounds = 3

    /// Buys for the pods that say where they want to run.
    private func buyByDomain(
        _ pods: [Int], followingPreferences: Bool, _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial
    ) throws(RefusedPlan) {
        let snapshot = trial.original
        let choosy = pods.filter {
            snapshot.pods[$0].statesPlacement && snapshot.pods[$0].constraints.requiredPodAffinity.isEmpty
        }
        guard !choosy.isEmpty, case let placed = trial.snapshot else { return }
        var (domains, markets) = (DomainChoice(followsPreferences: followingPreferences), trial.markets(of: choosy))
        for shape in DemandShape.shapes(of: choosy, in: snapshot) {
            domains.add(shape, among: self.cheapestFirst(for: shape.pod, available), available, in: placed)
        }
        // The lots of one workload's hosts are equal, and need one search.
        var known: [[Int]: [[PodDemand]: [Launch]]] = [:]
        // Within a limit, each lot gets its first machine before any gets its second.
        var machines: [(turn: (Int, Int), offering: Int)] = []
        for (lot, pods) in domains.podsByLot.sorted(by: { $0.value[0] < $1.value[0] }) {
            let (open, demands) = (available.only(offerings: lot.offerings), pods.map { PodDemand(snapshot.pods[$0]) })
            var ignored = UnservedReasons()
            let cheapest =
                known[lot.offerings]?[demands] ?? self.choice(for: pods, in: snapshot, open, &ignored).launches
            known[lot.offerings, default: [:]][demands] = cheapest
            let launches = markets.divide(cheapest, for: pods, in: snapshot, open, self.interruptions)
            for (number, offering) in launches.flatMap({ repeatElement($0.offering, count: $0.count) }).enumerated() {
                machines.append(((domains.requiredLots.contains(lot) ? 0 : 1, lot.host + number), offering))
            }
        }
        let counts = available.counts(ofFirstWithinLimits: machines.sorted { $0.turn < $1.turn }.map(\.offering))
        guard !counts.isEmpty else { return }
        let others = Set(pods).subtracting(domains.podsByLot.values.joined())
        trial.add(available.launches(counts), for: nil)
        trial.withheld.formUnion(others)
        try trial.replan()
        trial.dropUnusedNodes()
        trial.withheld.subtract(others)
        if !others.isEmpty { try trial.replan() }
        available.take(used: trial.usedNodes)
    }

    /// The maximum number of trials in `buyZoneByZone`.
    private static let zoneTrialLimit = 12

    /// Tries the cheapest offering of each zone for the pods that a rule between pods still keeps pending: their own, or
    /// another pod's anti-affinity.
    private func buyZoneByZone(
        _ pods: [Int], _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial
    ) throws(RefusedPlan) {
        let (all, waiting): ([PodState], [Int]) = (trial.original.pods, pods.filter(trial.isPending))
        guard !waiting.isEmpty else { return }
        // A term about one host keeps no pod off a new node.
        let repelling: Set<PodAffinityTerm> = Set(
            all.filter(\.keepsOthersAway).flatMap(\.constraints.requiredPodAntiAffinity)
                .filter { $0.topologyKey != "kubernetes.io/hostname" })
        let tied: [Int] = waiting.filter { pod in
            all[pod].looksAtOtherPods
                || repelling.contains { $0.matches(namespace: all[pod].key.namespace, labels: all[pod].labels) }
        }
        var trialsLeft = Self.zoneTrialLimit
        for shape in DemandShape.shapes(of: tied, in: trial.original) {
            var progressed = true
            while progressed {
                progressed = false
                for offering in self.cheapestByZone(for: shape.pod, available) {
                    let placed = trial.placedCount(of: shape.pods)
                    guard trialsLeft > 0, placed < shape.pods.count else { break }
                    trialsLeft -= 1
                    var attempt = trial
                    attempt.add([available.launch(of: offering, count: 1)], for: nil)
                    try attempt.replan()
                    guard attempt.placedCount(of: shape.pods) > placed else { continue }
                    attempt.dropUnusedNodes()
                    available.take(used: attempt.usedNodes)
                    trial = attempt
                    progressed = true
                }
            }
        }
    }

    /// The cheapest open offering of each zone, cheapest first. Ties go to the order of the pools.
    private func cheapestByZone(for pod: PodState, _ available: AvailableOfferings) -> [Int] {
        var zones: Set<String> = []
        return self.cheapestFirst(for: pod, available).filter {
            zones.insert(available.offerings[$0].key.zone).inserted
        }
    }

    /// The open offerings that run the pod.
    private func cheapestFirst(for pod: PodState, _ available: AvailableOfferings) -> [Int] {
        let fitting = available.openOfferings.filter {
            available.offerings[$0].template.slice == nil
                && CoverProblem.runs(pod, on: available.offerings[$0].template)
        }
        let costs = fitting.map {
            (
                cost: self.interruptions.expectedCostPerHour(available.offerings[$0], count: 1, together: false),
                offering: $0
            )
        }
        return costs.sorted { ($0.cost, $0.offering) < ($1.cost, $1.offering) }.map(\.offering)

    }
}
