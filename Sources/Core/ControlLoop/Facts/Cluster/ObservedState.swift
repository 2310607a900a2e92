import SchedulingCycle
import SchedulingModel

/// The cluster as the watches last showed it.
///
/// Only the event handling (`ControlLoop+Observing.swift`) writes here; all other code only reads.
struct ObservedState: Sendable {
    private(set) var nodes: [NodeName: NodeState] = [:]
    private(set) var pods = PodTable()
    private(set) var gangs = GangDirectory()
    private(set) var topology = Topology()
    private(set) var budgetIndex: BudgetIndex = BudgetIndex([])
    var budgets: [DisruptionBudget] { self.budgetIndex.all }
    /// Says who owns a pod. Set it before the first pod.
    var policy: QueuePolicy = QueuePolicy()
    /// Whether a first list has arrived.
    private(set) var hasSynced = false
    /// Whether the watch of pods or nodes is failing, so that this state may be outdated.
    var isBlind: Bool = false
    /// See `ControlLoop.isPaused`.
    var isPaused: Bool = false
    /// What the ResourceQuotas of each namespace still allow.
    var quotaRoom: [String: [ResourceName: Int64]] = [:]
    /// See `PlannerConfiguration.buyableDevices`. Only counted if there are guarantees.
    var buyableDevices: [BuyableDevices] = []
    private(set) var terminations = PodTimeline()
    var owners: Owners = Owners()
    /// The nodes that are drained or have drifted, or that still have the taint of a drain.
    private(set) var leavingNodes: Set<NodeName> = []

    /// The node of each cloud machine, for the nodes whose machine ID is known.
    private(set) var nodeByMachine: [MachineID: NodeName] = [:]
    /// The machines that have had a node of each name.
    private(set) var machinesByNode: [NodeName: [MachineID]] = [:]

    /// The pods that are bound or pinned to each node, and the members of each leaf group.
    private var podsByNode: [NodeName: Set<PodKey>] = [:]
    private var podsByGroup: [PodGroupKey: Set<PodKey>] = [:]
    private var podsByService: [ServiceKey: Set<PodKey>] = [:]
    /// The pods that can count for a guarantee. Empty without guarantees.
    private var podsByOwner: [String: Set<PodKey>] = [:]
    /// The pending pods that are in no gang.
    private var waitingByController: [ControllerKey: Set<PodKey>] = [:]

    /// The nominations of the pods without a node.
    private(set) var nominees: [PodKey: NodeName] = [:]
    /// Pods that another scheduler may bind to any node at any moment.
    private(set) var rivals: Set<PodKey> = []
    private(set) var rivalsThatCannotReserve: Set<PodKey> = []
    /// Those of them for which Berth preempts.
    private(set) var loneRivalsOfExtender: Set<PodKey> = []
    private(set) var launchers: Set<PodKey> = []
    /// Pods that are stalled, or that their controlling pod may be waiting for.
    private(set) var stalledOrAwaited: Set<PodKey> = []

    var groups: [PodGroupKey: PodGroup] { self.gangs.groups }

    /// The groups that pods name, in no particular order.
    var namedGroups: [PodGroupKey] { Array(self.podsByGroup.keys) }

    /// In no particular order.
    var services: [ServiceKey] { Array(self.podsByService.keys) }

    /// The pods that are bound or pinned to the node, in no particular order.
    func pods(on node: NodeName) -> [ObservedPod] { self.podsByNode[node]?.compactMap { self.pods[$0] } ?? [] }

    func waitingPods(of controller: ControllerKey) -> [ObservedPod] {
        self.waitingByController[controller]?.compactMap { self.pods[$0] } ?? []
    }

    /// The members of a leaf group, in no particular order.
    func members(of group: PodGroupKey) -> [ObservedPod] { self.podsByGroup[group]?.compactMap { self.pods[$0] } ?? [] }

    func hasMember(in group: PodGroupKey, where matches: (ObservedPod) -> Bool) -> Bool {
        self.podsByGroup[group]?.contains { self.pods[$0].map(matches) ?? false } ?? false
    }

    /// In no particular order.
    func pods(of service: ServiceKey) -> [ObservedPod] {
        self.podsByService[service]?.compactMap { self.pods[$0] } ?? []
    }

    /// The owner's pods with devices, and those that share a gang or retries with others. In no particular order.
    func pods(ofOwner owner: String) -> [ObservedPod] { self.podsByOwner[owner]?.compactMap { self.pods[$0] } ?? [] }

    private func countingOwner(of pod: PodState?) -> String? {
        guard !self.policy.guarantees.isEmpty, let pod, pod.usesDevices || pod.group != nil || pod.jobRetries != nil
        else { return nil }
        return self.policy.owner(of: pod)
    }

    func node(of machine: MachineID) -> NodeState? { self.nodeByMachine[machine].flatMap { self.nodes[$0] } }

