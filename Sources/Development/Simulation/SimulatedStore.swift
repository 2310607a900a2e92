import ControlLoop
import SchedulingModel

/// The simulated API server: all objects, and the preconditions of writes.
///
/// It copies these behaviours of the real API server:
/// - The resource version grows with every write. UID and version can be preconditions.
/// - A pod is bound only once, and its pin to a node cannot be changed.
/// - Evictions respect disruption budgets, and terminating pods have a grace period.
/// - Pods are removed together with their node.
struct SimulatedStore {
    struct Pod {
        var observed: ObservedPod
        /// Whether the kubelet has admitted the pod.
        var isRunning = false
        /// Whether Berth has pinned or bound the pod.
        var isPlacedByBerth = false

        var state: PodState { self.observed.state }
        var key: PodKey { self.observed.state.key }
        var isGone = false
    }

    /// Why the API server refuses every eviction of a pod.
    enum Guard {
        /// An admission policy, which Berth cannot see.
        case policy
        /// Two disruption budgets cover the pod, because it has `guardLabel`. That counts once the pod runs.
        case twoBudgets
    }

    static let guardLabel: String = "guarded"

    /// One event of a watch.
    enum Change {
        case node(NodeState)
        case nodeGone(NodeName)
        case pod(ObservedPod)
        case podGone(PodKey, uid: String)
        case podRefused(KubeletRefusal)
        case group(PodGroup)
        case groupGone(PodGroupKey)
        case budgets([DisruptionBudget])
        case claim(LaunchClaim)
        case claimGone(String)
        case pools([NodePool])
        case deviceClaim(SimulatedDeviceClaim)
        case deviceClaimGone(String)
    }

    private(set) var nodes: [NodeName: NodeState] = [:]
    private(set) var pods: [PodKey: Pod] = [:]
    private(set) var groups: [PodGroupKey: PodGroup] = [:]
    /// How many pods of each workload must stay healthy, by the value of their label `app`.
    var minAvailable: [String: Int] = [:]
    var guards: [PodKey: Guard] = [:]
    private(set) var budgets: [DisruptionBudget] = []
    /// UIDs of evicted pods, which have the condition `DisruptionTarget`.
    private(set) var evictedUIDs: Set<String> = []
    /// UIDs of all pods that have had a node.
    private(set) var boundUIDs: Set<String> = []
    /// The server's clock.
    var nowSeconds: Int64 = 0
    private(set) var claims: [String: LaunchClaim] = [:]
    private(set) var deviceClaims: [String: SimulatedDeviceClaim] = [:]
    /// The node pools of Berth's configuration, the same for all replicas.
    var pools: [NodePool] = []
    private var version: UInt64 = 0
    private var uidCount = 0
    /// The changes that have not been passed to the watches yet, oldest first.
    private(set) var changes: [Change] = []

    let topology: Topology

    init(topology: Topology) { self.topology = topology }

    mutating func takeChanges() -> [Change] {
        defer { self.changes = [] }
        return self.changes
    }

    /// The current result of a list.
    var observed: ObservedCluster {
        self.devices.imported(
            ObservedCluster(
                nodes: self.nodes.values.sorted { $0.name < $1.name },
                pods: self.pods.values.map(\.observed).sorted { $0.state.key < $1.state.key },
                groups: self.groups.values.sorted { $0.key < $1.key }, topology: self.topology, budgets: self.budgets,
                pools: self.pools, claims: self.claims.values.sorted { $0.token < $1.token }))
    }

    var devices: DeviceImport {
        DeviceImport(nodes: self.nodes, pods: self.pods.mapValues(\.observed), claims: self.deviceClaims)
    }

    var podsByKey: [Pod] { self.pods.values.sorted { $0.key < $1.key } }

    func pods(on node: NodeName) -> [Pod] { self.podsByKey.filter { $0.state.node == node } }

    /// The pods on the node, except for those of DaemonSets.
    func workPods(on node: NodeName) -> [Pod] { self.pods(on: node).filter { !$0.state.isDaemonOrStaticPod } }

    func pod(_ key: PodKey, uid: String) -> Pod? {
        self.pods[key].flatMap { $0.observed.uid == uid ? $0 : nil }
    }

    // MARK: Writes of the cluster

    mutating func put(_ node: NodeState) {
        self.nodes[node.name] = node
        self.changes.append(.node(node))
    }

