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
    /// Evictions that the process has requested and that were not refused: the pod's UID, and the last planning cycle
    /// before the request.
    private var evicted: [ActionID: (uid: String, cycle: UInt64)] = [:]
    /// The UIDs of the pods whose eviction a policy has denied.
    private var deniedEvictions: Set<String> = []
    /// The process's releases, bindings and evictions that have taken effect or still may.
    private(set) var calls: [ActionID: Action] = [:]
    /// The pods as returned by direct reads, which may be newer than the watch.
    private var readPods: [PodKey: ObservedPod] = [:]

    /// The launch claims that the process has tried to write.
    var recordedTokens: Set<String> = []
    /// The first loss of each gang that the process has seen.
    var crashes: [PodGroupKey: SeenCrash] = [:]
    /// The process's launches through NodeClaims or ProvisioningRequests, by token.
    var orders: [String: OrderMemory] = [:]
    var extender = SimulatedExtender()
    var requests = RequestView()
    /// The members that the loop has been told of although they do not exist.
    var lateMembers: Set<PodKey> = []

    init(seed: UInt64, seesWhole: Bool) {
        self.seed = seed
        self.seesWhole = seesWhole
    }

    /// Whether this process created the token.
    func owns(_ token: String) -> Bool { token.hasPrefix(self.loop.configuration.tokenPrefix + "-") }

    mutating func forgetActions() {
        self.isAnalyzing = false
        self.polls = ChaosWorld.Polls()
        self.committed = [:]
        (self.evicted, self.deniedEvictions) = ([:], [])
        self.calls = [:]
        self.readPods = [:]
        self.extender = SimulatedExtender()
        self.recordedTokens = []
        self.orders = [:]
        self.crashes = [:]
        self.requests = RequestView()
        self.lateMembers = []
    }

    mutating func noteAsked(_ action: Action) {
        switch action.kind {
        case .release(let target, _), .bind(let target, _): self.committed[target.key] = target.uid
        case .evict(let target, _): self.evicted[action.id] = (target.uid, self.loop.placementCycle ?? 0)
        case .nominate, .read: return
        }
        self.calls[action.id] = action
    }

    /// Records that the action failed or never reached the server, so it can no longer take effect.
    mutating func noteFailed(_ action: Action) { self.calls[action.id] = nil }

    mutating func noteAnswer(_ id: ActionID, _ result: ActionResult) {
        if case .found(let pod) = result { self.readPods[pod.state.key] = pod }
        if case .rejected = result, let uid = self.evicted[id]?.uid {
            self.evicted = self.evicted.filter { $0.value.uid != uid }
            self.deniedEvictions.insert(uid)
        }
    }

    /// Whether the process has requested the pod's eviction before. A repeated request is the same eviction.
    func hasEvicted(_ uid: String) -> Bool { self.evicted.values.contains { $0.uid == uid } }

    /// Whether the call repeats an earlier one for the rest of a gang that has fallen below its minimum. That rest goes,
    /// whatever has become of the reason.
    func completesEviction(of pod: ObservedPod) -> Bool {
        guard self.hasEvicted(pod.uid) || self.deniedEvictions.contains(pod.uid),
            let gang = pod.state.group.flatMap({ self.view.groups[$0] })
        else { return false }
        return self.placedCount(of: gang.key, isGone: { _ in false }) < gang.minMember
    }

    /// Whether the pod is terminating or missing in the last cycle's snapshot, or its eviction was requested since
    /// then.
    func isLeaving(_ pod: ObservedPod) -> Bool {
        guard let published = self.loop.placements else { return false }
        if self.evicted.values.contains(where: { $0.uid == pod.uid && $0.cycle == published.cycle }) { return true }
        return published.snapshot.podIndex(of: pod.state.key).map { published.snapshot.pods[$0].isTerminating } ?? true
    }

    /// The number of the group's members that are bound to existing nodes and are not leaving.
    func placedCount(of group: PodGroupKey, isGone: (ObservedPod) -> Bool) -> Int {
        self.view.pods.keys.compactMap(self.pod).count { pod in
            // A member on a deleted node is lost.
            let stands = pod.state.node.map { self.view.nodes[$0] != nil } ?? false
            return pod.state.group == group && stands && !pod.state.isTerminating && !isGone(pod)
        }
    }

    /// The newest state of the pod that the process has seen, from its watch or a read.
    func pod(_ key: PodKey) -> ObservedPod? {
        guard let watched = self.view.pods[key] else { return self.standIn(key) }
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
