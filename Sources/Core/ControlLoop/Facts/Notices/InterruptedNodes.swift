import SchedulingModel

/// Nodes that the cloud reclaims or stops, from the first notice until they are gone or used normally again.
struct InterruptedNodes: Sendable {
    /// Notices that Berth acts on: no pod is placed on these nodes.
    private(set) var notices: [NodeName: Notice] = [:]
    /// Notices that Berth acts on later, or only reports to the pods.
    private(set) var announced = AnnouncedNotices()
    /// Nodes with a higher risk of being reclaimed. The risk does not justify paying for a replacement, so Berth only
    /// notifies their pods.
    private(set) var recommended: Set<NodeName> = []
    /// Nodes whose notice is over and whose interruption taint may still have to be removed.
    private(set) var lifted: Set<NodeName> = []
    /// What happens to the top-level gangs with members on interrupted nodes.
    private(set) var answers: [PodGroupKey: InterruptionAnswer] = [:]

    /// A node that is about to be reclaimed.
    struct Notice: Hashable {
        var takenMillis = Instant.max
        /// When this process first knew of the notice.
        var sinceMillis: Instant
        /// Groups with members on the node, now or at any time since the notice.
        var groups: Set<PodGroupKey> = []
        /// Where the notice came from: `cloud`, or the keys of taints on the node.
        var sources: Set<String> = []
        var isEvicting = false
        /// Whether the node has reached Karpenter's `expireAfter`. Its launch claim says so only until the drain begins.
        var isExpiry: Bool = false

        /// The least time for a checkpoint that a long grace period leaves.
        static let checkpointMillis: Int64 = 20_000

        /// The time that pods usually get to terminate before the node is reclaimed. If the notice period is short, half
        /// of the period is for checkpointing and half for termination.
        static let usualLeadMillis: Int64 = 30_000

        /// When the remaining pods are evicted. Until then a trainer may write its checkpoint.
        var evictMillis: Instant {
            let notice = max(0, self.takenMillis - self.sinceMillis)
            return max(self.sinceMillis, self.takenMillis - min(Self.usualLeadMillis, notice / 2))
        }
    }

    var isEmpty: Bool { self.notices.isEmpty && self.announced.isEmpty }

    /// Nodes on which Berth's interruption taint may have to be written or removed.
    var taintedNodes: Set<NodeName> {
        Set(self.notices.keys).union(self.announced.byNode.keys).union(self.lifted)
    }

    func concerns(_ name: NodeName) -> Bool { self.notices[name] != nil || self.announced.byNode[name] != nil }

    /// Gangs that leave all of their nodes because the cloud reclaims one of those nodes.
    var movingGangs: Set<PodGroupKey> { Set(self.answers.filter { $0.value == .move }.keys) }

    /// Whether a machine without a node will be reclaimed before it can be used.
    func isDoomed(_ machine: MachineID, _ view: ClusterView) -> Bool {
        guard let notice = self.announced.byMachine[machine], !notice.comesBack, let time = notice.atMillis else {
            return false
        }
        return !view.isFarAway(view.configuration.instant(at: WallTime(millis: time)))
    }

    // MARK: Nodes

    /// - Returns: The notice that was acted on, if there was one.
    mutating func nodeRemoved(_ name: NodeName) -> Notice? {
        self.announced.remove(name)
        self.lifted.remove(name)
        self.recommended.remove(name)
        return self.notices.removeValue(forKey: name)
    }

    /// Records that the interruption taint has been removed from a node whose notice has ended.
    mutating func untainted(_ name: NodeName) { self.lifted.remove(name) }

    mutating func recommend(_ name: NodeName) { self.recommended.insert(name) }

    /// Removes the node from `recommended`. The higher risk may be over, so the caller reads the node's signals again.
    mutating func forgetRecommendation(of name: NodeName) { self.recommended.remove(name) }

    // MARK: Notices

    /// - Returns: Whether the announcement changed anything.
    mutating func announce(_ announcement: AnnouncedNotices.Announcement, of name: NodeName) -> Bool {
        guard self.notices[name] == nil, self.announced.add(announcement, of: name) else { return false }
        self.lifted.remove(name)
        return true
    }

    mutating func noteTold(_ name: NodeName) { self.announced.noteTold(name) }

    mutating func cancelAnnouncement(of name: NodeName) { self.announced.remove(name) }

