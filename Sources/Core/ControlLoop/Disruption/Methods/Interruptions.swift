import SchedulingModel

/// Handles nodes that the cloud reclaims or stops. Berth keeps new pods off such a node, notifies its pods, evicts them
/// in time, and deletes the machine once it is empty. A notice whose time is far away is only kept, as an announcement.
/// A node that is due for repair is handled in the same way.
///
/// Only the leader has this state. It reads its own state from `nodes`, never from the view, which may be older.
struct Interruptions: Sendable {
    private(set) var nodes = InterruptedNodes()
    private var ends = PublishedEnds()
    /// Whether a node has published an end that is still to be announced.
    var hasPublishedEnds: Bool { self.ends.nextNotice != .max }
    /// Whether `step` and `marks` have nothing to do.
    var isIdle: Bool { self.nodes.isEmpty && self.nodes.recommended.isEmpty && !self.hasPublishedEnds }
    /// When `ExpiryTurns` next needs a survey.
    private var nextTurnLook: Instant = .min
    /// The commands of the call in progress.
    private var commands: [Command] = []

    private static let cloud = "cloud"
    /// How long after the announced time a node must still exist before its notice expires.
    private static let liftMillis: Int64 = 300_000

    // MARK: Events

    mutating func take(_ notice: InterruptionNotice, _ view: ClusterView) -> [Command] {
        self.handle(notice, view)
        return self.takeCommands()
    }

    mutating func nodeChanged(_ node: NodeState, _ view: ClusterView) -> [Command] {
        self.nodes.forgetRecommendation(of: node.name)
        self.ends.note(node, view.configuration)
        if let notice = node.machine.flatMap({ self.nodes.joined($0) }) { self.handle(notice, view) }
        if !node.taints.isEmpty || node.healthFacts.isDueForRepair || self.nodes.concerns(node.name) {
            self.takeSignals(of: node, view)
        }
        return self.takeCommands()
    }

    mutating func nodeRemoved(_ name: NodeName, _ view: ClusterView) -> [Command] {
        self.ends.forget(name)
        if let notice = self.nodes.nodeRemoved(name) { self.record(name, notice, .gone, view) }
        return self.takeCommands() + [.forgetMarks(name)]
    }

    /// Notes that the interruption taint has been removed from a node whose notice has ended.
    mutating func untainted(_ name: NodeName) { self.nodes.untainted(name) }

    /// See `ControlLoop.isSettled(_:)`.
    func isSettled(_ notice: InterruptionNotice, _ view: ClusterView) -> Bool {
        guard let node = view.cluster.node(of: notice.machine) else { return !self.mayJoin(notice, view) }
        return self.nodes.announced.byNode[node.name].map { node.taints.contains($0.taint(view.configuration)) } ?? true
    }

    private mutating func takeCommands() -> [Command] { exchange(&self.commands, with: []) }

    private mutating func record(_ record: NoticeRecord) { self.commands.append(.record(record)) }

    // MARK: Steps

    /// Evicts the pods of interrupted nodes at their eviction time, and deletes interrupted nodes that are empty.
    mutating func step(_ view: ClusterView) -> [Command] {
        // A node that still exists long after its end was not reclaimed.
        for (name, end) in self.ends.takeDue(view.now) where end > view.now - Self.liftMillis {
            self.takeNotice(name, atMillis: end, from: Self.cloud, view)
        }
        self.stepAnnouncements(view)
        if view.now >= self.nextTurnLook, !view.replicasBeforeExpiry.isEmpty {
            self.nextTurnLook = view.now + ExpiryTurns.lookMillis
            self.commands.append(.requestCycle)
        }
        var (evicted, evictions) = (Set<PodKey>(), [Eviction]())
        for (name, notice) in self.nodes.notices.sorted(by: { $0.key < $1.key }) {
            self.endIfUnused(name, notice, view)
            guard !self.liftIfOver(name, notice, view),
                view.evictionTimes(on: name, by: notice).contains(where: { $0 <= view.now })
            else { continue }
            if self.nodes.beginEvicting(from: name) { self.record(name, notice, .evicting, view) }
            evictions += self.evictions(from: name, notice, besides: &evicted, view)
        }
        return self.takeCommands() + (evictions.isEmpty ? [] : [.evict(evictions)])
    }

