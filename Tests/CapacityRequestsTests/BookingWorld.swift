import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// A control loop with an API server that stores requests and binds pods. The loop has the
/// controller's settings, and its background work takes no time.
struct BookingWorld: LoopWorld {
    static let epochSeconds: Int64 = 1_000_000

    var loop = ControlLoop()
    var events: [Event] = []
    var records = RecordsInMemory()
    private var explainedCycle: UInt64?
    private(set) var requests: [String: CapacityRequest] = [:]
    private(set) var pods: [String: ObservedPod] = [:]
    private(set) var nodes: [NodeName: NodeState] = [:]
    private var groups: [PodGroupKey: PodGroup] = [:]
    private var consumers: [PodKey: RequestChanges.Consumer] = [:]
    private var now: Int64 = 0
    private var version: UInt64 = 0
    /// The number of the next writes that do not arrive.
    var lostWriteCount = 0
    /// Whether the watch shows the taints that Berth writes.
    var showsTaints = true
    /// Whether actions on pods wait. They are performed when this is turned off.
    var holdsActions = false {
        didSet {
            for action in exchange(&self.heldActions, with: []) { self.perform(action) }
            self.settle()
        }
    }
    private var heldActions: [Action] = []
    /// Nil if no nodes are bought.
    private(set) var cloud: Cloud?

    /// - Parameter racks: The rack of each node. The nodes have 8 GPUs, and are named `n0`, `n1` and so on.
    init(racks: [String], cloud: Cloud? = nil) {
        self.cloud = cloud
        for (number, rack) in racks.enumerated() {
            self.nodes[NodeName("n\(number)")] = .gpu("n\(number)", count: 8, labels: ["rack": rack])
        }
        self.restart()
    }

    mutating func restart() {
        self.explainedCycle = nil
        var configuration = ControlLoopConfiguration.controllerDefaults
        configuration.epochMillis = Self.epochSeconds * 1000
        self.version += 1
        configuration.tokenPrefix = "process-\(self.version)"
        self.loop = ControlLoop(configuration: configuration)
        var changes = RequestChanges()
        (changes.changed, changes.consumers) = (Array(self.requests.values), self.consumers)
        self.loop.receive(changes, atMillis: self.now)
        let cluster = ObservedCluster(
            nodes: Array(self.nodes.values), pods: Array(self.pods.values), groups: Array(self.groups.values),
            pools: self.cloud == nil ? [] : [Cloud.pool], claims: self.cloud.map { Array($0.claims.values) } ?? [])
        self.apply([.observed(cluster), .leadershipGained])
    }

    // MARK: What Kueue and others do

    /// Creates a request for pods of 8 GPUs, or replaces the one with this name.
    mutating func request(
        _ name: String, pods count: Int, priority: Int32 = 0, created: Int64 = 0, problem: String? = nil,
        hasPreempted: Bool = false
    ) {
        self.version += 1
        var request = CapacityRequest(key: .init(namespace: "ml", name: name), uid: "uid-\(self.version)")
        (request.problem, request.hasPreempted) = (problem, hasPreempted)
        request.labelsByDetail = ["domain": "rack"]
        request.standIns = (0..<count).map { number in
            let key = CapacityRequest.standIn(number, of: request.key)
            var pod = PodState.gpu(key.name, count: 8, priority: priority, created: created, group: name, rank: number)
            // As the import has it.
            pod.queueStanding = .notCreated
            return .init(pod, podSet: "main")
        }
        self.store(request)
        self.addGroup(name, minMember: count)
    }

    mutating func deleteRequest(_ name: String) {
        var changes = RequestChanges()
        changes.removed = self.requests.removeValue(forKey: name).map { [$0.key] } ?? []
        self.loop.receive(changes, atMillis: self.now)
        self.apply([])
    }

    mutating func addGroup(_ name: String, minMember: Int) {
        let group = PodGroup(key: .init(namespace: "ml", name: name), minMember: minMember, desiredMembers: minMember)
        self.groups[group.key] = group
        self.apply([.groupChanged(group)])
    }

    mutating func add(_ state: PodState, using request: String? = nil) {
        self.version += 1
        let pod = ObservedPod(state: state, uid: "uid-\(self.version)", version: self.version, mechanism: .binding)
        var changes = RequestChanges()
        changes.consumers[state.key] = request.map {
            .init(uid: pod.uid, request: .init(namespace: "ml", name: $0), podSet: "main")
        }
        self.consumers[state.key] = changes.consumers[state.key]
        self.loop.receive(changes, atMillis: self.now)
        self.pods[state.key.name] = pod
        self.apply([.podChanged(pod)])
    }

