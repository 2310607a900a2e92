import ControlLoop
import SchedulingModel

/// One process of Berth: its control loop, and what its watches have delivered so far.
struct SimulatedReplica {
    var loop = ControlLoop()
    var isAlive = false
    /// Increases with every crash. Messages for an earlier generation are dropped.
    var generation = 0
    /// Increases with every new list. Events of earlier watches are dropped.
    var epoch = 0
    /// Whether the loop gets the whole cluster after each change, instead of only the change.
    let seesWhole: Bool
    let seed: UInt64
    var view = View()
    /// The time of the last delivery for each kind of object. Keeps the events of each watch in order.
    var lastDelivery = Array(repeating: Int64(0), count: 7)
    /// The `kindIndex` of the watch that delivers nothing.
    var failingWatch: Int?
    var slowWatch: ChaosWorld.SlowWatch?
    /// The last slow watch of pods. Its events may still be on their way when another watch slows down.
    var slowPodWatch: ChaosWorld.SlowWatch?
    var polls: ChaosWorld.Polls = ChaosWorld.Polls()
    /// The GPUs that the quota has left, as last delivered.
    var quotaRoom: Int64?
    var wakeAtMillis: Int64?
    var isAnalyzing = false
    /// When the last pause between two analyses ends.
    var pauseEndMillis: Int64?
    /// How far the process's clock is ahead of the simulation's, after suspensions and jumps.
    var clockOffset: Int64 = 0
    var clockJumps: [(atSeconds: Int64, seconds: Int64)] = []
    /// UIDs of the pods whose release or binding the process has requested.
    var committed: [PodKey: String] = [:]
    /// The node to which the process has last sent or nominated each pod, by UID.
    private(set) var destinations: [String: NodeName] = [:]
    /// UIDs of the pods whose eviction the process has requested, and of the other members of their gangs at that time.
    private var stopping: Set<String> = []
    private(set) var knowsThatWatchFails: Bool = false
    /// The pods as returned by direct reads, which may be newer than the watch.
    private var readPods: [PodKey: ObservedPod] = [:]

    /// The launch claims that the process has tried to write.
    var recordedTokens: Set<String> = []
    /// The process's launches through NodeClaims or ProvisioningRequests, by token.
    var orders: [String: OrderMemory] = [:]
    var extender = SimulatedExtender()
    var requests = RequestView()
    /// The members that the loop has been told of although they do not exist.
    var lateMembers: [PodKey: PodState] = [:]

    init(seed: UInt64, seesWhole: Bool) {
        self.seed = seed
        self.seesWhole = seesWhole
    }

    var published: PublishedPlan? { self.loop.published }

    /// Whether this process created the token.
    func owns(_ token: String) -> Bool { token.hasPrefix(self.loop.configuration.tokenPrefix + "-") }

    mutating func forgetActions() {
        self.isAnalyzing = false
        self.polls = ChaosWorld.Polls()
        self.committed = [:]
        (self.destinations, self.stopping, self.knowsThatWatchFails) = ([:], [], false)
        self.readPods = [:]
        self.extender = SimulatedExtender()
        self.recordedTokens = []
        self.orders = [:]
        self.requests = RequestView()
        self.lateMembers = [:]
    }

    mutating func noteWatches(areFailing: Bool) {
        self.knowsThatWatchFails = areFailing
        self.loop.noteWatches(areFailing: areFailing)
    }

    mutating func noteAsked(_ action: Action) {
        switch action.kind {
        case .release(let target, let assignment), .bind(let target, let assignment):
            (self.committed[target.key], self.destinations[target.uid]) = (target.uid, assignment.node)
        case .nominate(let target, let node): self.destinations[target.uid] = node
        case .evict(let target, _):
            self.stopping.insert(target.uid)
            guard let gang = self.view.pods[target.key]?.state.group else { return }
            self.stopping.formUnion(self.view.pods.values.filter { $0.state.group == gang }.map(\.uid))
        case .read: break
        }
    }

    mutating func noteAnswer(_ result: ActionResult) {
        if case .found(let pod) = result { self.readPods[pod.state.key] = pod }
    }

    /// Whether the process has requested the eviction of the pod or of a peer before. The rest of a gang then follows,
    /// whatever has become of the reason.
    func hasBegunToStop(_ uid: String) -> Bool { self.stopping.contains(uid) }

    /// The number of the gang's members that are bound to existing nodes and are not leaving.
    func stayingCount(of gang: PodGroupKey) -> Int {
        self.view.pods.keys.compactMap(self.pod).count { pod in
            pod.state.group == gang && pod.state.node.flatMap { self.view.nodes[$0] } != nil
                && !pod.state.isTerminating && !self.hasBegunToStop(pod.uid)
        }
    }

