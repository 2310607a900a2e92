import SchedulingModel

/// The life of one request: its stand-ins wait, get nodes, and make way for the real pods.
struct Booking: Sendable {
    /// What the last analysis expects for stand-ins that have no node.
    enum Prospect: Sendable {
        /// Nodes are being bought, or will become free.
        case coming
        case undecided
        case hopeless
    }

    struct Consumer: Sendable {
        var pod: ObservedPod
        var podSet: String?

        var isPlaced: Bool { self.pod.state.node != nil || self.pod.pinnedNode != nil }
    }

    private struct Place: Sendable {
        var assignment: Assignment
        /// The node when it was reserved.
        var node: NodeState
    }

    private(set) var request: CapacityRequest
    /// What the request's status should be.
    private(set) var status = RequestStatus()
    /// By the position of the stand-in.
    private var places: [Int: Place] = [:]
    private var nominations: [Int: NodeName] = [:]
    /// Counts lost reservations. Stand-ins get new UIDs each time, like pods that are created again.
    private var generation = 0

    /// The UIDs of the pods for which stand-ins have made way.
    private var successors: Set<String> = []
    /// The devices of the successors that go before other work, by UID. Together they stay within the request.
    private var entitled: [String: Int] = [:]
    /// Pods of an earlier request with the same name.
    private var formerPods: Set<String> = []
    /// The pods that wait for the rest of their gang, and when the last of them arrived.
    private var gathering: (count: Int, sinceMillis: Int64)?

    private var prospect: (value: Prospect, sinceMillis: Int64)
    /// Since when every analysis has found that the stand-ins can never fit.
    private var impossibleSinceMillis: Int64?
    /// The reason and message to report if the request fails.
    private var failure = (reason: "NotPlanned", message: "Berth could not decide whether it can get the nodes")
    private var provisionedMillis: Int64?

    /// The priority of pods that take over a reservation: above every PriorityClass that users can create. It decides
    /// only the order of placement, because these pods do not preempt.
    private static let successorPriority: Int32 = 1_000_000_002
    private static let hostLabel = "kubernetes.io/hostname"
    /// The API's limit for one detail of the status, in bytes.
    private static let detailLimit = 32_768

    init(_ request: CapacityRequest, _ now: Int64) {
        self.request = request
        self.prospect = (.undecided, now)
    }

    /// Whether the stand-ins and pods of this request matter to the loop.
    var isOpen: Bool { !self.status.phase.isFinal }

    // MARK: Changes

    /// Takes a new version of the request. The reservation ends if the stand-ins are other pods than before.
    mutating func update(_ request: CapacityRequest) {
        let hadTemplates = !self.request.standIns.isEmpty
        if hadTemplates, request.standIns.map(\.state.requests) != self.request.standIns.map(\.state.requests) {
            self.loseNodes()
        }
        if !hadTemplates { self.prospect.value = .undecided }
        self.request = request
    }

    /// Makes the stored status the own one, with the nodes that it names.
    mutating func adopt(_ node: (NodeName) -> NodeState?, _ now: Int64) {
        self.loseNodes()
        (self.successors, self.entitled, self.formerPods, self.gathering) = ([], [:], [], nil)
        self.status = self.request.status
        self.provisionedMillis = self.status.phase == .provisioned ? self.provisionedMillis ?? now : nil
        (self.prospect, self.impossibleSinceMillis) = ((.undecided, now), nil)
        // The status does not say which claimed devices were reserved, so such a gang is planned again.
        let standIns = self.request.standIns
        guard self.status.nodes.count == standIns.count, !standIns.contains(where: \.state.claimsDevices) else {
            return
        }
        for (position, name) in self.status.nodes.enumerated() {
            guard let state = node(name) else { return self.loseNodes() }
            self.places[position] = Place(
                assignment: Assignment(pod: standIns[position].state.key, node: name), node: state)
        }
        self.check(node)
    }

