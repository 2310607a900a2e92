import SchedulingModel

/// Answers the ProvisioningRequests of Berth's class.
///
/// It shows each request to the rest of the loop as a gang of *stand-ins*. The loop places them, buys nodes for them and
/// keeps their nodes, as it does for pods. The assignment of a stand-in is a reservation.
///
/// The loop calls `translate` before it takes a batch of events, and `take` with its decisions on the stand-ins.
struct Bookings: Sendable {
    private struct Entry: Sendable {
        var booking: Booking
        var mustAdopt = true
        /// The stand-ins that the loop has.
        var shown: [PodKey: ObservedPod] = [:]
        var isWriting = false
        /// The last status that this process has tried to write as the leader, when that call ended, and how many
        /// calls before it had no effect.
        var written: (status: RequestStatus, atMillis: Int64, repetitions: Int)?
        var hasWrittenNodes = false
    }

    private struct Consumer: Sendable {
        var claim: RequestChanges.Consumer
        /// As the watch has it, and as the loop has it.
        var pod: (observed: ObservedPod, shown: ObservedPod)?
    }

    private let times: BookingTimes
    private var entries: [CapacityRequest.Key: Entry] = [:]
    /// The request of each stand-in that the loop has.
    private(set) var requestByStandIn: [PodKey: CapacityRequest.Key] = [:]
    private var consumers: [PodKey: Consumer] = [:]
    private var consumersByRequest: [CapacityRequest.Key: Set<PodKey>] = [:]
    private var groupsOfUnknownSize: Set<PodGroupKey> = []
    /// Requests whose stand-ins or pods may have to change.
    private var stale: Set<CapacityRequest.Key> = []
    /// Requests whose status may have to be written, and those with a deadline. Finished requests cost nothing.
    private var active: Set<CapacityRequest.Key> = []
    /// Events for the next `translate`.
    private var queued: [Event] = []
    private var isLeader = false
    private var version: UInt64 = 0

    init(times: BookingTimes) { self.times = times }

    /// When a `.tick` must be applied; 0 for at once.
    var nextMillis: Int64? {
        guard self.queued.isEmpty, self.stale.isEmpty else { return 0 }
        return self.active.compactMap { self.entries[$0] }.flatMap { entry in
            [entry.booking.deadline(self.times, isLeader: self.isLeader), self.writeMillis(entry)]
        }.compactMap(\.self).min()
    }

    // MARK: Events

    mutating func take(_ changes: RequestChanges, atMillis now: Int64) {
        for key in changes.removed { self.remove(key) }
        for request in changes.changed {
            if self.entries[request.key]?.booking.request.uid != request.uid { self.remove(request.key) }
            var entry = self.entries[request.key] ?? Entry(booking: Booking(request, now))
            let (before, stored) = (entry.booking.request, request.status)
            entry.booking.update(request)
            // The previous leader's last write may arrive after this replica has begun to lead.
            let isAhead =
                stored.phase > entry.booking.status.phase || stored.phase == .provisioned && !entry.hasWrittenNodes
            let isNews = stored != before.status || before.standIns.isEmpty
            if isNews, isAhead || !self.isLeader { entry.mustAdopt = true }
            self.entries[request.key] = entry
            self.stale.insert(request.key)
        }
        for (key, claim) in changes.consumers where self.consumers[key]?.claim.uid != claim.uid {
            self.removeConsumer(key)
            self.consumers[key] = Consumer(claim: claim)
            self.consumersByRequest[claim.request, default: []].insert(key)
        }
    }

    private mutating func remove(_ key: CapacityRequest.Key) {
        guard let entry = self.entries.removeValue(forKey: key) else { return }
        for pod in entry.shown.keys { self.requestByStandIn[pod] = nil }
        self.queued += entry.shown.sorted { $0.key < $1.key }.map { .podRemoved($0.key, uid: $0.value.uid) }
        self.stale.insert(key)
    }

    private mutating func removeConsumer(_ key: PodKey) {
        guard let request = self.consumers.removeValue(forKey: key)?.claim.request else { return }
        self.consumersByRequest[request]?.remove(key)
        if self.consumersByRequest[request]?.isEmpty == true { self.consumersByRequest[request] = nil }
        if self.active.contains(request) { self.stale.insert(request) }
    }