    /// Also knows the pods that do not exist yet: late members, and those of Kueue's requests.
    func state(of key: PodKey) -> PodState? {
        self.pod(key)?.state ?? self.lateMembers[key]
            ?? self.requests.watched.values.flatMap(\.value.standIns).map(\.state).first { $0.key == key }
    }

    /// The newest state of the pod that the process has seen, from its watch or a read.
    func pod(_ key: PodKey) -> ObservedPod? {
        guard let watched = self.view.pods[key] else { return nil }
        guard let read = self.readPods[key], read.uid == watched.uid, read.version > watched.version else {
            return watched
        }
        return read
    }

    struct View {
        var nodes: [NodeName: NodeState] = [:]
        var pods: [PodKey: ObservedPod] = [:]
        var groups: [PodGroupKey: PodGroup] = [:]
        var budgets: [DisruptionBudget] = []
        var claims: [String: LaunchClaim] = [:]
        var pools: [NodePool] = []
        var deviceClaims: [String: SimulatedDeviceClaim] = [:]

        init() {}

        /// A view of all objects that the store has now.
        init(_ store: SimulatedStore) {
            self.nodes = store.nodes
            self.pods = store.pods.mapValues(\.observed)
            self.groups = store.groups
            self.budgets = store.budgets
            self.claims = store.claims
            self.pools = store.pools
            self.deviceClaims = store.deviceClaims
        }

        var devices: DeviceImport {
            DeviceImport(nodes: self.nodes, pods: self.pods, claims: self.deviceClaims)
        }

        func cluster(_ topology: Topology) -> ObservedCluster {
            self.devices.imported(
                ObservedCluster(
                    nodes: self.nodes.values.sorted { $0.name < $1.name },
                    pods: self.pods.values.sorted { $0.state.key < $1.state.key },
                    groups: self.groups.values.sorted { $0.key < $1.key }, topology: topology, budgets: self.budgets,
                    pools: self.pools, claims: self.claims.values.sorted { $0.token < $1.token }))
        }

        mutating func take(_ change: SimulatedStore.Change) {
            switch change {
            case .node(let node): self.nodes[node.name] = node
            case .nodeGone(let name): self.nodes[name] = nil
            case .pod(let pod): self.pods[pod.state.key] = pod
            case .podGone(let key, let uid): if self.pods[key]?.uid == uid { self.pods[key] = nil }
            case .podRefused: break
            case .group(let group): self.groups[group.key] = group
            case .groupGone(let key): self.groups[key] = nil
            case .budgets(let budgets): self.budgets = budgets
            case .claim(let claim): self.claims[claim.token] = claim
            case .claimGone(let token): self.claims[token] = nil
            case .pools(let pools): self.pools = pools
            case .deviceClaim(let claim):
                // As in the controller's cache, a late watch does not undo the process's own write.
                if claim.version >= self.deviceClaims[claim.name]?.version ?? 0 {
                    self.deviceClaims[claim.name] = claim
                }
            case .deviceClaimGone(let name): self.deviceClaims[name] = nil
            }
        }
    }
}

extension SimulatedStore.Change {
    static let nodeKind: Int = 0
    static let podKind: Int = 1

    var kindIndex: Int {
        switch self {
        case .node, .nodeGone: Self.nodeKind
        case .pod, .podGone, .podRefused: Self.podKind
        case .group, .groupGone: 2
        case .budgets: 3
        case .claim, .claimGone: 4
        case .deviceClaim, .deviceClaimGone: 5
        case .pools: 6
        }
    }

    /// The event for the control loop. Nil for changes of ResourceClaims, which only `DeviceImport` uses.
    var event: Event? {
        switch self {
        case .node(let node): .nodeChanged(node)
        case .nodeGone(let name): .nodeRemoved(name)
        case .pod(let pod): .podChanged(pod)
        case .podGone(let key, let uid): .podRemoved(key, uid: uid)
        case .podRefused(let refusal): .podRefused(refusal)
        case .group(let group): .groupChanged(group)
        case .groupGone(let key): .groupRemoved(key)
        case .budgets(let budgets): .budgetsChanged(budgets)
        case .claim(let claim): .claimChanged(claim)
        case .claimGone(let token): .claimRemoved(token: token)
        case .pools(let pools): .poolsChanged(pools)
        case .deviceClaim, .deviceClaimGone: nil
        }
    }
}