    mutating func noteMachine(of node: NodeState) {
        guard let machine = node.machine, self.nodeByMachine.updateValue(node.name, forKey: machine) != node.name
        else { return }
        self.machinesByNode[node.name, default: []].append(machine)
    }

    mutating func forgetMachine(of node: NodeName) {
        for machine in self.machinesByNode.removeValue(forKey: node) ?? [] where self.nodeByMachine[machine] == node {
            self.nodeByMachine[machine] = nil
        }
    }

    /// Replaces the nodes, groups and topology with those of a full list. The caller updates the pods and budgets.
    mutating func replace(by cluster: ObservedCluster) {
        self.nodes = Dictionary(cluster.nodes.map { ($0.name, $0) }) { $1 }
        self.leavingNodes = Set(self.nodes.values.lazy.filter(\.isLeaving).map(\.name))
        self.gangs = GangDirectory(cluster.groups)
        self.topology = cluster.topology
        self.hasSynced = true
    }

    /// - Returns: Whether the node has changed.
    mutating func take(_ node: NodeState) -> Bool {
        if node.isLeaving { self.leavingNodes.insert(node.name) } else { self.leavingNodes.remove(node.name) }
        return self.nodes.updateValue(node, forKey: node.name) != node
    }

    mutating func remove(_ node: NodeName) {
        self.nodes[node] = nil
        self.leavingNodes.remove(node)
    }

    mutating func take(_ pod: ObservedPod, _ now: Instant) {
        let key = pod.state.key
        self.index(key, from: self.pods.replace(key, by: pod), to: pod)
        if pod.state.isTerminating { self.terminations.begin(key, now) }
    }

    mutating func remove(_ pod: PodKey) {
        self.index(pod, from: self.pods.replace(pod, by: nil), to: nil)
        self.terminations.end(pod)
    }

    /// Notes that the NUMA report of the pod's node still counts the pod, which has gone.
    ///
    /// - Returns: The node, if it has changed.
    mutating func outdateNUMAReport(after pod: PodState) -> NodeName? {
        guard let name = pod.node, self.nodes[name]?.numa?.hasLostPods == false, !pod.requests.extended.isEmpty else {
            return nil
        }
        self.nodes[name]?.numa?.hasLostPods = true
        return name
    }

    private mutating func index(_ key: PodKey, from old: ObservedPod?, to new: ObservedPod?) {
        self.podsByNode.move(key, from: old?.state.node ?? old?.pinnedNode, to: new?.state.node ?? new?.pinnedNode)
        self.podsByGroup.move(key, from: old?.state.group, to: new?.state.group)
        self.podsByService.move(key, from: old?.replica?.service, to: new?.replica?.service)
        self.waitingByController.move(key, from: old?.state.waitingController, to: new?.state.waitingController)
        let (from, to): (String?, String?) = (self.countingOwner(of: old?.state), self.countingOwner(of: new?.state))
        self.podsByOwner.move(key, from: from, to: to)
        self.owners.count(old, replacedBy: new)
        if new?.launcher != nil {
            self.launchers.insert(key)
        } else if old?.launcher != nil {
            self.launchers.remove(key)
        }
        let waiting = new?.state.node == nil ? new : nil
        self.nominees[key] = waiting?.state.nominatedNode
        if waiting?.isRival == true { self.rivals.insert(key) } else { self.rivals.remove(key) }
        if let waiting, waiting.isRival, !waiting.mayReserve {
            self.rivalsThatCannotReserve.insert(key)
        } else {
            self.rivalsThatCannotReserve.remove(key)
        }
        if let waiting, waiting.isRival, !waiting.mayReserve, waiting.isPreemptedForByBerth {
            self.loneRivalsOfExtender.insert(key)
        } else {
            self.loneRivalsOfExtender.remove(key)
        }
        if let state = new?.state, state.stall != nil || state.isControlledByPod {
            self.stalledOrAwaited.insert(key)
        } else {
            self.stalledOrAwaited.remove(key)
        }
    }

    /// - Returns: Whether the group has changed.
    mutating func take(_ group: PodGroup) -> Bool { self.gangs.replace(group.key, by: group) }

    mutating func remove(_ group: PodGroupKey) { self.gangs.replace(group, by: nil) }

    mutating func take(_ topology: Topology) { self.topology = topology }

    mutating func take(_ budgets: [DisruptionBudget]) { self.budgetIndex.update(to: budgets) }
}

extension NodeState {
    fileprivate var isLeaving: Bool {
        self.departure.plannedSeconds != nil || self.taints.contains { $0.key == Taint.drainedKey }
    }
}

extension PodState {
    fileprivate var waitingController: ControllerKey? {
        self.schedulingPhase == .pending && self.group == nil ? self.controller : nil
    }
}

extension ObservedPod {
    /// Whether a scheduler binds the pod to a node that Berth does not count on.
    var isRival: Bool {
        if case .gatedElsewhere = self.state.schedulingPhase { return false }
        return self.mechanism == .scheduler && !self.isPinnedByUs
    }
}