    /// Gives up the reservation if one of its nodes is gone, closed, broken, or has other devices.
    mutating func check(_ node: (NodeName) -> NodeState?) {
        let isLost = self.places.contains { position, place in
            guard let now = node(place.node.name), self.request.standIns.indices.contains(position) else { return true }
            let pod = self.request.standIns[position].state
            return pod.constraints.untoleratedTaint(of: now) != nil || pod.avoids(now)
                || now.devicePools != place.node.devicePools || now.claimableDevices != place.node.claimableDevices
        }
        if isLost { self.loseNodes() }
    }

    mutating func loseNodes() {
        guard !self.places.isEmpty else { return }
        self.places = [:]
        self.nominations = [:]
        self.generation += 1
    }

    /// Whether a node with one of these host names is reserved, and no pod has come yet.
    func holdsUnused(_ hosts: Set<String>) -> Bool {
        self.successors.isEmpty
            && self.places.values.contains { $0.node.labels[Self.hostLabel].map(hosts.contains) ?? false }
    }

    /// Ignores a decision on a stand-in of an earlier generation, which the loop is about to lose.
    mutating func take(_ decision: StandInDecision, among nodes: [NodeName: NodeState]) {
        let number: Int? = decision.uid.split(separator: "/").last.flatMap { Int($0) }
        guard let position = number, decision.uid == self.uid(position) else { return }
        switch decision.kind {
        case .keep(let assignment):
            guard let node = nodes[assignment.node] else { return self.startAgain() }
            self.places[position] = Place(assignment: assignment, node: node)
        case .nominate(let name): self.nominations[position] = name
        case .drop: self.startAgain()
        }
    }

    /// Replaces all stand-ins, also if none has a node yet. That ends the loop's decisions on them.
    private mutating func startAgain() {
        self.loseNodes()
        self.generation += 1
    }

    /// - Parameter reservesEarly: Whether the stand-ins have reserved nodes only against lower priorities. That may last for
    ///   hours, so the request must not keep its quota meanwhile.
    mutating func expect(
        _ prospect: Prospect, neverFits: Bool, reservesEarly: Bool = false, reason: String, message: String,
        _ now: Int64
    ) {
        self.impossibleSinceMillis = neverFits ? self.impossibleSinceMillis ?? now : nil
        // Nodes that are reserved while others still use them become free.
        let value = self.nominations.isEmpty || reservesEarly ? prospect : .coming
        if value != self.prospect.value { self.prospect = (value, now) }
        if self.status.phase <= .waiting { self.report(.waiting, reason, message) }
        self.failure = (reason, message)
    }

    // MARK: Time

    private var isReserved: Bool { !self.places.isEmpty && self.places.count >= self.request.standIns.count }

    private func failureMillis(_ times: BookingTimes) -> Int64? {
        guard self.isOpen, !self.isReserved, self.successors.isEmpty, self.gathering == nil else { return nil }
        let since = self.prospect.sinceMillis
        if self.mustNotRetry { return self.impossibleSinceMillis.map { $0 + times.impossibleMillis } }
        if self.request.problem != nil { return since + times.patienceMillis }
        // A preemptor would take the quota back at once, so its failure would only cause another eviction.
        switch self.prospect.value {
        case .coming: return nil
        case .undecided: return since + (self.request.hasPreempted ? times.preemptorMillis : times.undecidedMillis)
        case .hopeless: return since + (self.request.hasPreempted ? times.preemptorMillis : times.patienceMillis)
        }
    }

    /// Whether each retry would evict other workloads, and none could succeed.
    private var mustNotRetry: Bool { self.request.hasPreempted && self.impossibleSinceMillis != nil }

    /// When `advance` has to be called without any change.
    func deadline(_ times: BookingTimes, isLeader: Bool) -> Int64? {
        guard self.isOpen else { return nil }
        let ends = [self.failureMillis(times), self.provisionedMillis.map { $0 + times.expiryMillis }]
        return ((isLeader ? ends : []) + [self.gathering.map { $0.sinceMillis + times.gatheringMillis }])
            .compactMap(\.self).min()
    }