    /// When `step` has work to do.
    func nextStep(_ view: ClusterView) -> Instant? {
        let notices = self.nodes.notices.flatMap { name, notice -> [Instant] in
            view.evictionTimes(on: name, by: notice) + [
                notice.sinceMillis + view.configuration.settleMillis,
                notice.takenMillis + Self.liftMillis,
            ]
        }
        let announcements = self.nodes.announced.byNode.values.flatMap { announcement in
            [announcement.atMillis - view.noticeLeadMillis, announcement.atMillis + Self.liftMillis]
        }
        let ends = self.hasPublishedEnds ? [self.ends.nextNotice] : []
        return (notices + announcements + ends + [self.nextTurnLook]).earliest(after: view.now)
    }

    /// Proposes to evict the node's pods. Of a gang that moves as a whole, the members on other nodes go, too.
    ///
    /// - Parameter evicted: Pods whose eviction the view does not show yet.
    private mutating func evictions(
        from name: NodeName, _ notice: InterruptedNodes.Notice, besides evicted: inout Set<PodKey>, _ view: ClusterView
    ) -> [Eviction] {
        let cause = view.cause(of: notice, on: name)
        let staying = view.cluster.pods(on: name).filter {
            $0.state.node == name && !$0.state.isDaemonOrStaticPod && !view.isLeaving($0)
                && !evicted.contains($0.state.key) && self.nodes.mustLeave($0, view)
                && view.evictionTime(of: $0, by: notice) <= view.now
        }.sorted { $0.state.key < $1.state.key }
        guard staying.contains(where: { cause.protection(of: $0.state, isYoung: false) == nil }) else { return [] }
        if evicted.isEmpty { self.markPods(view) }
        var evictions: [Eviction] = []
        func propose(_ pods: [ObservedPod], _ reason: (NodeName) -> EvictionReason) {
            let new = pods.filter { !view.isLeaving($0) && evicted.insert($0.state.key).inserted }.map(\.state)
            if !new.isEmpty {
                evictions.append(Eviction(uniqueKeysWithValues: new.map { ($0.key, reason($0.node ?? name)) }))
            }
        }
        let membersByGang = Dictionary(grouping: staying) { view.gangs.gang(of: $0.state) }
        for gang in membersByGang.keys.compactMap(\.self).sorted() {
            let answer = self.nodes.answers[gang]
            let hit = Set(membersByGang[gang, default: []].map(\.state.controller))
            let members = view.holders(of: gang).filter {
                view.groups[gang]?.hasSeparateJobs != true || $0.leavesWithPeers || hit.contains($0.state.controller)
            }
            // A survey forgets the answer while the gang's dry runs are tried.
            let moves =
                answer == .move
                || answer == nil && cause != .reclaimedNode && members.contains(where: \.leavesWithPeers)
            if moves, cause == .reclaimedNode { self.nodes.moved(gang) }
            propose(moves ? members : membersByGang[gang, default: []]) {
                $0 == name ? .interrupted(name) : .gangMoves(gang, from: name)
            }
        }
        for pod in membersByGang[nil, default: []] { propose([pod], EvictionReason.interrupted) }
        return evictions
    }

    /// Marks the pods that are affected by an interruption. It runs in each cycle and before evictions, because a pod
    /// that was being bound when the notice came appears on the node later.
    mutating func marks(_ view: ClusterView) -> [Command] {
        self.markPods(view)
        return self.takeCommands()
    }

    private mutating func markPods(_ view: ClusterView) {
        for name in self.nodes.notices.keys {
            for group in Self.groups(on: name, view) { self.nodes.add(group, on: name) }
        }
        self.commands += self.nodes.marks(view)
    }

