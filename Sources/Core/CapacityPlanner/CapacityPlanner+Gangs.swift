import SchedulingCycle
import SchedulingModel

/// Buys nodes for gangs.
extension CapacityPlanner {
    /// Buys what each gang lacks. If the planner still cannot place a gang, tries machines for all its members.
    func buyGangs(
        _ all: [CapacityDemand.Gang], _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial,
        _ refusals: inout UnservedReasons
    ) throws(RefusedPlan) {
        let gangs: [CapacityDemand.Gang] = all.filter { $0.pods.contains(where: trial.isPending) }
        guard !gangs.isEmpty, case let snapshot = trial.original else { return }
        let existing: UseOfExistingNodes = try self.buyWhatIsMissing(gangs, &available, &trial)
        var hasVainBuyer: Bool = false
        for gang in gangs where gang.pods.contains(where: trial.isPending) {
            // A gang that could not use its machines may have taken the room that a limit had for this one.
            if !existing.passed.contains(gang.key) {
                hasVainBuyer = hasVainBuyer || gang.pods.allSatisfy(trial.isPending)
            } else if hasVainBuyer {
                _ = try self.buyAtOnce([gang], &available, &trial)
                guard gang.pods.contains(where: trial.isPending) else { continue }
            }
            let launches: GangLaunches = GangLaunches(
                gang, available: available, interruptions: self.interruptions, snapshot: snapshot)
            let fullPools: [FullPool] = launches.fullPools.map { pool in
                existing.fullPools[gang.key]?.first { $0.name == pool.name } ?? pool
            }
            if let reason = launches.refusal { refusals.note(gang.pods, reason, fullPools: fullPools) }
            if launches.refusal == .noOfferingFits,
                let member = available.blockingMember(
                    among: gang.pods.filter { !existing.fitting.contains(snapshot.pods[$0].key) }, in: snapshot)
            {
                refusals.note(gang.pods, blockedBy: member)
            }
            let isBought: Bool = try self.buy(launches, &available, &trial)
            // Members above the minimum of an elastic gang may be left over.
            if gang.isElastic && isBought || launches.hasUnavailableOffering {
                refusals.note(gang.pods.filter(trial.isPending), .offeringsExhausted)
            }
        }
    }

    private struct UseOfExistingNodes {
        /// The members that fit on existing nodes.
        var fitting: Set<PodKey> = []
        /// For each gang, the limits that forbid even the machines that it lacks.
        var fullPools: [PodGroupKey: [FullPool]] = [:]
        /// The gangs for which no purchase was left.
        var passed: Set<PodGroupKey> = []
    }

    /// The most gangs that are also tried one after the other. Each costs up to two plans of the whole cluster.
    private static let turnLimit: Int = 8

    /// Buys for the gangs at once, or one after the other if they gain by using what the earlier ones leave.
    private func buyWhatIsMissing(
        _ gangs: [CapacityDemand.Gang], _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial
    ) throws(RefusedPlan) -> UseOfExistingNodes {
        let before: (available: AvailableOfferings, trial: PurchaseTrial) = (available, trial)
        let existing: UseOfExistingNodes = try self.buyAtOnce(gangs, &available, &trial)
        let sizes: [Int] = trial.usedNodes.keys.map { available.offerings[$0].deviceCount }.filter { $0 > 0 }
        let leavesDevices: Bool = gangs.contains { gang in
            let devices: Int = gang.pods.reduce(0) { $0 + trial.original.pods[$1].deviceCount }
            return sizes.contains { !devices.isMultiple(of: $0) }
        }
        guard leavesDevices, (2...Self.turnLimit).contains(gangs.count) else { return existing }
        // Gangs that fit partly on existing nodes are also tried last: what the others leave may complete them.
        func fitsPartly(_ gang: CapacityDemand.Gang) -> Bool {
            gang.pods.contains { existing.fitting.contains(before.trial.original.pods[$0].key) }
        }
        let reordered: [CapacityDemand.Gang] = gangs.filter { !fitsPartly($0) } + gangs.filter(fitsPartly)
        let members: [Int] = gangs.flatMap(\.pods)
        let services: Set<ServiceKey> = ServiceMarkets.services(of: members.map { before.trial.original.pods[$0] })
        for order in reordered.map(\.key) == gangs.map(\.key) ? [gangs] : [gangs, reordered] {
            var (left, inTurns): (AvailableOfferings, PurchaseTrial) = before
            for gang in order where gang.pods.contains(where: inTurns.isPending) {
                _ = try self.buyAtOnce([gang], &left, &inTurns)
            }
            if members.allSatisfy({ trial.isPending($0) || !inTurns.isPending($0) }),
                inTurns.placedCount(of: members) > trial.placedCount(of: members)
                    || inTurns.pricePerHourMicroUSD(left) < trial.pricePerHourMicroUSD(available)
                        && !inTurns.snapshot.loneNodes(of: services).values.contains(where: \.isSpot)
            {
                (available, trial) = (left, inTurns)
            }
        }
        return existing
    }

