package import ControlLoop
package import SchedulingModel

/// Writes the controller's events into a history. A batch costs as much as it has changes.
package struct HistoryRecorder: Sendable {
    private var history: History
    private let queue: QueuePolicy
    private let limits: History.Limits
    private let price: @Sendable (NodeState) -> Double?
    private var hasSynced = false
    private var topology = Topology()
    private var gangs = GangDirectory()
    /// The positions of the records that have not ended, by node name and by UID, and those of the shapes.
    private var openNodes: [String: Int] = [:]
    private var openPods: [String: Int] = [:]
    private var shapes: [PodShape: Int] = [:]
    /// The pods on nodes without GPUs, by node and UID. A new node has pods before its device plugin offers the GPUs.
    private var elsewhere: [NodeName: [String: ObservedPod]] = [:]
    private var nodesElsewhere: [String: NodeName] = [:]
    private var suspensions = Suspensions()
    private var launchPrices = LaunchPrices()

    /// - Parameter earlier: The history to continue.
    /// - Parameter places: False for a dry run.
    /// - Parameter price: The dollars per hour of a node that Berth has not bought.
    package init(
        continuing earlier: History? = nil, places: Bool = false, queue: QueuePolicy,
        limits: History.Limits = History.Limits(), price: @escaping @Sendable (NodeState) -> Double?
    ) {
        self.history = (earlier ?? History(startSeconds: 0, endSeconds: 0)).continued(placing: places)
        self.queue = queue
        self.limits = limits
        self.price = price
        self.index()
    }

    /// Applies the limits, and returns the history up to now. Nil until the cluster has been listed.
    ///
    /// - Complexity: O(*n* log *n*) for *n* records.
    package mutating func history(atSeconds now: Int64) -> History? {
        guard self.hasSynced else { return nil }
        self.history.endSeconds = max(self.now, now)
        if self.history.trim(to: self.limits) { self.index() }
        self.suspensions.trim(atSeconds: self.now)
        return self.history
    }

    /// - Parameter suspensions: Whether each changed job is suspended, by its namespace and name.
    package mutating func take(suspensions: [PodKey: Bool], atSeconds now: Int64) {
        for (job, isSuspended) in suspensions {
            self.suspensions.note(job, isSuspended: isSuspended, atSeconds: max(self.now, now))
        }
    }

    /// The first batch must begin with the whole cluster.
    package mutating func take(_ events: [Event], atSeconds now: Int64) {
        if self.now == 0 {
            self.history.startSeconds = now
        } else if !self.hasSynced, self.now < now {
            self.history.gaps.append(History.Gap(startSeconds: self.now, endSeconds: now))
        }
        self.hasSynced = true
        self.history.endSeconds = max(self.now, now)
        var arrived: [NodeName] = []
        for event in events {
            switch event {
            case .observed(let cluster): self.replaceAll(by: cluster)
            case .topologyChanged(let topology): self.take(topology)
            case .nodeChanged(let node):
                if !node.devicePools.isEmpty { arrived.append(node.name) }
                self.take(node)
            case .nodeRemoved(let name):
                self.launchPrices.remove(node: name)
                self.endNode(name.rawValue)
            case .podChanged(let pod): self.take(pod)
            case .podRemoved(_, let uid):
                self.suspensions.forget(uid)
                self.endPod(uid)
            case .groupChanged(let group): self.gangs.replace(group.key, by: group)
            case .groupRemoved(let key): self.gangs.replace(key, by: nil)
            case .claimChanged(let claim): self.take(claim)
            case .claimRemoved(let token): self.launchPrices.remove(claim: token)
            case .poolsChanged, .podRefused, .budgetsChanged, .noticed, .leadershipGained,
                .leadershipLost, .finished, .poolFinished, .tick:
                break
            }
        }
        let residents = arrived.compactMap { self.elsewhere[$0] }.flatMap(\.values)
        for pod in residents.sorted(by: Self.isOlder) { self.take(pod) }
    }

    private var now: Int64 { self.history.endSeconds }

    private static func isOlder(_ first: ObservedPod, than second: ObservedPod) -> Bool {
        (first.state.creationSeconds, first.state.key) < (second.state.creationSeconds, second.state.key)
    }

    private mutating func index() {
        let (nodes, pods) = (self.history.nodes.enumerated(), self.history.pods.enumerated())
        self.openNodes = Dictionary(nodes.filter { $1.endSeconds == nil }.map { ($1.name, $0) }) { $1 }
        self.openPods = Dictionary(pods.filter { $1.endSeconds == nil }.map { ($1.uid, $0) }) { $1 }
        self.shapes = Dictionary(zip(self.history.shapes, 0...)) { $1 }
    }

    private mutating func replaceAll(by cluster: ObservedCluster) {
        (self.gangs, self.elsewhere, self.nodesElsewhere) = (GangDirectory(cluster.groups), [:], [:])
        self.take(cluster.topology)
        self.launchPrices = LaunchPrices()
        for claim in cluster.claims { self.take(claim) }
        for name in Set(self.openNodes.keys).subtracting(cluster.nodes.map(\.name.rawValue)) { self.endNode(name) }
        for uid in Set(self.openPods.keys).subtracting(cluster.pods.map(\.uid)) { self.endPod(uid) }
        for node in cluster.nodes.sorted(by: { $0.name < $1.name }) { self.take(node) }
        for pod in cluster.pods.sorted(by: Self.isOlder) { self.take(pod) }
    }

    private mutating func take(_ topology: Topology) {
        self.topology = topology
        self.history.levels = topology.levels.map { History.Level(name: $0.name, labelKey: $0.labelKey) }
    }

    // MARK: Nodes

    private mutating func take(_ node: NodeState) {
        let name = node.name.rawValue
        guard !node.devicePools.isEmpty else { return self.endNode(name) }
        self.launchPrices.take(node)
        let price: Double? = self.launchPrices.dollarsPerHour(of: node.name) ?? self.price(node)
        let facts = RecordedNode.Facts(node)
        if let index = self.openNodes[name], self.history.nodes[index].facts == facts {
            // The configuration may have got a price since the last start.
            self.history.nodes[index].dollarsPerHour = price
            return
        }
        self.endNode(name)
        self.openNodes[name] = self.history.nodes.count
        self.history.nodes.append(
            RecordedNode(name: name, startSeconds: self.now, dollarsPerHour: price, facts: facts))
    }

    private mutating func take(_ claim: LaunchClaim) {
        for name in self.launchPrices.take(claim) {
            guard let index = self.openNodes[name.rawValue] else { continue }
            self.history.nodes[index].dollarsPerHour = self.launchPrices.dollarsPerHour(of: name)
        }
    }

    private mutating func endNode(_ name: String) {
        if let index = self.openNodes.removeValue(forKey: name) { self.history.nodes[index].endSeconds = self.now }
    }

    // MARK: Pods

    private func isOnGPUNode(_ pod: ObservedPod) -> Bool {
        pod.state.node.map { self.openNodes[$0.rawValue] != nil } ?? false
    }

    /// Whether the pod has a node, or lacks nothing else. A pod that waits for Berth gets no node in a dry run.
    private func isSubmitted(_ pod: ObservedPod) -> Bool {
        switch pod.state.schedulingPhase {
        case .bound: return true
        case .gatedElsewhere, .invalid: return false
        case .pending, .foreignScheduler:
            if case .unavailable = pod.state.constraints.volumes { return false }
            return (pod.mechanism == .scheduler || self.history.isAfterSwitch) && !pod.state.isTerminating
        }
    }

    private mutating func take(_ pod: ObservedPod) {
        var state = pod.state
        if case .gatedElsewhere = state.schedulingPhase, state.standIn == nil, state.deviceCount > 0 {
            self.suspensions.noteGated(pod.uid, atSeconds: self.now)
        }
        guard state.standIn == nil, self.isSubmitted(pod) else { return self.endPod(pod.uid) }
        if state.deviceCount == 0 {
            guard let node = state.node, !state.requests.isEmpty else { return }
            guard self.isOnGPUNode(pod) else {
                self.elsewhere[node, default: [:]][pod.uid] = pod
                self.nodesElsewhere[pod.uid] = node
                return
            }
            self.forgetElsewhere(pod.uid)
        }
        if pod.isPinnedByUs { state.dropPin() }
        let index = self.openPods[pod.uid] ?? self.history.pods.count
        let isNew = index == self.history.pods.count
        var record =
            isNew
            ? RecordedPod(uid: pod.uid, shapeIndex: 0, creationSeconds: state.creationSeconds, submitSeconds: self.now)
            : self.history.pods[index]
        if isNew {
            record.suspendedSeconds = self.suspensions.takeSeconds(of: state, uid: pod.uid, atSeconds: self.now)
        }
        var gang = self.gangs.gang(of: state).map(self.gangs.groups(of:)) ?? []
        if gang.first?.hasIndependentMembers == true { gang = [] }
        // Later changes follow from the placement: a new volume gets a zone, and a gang shrinks as its pods finish.
        // But a gang may be declared after its pods, and is invalid until then.
        let mayLackGang =
            isNew || record.gang == nil || record.node == nil && self.history.shapes[record.shapeIndex].hasOtherRules
        if isNew || mayLackGang && !gang.isEmpty {
            let shape = PodShape(state, owner: self.queue.owner(of: state), gang: gang, topology: self.topology)
            (record.shapeIndex, record.gang) = (self.position(of: shape), gang.first?.key.name)
        }
        if let node = state.node, record.node == nil { (record.node, record.boundSeconds) = (node.rawValue, self.now) }
        if isNew { self.history.pods.append(record) } else { self.history.pods[index] = record }
        self.openPods[pod.uid] = index
    }

    private mutating func position(of shape: PodShape) -> Int {
        if let known = self.shapes[shape] { return known }
        self.shapes[shape] = self.history.shapes.count
        self.history.shapes.append(shape)
        return self.history.shapes.count - 1
    }

    private mutating func forgetElsewhere(_ uid: String) {
        guard let node = self.nodesElsewhere.removeValue(forKey: uid) else { return }
        self.elsewhere[node]?[uid] = nil
        if self.elsewhere[node]?.isEmpty == true { self.elsewhere[node] = nil }
    }

    private mutating func endPod(_ uid: String) {
        self.forgetElsewhere(uid)
        if let index = self.openPods.removeValue(forKey: uid) { self.history.pods[index].endSeconds = self.now }
    }
}
