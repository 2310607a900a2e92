import CapacityPlanner
import SchedulingModel

/// Handles nodes that the cloud is about to reclaim: Berth taints the nodes, notifies their pods, buys replacements,
/// and evicts the pods in time.
extension ControlLoop {
    /// Acts on the interruption signals in the node's own taints. If a signal gives only a duration, the duration
    /// counts from when the signal is first seen.
    mutating func takeSignals(of node: NodeState, _ now: Instant) {
        self.rememberNotice(node, now)
        let signals = NodeSignal.all(of: node)
        // A missing signal does not count as a withdrawn notice if the node is not ready, unreachable or being scaled
        // down. During a scale-down, `NodeSignal.all` ignores Karpenter's taint.
        let isSilent = node.taints.contains {
            [Taint.notReady.key, Taint.unreachableKey, Taint.scaleDown.key].contains($0.key)
        }
        defer { if !isSilent { self.endWithdrawnNotice(of: node.name, signals, now) } }
        for signal in signals {
            if signal.comesBack {
                self.announcePause(signal, of: node.name, now)
                continue
            }
            switch signal.time {
            case .at(let wallTime):
                self.takeNotice(
                    node.name, atMillis: self.configuration.instant(at: wallTime), from: signal.source, now)
            case .within(let millis):
                guard self.interruptions.notices[node.name]?.sources.contains(signal.source) != true else { continue }
                self.takeNotice(node.name, atMillis: now + millis, from: signal.source, now)
            case .unknown: self.interruptions.recommend(node.name)
            }
        }
    }

    /// Ends a notice that came from signals on the node, once those signals are gone. For example, Karpenter found no
    /// replacement, or a shutdown is over.
    private mutating func endWithdrawnNotice(of name: NodeName, _ signals: [NodeSignal], _ now: Instant) {
        let given = Set(signals.map(\.source))
        func isWithdrawn(_ sources: Set<String>) -> Bool {
            // If only Berth's own taint records a notice, its original source is unknown.
            let sources = sources.subtracting([Taint.interruptionKey])
            return !sources.isEmpty && !sources.contains(Self.cloud) && sources.isDisjoint(with: given)
        }
        if let notice = self.interruptions.notices[name] {
            guard isWithdrawn(notice.sources) else { return }
            self.record(name, notice, .lifted, now)
        } else {
            guard let announcement = self.interruptions.announced.byNode[name], isWithdrawn([announcement.source])
            else { return }
        }
        self.lift(name, now)
    }

    private mutating func announcePause(_ signal: NodeSignal, of name: NodeName, _ now: Instant) {
        let time: Instant
        switch signal.time {
        case .at(let wallTime): time = self.configuration.instant(at: wallTime)
        case .within(let millis):
            guard self.interruptions.announced.byNode[name]?.source != signal.source else { return }
            time = now + millis
        case .unknown: return
        }
        self.announce(.init(atMillis: time, comesBack: true, source: signal.source), of: name, now)
    }

    /// Acts on a notice at once, or keeps it until its time is near.
    mutating func takeNotice(_ name: NodeName, atMillis time: Instant, from source: String, _ now: Instant) {
        guard self.isLeader, self.nodes[name] != nil else { return }
        if self.interruptions.notices[name] == nil, self.isFarAway(time, now) {
            return self.announce(.init(atMillis: time, comesBack: false, source: source), of: name, now)
        }
        self.beginTaking(name, atMillis: time, from: source, now)
    }

    /// Starts to act on a notice: keeps new pods off the node, requests a cycle to buy a replacement, and schedules the
    /// evictions. If there are two notices, the earlier time applies.
    mutating func beginTaking(_ name: NodeName, atMillis time: Instant, from source: String, _ now: Instant) {
        var notice = self.interruptions.notices[name] ?? Interruptions.Notice(sinceMillis: now)
        notice.groups.formUnion(self.groups(on: name))
        // A notice that was restored from Berth's taint after a restart gets its original source back here, when that
        // signal is seen.
        notice.sources.insert(source)
        // A taint stores whole seconds, so differences below one second are ignored.
        guard time < notice.takenMillis - 1000 else {
            self.interruptions.add(source: source, of: name)
            return
        }
        if self.interruptions.notices[name] == nil, let claim = self.nodes[name].flatMap(self.claim) {
            if source != Taint.interruptionKey { self.outbox.record(.interrupted, of: claim) }
            if time - now > Self.longestSpotNoticeMillis, let machine = self.nodes[name]?.machine {
                self.launches.noteRetiring(machine, of: claim.token)
            } else {
                self.launches.noteTaken(claim, now)
            }
        }
        notice.takenMillis = time
        // The next cycles plan without the node and buy the capacity that is then missing.
        self.interruptions.act(on: notice, of: name)
        self.scaleDowns.finish(name)
        self.record(
            name, notice,
            .noticed(
                takenMillis: self.configuration.wallTime(at: notice.takenMillis).millis,
                evictMillis: self.configuration.wallTime(at: notice.evictMillis).millis),
            from: source, now)
        self.outbox.requestCycle()
    }

