import SchedulingModel

/// The capacity types that may be bought for pods, depending on the time before their deadline.
enum DeadlineTerms: Int, CaseIterable {
    /// There is no time for an interruption: spot is used only if nothing else is available.
    case urgent
    /// There is no deadline: the lowest expected cost decides.
    case cheapest
    /// There is time to wait for spot: on-demand is used only if it costs less or no spot offering fits.
    case patient

    /// - Parameters:
    ///   - pods: Positions in the snapshot. The earliest deadline applies to all of these pods.
    ///   - now: Seconds since 1970; if nil, deadlines are ignored.
    init(of pods: [Int], in snapshot: ClusterSnapshot, interruptions: InterruptionModel, atSeconds now: Int64?) {
        self.init(of: pods.map { snapshot.pods[$0] }, interruptions: interruptions, atSeconds: now)
    }

    init(of pods: [PodState], interruptions: InterruptionModel, atSeconds now: Int64?) {
        let starts = pods.compactMap { $0.deadline?.latestStartSeconds }
        guard let now, let start = starts.min() else {
            self = .cheapest
            return
        }
        self = now < start - interruptions.reserveSeconds ? .patient : .urgent
    }

    func allows(_ capacityType: CapacityType) -> Bool {
        switch self {
        case .urgent: capacityType != .spot
        case .cheapest: true
        case .patient: capacityType != .onDemand
        }
    }
}

extension InterruptionModel {
    /// The slack that pods need before their latest possible start time in order to run on spot. It covers two
    /// interruptions, each with its lost work and its time to restart.
    public var reserveSeconds: Int64 { Int64((2 * (self.lostWorkHours + self.restartHours) * 3600).rounded()) }
}
