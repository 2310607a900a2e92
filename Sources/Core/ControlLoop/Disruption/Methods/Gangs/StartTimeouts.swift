import SchedulingModel

/// Evicts gangs that do not start, and delays their next try. A gang is late if it has never run and an image has failed
/// to pull for 15 minutes, or if `HealthPolicy.startTimeoutSeconds` have passed.
///
/// The pauses are kept in memory only. After a restart a gang is tried again at once, which costs one more timeout.
struct StartTimeouts: Sendable {
    private struct Pause {
        /// The number of timeouts in a row.
        let count: Int
        let end: Instant
        /// The UIDs of the members' owners. A job that is created again may have been corrected.
        let owners: Set<String?>
    }

    private var pauses: [PodGroupKey: Pause] = [:]
    /// Since when Berth has seen each member's pull fail, in seconds since 1970.
    private var failureStarts: [PodKey: Int64] = [:]
    /// When the time of the next gang is up, according to the last survey.
    private var nextSurvey: Instant?

    private static let pullSeconds: Int64 = 900
    /// The pause doubles with each timeout, as Kueue's does.
    private static let pauseMillis: ClosedRange<Int64> = 60_000...3_600_000
    /// Long enough for bought machines to be scaled down.
    private static let pauseAfterPullMillis: ClosedRange<Int64> = 600_000...14_400_000
    /// A timeout counts towards the next pause for this long after its own pause.
    private static let keptMillis: Int64 = 86_400_000
    /// A gang has run if a member had worked for this long when the late one was created.
    private static let headStartSeconds: Int64 = 300

    // MARK: Pauses

    /// For the members of the gangs whose pauses have not ended.
    func waits(_ view: ClusterView) -> [PodKey: Wait] {
        var waits: [PodKey: Wait] = [:]
        for (gang, pause) in self.pauses where pause.end > view.now {
            let members: [ObservedPod] = view.stayingMembers(of: gang)
            guard members.contains(where: { pause.owners.contains(view.cluster.owners.uid(ofOwnerOf: $0)) }) else {
                continue
            }
            let end: Int64 = view.configuration.wallTime(at: pause.end).seconds
            for pod in members { waits[pod.state.key] = .nextStart(count: pause.count, endSeconds: end) }
        }
        return waits
    }

    var deadlines: [Instant] { self.pauses.values.map(\.end) + [self.nextSurvey].compactMap(\.self) }

    /// Call it for each evicted member.
    mutating func noteEviction(of pod: ObservedPod, in gang: PodGroupKey, _ view: ClusterView) {
        let members: [ObservedPod] = [pod] + view.gangs.groups(of: gang).flatMap { view.cluster.members(of: $0.key) }
        let owners: Set<String?> = Set(members.map(view.cluster.owners.uid))
        self.pauses = self.pauses.filter { $0.value.end + Self.keptMillis > view.now }
        let last: Pause? = self.pauses[gang].flatMap { $0.owners.isDisjoint(with: owners) ? nil : $0 }
        guard last?.end ?? .min <= view.now else { return }
        let count: Int = (last?.count ?? 0) + 1
        let isForPull: Bool =
            view.configuration.health.startTimeoutSeconds == nil
            && members.contains { $0.state.stall?.isFailedPull == true }
        let range: ClosedRange<Int64> = isForPull ? Self.pauseAfterPullMillis : Self.pauseMillis
        self.pauses[gang] = Pause(
            count: count, end: view.now + min(range.lowerBound << min(count - 1, 16), range.upperBound), owners: owners)
    }

    // MARK: Surveys

    /// Proposes to evict the gangs whose time is up.
    ///
    /// - Complexity: O(pods).
    mutating func survey(_ view: ClusterView) -> [Proposal] {
        var (late, ends): ([PodGroupKey: Set<PodKey>], [Instant]) = ([:], [])
        var firstStarts: [PodGroupKey: Int64] = [:]
        let before: [PodKey: Int64] = exchange(&self.failureStarts, with: [:])
        for pod in view.pods.values {
            guard let stall = pod.state.stall, stall.isBeforeStart, !stall.isManagedByKueue, !view.isLeaving(pod),
                let gang = view.gangs.gang(of: pod.state)
            else { continue }
            // A pod's status does not say when the pull began to fail. It may have been merely slow until now.
            let since: Int64? =
                stall.isFailedPull
                ? max(stall.sinceSeconds, before[pod.state.key] ?? view.wallSeconds) : nil
            self.failureStarts[pod.state.key] = since
            if since != nil, firstStarts[gang] == nil { firstStarts[gang] = Self.firstStartSeconds(of: gang, view) }
            let hasRun: Bool = firstStarts[gang] ?? .max < pod.state.creationSeconds - Self.headStartSeconds
            let limits: [Int64?] = [
                view.configuration.health.startTimeoutSeconds.map(stall.sinceSeconds.addingSaturated),
                hasRun ? nil : since?.addingSaturated(Self.pullSeconds),
            ]
            guard let seconds = limits.compactMap(\.self).min() else { continue }
            let end: Instant = view.configuration.instant(at: WallTime(seconds: seconds))
            if end <= view.now { late[gang, default: []].insert(pod.state.key) } else { ends.append(end) }
        }
        self.nextSurvey = ends.min()
        return late.sorted { $0.key < $1.key }.compactMap { Self.eviction(of: $0, late: $1, view) }
    }

    private static func firstStartSeconds(of gang: PodGroupKey, _ view: ClusterView) -> Int64 {
        view.boundMembers(of: gang).filter { $0.stall?.isBeforeStart != true }.map(\.runningSinceSeconds).min() ?? .max
    }

    mutating func adopt(_ surveyed: StartTimeouts) {
        (self.nextSurvey, self.failureStarts) = (surveyed.nextSurvey, surveyed.failureStarts)
    }

    /// Nil if the gang can run without the late members, or if it would not queue again as a whole.
    private static func eviction(of gang: PodGroupKey, late: Set<PodKey>, _ view: ClusterView) -> Proposal? {
        let (members, groups) = (view.holders(of: gang), view.gangs.groups(of: gang))
        let keys = members.map(\.state.key)
        guard view.state(of: gang, without: late) != .whole,
            members.contains(where: \.state.usesDevices), members.allSatisfy(\.wasPlacedByUs),
            view.mayEvict(members.map(\.state), for: .failedStart, view.ledger())
        else { return nil }
        let reasons = Dictionary(uniqueKeysWithValues: keys.map { ($0, EvictionReason.notStarted(gang)) })
        return .evict(reasons, groups: groups.map(\.key), waiting: [])
    }
}
