import SchedulingModel

/// Completes the health of each node with what one node alone cannot show: its machine's past faults, the pods that
/// its kubelet has refused, whether its signal is believable, and whether it is due for repair.
///
/// Protocol of use: 1. pass each new version of a node through `judge`; 2. pass the nodes of `takeStale` through it
/// again.
struct HealthTracker: Sendable {
    private(set) var memory = FaultMemory()
    private var store = RecordStore<FaultMemory>()
    private(set) var refusals = RefusalMemory()
    private(set) var outage: Outage = Outage()
    /// Nodes that are down or have a report.
    private(set) var unhealthyNodes: Set<NodeName> = []
    private(set) var nodesOnProbation: Set<NodeName> = []

    /// New nodes whose drivers are still being installed. Agents report faults during that time.
    private var startingNodes: Set<NodeName> = []
    private var upgrades: DriverUpgrades = DriverUpgrades()
    private var acceleratorNodes: Set<NodeName> = []
    /// The accelerator nodes that have each signal of a failure.
    private var nodesBySignal: [String: Set<NodeName>] = [:]
    /// The signals that more nodes have than the limit allows.
    private var doubted: Set<String> = []
    /// The nodes that still had a signal when it was no longer doubted, and until when that is not remembered. An outage
    /// ends node by node, and its last nodes are no worse than the first.
    private var recovering: [NodeName: (signal: String, end: Instant)] = [:]
    /// The nodes whose only fault is that they are unreachable, and whose machines have not restarted since. If such a
    /// node returns, it had only lost its connection, and nothing was repaired.
    private var disconnected: Set<NodeName> = []

    /// Since when each node has had a fault without a break. Empty unless the policy repairs.
    private var faultySince: [NodeName: Instant] = [:]
    private var dueForRepair: Set<NodeName> = []
    /// When the repairs of the last hour began, oldest first.
    private var repairStarts: [Instant] = []

    /// When each node must be judged again, even if it does not change.
    private var reviews: [NodeName: Instant] = [:]
    /// Not later than any time in `reviews`.
    private var firstReview = Instant.max
    private let configuration: ControlLoopConfiguration

    /// The signal under which an unreachable node is remembered.
    private static let unreachable = "Unreachable"
    /// How long a fault must last before the repair begins. In this time, a broken agent shows itself on other nodes.
    private static let repairDelayMillis: Int64 = 60_000
    private static let hourMillis: Int64 = 3_600_000

    init(_ configuration: ControlLoopConfiguration) { self.configuration = configuration }

    private var policy: HealthPolicy { self.configuration.health }
    private var limit: Int { self.policy.faultLimit(among: self.acceleratorNodes.count) }

    var hasProbation: Bool { !self.nodesOnProbation.isEmpty }

    // MARK: Nodes

    /// - Parameters:
    ///   - known: The node as it was judged last.
    ///   - isFirstList: Whether this process has just started, and so does not know when a fault began.
    /// - Complexity: Independent of the size of the cluster.
    mutating func judge(_ node: NodeState, known: NodeState?, isFirstList: Bool = false, _ now: Instant) -> NodeState {
        var node = node
        if let known, known.providerID != node.providerID { self.remove(known, now) }
        self.reviews[node.name] = nil
        self.nodesOnProbation.remove(node.name)
        if let known, known.devicePools != node.devicePools {
            self.refusals.outdate(on: node.name, atSeconds: self.seconds(now)) { $0.cause != .other }
        }
        let verdict = self.refusals.verdicts[node.name]
        node.healthFacts.reports.removeAll { $0.signal == RefusalMemory.signal }
        if let report = verdict?.report { node.healthFacts.reports.append(report) }
        let upgradeEnd: Instant? = self.noteUpgrade(of: node, known: known, now)
        let isStarting = self.noteStart(of: node, now) || upgradeEnd != nil
        self.count(node, isStarting: isStarting)
        self.outage.note(node, known: known, hasAccelerators: self.acceleratorNodes.contains(node.name))
        let bootID = node.healthFacts.bootID
        if bootID != known?.healthFacts.bootID { self.disconnected.remove(node.name) }
        node.healthFacts = HealthFacts(
            reports: node.healthFacts.reports.map { report in
                var report = report
                report.isDoubted = report.kind.isFailure && self.doubted.contains(report.signal)
                return report
            })
        node.healthFacts.bootID = bootID
        node.healthFacts.upgradeEndSeconds = upgradeEnd.map(self.seconds)
        node.healthFacts.pauses = verdict?.pauses ?? []
        guard self.acceleratorNodes.contains(node.name), !isStarting else { return node }
        if self.policy.remembersFaults { self.remember(&node, isFirstList: isFirstList, now) }
        if self.policy.repairs { node.healthFacts.isDueForRepair = self.decideRepair(of: node, now) }
        return node
    }