    /// The groups with pods that are on the node or about to be.
    private static func groups(on name: NodeName, _ view: ClusterView) -> Set<PodGroupKey> {
        Set(view.pods(on: name).compactMap(\.state.group))
    }

    // MARK: Surveys

    /// Replaces the decisions on the gangs. A decision to move is final.
    mutating func answer(_ answers: [PodGroupKey: InterruptionAnswer], _ view: ClusterView) -> [Command] {
        for gang in self.nodes.answer(answers) { self.recordAnswer(of: gang, view) }
        return self.takeCommands()
    }

    mutating func move(_ gang: PodGroupKey, _ view: ClusterView) -> [Command] {
        self.nodes.decide(.move, for: gang)
        self.recordAnswer(of: gang, view)
        return self.takeCommands()
    }

    private mutating func recordAnswer(of gang: PodGroupKey, _ view: ClusterView) {
        let names = view.holders(of: gang).compactMap(\.state.node).filter { self.nodes.notices[$0] != nil }
        guard let node = names.min(), let answer = self.nodes.answers[gang] else { return }
        let time = view.configuration.wallTime(at: view.now)
        self.record(
            NoticeRecord(atMillis: time.millis, node: node, source: "berth", gangs: [gang], kind: .answered(answer)))
    }

    /// Postpones acting on notices whose time is still far away, if their nodes are in use again. Berth had acted early
    /// only because the nodes were idle.
    mutating func postpone(_ view: ClusterView) -> [Command] {
        let early = self.nodes.notices.filter {
            view.isFarAway($0.value.takenMillis) && view.isInUse($0.key)
        }
        for (name, notice) in early.sorted(by: { $0.key < $1.key }) {
            if view.nodes[name].map(NodeSignal.all)?.contains(where: \.isActedOnAtOnce) == true { continue }
            self.commands.append(.noteUse(name))
            self.lift(name)
            let source = notice.sources.min() ?? Self.cloud
            self.announce(.init(atMillis: notice.takenMillis, comesBack: false, source: source), of: name, view)
        }
        return self.takeCommands()
    }

    // MARK: Notices from the cloud

    private mutating func handle(_ notice: InterruptionNotice, _ view: ClusterView) {
        if notice.isWithdrawn { return self.withdraw(notice, view) }
        if notice.hasEnded { return self.lookAfter(notice.machine, view) }
        guard let name = view.cluster.nodeByMachine[notice.machine], view.nodes[name] != nil else {
            guard self.mayJoin(notice, view) else { return }
            self.nodes.keep(notice)
            if self.nodes.isDoomed(notice.machine, view), let token = view.launches.token(of: notice.machine),
                let claim = view.launches[token]?.claim
            {
                self.commands.append(.backOff(claim))
                self.commands.append(.requestCycle)
            }
            return
        }
        guard let wallTime = notice.atMillis.map(WallTime.init(millis:)) else {
            self.nodes.recommend(name)
            return self.markPods(view)
        }
        let time = view.configuration.instant(at: wallTime)
        // The announced time is long past and the node still exists, so the node was not reclaimed.
        guard time > view.now - Self.liftMillis else { return }
        guard notice.comesBack || view.isFarAway(time) else {
            return self.takeNotice(name, atMillis: time, from: Self.cloud, view)
        }
        self.announce(
            .init(
                atMillis: time, comesBack: notice.comesBack, source: Self.cloud,
                saidMillis: self.saidMillis(notice, view) ?? .min),
            of: name, view)
    }

    private func saidMillis(_ notice: InterruptionNotice, _ view: ClusterView) -> Instant? {
        notice.saidMillis.map { view.configuration.instant(at: WallTime(millis: $0)) }
    }

    /// Asks the provider whether one of Berth's machines still exists.
    private mutating func lookAfter(_ machine: MachineID, _ view: ClusterView) {
        guard let token = view.launches.token(of: machine), let pool = view.launches[token]?.claim.pool else {
            return
        }
        self.commands.append(.list(pool: pool))
    }

