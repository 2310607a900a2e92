import SchedulingModel

/// Turns the known ends of machines into interruption notices: the end of a Capacity Block, Karpenter's `expireAfter`
/// and GKE's run limit. A notice is issued only when its time is near, so that the node is an ordinary one until then.
extension NodeLaunches {
    /// When machines of the claim's offering end if they are ordered now, in milliseconds since 1970; nil if never.
    func end(of claim: LaunchClaim, _ view: PoolView) -> Int64? {
        guard let pool = view.templates.pool(named: claim.pool) else { return nil }
        // An order is answered when its nodes have registered, but their run time began at their launch.
        let spentSeconds = view.takesOrders(claim.pool) ? pool.bootSeconds : 0
        let byAge = pool.nodeLifeSeconds.map {
            self.configuration.wallTime(at: view.now).seconds.addingSaturated(max($0 - spentSeconds, $0 / 2))
        }
        let ends = [byAge, view.templates.offering(claim.offering, in: claim.pool)?.endSeconds]
        return ends.compactMap(\.self).min().map { WallTime(seconds: $0).millis }
    }

    mutating func scheduleEnd(of launch: Launch) {
        self.nextEndNotice = min(self.nextEndNotice, self.noticeTime(of: launch))
    }

    /// The notices that are due, sorted by launch.
    ///
    /// - Complexity: A pass over the launches. Ask `mayHaveEndNotices` first.
    mutating func takeEndNotices(_ view: PoolView) -> [InterruptionNotice] {
        let now = view.now
        (self.nextEndNotice, self.blockEnds) = (.max, view.templates.blockEnds)
        var notices: [InterruptionNotice] = []
        for (token, var launch) in self.byToken.sorted(by: { $0.key < $1.key }) {
            if self.noticeTime(of: launch) < .max, let end = Self.extendedEnd(of: launch.claim, view) {
                launch.claim.endMillis = end
                self.table[token] = launch
            }
            guard self.noticeTime(of: launch) <= now else {
                self.scheduleEnd(of: launch)
                continue
            }
            self.table[token]?.isEndAnnounced = true
            notices += launch.claim.machines.filter { $0.phase != .leaving }.map {
                InterruptionNotice(machine: $0.id, atMillis: launch.claim.endMillis)
            }
        }
        return notices
    }

    /// Whether `takeEndNotices` may return any.
    func mayHaveEndNotices(_ templates: PoolTemplates, _ now: Instant) -> Bool {
        now >= self.nextEndNotice || self.blockEnds != templates.blockEnds
    }

    /// The claim's new end if its Capacity Block has been extended; otherwise nil.
    private static func extendedEnd(of claim: LaunchClaim, _ view: PoolView) -> Int64? {
        guard let known = claim.endMillis,
            let block = view.templates.offering(claim.offering, in: claim.pool)?.endSeconds
        else { return nil }
        let life = view.templates.pool(named: claim.pool)?.nodeLifeSeconds.map { WallTime(seconds: $0).millis }
        // The machines are older than `sinceMillis`, by at most the time that their launch took.
        let byAge = life.map { claim.sinceMillis.addingSaturated($0).subtractingSaturated(Self.longestLaunchMillis) }
        let end = min(WallTime(seconds: block).millis, byAge ?? .max)
        return end > known ? end : nil
    }

    private static let longestLaunchMillis: Int64 = 300_000

    /// Early enough for a replacement to join. A short-lived machine is used for two thirds of its life, or its
    /// replacement would be replaced at once too.
    private func noticeTime(of launch: Launch) -> Instant {
        guard let end = launch.claim.endMillis, !launch.isEndAnnounced, launch.claim.phase != .launching else {
            return .max
        }
        let lead = min(self.configuration.joinMillis, max(0, end.subtractingSaturated(launch.claim.sinceMillis)) / 3)
        return self.configuration.instant(at: WallTime(millis: end)) - lead
    }
}