    /// Clouds that are short of spot capacity give at most two minutes' notice. A longer notice means that the machine
    /// is retired or maintained, which says nothing about the capacity of its offering.
    private static let longestSpotNoticeMillis: Int64 = 180_000

    mutating func record(
        _ name: NodeName, _ notice: Interruptions.Notice, _ kind: NoticeRecord.Kind, from source: String? = nil,
        _ now: Instant
    ) {
        self.outbox.record(
            NoticeRecord(
                atMillis: self.configuration.wallTime(at: now).millis, node: name,
                source: source ?? notice.sources.sorted().joined(separator: ","), gangs: notice.groups.sorted(),
                kind: kind)
        )
    }

    /// Restores a notice from the interruption taint that an earlier leader put on the node.
    private mutating func rememberNotice(_ node: NodeState, _ now: Instant) {
        guard !self.interruptions.lifted.contains(node.name), self.interruptions.notices[node.name] == nil,
            let taint = node.taints.first(where: { $0.key == Taint.interruptionKey }),
            let (seconds, comesBack) = taint.interruption, (0..<Self.endOfTime).contains(seconds)
        else { return }
        let time = self.configuration.instant(at: WallTime(seconds: seconds))
        if self.isOver(time, node, now) {
            self.lift(node.name, now)
        } else if !taint.isHard {
            // A `PreferNoSchedule` taint means that the earlier leader had not started to act on the notice.
            self.announce(.init(atMillis: time, comesBack: comesBack, source: Self.cloud), of: node.name, now)
        } else {
            self.beginTaking(node.name, atMillis: time, from: taint.key, now)
        }
    }

    /// The limit for times read from a taint, in seconds since 1970. The taint may hold any number, and a larger one
    /// could overflow.
    private static let endOfTime: Int64 = 1 << 40

    /// The groups with pods that are on the node or about to be.
    func groups(on name: NodeName) -> Set<PodGroupKey> {
        Set(self.pods(on: name).compactMap(\.state.group))
    }

    /// Writes a checkpoint mark on every pod on a node that will or may be interrupted, and on the other members of
    /// those pods' gangs, on any node.
    ///
    /// Runs in each cycle and before evictions, because a pod that was being bound when the notice came appears on the
    /// node later.
    mutating func markInterruptedPods() {
        let pausing = self.pausingNodes(self.lastMillis)
        let names = self.interruptions.recommended.union(self.interruptions.notices.keys).union(pausing.keys)
        guard !names.isEmpty else { return }
        // For each gang and affected node, the latest creation time of members to notify. Members created after the
        // notice need no checkpoint once the gang has left the node.
        var gangs: [PodGroupKey: [NodeName: Int64]] = [:]
        for (name, notice) in self.interruptions.notices {
            for group in notice.groups {
                gangs[group, default: [:]][name] = self.configuration.wallTime(at: notice.sinceMillis).seconds
            }
        }
        let affected = names.flatMap(self.pods(on:))
        for pod in affected {
            guard let name = self.place(of: pod), let group = pod.state.group else { continue }
            gangs[group, default: [:]][name] = .max
            self.interruptions.add(group, on: name)
        }
        for pod in affected + gangs.keys.flatMap(self.cluster.members)
        where pod.state.node != nil && !pod.state.isTerminating && !pod.state.isDaemonOrStaticPod {
            var nodes = (pod.state.group.flatMap { gangs[$0] } ?? [:]).filter { pod.state.creationSeconds <= $0.value }
            if let name = pod.state.node, names.contains(name) { nodes[name] = .max }
            let marks = nodes.keys.map { name in
                let evictMillis = self.interruptions.notices[name]?.evictMillis
                return CheckpointMark(
                    node: name,
                    byMillis: (evictMillis ?? pausing[name]).map { self.configuration.wallTime(at: $0).millis },
                    comesBack: evictMillis == nil && pausing[name] != nil)
            }
            if let first = marks.min(by: { ($0.byMillis ?? .max, $0.node) < ($1.byMillis ?? .max, $1.node) }) {
                self.checkpointMarks.tell(pod.target, first)
            }
        }
    }