    /// The events, followed by those about stand-ins and about the pods that replace them.
    ///
    /// - Parameter known: The nodes before the events.
    /// - Complexity: Linear in the events, the open requests, and the pods of the requests that have changed.
    mutating func translate(_ events: [Event], among known: [NodeName: NodeState], atMillis now: Int64) -> [Event] {
        var nodes: [NodeName: NodeState?] = [:]
        let isIdle = self.entries.isEmpty && self.consumers.isEmpty
        for event in events {
            if case .leadershipGained = event { self.lead(true) }
            if case .leadershipLost = event { self.lead(false) }
            if !isIdle { self.note(event, &nodes) }
        }
        func node(_ name: NodeName) -> NodeState? { nodes[name] ?? known[name] }
        for key in self.active {
            let deadline = self.entries[key]?.booking.deadline(self.times, isLeader: self.isLeader)
            if !nodes.isEmpty || deadline.map({ $0 <= now }) == true { self.stale.insert(key) }
        }
        guard !self.stale.isEmpty || !self.queued.isEmpty else { return events }
        var hosts: Set<String> = []
        for key in self.stale { hosts.formUnion(self.step(key, node, now)) }
        // Kueue's choice of hosts stands, so a reservation on these hosts has to find others.
        for key in self.active where !hosts.isEmpty && self.entries[key]?.booking.holdsUnused(hosts) == true {
            self.entries[key]?.booking.loseNodes()
            self.stale.insert(key)
        }
        for key in exchange(&self.stale, with: []).sorted() { self.show(key) }
        return events + exchange(&self.queued, with: [])
    }

    /// A change of the leader starts from the stored statuses, and with fresh timers.
    private mutating func lead(_ isLeader: Bool) {
        self.isLeader = isLeader
        self.stale.formUnion(self.active)
        for key in self.active {
            self.entries[key]?.mustAdopt = true
            self.entries[key]?.hasWrittenNodes = false
        }
    }

    private mutating func note(_ event: Event, _ nodes: inout [NodeName: NodeState?]) {
        switch event {
        case .observed(let cluster):
            for key in self.entries.keys { self.entries[key]?.shown = [:] }
            self.requestByStandIn = [:]
            self.stale.formUnion(self.entries.keys)
            for node in cluster.nodes { nodes[node.name] = node }
            self.groupsOfUnknownSize = Set(cluster.groups.filter { !$0.isMinimumDeclared }.map(\.key))
            for pod in cluster.pods { self.see(pod) }
        case .nodeChanged(let node): nodes[node.name] = node
        case .nodeRemoved(let name): nodes[name] = .some(nil)
        case .groupChanged(let group) where !group.isMinimumDeclared:
            self.groupsOfUnknownSize.insert(group.key)
        case .groupChanged(let group): self.groupsOfUnknownSize.remove(group.key)
        case .groupRemoved(let key): self.groupsOfUnknownSize.remove(key)
        case .podChanged(let pod): self.see(pod)
        case .podRemoved(let key, let uid) where self.consumers[key]?.claim.uid == uid: self.removeConsumer(key)
        case .finished(_, .found(let pod)) where self.consumers[pod.state.key]?.claim.uid == pod.uid:
            // The loop ignores older versions from now on.
            self.consumers[pod.state.key]?.pod?.observed.version = pod.version
        default: break
        }
    }

    private mutating func see(_ pod: ObservedPod) {
        guard let claim = self.consumers[pod.state.key]?.claim, claim.uid == pod.uid else { return }
        self.consumers[pod.state.key]?.pod = (pod, pod)
        if self.active.contains(claim.request) { self.stale.insert(claim.request) }
    }

    /// Sorted by key.
    private func pods(of request: CapacityRequest.Key) -> [Booking.Consumer] {
        (self.consumersByRequest[request] ?? []).sorted().compactMap { key in
            self.consumers[key].flatMap { known in known.pod.map { .init(pod: $0.observed, podSet: known.claim.podSet) }
            }
        }
    }

    /// - Returns: The hosts that Kueue has chosen for pods that have just arrived.
    private mutating func step(
        _ key: CapacityRequest.Key, _ node: (NodeName) -> NodeState?, _ now: Int64
    ) -> Set<String> {
        guard var entry = self.entries.removeValue(forKey: key) else { return [] }
        defer { self.entries[key] = entry }
        if exchange(&entry.mustAdopt, with: false) { entry.booking.adopt(node, now) } else { entry.booking.check(node) }
        let (pods, unknown) = (self.pods(of: key), self.groupsOfUnknownSize)
        let hosts = entry.booking.handOver(to: pods, isSizeKnown: { !unknown.contains($0) }, self.times, now)
        if self.isLeader { entry.booking.advance(pods, self.times, now) }
        return hosts
    }

    /// Queues the events that bring the loop up to date.
    private mutating func show(_ key: CapacityRequest.Key) {
        var entry = self.entries.removeValue(forKey: key)
        let wanted = entry?.booking.shownStandIns ?? []
        let uids = Set(wanted.map(\.uid))
        for (key, pod) in (entry?.shown ?? [:]).sorted(by: { $0.key < $1.key }) where !uids.contains(pod.uid) {
            self.queued.append(.podRemoved(key, uid: pod.uid))
            self.requestByStandIn[key] = nil
            entry?.shown[key] = nil
        }
        for var pod in wanted where entry?.shown.updateValue(pod, forKey: pod.state.key) != pod {
            self.requestByStandIn[pod.state.key] = key
            self.version += 1
            pod.version = self.version
            self.queued.append(.podChanged(pod))
        }
        for consumer in self.pods(of: key) {
            let pod = entry?.booking.shown(consumer) ?? consumer.pod
            guard self.consumers[pod.state.key]?.pod?.shown != pod else { continue }
            self.consumers[pod.state.key]?.pod?.shown = pod
            self.queued.append(.podChanged(pod))
        }
        self.entries[key] = entry
        if let booking = entry?.booking, booking.isOpen || booking.status != booking.request.status {
            self.active.insert(key)
        } else {
            self.active.remove(key)
        }
    }