    /// Handles a notice that was cancelled, or whose maintenance is over. A notice that Berth already acts on is not
    /// withdrawn, but expires later.
    private mutating func withdraw(_ notice: InterruptionNotice, _ view: ClusterView) {
        self.nodes.forget(notice.machine)
        guard let name = view.cluster.nodeByMachine[notice.machine],
            self.nodes.announced.byNode[name]?.source == Self.cloud
        else { return }
        self.lift(name)
    }

    /// Whether the machine may still become a node of this cluster. The cloud's queue carries notices about all
    /// machines of an account.
    private func mayJoin(_ notice: InterruptionNotice, _ view: ClusterView) -> Bool {
        if let time = notice.atMillis,
            view.configuration.instant(at: WallTime(millis: time)) <= view.now - Self.liftMillis
        {
            return false
        }
        if view.launches.tombstones.isGone(notice.machine) { return false }
        let isRecent = self.saidMillis(notice, view).map { view.now < $0 + view.configuration.joinMillis } ?? false
        return isRecent || view.launches.isExpected(notice.machine)
    }

    // MARK: Signals on nodes

    /// Acts on the interruption signals in the node's own taints. If a signal gives only a duration, the duration
    /// counts from when the signal is first seen.
    private mutating func takeSignals(of node: NodeState, _ view: ClusterView) {
        self.rememberNotice(node, view)
        // A repair is Berth's own decision, so a pause withdraws it.
        let signals = NodeSignal.all(of: node).filter { !view.isPaused || $0.source != NodeSignal.faultSource }
        // A missing signal does not count as a withdrawn notice if the node is not ready, unreachable or being scaled
        // down. During a scale-down, `NodeSignal.all` ignores Karpenter's taint.
        let isSilent = node.isDown || node.taints.contains { $0.key == Taint.scaleDown.key }
        // A repair ends even on such a node, because Berth itself gives that signal.
        defer {
            if !isSilent || self.nodes.notices[node.name]?.isForRepair == true {
                self.endWithdrawnNotice(of: node.name, signals, view)
            }
        }
        for signal in signals {
            if signal.comesBack {
                self.announcePause(signal, of: node.name, view)
                continue
            }
            switch signal.time {
            case .at(let wallTime):
                self.takeNotice(
                    node.name, atMillis: view.configuration.instant(at: wallTime), from: signal.source, view)
            case .within(let millis):
                guard self.nodes.notices[node.name]?.sources.contains(signal.source) != true else { continue }
                self.beginTaking(node.name, atMillis: view.now + millis, from: signal.source, view)
            case .unknown: self.nodes.recommend(node.name)
            }
        }
    }

    /// Ends a notice that came from signals on the node, once those signals are gone. For example, Karpenter found no
    /// replacement, or a shutdown is over.
    private mutating func endWithdrawnNotice(of name: NodeName, _ signals: [NodeSignal], _ view: ClusterView) {
        let given = Set(signals.map(\.source))
        func isWithdrawn(_ sources: Set<String>) -> Bool {
            // If only Berth's own taint records a notice, its original source is unknown.
            let sources = sources.subtracting([Taint.interruptionKey])
            return !sources.isEmpty && !sources.contains(Self.cloud) && sources.isDisjoint(with: given)
        }
        if let notice = self.nodes.notices[name] {
            guard isWithdrawn(notice.sources) else { return }
            self.record(name, notice, .lifted, view)
        } else {
            guard let announcement = self.nodes.announced.byNode[name], isWithdrawn([announcement.source])
            else { return }
        }
        self.lift(name)
    }

    private mutating func announcePause(_ signal: NodeSignal, of name: NodeName, _ view: ClusterView) {
        let time: Instant
        switch signal.time {
        case .at(let wallTime): time = view.configuration.instant(at: wallTime)
        case .within(let millis):
            guard self.nodes.announced.byNode[name]?.source != signal.source else { return }
            time = view.now + millis
        case .unknown: return
        }
        self.announce(.init(atMillis: time, comesBack: true, source: signal.source), of: name, view)
    }