    /// Evicts the pods of interrupted nodes at their eviction time, and deletes interrupted nodes that are empty.
    mutating func stepNotices(_ now: Instant) {
        self.stepAnnouncements(now)
        for name in self.interruptions.notices.keys.sorted() {
            guard let notice = self.interruptions.notices[name] else { continue }
            self.endIfUnused(name, notice, now)
            if self.liftIfOver(name, notice, now) { continue }
            guard notice.evictMillis <= now else { continue }
            if self.interruptions.beginEvicting(from: name) { self.record(name, notice, .evicting, now) }
            guard self.cluster.pods(on: name).contains(where: { self.isToLeave($0, name) }) else { continue }
            self.markInterruptedPods()
            self.evictMovingGangs(from: name)
            let staying = self.cluster.pods(on: name).filter { self.isToLeave($0, name) }
            for pod in staying.sorted(by: { $0.state.key < $1.state.key }) {
                self.evict(pod, because: .interrupted(name))
            }
        }
    }

    private func isToLeave(_ pod: ObservedPod, _ name: NodeName) -> Bool {
        pod.state.node == name && !pod.state.isDaemonOrStaticPod && !self.isLeaving(pod)
    }

    /// Deletes the machine if no pod uses the node and no binding to the node can still be in progress.
    private mutating func endIfUnused(_ name: NodeName, _ notice: Interruptions.Notice, _ now: Instant) {
        guard now >= notice.sinceMillis + self.configuration.settleMillis, let node = self.nodes[name],
            node.taints.contains(where: { $0.key == Taint.interruptionKey && $0.isHard }), let machine = node.machine,
            let token = self.launches.token(of: machine), !self.isInUse(name)
        else { return }
        self.launches.delete(machine, of: token)
    }

    /// How long after the announced time a node must still exist before its notice expires.
    static let liftMillis: Int64 = 300_000

    /// Ends the notice if the node is still healthy `liftMillis` after the announced time. The machine was then not
    /// reclaimed after all, or came back after a redeployment.
    ///
    /// - Returns: Whether the notice was ended.
    private mutating func liftIfOver(_ name: NodeName, _ notice: Interruptions.Notice, _ now: Instant) -> Bool {
        guard let node = self.nodes[name], self.isOver(notice.takenMillis, node, now) else { return false }
        self.record(name, notice, .lifted, now)
        self.lift(name, now)
        return true
    }

    /// Postpones acting on notices whose time is still far away, if their nodes are in use again. Berth had acted early
    /// only because the nodes were idle.
    mutating func postponeNotices(_ now: Instant) {
        let early = self.interruptions.notices.filter { self.isFarAway($0.value.takenMillis, now) }
        for (name, notice) in early.sorted(by: { $0.key < $1.key }) where self.isInUse(name) {
            self.scaleDowns.noteUse(of: name)
            self.lift(name, now)
            let source = notice.sources.min() ?? Self.cloud
            self.announce(.init(atMillis: notice.takenMillis, comesBack: false, source: source), of: name, now)
        }
    }

    /// Ends the notice, so that the node is used normally again.
    mutating func lift(_ name: NodeName, _ now: Instant) {
        self.interruptions.lift(name)
        self.checkpointMarks.noticeEnded(of: name)
        self.outbox.requestCycle()
    }

    func isOver(_ takenMillis: Instant, _ node: NodeState, _ now: Instant) -> Bool {
        now >= takenMillis + Self.liftMillis && !node.taints.contains { $0.key == Taint.notReady.key }
            && NodeSignal.all(of: node).isEmpty
    }

    /// When `liftIfOver` has to run.
    func liftDeadline(_ notice: Interruptions.Notice) -> Instant { notice.takenMillis + Self.liftMillis }
}
