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
    ///   - pods: Positions in the snapshot. The earliest deadline counts for all.
    ///   - now: Seconds since 1970; nil if unknown, and then deadlines do not count.
    init(of pods: [Int], in snapshot: ClusterSnapshot, interruptions: InterruptionModel, atSeconds now: Int64?) {
        let starts = pods.compactMap { snapshot.pods[$0].deadline?.latestStartSeconds }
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
    /// The time that must remain before the latest start if pods are started on spot: enough for two interruptions,
    /// each with the lost work and the time until the restart.
    public var reserveSeconds: Int64 { Int64((2 * (self.lostWorkHours + self.restartHours) * 3600).rounded()) }
}