    /// Restores a notice from the interruption taint that an earlier leader put on the node.
    private mutating func rememberNotice(_ node: NodeState, _ view: ClusterView) {
        guard !self.nodes.lifted.contains(node.name), self.nodes.notices[node.name] == nil,
            node.replacementTaint == nil,
            let taint = node.taints.first(where: { $0.key == Taint.interruptionKey }),
            let (seconds, comesBack) = taint.interruption, (0..<Self.endOfTime).contains(seconds)
        else { return }
        let time = view.configuration.instant(at: WallTime(seconds: seconds))
        if self.isOver(time, node, view) {
            self.lift(node.name)
        } else if !taint.isHard {
            // A `PreferNoSchedule` taint means that the earlier leader had not started to act on the notice.
            self.announce(.init(atMillis: time, comesBack: comesBack, source: Self.cloud), of: node.name, view)
        } else {
            self.beginTaking(
                node.name, atMillis: time, from: taint.isOfRepair ? NodeSignal.faultSource : taint.key, view)
        }
    }

    /// The limit for times read from a taint, in seconds since 1970. The taint may hold any number, and a larger one
    /// could overflow.
    private static let endOfTime: Int64 = 1 << 40

    // MARK: Beginning and end

    /// Acts on a notice at once, or keeps it until its time is near.
    private mutating func takeNotice(_ name: NodeName, atMillis time: Instant, from source: String, _ view: ClusterView)
    {
        guard view.nodes[name] != nil else { return }
        if self.nodes.notices[name] == nil, view.isFarAway(time) {
            return self.announce(.init(atMillis: time, comesBack: false, source: source), of: name, view)
        }
        self.beginTaking(name, atMillis: time, from: source, view)
    }

    /// Starts to act on a notice: keeps new pods off the node, requests a cycle to buy a replacement, and schedules the
    /// evictions. If there are two notices, the earlier time applies.
    private mutating func beginTaking(
        _ name: NodeName, atMillis time: Instant, from source: String, _ view: ClusterView
    ) {
        defer { if view.isExpiring(name) { self.nodes.noteExpiry(of: name) } }
        var notice = self.nodes.notices[name] ?? InterruptedNodes.Notice(sinceMillis: view.now)
        notice.groups.formUnion(Self.groups(on: name, view))
        // A notice that was restored from Berth's taint after a restart gets its original source back here, when that
        // signal is seen.
        notice.sources.insert(source)
        // A taint stores whole seconds, so differences below one second are ignored.
        guard time < notice.takenMillis - 1000 else {
            self.nodes.add(source: source, of: name)
            return
        }
        if self.nodes.notices[name] == nil, let claim = view.nodes[name].flatMap(view.claim) {
            let isFault = source == NodeSignal.faultSource
            if source != Taint.interruptionKey, !isFault { self.commands.append(.countInterruption(claim)) }
            if isFault || time - view.now > Self.longestSpotNoticeMillis, let machine = view.nodes[name]?.machine {
                self.commands.append(.noteRetiring(machine, token: claim.token))
            } else {
                self.commands.append(.backOff(claim))
            }
        }
        notice.takenMillis = time
        // The next cycles plan without the node and buy the capacity that is then missing.
        self.nodes.act(on: notice, of: name)
        self.commands.append(.endScaleDown(name))
        self.record(
            name, notice,
            .noticed(
                takenMillis: view.configuration.wallTime(at: notice.takenMillis).millis,
                evictMillis: view.configuration.wallTime(at: view.evictionTimes(on: name, by: notice).min() ?? time)
                    .millis),
            from: source, view)
        self.commands.append(.requestCycle)
    }

    /// Clouds that are short of spot capacity give at most two minutes' notice. A longer notice means that the machine
    /// is retired or maintained, which says nothing about the capacity of its offering.
    private static let longestSpotNoticeMillis: Int64 = 180_000