    mutating func deletePod(_ name: String) {
        guard let pod = self.pods.removeValue(forKey: name) else { return }
        self.consumers[pod.state.key] = nil
        self.apply([.podRemoved(pod.state.key, uid: pod.uid)])
    }

    mutating func change(_ name: NodeName, to node: NodeState?) {
        self.nodes[name] = node
        self.apply([node.map(Event.nodeChanged) ?? .nodeRemoved(name)])
    }

    /// Lets one bought machine register its node.
    mutating func joinMachine() {
        let missing = self.cloud?.machines.keys.filter { self.nodes[NodeName($0.rawValue)] == nil }.min()
        if let node = missing.flatMap({ self.cloud?.node(of: $0) }) { self.change(node.name, to: node) }
    }

    // MARK: Observations

    func status(_ name: String) -> RequestStatus? { self.requests[name]?.status }

    func node(of pod: String) -> String? { self.pods[pod]?.state.node?.rawValue }

    /// The stand-ins that the loop has.
    var standIns: [ObservedPod] {
        self.loop.podUIDs.keys.filter { self.loop.request(of: $0) != nil }.sorted().compactMap(self.loop.pod)
    }

    // MARK: Running

    mutating func pass(seconds: Int64 = 1) {
        let end = self.now + seconds * 1000
        while let due = self.loop.nextDeadlineMillis, due <= end {
            self.now = max(self.now + 1, due)
            self.apply([.tick])
        }
        self.now = max(self.now, end)
    }

    private mutating func store(_ request: CapacityRequest) {
        self.requests[request.key.name] = request
        var changes = RequestChanges()
        changes.changed = [request]
        self.loop.receive(changes, atMillis: self.now)
    }

    private mutating func apply(_ events: [Event]) {
        self.events += events
        self.settle()
    }

    var nowMillis: Int64 { self.now }

    mutating func note(_ output: Output, after events: [Event]) {
        for action in output.actions + output.evictionTrials + output.decisionRecords.map(\.action)
        where self.loop.request(of: action.target.key) != nil {
            Issue.record("an action was made for a stand-in: \(action)")
        }
        guard let published = self.loop.published,
            exchange(&self.explainedCycle, with: published.cycle) != published.cycle
        else { return }
        let pools = self.cloud == nil ? [] : [Cloud.pool]
        self.loop.explainRequests(in: published, pools: pools, atMillis: self.now, by: \.reason.rawValue)
    }

    mutating func perform(_ write: StatusWrite) {
        self.lostWriteCount = max(-1, self.lostWriteCount - 1)
        guard self.lostWriteCount < 0, var request = self.requests[write.key.name], request.uid == write.uid,
            request.status == write.replaced
        else { return }
        request.status = write.status
        self.store(request)
    }

    mutating func perform(_ action: PoolAction) { self.events += self.results(of: action) }

    mutating func perform(_ action: Action) {
        if self.holdsActions { self.heldActions.append(action) } else { self.events += self.results(of: action) }
    }

    private mutating func results(of action: PoolAction) -> [Event] {
        self.version += 1
        let (result, shown) = self.cloud?.perform(action.kind, version: self.version) ?? (.succeeded, [])
        var events = [.poolFinished(action.id, result)] + shown
        if case .taint(let name, let taint, let isPresent) = action.kind, self.showsTaints, var node = self.nodes[name]
        {
            node.taints = isPresent ? [taint] : []
            self.nodes[name] = node
            events.append(.nodeChanged(node))
        }
        if case .delete(_, let machines) = action.kind {
            for name in machines.map({ NodeName($0.rawValue) }) where self.nodes.removeValue(forKey: name) != nil {
                events.append(.nodeRemoved(name))
            }
        }
        return events
    }

    private mutating func results(of action: Action) -> [Event] {
        guard var pod = self.pods[action.target.key.name] else { return [.finished(action.id, .notFound)] }
        switch action.kind {
        case .bind(_, let assignment), .release(_, let assignment): pod.state.schedulingPhase = .bound(assignment.node)
        case .nominate(_, let node): pod.state.nominatedNode = node
        case .evict: pod.state.isTerminating = true
        case .read: return [.finished(action.id, .found(pod))]
        }
        self.version += 1
        pod.version = self.version
        self.pods[pod.state.key.name] = pod
        return [.finished(action.id, .succeeded), .podChanged(pod)]
    }
}
