import CapacityPlanner
import ControlLoop
import LoopTranscripts
import SchedulingCycle
import SchedulingModel
import TestSupport

/// A control loop that leads and may buy nodes. The test answers for the API server and the cloud. The background work is
/// done before each call returns, unless the world `holdsAnalyses`.
struct CapacityWorld: LoopWorld {
    var loop: ControlLoop
    var events: [Event] = []
    var records = RecordsInMemory()
    var now: Int64 = 0
    /// Whether the test takes the analyses from the loop itself, and decides when their results arrive.
    var holdsAnalyses: Bool
    /// Requested pool actions that have not been answered.
    var asked: [PoolAction] = []
    /// Requested actions on pods.
    var actions: [Action] = []
    /// All that the loop has put out since the last `take`.
    private var outputs: [Output] = []
    /// The last written version of each claim, by token.
    private(set) var written: [String: LaunchClaim] = [:]
    private var version: UInt64 = 100
    /// Whether the test answers the dry runs too.
    private let triesEvictions: Bool

    static let spot: OfferingKey = SamplePool.spot
    static let onDemand: OfferingKey = SamplePool.onDemand

    static func pool(maxNodes: Int = 10, minNodes: Int = 0) -> NodePool {
        SamplePool.pool(maxNodes: maxNodes, minNodes: minNodes)
    }

    static func configuration(from base: ControlLoopConfiguration = .releasingAtOnce) -> ControlLoopConfiguration {
        SamplePool.configuration(from: base)
    }

    /// Starts the loop with the given nodes and pods, after the provider was listed once.
    init(
        nodes: [NodeState] = [], pods: [ObservedPod], groups: [PodGroup] = [], pool: NodePool = Self.pool(),
        claims: [LaunchClaim] = [], machines: [ListedMachine] = [], listed: Bool = true, preempts: Bool = true,
        holdsAnalyses: Bool = false, configuration: ControlLoopConfiguration = Self.configuration()
    ) {
        var configuration = configuration
        configuration.planner.preempts = preempts
        self.holdsAnalyses = holdsAnalyses
        self.triesEvictions = configuration.triesEvictions
        self.loop = ControlLoop(
            configuration: configuration.worksInBackground ? configuration.ofController : configuration)
        self.apply(.leadershipGained)
        self.apply(
            .observed(ObservedCluster(nodes: nodes, pods: pods, groups: groups, pools: [pool], claims: claims)))
        if listed { self.answerList(machines) }
    }

    /// Nodes `m1`, `m2`, … with eight GPUs each, which were bought one at a time and run only the given pods.
    ///
    /// - Parameter taints: The taints of the first node.
    static func bought(
        _ count: Int, pods: [ObservedPod], groups: [PodGroup] = [], pool: NodePool = Self.pool(), taints: [Taint] = [],
        holdsAnalyses: Bool = false, configuration: ControlLoopConfiguration = Self.configuration(),
        provider: String = ""
    ) -> CapacityWorld {
        let names = (0..<count).map { "m\($0 + 1)" }
        return CapacityWorld(
            nodes: names.map { self.node($0, taints: $0 == "m1" ? taints : []) }, pods: pods, groups: groups,
            pool: pool,
            claims: names.map { name in
                var claim = LaunchClaim(
                    token: "t-\(name)", pool: "gpus", offering: self.spot, count: 1, sinceMillis: 999_990_000,
                    phase: .launched, machines: [.init(id: MachineID(name), phase: .joined)], version: 5)
                claim.provider = provider
                return claim
            },
            machines: names.map { .init(id: MachineID($0), offering: self.spot, token: "t-\($0)") },
            holdsAnalyses: holdsAnalyses, configuration: configuration)
    }

    static func node(_ name: String, taints: [Taint] = []) -> NodeState { SamplePool.node(name, taints: taints) }

    mutating func apply(_ event: Event) { self.apply([event]) }

    mutating func apply(_ events: [Event]) {
        self.events = events
        self.settle()
    }

    var nowMillis: Int64 { self.now }

    mutating func perform(_ action: Action) { self.actions.append(action) }
    mutating func perform(_ action: PoolAction) { self.asked.append(action) }
    mutating func note(_ output: Output, after events: [Event]) { self.outputs.append(output) }
    mutating func take<Item>(_ part: (Output) -> [Item]) -> [Item] { exchange(&self.outputs, with: []).flatMap(part) }
    func answers(_ call: RecordCall) -> Bool { call.failure == .holds(.failed) }

    mutating func perform(dryRun action: Action) {
        if self.triesEvictions {
            self.actions.append(action)
        } else {
            self.events.append(.finished(action.id, .succeeded))
        }
    }

    mutating func analysis() -> Analysis? {
        self.holdsAnalyses ? nil : self.loop.takeAnalysisRequest(atMillis: self.now)?.run()
    }

    mutating func pass(_ millis: Int64) {
        self.now += millis
        self.apply(.tick)
    }

    // MARK: Answers

    mutating func answer(_ action: PoolAction, _ result: PoolResult) {
        self.asked.removeAll { $0.id == action.id }
        self.apply(.poolFinished(action.id, result))
    }

    mutating func answerList(_ machines: [ListedMachine]) {
        for action in self.asked { if case .list = action.kind { self.answer(action, .machines(machines)) } }
    }

    /// Writes every claim that the loop wants to write, and passes it back as observed.
    mutating func write() {
        for action in self.asked {
            guard case .record(var claim) = action.kind else { continue }
            self.version += 1
            claim.version = self.version
            self.written[claim.token] = claim
            self.answer(action, .recorded(version: claim.version))
            self.apply(.claimChanged(claim))
        }
    }

    mutating func launch(_ result: PoolResult) {
        for action in self.asked { if case .launch = action.kind { self.answer(action, result) } }
    }

    /// Adds the ready node of a machine.
    mutating func join(_ machine: String, taints: [Taint] = [], zone: String = "a") {
        var node = NodeState.gpu(machine, count: 8, labels: ["topology.kubernetes.io/zone": zone], taints: taints)
        node.providerID = "sim:///\(zone)/\(machine)"
        self.apply(.nodeChanged(node))
    }

    // MARK: Requested actions

    /// The requested pool actions in short form, in order, such as `record t-1 launching []`.
    var briefs: [String] { self.asked.map(\.kind.brief) }
}