    private mutating func record(
        _ name: NodeName, _ notice: InterruptedNodes.Notice, _ kind: NoticeRecord.Kind, from source: String? = nil,
        _ view: ClusterView
    ) {
        self.record(
            NoticeRecord(
                atMillis: view.configuration.wallTime(at: view.now).millis, node: name,
                source: source ?? notice.sources.sorted().joined(separator: ","), gangs: notice.groups.sorted(),
                kind: kind)
        )
    }

    private mutating func announce(
        _ announcement: AnnouncedNotices.Announcement, of name: NodeName, _ view: ClusterView
    ) {
        guard self.nodes.announce(announcement, of: name) else { return }
        self.record(
            NoticeRecord(
                atMillis: view.configuration.wallTime(at: view.now).millis, node: name, source: announcement.source,
                gangs: Self.groups(on: name, view).sorted(),
                kind: .announced(takenMillis: view.configuration.wallTime(at: announcement.atMillis).millis)))
    }

    /// Ends the notice, so that the node is used normally again.
    private mutating func lift(_ name: NodeName) {
        self.nodes.lift(name)
        self.commands.append(.forgetMarks(name))
        self.commands.append(.requestCycle)
    }

    private func isOver(_ takenMillis: Instant, _ node: NodeState, _ view: ClusterView) -> Bool {
        view.now >= takenMillis + Self.liftMillis && !node.isDown && NodeSignal.all(of: node).isEmpty
    }

    // MARK: Time

    /// Acts on announcements whose time is near, and on announcements for idle nodes.
    private mutating func stepAnnouncements(_ view: ClusterView) {
        guard !self.nodes.announced.isEmpty else { return }
        for notice in self.nodes.announced.byMachine.values where !self.mayJoin(notice, view) {
            self.nodes.forget(notice.machine)
        }
        for (name, announcement) in self.nodes.announced.byNode.sorted(by: { $0.key < $1.key }) {
            guard let node = view.nodes[name], self.nodes.notices[name] == nil else {
                self.nodes.cancelAnnouncement(of: name)
                continue
            }
            let isNear = !view.isFarAway(announcement.atMillis)
            if !announcement.comesBack {
                // Act early on an idle node: it would have to be scaled down before the interruption anyway.
                guard isNear || view.scaleDowns.idleSince[name] != nil else { continue }
                self.nodes.cancelAnnouncement(of: name)
                self.beginTaking(name, atMillis: announcement.atMillis, from: announcement.source, view)
            } else if self.isOver(announcement.atMillis, node, view) {
                self.lift(name)
            } else if isNear, !announcement.isTold {
                self.nodes.noteTold(name)
                self.markPods(view)
            }
        }
    }

    /// Deletes the machine if no pod uses the node and no binding to the node can still be in progress.
    private mutating func endIfUnused(_ name: NodeName, _ notice: InterruptedNodes.Notice, _ view: ClusterView) {
        guard view.now >= notice.sinceMillis + view.configuration.settleMillis, let node = view.nodes[name],
            node.taints.contains(where: { $0.key == Taint.interruptionKey && $0.isHard }), let machine = node.machine,
            let token = view.launches.token(of: machine), !view.isInUse(name)
        else { return }
        guard !notice.isForRepair || view.replacesFaultyMachine(of: node) else { return }
        self.commands.append(.delete(machine, token: token))
    }

    /// Ends the notice if the node is still healthy `liftMillis` after the announced time. The machine was then not
    /// reclaimed after all, or came back after a redeployment.
    ///
    /// - Returns: Whether the notice was ended.
    private mutating func liftIfOver(_ name: NodeName, _ notice: InterruptedNodes.Notice, _ view: ClusterView) -> Bool {
        guard let node = view.nodes[name], self.isOver(notice.takenMillis, node, view) else { return false }
        self.record(name, notice, .lifted, view)
        self.lift(name)
        return true
    }
}