    /// Moves the status forward. Only the leader does this.
    mutating func advance(_ consumers: [Consumer], _ times: BookingTimes, _ now: Int64) {
        guard self.isOpen else { return }
        if self.status.phase == .new { self.report(.waiting, "Planning", "Berth is planning the request") }
        if let problem = self.request.problem {
            self.expect(
                .undecided, neverFits: !self.request.lacksTemplate, reason: "InvalidRequest", message: problem, now)
        }
        if self.isReserved, self.successors.isEmpty { self.noteReserved(now) }
        let isDone =
            self.places.isEmpty && !self.successors.isEmpty && self.gathering == nil
            && consumers.allSatisfy { $0.isPlaced || self.entitled[$0.pod.uid] == nil }
        let isLate = self.provisionedMillis.map { now >= $0 + times.expiryMillis } ?? false
        if isDone || isLate && !self.successors.isEmpty {
            self.report(.used, RequestStatus.usedReason, "the pods have taken over the reserved nodes")
        } else if isLate {
            self.report(.expired, "BookingExpired", "no pod came within \(times.expiryMillis / 1000) s")
        } else if let end = self.failureMillis(times), now >= end {
            let cause = self.mustNotRetry ? "it has preempted other workloads, and can never get its nodes: " : ""
            self.report(self.mustNotRetry ? .revoked : .failed, self.failure.reason, cause + self.failure.message)
        }
    }

    private mutating func noteReserved(_ now: Int64) {
        let nodes = self.places.sorted { $0.key < $1.key }.map(\.value.node)
        // Kueue copies the details once. A node matches its stand-in's selector, so no detail conflicts with that.
        if self.status.phase < .provisioned {
            self.status.details = self.request.labelsByDetail.compactMapValues { key in
                nodes.allSatisfy { $0.labels[key] == nodes[0].labels[key] } ? nodes[0].labels[key] : nil
            }
        }
        let count = Set(nodes.map(\.name)).count
        self.report(.provisioned, "Provisioned", "capacity is reserved on \(count) node\(count == 1 ? "" : "s")")
        // Without the nodes in its status, the request is planned again after a restart.
        let length = nodes.reduce(0) { $0 + $1.name.rawValue.utf8.count + 1 }
        if length <= Self.detailLimit { self.status.nodes = nodes.map(\.name) }
        self.provisionedMillis = self.provisionedMillis ?? now
        (self.prospect, self.impossibleSinceMillis) = ((.coming, now), nil)
    }

    private mutating func report(_ phase: RequestStatus.Phase, _ reason: String, _ message: String) {
        (self.status.phase, self.status.reason, self.status.message) = (phase, reason, String(message.prefix(1000)))
        self.status.nodes = []
    }

    // MARK: The real pods

    /// Removes one stand-in for each pod that can be placed now. A member of a gang can be once the whole gang has
    /// come, or no further pod has for a while. So the capacity is never free for others in between.
    ///
    /// - Parameter isSizeKnown: Whether the pod's group has a declared minimum.
    /// - Returns: The hosts that Kueue has chosen for these pods.
    mutating func handOver(
        to consumers: [Consumer], isSizeKnown: (PodGroupKey) -> Bool, _ times: BookingTimes, _ now: Int64
    ) -> Set<String> {
        guard self.status.phase == .provisioned else {
            self.formerPods = Set(consumers.map(\.pod.uid))
            return []
        }
        let arrived = consumers.filter { consumer in
            if case .gatedElsewhere = consumer.pod.state.schedulingPhase { return false }
            return !consumer.pod.state.isTerminating && !self.successors.contains(consumer.pod.uid)
                && !self.formerPods.contains(consumer.pod.uid)
        }
        let members = arrived.filter { !$0.isPlaced && $0.pod.state.group != nil }
        let since = self.gathering.flatMap { $0.count == members.count ? $0.sinceMillis : nil } ?? now
        let isWhole =
            self.successors.count + arrived.count >= self.request.standIns.count
            && members.compactMap(\.pod.state.group).allSatisfy(isSizeKnown)
        let waits = !members.isEmpty && !isWhole && now < since + times.gatheringMillis
        self.gathering = waits ? (members.count, since) : nil
        var hosts: Set<String> = []
        var devicesLeft =
            self.request.standIns.reduce(0) { $0 + $1.state.deviceCount } - self.entitled.values.reduce(0, +)
        for consumer in arrived where !waits || consumer.isPlaced || consumer.pod.state.group == nil {
            self.successors.insert(consumer.pod.uid)
            let host = consumer.pod.state.constraints.nodeSelector[Self.hostLabel]
            // Any user can write the annotations that name a request.
            if self.entitled.count < self.request.standIns.count, consumer.pod.state.deviceCount <= devicesLeft {
                self.entitled[consumer.pod.uid] = consumer.pod.state.deviceCount
                devicesLeft -= consumer.pod.state.deviceCount
                if let host { hosts.insert(host) }
            }
            if let position = self.standIn(for: consumer, on: host) { self.places[position] = nil }
        }
        return hosts
    }