    /// A full list with the health of its nodes completed.
    mutating func judge(_ cluster: ObservedCluster, known: ObservedState, _ now: Instant) -> ObservedCluster {
        var cluster = cluster
        let listed = Set(cluster.nodes.map(\.name))
        for node in known.nodes.values where !listed.contains(node.name) { self.remove(node, now) }
        let hasNUMA = cluster.nodes.contains { $0.numa != nil }
        let podsByNode = hasNUMA ? Dictionary(grouping: cluster.pods, by: { $0.state.node ?? $0.pinnedNode }) : [:]
        cluster.nodes = cluster.nodes.map { listed in
            var node = self.judge(listed, known: known.nodes[listed.name], isFirstList: !known.hasSynced, now)
            node.countNUMAPods(known: known.nodes[listed.name], podsByNode[listed.name] ?? [])
            return node
        }
        return cluster
    }

    mutating func remove(_ node: NodeState, _ now: Instant) {
        self.unhealthyNodes.remove(node.name)
        self.nodesOnProbation.remove(node.name)
        self.startingNodes.remove(node.name)
        self.upgrades.forget(node.name)
        self.acceleratorNodes.remove(node.name)
        self.note([], of: node.name)
        self.outage.remove(node.name)
        self.disconnected.remove(node.name)
        (self.faultySince[node.name], self.reviews[node.name], self.recovering[node.name]) = (nil, nil, nil)
        self.dueForRepair.remove(node.name)
        self.endFault(on: node.rememberedMachine, now)
        self.refusals.forget(node.name, atSeconds: self.seconds(now))
    }

    // MARK: Pods

    mutating func note(_ refusal: KubeletRefusal, _ now: Instant) {
        self.refusals.note(refusal, atSeconds: self.seconds(now))
    }

    mutating func podChanged(_ pod: PodState, _ now: Instant) { self.refusals.note(pod, atSeconds: self.seconds(now)) }

    /// A pod that did not fit between the others fits on the empty node.
    ///
    /// - Parameter cluster: It no longer has the pod.
    mutating func podRemoved(_ pod: PodState, from cluster: ObservedState, _ now: Instant) {
        guard let node = pod.node, self.refusals.verdicts[node] != nil, !pod.deviceRequests.isEmpty,
            // A refused pod is removed too, but it never held a device.
            pod.runTime.startSeconds != nil,
            !cluster.pods(on: node).contains(where: { !$0.state.deviceRequests.isEmpty })
        else { return }
        self.refusals.outdate(on: node, atSeconds: self.seconds(now)) { $0.cause == .alignment }
    }

    /// The nodes for which the refusals have other consequences now, sorted.
    mutating func reviewRefusals(_ nodes: [NodeName: NodeState], _ now: Instant) -> [NodeName] {
        let commonCount = max(2, min(self.acceleratorNodes.count, self.limit + 1))
        return self.refusals.review(nodes, commonNodeCount: commonCount, atSeconds: self.seconds(now))
    }

    // MARK: Time

    /// The nodes whose judgement may have changed although they have not, sorted.
    mutating func takeStale(_ now: Instant) -> [NodeName] {
        var stale: Set<NodeName> = []
        let doubted = Set(self.nodesBySignal.filter { $0.value.count > self.limit }.keys)
        for signal in doubted.symmetricDifference(self.doubted) {
            // A starting node does not count for its signal, but its report is doubted with the others.
            stale.formUnion(self.unhealthyNodes.union(self.nodesBySignal[signal] ?? []))
            guard doubted.contains(signal) else {
                for node in self.nodesBySignal[signal] ?? [] {
                    self.recovering[node] = (signal, now + Outage.recoveryMillis)
                }
                continue
            }
            self.memory.retract(signal, sinceSeconds: self.seconds(now - Self.hourMillis))
            self.store.noteChange()
        }
        self.doubted = doubted
        if self.firstReview <= now {
            stale.formUnion(self.reviews.filter { $0.value <= now }.keys)
            self.reviews = self.reviews.filter { $0.value > now }
            self.firstReview = self.reviews.values.min() ?? .max
        }
        return stale.sorted()
    }