    /// Removes the node and its pods.
    mutating func remove(_ node: NodeName) {
        guard self.nodes.removeValue(forKey: node) != nil else { return }
        self.changes.append(.nodeGone(node))
        for pod in self.pods(on: node) { self.remove(pod.key) }
    }

    mutating func report(_ refusal: KubeletRefusal) { self.changes.append(.podRefused(refusal)) }

    mutating func put(daemons: [PodState]) {
        for index in self.pools.indices { self.pools[index].daemons = daemons }
        self.changes.append(.pools(self.pools))
    }

    mutating func put(_ group: PodGroup) {
        self.groups[group.key] = group
        self.changes.append(.group(group))
    }

    mutating func remove(_ group: PodGroupKey) {
        guard self.groups.removeValue(forKey: group) != nil else { return }
        self.changes.append(.groupGone(group))
    }

    mutating func create(
        _ state: PodState, mechanism: ObservedPod.PlacementMechanism, asksExtender: Bool = false,
        graceSeconds: UInt16 = 0
    ) {
        self.uidCount += 1
        self.version += 1
        var observed = ObservedPod(
            state: state, uid: "u\(self.uidCount)", version: self.version, mechanism: mechanism)
        (observed.asksExtender, observed.graceSeconds) = (asksExtender, graceSeconds)
        observed.owner = state.labels["app"].map { OwnerKey(namespace: state.key.namespace, name: $0) }
        if state.replica != nil, state.usesDevices { observed.deletionCost = .unwritten }
        self.pods[state.key] = Pod(observed: observed)
        self.changes.append(.pod(observed))
    }

    mutating func update(_ key: PodKey, _ change: (inout Pod) -> Void) {
        guard var pod = self.pods[key] else { return }
        change(&pod)
        self.version += 1
        pod.observed.version = self.version
        self.pods[key] = pod
        self.changes.append(.pod(pod.observed))
    }

    mutating func remove(_ key: PodKey) {
        guard let pod = self.pods.removeValue(forKey: key) else { return }
        self.version += 1
        self.changes.append(.podGone(key, uid: pod.observed.uid))
    }

    // MARK: Claims

    mutating func record(_ claim: LaunchClaim) -> PoolResult {
        let known = self.claims[claim.token]
        guard claim.version == 0 || known != nil else { return .notFound }
        guard known?.version ?? 0 == claim.version else { return .conflict }
        self.version += 1
        var written = claim
        written.version = self.version
        self.claims[claim.token] = written
        self.changes.append(.claim(written))
        return .recorded(version: self.version)
    }

    mutating func forget(_ claim: LaunchClaim) -> PoolResult {
        guard let known = self.claims[claim.token] else { return .notFound }
        guard known.version == claim.version else { return .conflict }
        self.removeClaim(claim.token)
        return .succeeded
    }

    mutating func removeClaim(_ token: String) {
        self.claims[token] = nil
        self.changes.append(.claimGone(token))
    }

    mutating func put(_ claim: SimulatedDeviceClaim) {
        guard self.deviceClaims[claim.name] != claim else { return }
        var claim: SimulatedDeviceClaim = claim
        claim.version = (self.deviceClaims[claim.name]?.version ?? 0) + 1
        self.deviceClaims[claim.name] = claim
        self.changes.append(.deviceClaim(claim))
    }

    mutating func removeDeviceClaim(_ name: String) {
        guard self.deviceClaims.removeValue(forKey: name) != nil else { return }
        self.changes.append(.deviceClaimGone(name))
    }

    // MARK: Writes of schedulers

    /// The patch that pins the pod and removes its gate.
    mutating func release(_ target: PodTarget, to node: NodeName, loanEnd: Int64? = nil) -> ActionResult {
        guard let pod = self.pods[target.key] else { return .notFound }
        guard pod.observed.uid == target.uid, pod.observed.version == target.version, pod.observed.mechanism == .gate,
            !pod.state.isTerminating
        else { return .conflict }
        self.update(target.key) { pod in
            pod.observed.mechanism = .scheduler
            pod.observed.pinnedNode = node
            pod.observed.isPinnedByUs = true
            pod.observed.state.runTime.borrowedUntilSeconds = loanEnd
            pod.isPlacedByBerth = true
        }
        return .succeeded
    }