    /// A stand-in of the pod's pod set, if possible one on the pod's node.
    private func standIn(for consumer: Consumer, on host: String?) -> Int? {
        let node = consumer.pod.state.node ?? consumer.pod.pinnedNode
        return self.places.lazy.map { position, place in
            let isThere = place.node.name == node || host != nil && place.node.labels[Self.hostLabel] == host
            return (self.request.standIns[position].podSet == consumer.podSet ? 0 : 1, isThere ? 0 : 1, position)
        }.min(by: <)?.2
    }

    /// The pod as the loop should see it.
    func shown(_ consumer: Consumer) -> ObservedPod {
        var pod = consumer.pod
        guard self.status.phase == .provisioned, !consumer.isPlaced, pod.state.schedulingPhase == .pending else {
            return pod
        }
        if self.entitled[pod.uid] != nil {
            pod.state.priority = max(pod.state.priority, Self.successorPriority)
            pod.state.mayPreempt = false
        } else if !self.successors.contains(pod.uid), !self.formerPods.contains(pod.uid) {
            // It neither competes with its own stand-ins, nor causes a second purchase.
            pod.state.schedulingPhase = .delayed
        }
        return pod
    }

    // MARK: The stand-ins

    private func uid(_ position: Int) -> String { "\(self.request.uid)/\(self.generation)/\(position)" }

    /// The stand-ins as the loop should see them, without a version.
    var shownStandIns: [ObservedPod] {
        guard self.isOpen else { return [] }
        return self.request.standIns.enumerated().compactMap { position, standIn in
            var state = standIn.state
            // Kueue decides whom a workload may preempt.
            state.mayPreempt = false
            // The request has waited, although its pods are not created.
            state.queueStanding = .waiting
            if let place = self.places[position] {
                let gang = PodGroupKey(namespace: self.request.key.namespace, name: self.request.key.name)
                state.keep(place.assignment, as: StandIn(for: .gang(gang), because: .admitted))
                // The stand-ins leave one by one, which must not look like a broken gang.
                (state.group, state.rank, state.isProtected) = (nil, nil, true)
            } else if self.successors.isEmpty {
                state.nominatedNode = self.nominations[position]
                if self.status.phase == .provisioned { self.keepPromise(&state) }
            } else {
                return nil
            }
            var pod: ObservedPod = ObservedPod(state: state, uid: self.uid(position), version: 0, mechanism: .binding)
            pod.standInOwner = .bookings
            return pod
        }
    }

    /// A request that has lost its nodes after `Provisioned` goes before other work, and stays in its domain.
    private func keepPromise(_ state: inout PodState) {
        state.priority = max(state.priority, Self.successorPriority - 1)
        for (detail, value) in self.status.details {
            if let key = self.request.labelsByDetail[detail] { state.constraints.nodeSelector[key] = value }
        }
    }
}