    // MARK: Plans

    /// The next `translate` shows the result.
    mutating func take(_ decision: StandInDecision, among nodes: [NodeName: NodeState]) {
        guard let key = self.requestByStandIn[decision.key] else { return }
        self.entries[key]?.booking.take(decision, among: nodes)
        self.stale.insert(key)
    }

    /// Learns from an analysis what becomes of the requests that do not fit now.
    ///
    /// - Parameters:
    ///   - pools: Those from which nodes are bought.
    ///   - explanation: Says why a stand-in is pending.
    mutating func note(
        _ published: PublishedPlan, pools: [NodePool], atMillis now: Int64, explanation: (PendingPod) -> String
    ) {
        guard self.isLeader, !self.active.isEmpty else { return }
        let unserved = Dictionary((published.purchases?.unserved ?? []).map { ($0.pod, $0.reason) }) { $1 }
        let pending = Dictionary(grouping: published.plan.pending) { self.requestByStandIn[$0.pod] }
        let early: Set<PodKey> = Set(
            published.plan.reservations.filter { $0.cause == .priority }.flatMap(\.places).map(\.pod))
        for key in self.active {
            guard let request = self.entries[key]?.booking.request, let pods = pending[key],
                let first = pods.first(where: { $0.reason != .siblingsUnplaced }) ?? pods.first
            else { continue }
            let offerings = pods.compactMap { published.newNodes[$0.pod] }
            var (prospect, reason) = (Booking.Prospect.undecided, first.reason.rawValue)
            var message = explanation(first)
            if pods.contains(where: { unserved[$0.pod] == .waitsForSpot }) {
                (prospect, reason) = (.coming, "WaitsForSpot")
            } else if !offerings.isEmpty || pods.contains(where: { published.startingNodes[$0.pod] != nil }) {
                (prospect, reason) = (.coming, "WaitsForNewNodes")
                message = "waiting for new nodes" + (offerings.first.map { ": \($0)" } ?? " to start")
            } else if case .waitForTermination? = first.fix {
                (prospect, reason) = (.undecided, "WaitsForTermination")
            } else if pools.isEmpty || pods.contains(where: { unserved[$0.pod] != nil }) {
                prospect = .hopeless
            }
            let neverFits =
                prospect == .hopeless && request.hasPreempted
                && published.neverFits(
                    request.standIns.map(\.state), unserved: pods.compactMap { unserved[$0.pod] }, pools: pools)
            self.entries[key]?.booking.expect(
                prospect, neverFits: neverFits, reservesEarly: pods.contains { early.contains($0.pod) }, reason: reason,
                message: message, now)
            self.stale.insert(key)
        }
    }

    // MARK: Writes

    /// When the request's status has to be written; nil if it is up to date, or a write is in progress.
    private func writeMillis(_ entry: Entry) -> Int64? {
        let (wanted, stored) = (entry.booking.status, entry.booking.request.status)
        guard self.isLeader, !entry.isWriting, !entry.mustAdopt, wanted != stored else { return nil }
        guard let written = entry.written else { return 0 }
        // The call has failed, or the watch has not shown its result yet.
        if written.status != stored { return written.atMillis + self.times.retryMillis << min(written.repetitions, 6) }
        return wanted.phase == .waiting && wanted.reason == stored.reason
            ? written.atMillis + self.times.messageMillis : 0
    }

    /// The writes that are due, sorted by key.
    mutating func takeWrites(atMillis now: Int64) -> [StatusWrite] {
        self.active.sorted().compactMap { key in
            guard let entry = self.entries[key], self.writeMillis(entry).map({ $0 <= now }) == true else { return nil }
            let (request, status) = (entry.booking.request, entry.booking.status)
            self.entries[key]?.isWriting = true
            if status.phase == .provisioned { self.entries[key]?.hasWrittenNodes = true }
            return StatusWrite(key: key, uid: request.uid, replaced: request.status, status: status)
        }
    }

    /// Reports that a write has ended. It is repeated unless the watch shows its result.
    mutating func finish(_ write: StatusWrite, atMillis now: Int64) {
        guard let entry = self.entries[write.key], entry.booking.request.uid == write.uid else { return }
        let repetitions = entry.written.map { $0.status == write.replaced ? 0 : $0.repetitions + 1 } ?? 0
        self.entries[write.key]?.isWriting = false
        self.entries[write.key]?.written = (write.status, now, repetitions)
    }
}
