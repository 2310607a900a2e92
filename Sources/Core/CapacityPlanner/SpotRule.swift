package import SchedulingModel

/// Decides which work stays off spot machines. Purchases, placements and moves all ask this rule.
///
/// | the work | stays off spot |
/// |---|---|
/// | ends | unless it states an hour or less |
/// | repeats | unless it states four hours or less, has its one try, or can get nothing else |
/// | resumes, or is relaunched | if the time between its checkpoints would cost more there |
/// | serves | with one replica, while the market reclaims machines |
///
/// No work does if no pool could ever buy it on demand, for example because it selects spot. Capacity reservations do
/// not count, because they may be in use for months.
package final class SpotRule {
    private let pools: [NodePool]
    private let interruptions: InterruptionModel
    /// Whether the pools offer both spot and on demand. If not, the rule keeps no work off spot.
    package let hasChoice: Bool
    private var knownOffers: [Size: [Offer]] = [:]

    package init(pools: [NodePool], interruptions: InterruptionModel) {
        (self.pools, self.interruptions) = (pools, interruptions)
        let types = pools.lazy.flatMap(\.offerings).map(\.key.capacityType)
        self.hasChoice = types.contains(.spot) && types.contains(.onDemand)
    }

    /// - Parameter pods: One pod, or the members of a gang.
    /// - Complexity: Linear in the offerings, for the first workload of each size that is unsaved or saves seldom.
    package func avoidsSpot(_ pods: [PodState]) -> Bool {
        guard self.hasChoice else { return false }
        let isExcused: Bool = pods.contains { $0.stopCost.acceptsSpot }
        let hasTry: Bool = self.interruptions.triesSpotOnce && !pods.contains { $0.stopCost.hasLostRun }
        let isUnsaved: Bool = pods.contains {
            $0.outlastsSpot && ($0.stopCost.endsWithNode || !isExcused && !(hasTry && $0.runTime.statedSeconds == nil))
        }
        let seldom: [PodState] = pods.filter { !$0.isUnsaved && UnsavedWork(of: $0).isLong }
        guard isUnsaved || !seldom.isEmpty, case let offers = self.offers(for: pods),
            let steady = offers.filter({ !$0.isSpot }).map(\.price).min()
        else { return false }
        return isUnsaved || offers.filter(\.isSpot).allSatisfy { Self.cost(of: seldom, on: $0) >= steady }
    }

    /// The same for the successors of running pods, if these stopped now.
    package func successorsAvoidSpot(_ pods: [PodState]) -> Bool {
        guard self.hasChoice else { return false }
        var losses = JobLosses(leaving: [])
        for pod in pods { losses.add(pod) }
        let isLastTry = !losses.endedJobs(byEvicting: pods).isEmpty
        return self.avoidsSpot(
            pods.map { state in
                var pod = state
                if isLastTry { pod.stopCost.sharedCause = .noRetries }
                if pod.stopCost.kind == .repeats { pod.stopCost.hasLostRun = true }
                return pod
            })
    }

    /// Whether one replica of a service stays off spot: a market that could run it reclaims machines, and a pool could buy
    /// it on demand.
    ///
    /// - Parameter pods: The pods of one replica.
    package func needsAnchor(_ pods: [PodState], whileReclaiming markets: [NodeOffering]) -> Bool {
        guard self.hasChoice, let pod = pods.first(where: \.usesDevices) else { return false }
        return markets.contains { CoverProblem.runs(pod, on: $0.template) }
            && self.offers(for: pods).contains { !$0.isSpot }
    }

    /// What the work would save per hour if it resumed from checkpoints on spot, in millionths of a dollar.
    ///
    /// - Parameter isOnSpot: Whether it runs there already, so that it saves only the work that it would repeat.
    package func savingWithCheckpoints(of pods: [PodState], isOnSpot: Bool) -> Int64 {
        guard pods.contains(where: { $0.stopCost.kind >= .repeats && !$0.stopCost.isRelaunched }) else { return 0 }
        let offers = self.offers(for: pods)
        let stopHours = self.interruptions.lostWorkHours + self.interruptions.restartHours
        guard let present = offers.filter({ $0.isSpot == isOnSpot }).map({ Self.cost(of: pods, on: $0) }).min(),
            let resuming = offers.filter(\.isSpot).map({ $0.price * (1 + $0.interruptionsPerHour * stopHours) }).min()
        else { return 0 }
        return Int64(min(max(0, present - resuming), 1e15))
    }

    // MARK: Prices

    /// The machines of one offering that a workload needs.
    private struct Offer {
        let isSpot: Bool
        /// For the workload's share of the machines, in millionths of a dollar per hour.
        let price: Double
        let interruptionsPerHour: Double
    }

    private struct Size: Hashable {
        let demands: Set<PodDemand>
        let podCount: Int
        let deviceCount: Int
    }

    /// The offers that no other of their kind beats in both price and interruptions.
    private func offers(for pods: [PodState]) -> [Offer] {
        var examples: [PodDemand: PodState] = [:]
        let usesDevices = pods.contains(where: \.usesDevices)
        for var pod in pods where pod.usesDevices == usesDevices {
            if pod.constraints.avoidsSpot { pod.constraints.avoidsSpot = false }
            examples[PodDemand(pod)] = pod
        }
        let size = Size(
            demands: Set(examples.keys), podCount: pods.count, deviceCount: pods.reduce(0) { $0 + $1.deviceCount })
        if let known = self.knownOffers[size] { return known }
        var best: [Offer] = []
        for offer in self.allOffers(for: pods, like: Array(examples.values)).sorted(by: { $0.price < $1.price })
        where !best.contains(where: {
            $0.isSpot == offer.isSpot && $0.interruptionsPerHour <= offer.interruptionsPerHour
        }) {
            best.append(offer)
        }
        self.knownOffers[size] = best
        return best
    }

    /// The offerings that run the workload within the limits of an empty pool.
    private func allOffers(for pods: [PodState], like examples: [PodState]) -> [Offer] {
        self.pools.labeled(for: [examples]).flatMap { pool in
            pool.offerings.compactMap { offering -> Offer? in
                guard offering.key.capacityType != .reserved,
                    examples.allSatisfy({ CoverProblem.runs($0, on: offering.template) })
                else { return nil }
                let share = ConsolidationPlanner.share(of: pods, on: offering.template)
                let (count, price) = (
                    min(share.rounded(.up), Double(pods.count)), Double(offering.pricePerHourMicroUSD)
                )
                guard Int(count) <= pool.maxNodes,
                    pool.spendLimits.allSatisfy({ count * price <= Double($0.maxPerHourMicroUSD) })
                else { return nil }
                return Offer(
                    isSpot: offering.key.capacityType == .spot, price: price * share,
                    interruptionsPerHour: offering.interruptionsPerHour(ofAnyOf: Int(count)))
            }
        }
    }

    /// The expected cost of one useful hour.
    private static func cost(of pods: [PodState], on offer: Offer) -> Double {
        offer.price * UnsavedWork(of: pods).stretch(interruptionsPerHour: offer.interruptionsPerHour)
    }
}
