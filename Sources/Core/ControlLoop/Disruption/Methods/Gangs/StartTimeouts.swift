import SchedulingModel

/// Evicts gangs that have not started within `HealthPolicy.startTimeoutSeconds`, and delays their next try.
///
/// The pauses are kept in memory only. After a restart a gang is tried again at once, which costs one more timeout.
struct StartTimeouts: Sendable {
    struct Pause: Hashable {
        /// The number of timeouts in a row.
        var count: Int
        var end: Instant
    }

    private var pauses: [PodGroupKey: Pause] = [:]
    /// When the time of the next gang is up, according to the last survey.
    private var nextSurvey: Instant?

    /// The pause doubles with each timeout, as Kueue's does.
    private static let pauseMillis: ClosedRange<Int64> = 60_000...3_600_000
    /// A timeout counts towards the next pause for this long after its own pause.
    private static let keptMillis: Int64 = 86_400_000

    // MARK: Pauses

    /// The pauses that have not ended, by gang.
    func pauses(at now: Instant) -> [PodGroupKey: Pause] { self.pauses.filter { $0.value.end > now } }

    var deadlines: [Instant] { self.pauses.values.map(\.end) + [self.nextSurvey].compactMap(\.self) }

    /// Call it for each evicted member.
    mutating func noteEviction(of gang: PodGroupKey, _ now: Instant) {
        if let pause = self.pauses[gang], pause.end > now { return }
        self.pauses = self.pauses.filter { $0.value.end + Self.keptMillis > now }
        let count = (self.pauses[gang]?.count ?? 0) + 1
        let millis = min(Self.pauseMillis.lowerBound << min(count - 1, 16), Self.pauseMillis.upperBound)
        self.pauses[gang] = Pause(count: count, end: now + millis)
    }

    // MARK: Surveys

    /// Proposes to evict the gangs whose time is up.
    ///
    /// - Complexity: O(pods) with a timeout, otherwise O(1).
    mutating func survey(_ view: ClusterView) -> [Proposal] {
        guard let timeout = view.configuration.health.startTimeoutSeconds else { return [] }
        var late: [PodGroupKey: Set<PodKey>] = [:]
        var ends: [Instant] = []
        for pod in view.pods.values where !view.isLeaving(pod) {
            guard let stall = pod.state.stall, stall.isBeforeStart, !stall.isManagedByKueue,
                let gang = view.gangs.gang(of: pod.state)
            else { continue }
            let end = view.configuration.instant(at: WallTime(seconds: stall.sinceSeconds.addingSaturated(timeout)))
            if end <= view.now { late[gang, default: []].insert(pod.state.key) } else { ends.append(end) }
        }
        self.nextSurvey = ends.min()
        return late.sorted { $0.key < $1.key }.compactMap { Self.eviction(of: $0, late: $1, view) }
    }

    mutating func adopt(_ surveyed: StartTimeouts) { self.nextSurvey = surveyed.nextSurvey }

    /// Nil if the gang can run without the late members, or if it would not queue again as a whole.
    private static func eviction(of gang: PodGroupKey, late: Set<PodKey>, _ view: ClusterView) -> Proposal? {
        let (members, groups) = (view.holders(of: gang), view.gangs.groups(of: gang))
        let keys = members.map(\.state.key)
        guard view.state(of: gang, without: late) != .whole,
            members.contains(where: \.state.usesDevices), members.allSatisfy(\.wasPlacedByUs),
            view.mayEvict(members.map(\.state), for: .restart, view.ledger())
        else { return nil }
        let reasons = Dictionary(uniqueKeysWithValues: keys.map { ($0, EvictionReason.notStarted(gang)) })
        return .evict(reasons, groups: groups.map(\.key), waiting: [])
    }
}
