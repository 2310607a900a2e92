import CapacityPlanner
public import SchedulingModel

/// The cost of a training job on on-demand and on spot machines.
public struct TrainingAdvice: Hashable, Sendable {
    public struct Offer: Hashable, Sendable {
        public var offering: OfferingKey
        public var nodeCount: Int
        /// Includes the cost of interruptions.
        public var dollarsPerMonth: Double
        /// The run time relative to that without interruptions.
        public var stretch: Double
    }

    public var job: WeeklyTraining
    /// Nil if no machine in the pools is suitable.
    public var onDemand: Offer?
    public var spot: Offer?

    /// The cheaper of `onDemand` and `spot`.
    public var best: Offer? {
        guard let spot, let onDemand else { return self.spot ?? self.onDemand }
        return spot.dollarsPerMonth < onDemand.dollarsPerMonth ? spot : onDemand
    }

    /// What spot may cost in a market that reclaims machines; nil if the job loses little to an interruption.
    /// `spot` assumes the catalogue's rate of interruptions.
    package var highestSpotDollarsPerMonth: Double? {
        guard self.job.unsavedWork.isLong, let spot, let onDemand,
            spot.dollarsPerMonth < onDemand.dollarsPerMonth
        else { return nil }
        return onDemand.dollarsPerMonth
    }

    private static let weeksPerMonth = 52.0 / 12

    public init(_ job: WeeklyTraining, pools: [NodePool]) {
        self.job = job
        let offers = pools.flatMap(\.offerings).sorted { $0.key < $1.key }.compactMap { Self.offer($0, job) }
        // The GPUs of one job communicate, which is slow across many small machines. So only offers with the fewest
        // nodes are compared.
        let nodeCount = offers.map(\.nodeCount).min()
        let whole = offers.filter { $0.nodeCount == nodeCount }
        let machine = whole.min { $0.dollarsPerMonth < $1.dollarsPerMonth }?.offering.instanceType
        // If possible, both prices are for the same machine type, because run times depend on the GPU.
        let cheapest = { (isSpot: Bool) in
            let offers = whole.filter { ($0.offering.capacityType == .spot) == isSpot }
            let like = offers.filter { $0.offering.instanceType == machine }
            return (like.isEmpty ? offers : like).min { $0.dollarsPerMonth < $1.dollarsPerMonth }
        }
        self.onDemand = cheapest(false)
        self.spot = cheapest(true)
    }

    private static func offer(_ offering: NodeOffering, _ job: WeeklyTraining) -> Offer? {
        guard job.machine == nil || job.machine == offering.key.instanceType,
            let cards = offering.template.pool(for: .nvidiaGPU), cards.deviceCount > 0,
            Double(cards.memoryMiBPerDevice ?? 0) >= job.neededMemoryMiB * 0.95
        else { return nil }
        let nodes = (job.gpuCount + cards.deviceCount - 1) / cards.deviceCount
        // Losing one node stops the whole job.
        let stretch = job.stretch(interruptionsPerHour: offering.interruptionsPerHour(ofAnyOf: nodes))
        guard stretch.isFinite else { return nil }
        let hours = job.hoursPerWeek * Self.weeksPerMonth * stretch
        return Offer(
            offering: offering.key, nodeCount: nodes,
            dollarsPerMonth: Double(offering.pricePerHourMicroUSD) / 1e6 * Double(nodes) * hours, stretch: stretch)
    }
}
