import SchedulingModel

/// Announcements: interruption notices that Berth does not act on at once. Berth keeps each notice, records it as a
/// taint on the node, and acts when the interruption is near.
extension ControlLoop {
    /// How long before an announced interruption Berth starts to replace the node: the time for a new node to join,
    /// plus the time for the pods to terminate.
    private var noticeLeadMillis: Int64 { self.configuration.joinMillis + Interruptions.Notice.longestLeadMillis }

    mutating func take(_ notice: InterruptionNotice, _ now: Instant) {
        guard self.isLeader else { return }
        if notice.isWithdrawn { return self.withdraw(notice, now) }
        if notice.hasEnded { return self.lookAfter(notice.machine, now) }
        guard let name = self.cluster.nodeByMachine[notice.machine], self.nodes[name] != nil else {
            guard self.mayJoin(notice, now) else { return }
            self.interruptions.keep(notice)
            if self.isDoomed(notice.machine), let token = self.launches.token(of: notice.machine),
                let claim = self.launches[token]?.claim
            {
                self.launches.noteTaken(claim, now)
                self.outbox.requestCycle()
            }
            return
        }
        guard let wallTime = notice.atMillis.map(WallTime.init(millis:)) else {
            self.interruptions.recommend(name)
            return self.markInterruptedPods()
        }
        let time = self.configuration.instant(at: wallTime)
        // The announced time is long past and the node still exists, so the node was not reclaimed.
        guard time > now - Self.liftMillis else { return }
        guard notice.comesBack || self.isFarAway(time, now) else {
            return self.takeNotice(name, atMillis: time, from: Self.cloud, now)
        }
        self.announce(
            .init(
                atMillis: time, comesBack: notice.comesBack, source: Self.cloud,
                saidMillis: self.saidMillis(notice) ?? .min),
            of: name, now)
    }

    private func saidMillis(_ notice: InterruptionNotice) -> Instant? {
        notice.saidMillis.map { self.configuration.instant(at: WallTime(millis: $0)) }
    }

    /// Asks the provider whether one of Berth's machines still exists.
    private mutating func lookAfter(_ machine: MachineID, _ now: Instant) {
        guard let token = self.launches.token(of: machine), let pool = self.launches[token]?.claim.pool else {
            return
        }
        self.launches.requestList(of: pool, now)
    }

    /// Whether a machine without a node will be reclaimed before it can be used.
    func isDoomed(_ machine: MachineID) -> Bool {
        guard let notice = self.interruptions.announced.byMachine[machine], !notice.comesBack,
            let time = notice.atMillis
        else {
            return false
        }
        return !self.isFarAway(self.configuration.instant(at: WallTime(millis: time)), self.lastMillis)
    }

    /// Handles a notice that was cancelled, or whose maintenance is over. A notice that Berth already acts on is not
    /// withdrawn, but expires later.
    private mutating func withdraw(_ notice: InterruptionNotice, _ now: Instant) {
        self.interruptions.forget(notice.machine)
        guard let name = self.cluster.nodeByMachine[notice.machine],
            self.interruptions.announced.byNode[name]?.source == Self.cloud
        else { return }
        self.lift(name, now)
    }

    static let cloud = "cloud"

    func isFarAway(_ time: Instant, _ now: Instant) -> Bool { time > now + self.noticeLeadMillis }

    mutating func announce(_ announcement: AnnouncedNotices.Announcement, of name: NodeName, _ now: Instant) {
        guard self.interruptions.announce(announcement, of: name) else { return }
        self.outbox.record(
            NoticeRecord(
                atMillis: self.configuration.wallTime(at: now).millis, node: name, source: announcement.source,
                gangs: self.groups(on: name).sorted(),
                kind: .announced(takenMillis: self.configuration.wallTime(at: announcement.atMillis).millis)))
    }

    // MARK: Machines without a node

    /// Whether the machine may still become a node of this cluster. The cloud's queue carries notices about all
    /// machines of an account.
    private func mayJoin(_ notice: InterruptionNotice, _ now: Instant) -> Bool {
        if let time = notice.atMillis, self.configuration.instant(at: WallTime(millis: time)) <= now - Self.liftMillis {
            return false
        }
        if self.launches.tombstones.isGone(notice.machine) { return false }
        let isRecent = self.saidMillis(notice).map { now < $0 + self.configuration.joinMillis } ?? false
        return isRecent || self.launches.isExpected(notice.machine)
    }

    /// Whether a notice may be deleted from the cloud's queue: Berth has acted on the notice, has recorded it as a
    /// taint on the node, or has found that it concerns no node of this cluster.
    ///
    /// Call this after applying the notice. Leave an unsettled notice in the queue, because this process may exit
    /// before it can act on the notice.
    public func isSettled(_ notice: InterruptionNotice) -> Bool {
        guard self.isLeader else { return false }
        guard let name = self.cluster.nodeByMachine[notice.machine], let node = self.nodes[name] else {
            return !self.mayJoin(notice, self.lastMillis)
        }
        return self.interruptions.announced.byNode[name].map { node.taints.contains(self.taint(for: $0)) } ?? true
    }

    func taint(for announcement: AnnouncedNotices.Announcement) -> Taint {
        .announcement(
            atSeconds: self.configuration.wallTime(at: announcement.atMillis).seconds, comesBack: announcement.comesBack
        )
    }

    // MARK: Time

    /// Nodes whose temporary stop (a reboot or maintenance) is near or has begun, with the time of the stop.
    func pausingNodes(_ now: Instant) -> [NodeName: Instant] {
        self.interruptions.announced.byNode.filter { $0.value.comesBack && !self.isFarAway($0.value.atMillis, now) }
            .mapValues(\.atMillis)
    }

    /// Acts on announcements whose time is near, and on announcements for idle nodes.
    mutating func stepAnnouncements(_ now: Instant) {
        guard !self.interruptions.announced.isEmpty else { return }
        for notice in self.interruptions.announced.byMachine.values where !self.mayJoin(notice, now) {
            self.interruptions.forget(notice.machine)
        }
        for (name, announcement) in self.interruptions.announced.byNode.sorted(by: { $0.key < $1.key }) {
            guard let node = self.nodes[name], self.interruptions.notices[name] == nil else {
                self.interruptions.cancelAnnouncement(of: name)
                continue
            }
            let isNear = !self.isFarAway(announcement.atMillis, now)
            if !announcement.comesBack {
                // Act early on an idle node: it would have to be scaled down before the interruption anyway.
                guard isNear || self.scaleDowns.idleSince[name] != nil else { continue }
                self.interruptions.cancelAnnouncement(of: name)
                self.beginTaking(name, atMillis: announcement.atMillis, from: announcement.source, now)
            } else if self.isOver(announcement.atMillis, node, now) {
                self.lift(name, now)
            } else if isNear, !announcement.isTold {
                self.interruptions.noteTold(name)
                self.markInterruptedPods()
            }
        }
    }

    /// When `stepAnnouncements` has to run.
    var announcementDeadlines: [Instant] {
        self.interruptions.announced.byNode.values.flatMap { announcement in
            [announcement.atMillis - self.noticeLeadMillis, announcement.atMillis + Self.liftMillis]
        }
    }
}
