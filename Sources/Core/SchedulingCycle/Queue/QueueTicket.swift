import SchedulingModel

/// The facts about a waiting workload that decide its turn within a priority. Tickets of one owner are ordered by
/// `work`, then by age.
struct QueueTicket: Hashable, Sendable {
    /// Empty unless the order is `fair`.
    let owner: String
    /// The requested devices; 1000 for a whole one.
    private(set) var thousandths = 0
    /// Requested devices times the stated run time. Infinite for more than one device without a run time: ordering these
    /// by size only makes the largest ones overdue. 0 unless the order is `fair`.
    private(set) var work = 0.0
    /// Since when the oldest pod has waited. The largest value if that is unknown.
    private(set) var sinceSeconds = Int64.max
    private(set) var standing = QueueStanding.waiting
    private(set) var mayPreempt = true
    /// The workload's claim on its team's guarantee. Being firm gives none before the start. Unused without guarantees.
    private(set) var rank: FillRank = .firm
    /// See `PodState.servesUsers`. False without guarantees.
    private(set) var isService: Bool = false
    /// See `PodState.isOutsideGuarantees`. False without guarantees.
    private(set) var isOutsideGuarantees: Bool = false
    /// Set if the workload replaces a lost replica.
    private(set) var loss: Replica.Loss?
    /// Nil if the workload is not small, is a service, or if the order is not `fair`.
    private(set) var smallKind: SmallShares.Kind?

    /// The run time of a workload that states none. Longer ones count as this too, so stating one is never a loss.
    private static let longestRunSeconds: Int64 = 86_400

    /// - Parameters:
    ///   - pods: The pending pods. The one with the lowest key names the owner.
    ///   - hasLostMembers: Whether other members of their gang run, but fewer than its declared minimum.
    init(_ pods: some Collection<PodState>, hasLostMembers: Bool = false, _ policy: QueuePolicy) {
        if hasLostMembers { self.standing = .resumes }
        if !policy.guarantees.isEmpty {
            self.rank = FillRank(
                priority: pods.lazy.map(\.priority).min() ?? 0, isService: pods.allSatisfy(\.goesBeforeJobs))
            self.isService = pods.allSatisfy(\.servesUsers)
            self.isOutsideGuarantees = pods.allSatisfy(\.isOutsideGuarantees)
        }
        let isFair = policy.order == .fair
        // Without a label only the namespace counts, which is quicker to compare.
        let hasLabel: Bool = policy.ownerLabel != nil
        let first: PodState? =
            isFair ? pods.min { hasLabel ? $0.key < $1.key : $0.key.namespace < $1.key.namespace } : nil
        self.owner = first.map(policy.owner(of:)) ?? ""
        var (runSeconds, lacksRunTime, hasService) = (Int64(0), false, false)
        for pod in pods {
            let (runTime, standing) = (pod.runTime, pod.queueStanding)
            self.thousandths += pod.cardThousandths
            self.sinceSeconds = min(self.sinceSeconds, pod.waitingSinceSeconds ?? .max)
            self.mayPreempt = self.mayPreempt && pod.mayPreempt
            if standing.precedence > self.standing.precedence { self.standing = standing }
            runSeconds = max(runSeconds, min(runTime.statedSeconds ?? .max, Self.longestRunSeconds))
            lacksRunTime = lacksRunTime || runTime.statedSeconds == nil
            if runTime.isService { self.loss = pod.replica?.loss }
            hasService = hasService || runTime.isService
        }
        guard isFair, self.loss == nil else { return }
        let isOpenEnded = self.thousandths > 1000 && lacksRunTime
        self.work = isOpenEnded ? .infinity : Double(self.thousandths) * Double(runSeconds)
        guard !hasService else { return }
        self.smallKind = SmallShares.Kind(thousandths: self.thousandths, statedSeconds: runSeconds)
    }

    func precedes(_ other: QueueTicket) -> Bool { (self.work, self.sinceSeconds) < (other.work, other.sinceSeconds) }
}

extension QueueStanding {
    /// Of the standings of a gang's pods, the one with the highest number counts.
    fileprivate var precedence: Int {
        switch self {
        case .waiting, .notCreated: 0
        case .resumes: 1
        case .awaitsNewNode: 2
        case .awaitsMoves: 3
        }
    }
}