    /// Tries the best purchase for every gang in one common trial. Most gangs need no further trial.
    private func buyAtOnce(
        _ gangs: [CapacityDemand.Gang], _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial
    ) throws(RefusedPlan) -> UseOfExistingNodes {
        let (snapshot, members) = (trial.original, gangs.flatMap(\.pods))
        var (left, capacity, markets) = (available, trial.unheldCapacity(), trial.markets(of: members))
        var (planned, existing, buyerCount): ([Int: NodeName], UseOfExistingNodes, Int) = ([:], UseOfExistingNodes(), 0)
        var emptyPrices: [NodeName: Int64] = self.nodePrices
        for pod in snapshot.pods where !emptyPrices.isEmpty && pod.usesDevices && !pod.isDaemonOrStaticPod {
            if let node = pod.node { emptyPrices[node] = nil }
        }
        for var gang in gangs {
            gang.pods = gang.pods.filter(trial.isPending)
            let free: FreePlaces = FreePlaces(of: gang, beside: left.offerings, emptyPrices, &capacity, snapshot)
            existing.fitting.formUnion(free.anywhere.keys)
            // Workers need to be near each other more than near their head.
            if gang.requiredAxes.isEmpty, free.hasWorkers || !gang.workerZones.isEmpty { gang.zones = gang.workerZones }
            let launches: GangLaunches = GangLaunches(
                gang, besides: free, available: left, interruptions: self.interruptions, snapshot: snapshot)
            existing.fullPools[gang.key] = launches.fullPools
            guard let choice = markets.choose(among: launches, in: snapshot, left, self.interruptions) else {
                existing.passed.insert(gang.key)
                continue
            }
            var new: ArraySlice<NodeName> = trial.add(choice.launches, for: gang.key)[...]
            let first: NodeName? = new.first
            // The planner divides the members among all these nodes.
            for pod in gang.pods { planned[pod] = choice.freePlaces[snapshot.pods[pod].key] ?? new.popFirst() ?? first }
            for launch in choice.launches { left.add(launch.count, of: launch.offering) }
            capacity.take(choice.freePlaces)
            buyerCount += 1
        }
        guard buyerCount > 0 else { return existing }
        var shared: PurchaseTrial = trial
        try trial.replan(holding: planned)
        trial.dropUnusedNodes()
        // Gangs that do not fill their machines may need fewer together.
        if buyerCount > 1 {
            try shared.replan()
            shared.dropUnusedNodes()
            if shared.boughtNodeCount < trial.boughtNodeCount,
                members.allSatisfy({ trial.isPending($0) || !shared.isPending($0) })
            {
                trial = shared
            }
        }
        available.take(used: trial.usedNodes)
        return existing
    }

    /// Makes the best purchase that lets the planner place more members of the gang than before.
    ///
    /// - Returns: Whether there is one.
    private func buy(
        _ launches: GangLaunches, _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial
    ) throws(RefusedPlan) -> Bool {
        let before: Int = trial.placedCount(of: launches.gang.pods)
        for candidate in launches.candidates.prefix(self.launchTrialLimit) {
            var attempt: PurchaseTrial = trial
            attempt.add(candidate.launches, for: launches.gang.key)
            try attempt.replan()
            guard attempt.placedCount(of: launches.gang.pods) > before else { continue }
            attempt.dropUnusedNodes()
            available.take(used: attempt.usedNodes)
            trial = attempt
            return true
        }
        return false
    }
}