    mutating func act(on notice: Notice, of name: NodeName) { self.notices[name] = notice }

    mutating func noteExpiry(of name: NodeName) { self.notices[name]?.isExpiry = true }

    mutating func add(source: String, of name: NodeName) { self.notices[name]?.sources.insert(source) }

    mutating func add(_ group: PodGroupKey, on name: NodeName) { self.notices[name]?.groups.insert(group) }

    /// - Returns: Whether the evictions begin with this call.
    mutating func beginEvicting(from name: NodeName) -> Bool {
        guard self.notices[name]?.isEvicting == false else { return false }
        self.notices[name]?.isEvicting = true
        return true
    }

    /// Ends the node's notice, because the node was not reclaimed after all or is running again.
    mutating func lift(_ name: NodeName) {
        self.notices[name] = nil
        self.announced.remove(name)
        self.lifted.insert(name)
    }

    // MARK: Machines without a node

    mutating func keep(_ notice: InterruptionNotice) { self.announced.keep(notice) }

    mutating func forget(_ machine: MachineID) { self.announced.forget(machine) }

    /// Removes and returns the notice that was kept until this machine's node joined.
    mutating func joined(_ machine: MachineID) -> InterruptionNotice? { self.announced.joined(machine) }

    // MARK: Gangs

    /// Replaces the decisions on what happens to each gang. An earlier decision to move a gang is kept.
    ///
    /// - Returns: The gangs whose answer changed, sorted.
    mutating func answer(_ answers: [PodGroupKey: InterruptionAnswer]) -> [PodGroupKey] {
        let before = self.answers
        self.answers = answers.reduce(into: [:]) { $0[$1.key] = before[$1.key] == .move ? .move : $1.value }
        return self.answers.keys.filter { self.answers[$0] != before[$0] }.sorted()
    }

    mutating func decide(_ answer: InterruptionAnswer, for gang: PodGroupKey) { self.answers[gang] = answer }

    /// Forgets the decision for a gang whose members have been evicted.
    mutating func moved(_ gang: PodGroupKey) { self.answers[gang] = nil }
}

extension ClusterView {
    /// How long before an announced interruption Berth starts to replace the node: the time for a new node to join,
    /// plus the time for the pods to terminate.
    var noticeLeadMillis: Int64 { self.configuration.joinMillis + InterruptedNodes.Notice.usualLeadMillis }

    /// When the pod is evicted from its interrupted node. The pod of a job goes early enough for its grace period.
    func evictionTime(of pod: ObservedPod, by notice: InterruptedNodes.Notice) -> Instant {
        guard pod.state.stopCost.kind != .serves, pod.state.stopCost.cause != .session, !pod.state.isDaemonOrStaticPod,
            !notice.isForRepair
        else {
            return notice.evictMillis
        }
        let earliest = notice.sinceMillis + InterruptedNodes.Notice.checkpointMillis
        return min(notice.evictMillis, max(earliest, notice.takenMillis - Int64(pod.graceSeconds) * 1000))
    }

    /// When the pods on an interrupted node are evicted, in no particular order. Never empty.
    func evictionTimes(on name: NodeName, by notice: InterruptedNodes.Notice) -> [Instant] {
        self.cluster.pods(on: name).map { self.evictionTime(of: $0, by: notice) } + [notice.evictMillis]
    }

    /// Whether it is too early to act on an interruption at this time.
    func isFarAway(_ time: Instant) -> Bool { time > self.now + self.noticeLeadMillis }

    /// Whether only Karpenter ends the node. It waits for protected pods for as long as the claim's `terminationGracePeriod`
    /// allows, so Berth does not evict them.
    func isRetired(_ name: NodeName, by notice: InterruptedNodes.Notice) -> Bool {
        notice.sources.subtracting([Taint.interruptionKey]) == [
            NodeSignal.drainedByKarpenter
        ] || notice.isExpiry || self.isExpiring(name)
    }

    /// Whether the node's known end is Karpenter's `expireAfter`, and near.
    func isExpiring(_ name: NodeName) -> Bool {
        guard let claim = self.nodes[name].flatMap(self.claim), let end = claim.endMillis else { return false }
        return self.templates.pool(named: claim.pool)?.launchesFailLate == true
            && self.offering(of: claim)?.endSeconds == nil
            && !self.isFarAway(self.configuration.instant(at: WallTime(millis: end)))
    }
}