    mutating func bind(
        _ key: PodKey, uid: String, to node: NodeName, isPlacedByBerth: Bool, loanEnd: Int64? = nil
    ) -> ActionResult {
        guard let pod = self.pods[key] else { return .notFound }
        guard pod.observed.uid == uid, !pod.state.isTerminating, pod.observed.mechanism != .gate else {
            return .conflict
        }
        if let bound = pod.state.node { return bound == node ? .succeeded : .conflict }
        self.boundUIDs.insert(uid)
        self.update(key) { pod in
            pod.observed.state.schedulingPhase = .bound(node)
            pod.observed.state.nominatedNode = nil
            if let loanEnd { pod.observed.state.runTime.borrowedUntilSeconds = loanEnd }
            if isPlacedByBerth { pod.isPlacedByBerth = true }
        }
        return .succeeded
    }

    /// Updates the status of the budgets from the pods, as their controller does.
    mutating func updateBudgets() {
        var now = self.minAvailable.sorted { $0.key < $1.key }.map { app, minimum in
            let healthy = self.pods.values.count {
                $0.state.labels["app"] == app && $0.isRunning && !$0.state.isTerminating
            }
            return DisruptionBudget(
                namespace: "ml", name: app, selector: LabelSelector([LabelRequirement(key: "app", .isIn([app]))]),
                disruptionsAllowed: max(0, healthy - minimum))
        }
        if self.guards.values.contains(.twoBudgets) {
            let selector = LabelSelector([LabelRequirement(key: Self.guardLabel, .isIn(["yes"]))])
            now += ["x", "y"].map {
                DisruptionBudget(namespace: "ml", name: $0, selector: selector, disruptionsAllowed: 9)
            }
        }
        guard now != self.budgets else { return }
        self.budgets = now
        self.changes.append(.budgets(now))
    }

    /// Whether budgets forbid evicting all of the gang's running members at once.
    func isHeldByBudget(_ group: PodGroupKey) -> Bool {
        let members = self.pods.values.filter { $0.state.group == group && $0.isRunning }
        if members.contains(where: { self.guards[$0.key] == .twoBudgets }) { return true }
        return self.budgets.contains { budget in
            members.count { budget.covers($0.state) } > budget.disruptionsAllowed
        }
    }

    /// Evicts the pod, unless it is running and its disruption budget is exhausted. Lowers `disruptionsAllowed` at
    /// once.
    mutating func evict(_ key: PodKey, uid: String) -> ActionResult {
        if self.guards[key] == .policy { return .rejected("denied by a policy") }
        if let pod = self.pod(key, uid: uid), pod.isRunning, !pod.state.isTerminating,
            let index = self.budgets.firstIndex(where: { $0.covers(pod.state) })
        {
            // The API server answers with status 500.
            if self.guards[key] == .twoBudgets { return .unknown }
            guard self.budgets[index].disruptionsAllowed > 0 else { return .rejected("the disruption budget is spent") }
            self.budgets[index].disruptionsAllowed -= 1
            self.changes.append(.budgets(self.budgets))
        }
        return self.evictPastBudgets(key, uid: uid)
    }

    mutating func evictPastBudgets(_ key: PodKey, uid: String) -> ActionResult {
        self.evictedUIDs.insert(uid)
        return self.delete(key, uid: uid)
    }

    mutating func nominate(_ target: PodTarget, _ node: NodeName?) -> ActionResult {
        guard let pod = self.pods[target.key] else { return .notFound }
        guard pod.observed.uid == target.uid else { return .conflict }
        if pod.state.nominatedNode != node { self.update(target.key) { $0.observed.state.nominatedNode = node } }
        return .succeeded
    }

    /// Deletes a pod. A pod without a node disappears at once. A bound pod becomes terminating until its kubelet ends
    /// it.
    mutating func delete(_ key: PodKey, uid: String?) -> ActionResult {
        guard let pod = self.pods[key] else { return .notFound }
        guard uid == nil || pod.observed.uid == uid else { return .conflict }
        if pod.state.node == nil {
            self.remove(key)
        } else if !pod.state.isTerminating {
            let end: Int64? = pod.observed.graceSeconds == 0 ? nil : self.nowSeconds + Int64(pod.observed.graceSeconds)
            self.update(key) { ($0.observed.state.isTerminating, $0.observed.terminatesBySeconds) = (true, end) }
        }
        return .succeeded
    }
}