    mutating func reviewOutage(nodeCount: Int, _ now: Instant) {
        self.outage.review(limit: self.policy.faultLimit(among: nodeCount), acceleratorLimit: self.limit, now)
    }

    /// When `reviewRefusals`, `reviewOutage`, `takeStale` or `takeStoreCall` has a result.
    func nextDeadline(isLeader: Bool) -> Instant? {
        let call = self.policy.remembersFaults ? self.store.deadline(isLeader: isLeader) : nil
        let refusals = self.refusals.nextReviewSeconds.map { self.configuration.instant(at: WallTime(seconds: $0)) }
        return [self.reviews.isEmpty ? nil : self.firstReview, call, refusals, self.outage.end].compactMap(\.self).min()
    }

    /// A new node without devices is starting until it has devices and no fault, or until it should have joined.
    private mutating func noteStart(of node: NodeState, _ now: Instant) -> Bool {
        let created = self.configuration.instant(at: WallTime(seconds: node.creationSeconds))
        let end = created + self.configuration.joinMillis
        let hasDevices = node.offeredDeviceCount > 0
        let hasFault = node.healthFacts.reports.contains(where: \.kind.isFailure)
        guard node.creationSeconds > 0, now < end, !hasDevices || hasFault && self.startingNodes.contains(node.name)
        else {
            self.startingNodes.remove(node.name)
            return false
        }
        self.startingNodes.insert(node.name)
        if hasFault { self.review(node.name, at: end) }
        return true
    }

    /// - Returns: The deadline of the node's upgrade; nil if it has none, or if the deadline has passed.
    private mutating func noteUpgrade(of node: NodeState, known: NodeState?, _ now: Instant) -> Instant? {
        guard let start = self.upgrades.note(node, known: known, now) else { return nil }
        let end: Instant = start + self.configuration.joinMillis
        guard now < end else { return nil }
        self.review(node.name, at: end)
        return end
    }

    private mutating func count(_ node: NodeState, isStarting: Bool) {
        if node.isDown || !node.healthFacts.reports.isEmpty {
            self.unhealthyNodes.insert(node.name)
        } else {
            self.unhealthyNodes.remove(node.name)
        }
        // A node stays an accelerator node while its driver publishes nothing.
        if node.hasAccelerators { self.acceleratorNodes.insert(node.name) }
        let counts = self.acceleratorNodes.contains(node.name) && !isStarting
        self.note(counts ? Self.failureSignals(of: node) : [], of: node.name)
    }

    private mutating func note(_ signals: [String], of name: NodeName) {
        for signal in Array(self.nodesBySignal.keys) where !signals.contains(signal) {
            self.nodesBySignal[signal]?.remove(name)
            if self.nodesBySignal[signal]?.isEmpty == true { self.nodesBySignal[signal] = nil }
        }
        for signal in signals { self.nodesBySignal[signal, default: []].insert(name) }
    }

    /// The signals which show that the machine is broken, most serious first.
    private static func failureSignals(of node: NodeState) -> [String] {
        let reports = node.healthFacts.reports.filter(\.kind.isFailure).sorted { $0.kind > $1.kind }
        let isDead = node.health.state == .unreachable && !node.isTakenOutOfService
        return reports.map(\.signal) + (isDead ? [Self.unreachable] : [])
    }

    private mutating func review(_ name: NodeName, at time: Instant) {
        self.reviews[name] = min(time, self.reviews[name] ?? .max)
        self.firstReview = min(time, self.firstReview)
    }

    private func seconds(_ time: Instant) -> Int64 { self.configuration.wallTime(at: time).seconds }

    // MARK: Memory

    private mutating func remember(_ node: inout NodeState, isFirstList: Bool, _ now: Instant) {
        let signals = Self.failureSignals(of: node)
        if let (signal, end) = self.recovering[node.name] {
            if signals.contains(signal), now < end {
                self.review(node.name, at: end)
            } else {
                self.recovering[node.name] = nil
            }
        }
        guard !signals.isEmpty || !self.memory.faultsByMachine.isEmpty else { return }
        let excused = self.recovering[node.name]?.signal
        let machine = node.rememberedMachine
        let before = self.memory[machine]
        if signals.isEmpty, !node.isDown {
            if self.disconnected.remove(node.name) != nil {
                self.memory.retract(Self.unreachable, on: machine)
                self.store.noteChange()
            }
            self.endFault(on: machine, now)
        } else if !self.memory.isBroken(machine),
            let signal = signals.first(where: { !self.doubted.contains($0) && $0 != excused })
        {
            let shown = signal == RefusalMemory.signal ? self.refusals.verdicts[node.name]?.faultStartSeconds : nil
            self.memory.begin(signal, on: machine, atSeconds: shown ?? self.seconds(now))
            self.store.noteChange()
        }
        if signals.contains(where: { $0 != Self.unreachable }) {
            self.disconnected.remove(node.name)
        } else if !signals.isEmpty, isFirstList || self.memory[machine].last?.startSeconds != before.last?.startSeconds
        {
            self.disconnected.insert(node.name)
        }
        let (risk, until) = self.memory.risk(of: machine, atSeconds: self.seconds(now))
        node.healthFacts.rememberedRisk = risk
        if risk != .usual { node.healthFacts.faults = isFirstList && !signals.isEmpty ? before : self.memory[machine] }
        if let until { self.review(node.name, at: self.configuration.instant(at: WallTime(seconds: until))) }
        guard let end = self.memory[machine].last?.endSeconds?.addingSaturated(self.policy.probationSeconds),
            self.seconds(now) < end
        else { return }
        node.healthFacts.probationEndSeconds = end
        self.nodesOnProbation.insert(node.name)
        self.review(node.name, at: self.configuration.instant(at: WallTime(seconds: end)))
    }

    private mutating func endFault(on machine: MachineID, _ now: Instant) {
        guard self.memory.isBroken(machine) else { return }
        self.memory.end(on: machine, atSeconds: self.seconds(now))
        self.store.noteChange()
    }

    mutating func takeOver() { self.store.takeOver() }

    mutating func takeStoreCall(isLeader: Bool, _ now: Instant) -> StoreCall<FaultMemory>? {
        guard self.policy.remembersFaults, let due = self.store.deadline(isLeader: isLeader), due <= now else {
            return nil
        }
        self.memory.prune(atSeconds: self.seconds(now))
        return self.store.call(for: self.memory)
    }

    /// - Parameter nodes: All nodes; empty before the first list.
    mutating func finishStoreCall(_ result: StoreResult<FaultMemory>, nodes: [NodeName: NodeState], _ now: Instant) {
        self.store.finish(result, now)
        guard case .read(let stored) = result, !stored.faultsByMachine.isEmpty else { return }
        self.memory.merge(stored)
        guard !nodes.isEmpty else { return }
        var absent = Set(stored.faultsByMachine.keys)
        for node in nodes.values where absent.remove(node.rememberedMachine) != nil { self.review(node.name, at: now) }
        for machine in absent { self.endFault(on: machine, now) }
    }

    // MARK: Repair

    private mutating func decideRepair(of node: NodeState, _ now: Instant) -> Bool {
        guard let report = node.closingReport, report.kind.isFailure, !node.refusesDisruption else {
            self.faultySince[node.name] = nil
            self.dueForRepair.remove(node.name)
            return false
        }
        // An earlier leader may have begun the repair.
        if node.taints.contains(where: \.isOfRepair) { self.dueForRepair.insert(node.name) }
        if self.dueForRepair.contains(node.name) { return true }
        let since = self.faultySince[node.name] ?? now
        self.faultySince[node.name] = since
        self.repairStarts.removeAll { $0 + Self.hourMillis <= now }
        var start = since + Self.repairDelayMillis
        if self.repairStarts.count >= self.limit, let oldest = self.repairStarts.first {
            start = max(start, oldest + Self.hourMillis)
        }
        // A very small cluster never reaches the limit, but a fault on all of its nodes is just as doubtful.
        if self.acceleratorNodes.count > 1, self.nodesBySignal[report.signal]?.count == self.acceleratorNodes.count {
            start = max(start, now + Self.repairDelayMillis)
        }
        guard start <= now else {
            self.review(node.name, at: start)
            return false
        }
        self.repairStarts.append(now)
        self.dueForRepair.insert(node.name)
        return true
    }
}
