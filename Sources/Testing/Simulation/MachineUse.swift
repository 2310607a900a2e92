import ControlLoop
import SchedulingModel

/// Judges purchases by their outcome, without the planner: a machine that no pod has ever used needs a cause.
struct MachineUse {
    private struct Order {
        /// When the cluster was as the buyer saw it.
        let millis: Int64
        let knownPods: Set<PodKey>
        /// The pods for which the buyer has announced such machines.
        let pods: [PodKey]
        let isReplacementOrSpare: Bool
        let purpose: Census.PurchasePurpose
    }

    private var orders: [String: Order] = [:]
    private var usedNodes: Set<NodeName> = []
    private var startedPods: Set<PodKey> = []
    private var lastPodEndMillis: Int64 = .min
    private var lastFaultMillis: Int64 = .min
    private var lastPoolDenialMillis: Int64 = .min
    /// When evictions got a server error, as that of a pod with two budgets does.
    var evictionErrorMillis: [Int64] = []
    private var denialMillis: [PodKey: Int64] = [:]
    private var faultyNodes: Set<NodeName> = []
    private var recoveryMillis: [NodeName: Int64] = [:]

    /// How far a watch may lag.
    private static let lagMillis: Int64 = 5000
    /// How long a fault may go on changing the nodes, for example until a slow machine joins after all.
    private static let faultMillis: Int64 = 120_000
    /// The beginnings of the faults that excuse nothing, because they change no node and no machine.
    private static let harmlessFaults: [String] = [
        "call ", "pool call ", "crash", "leadership lost", "watch broken", "slow work", "status written",
        "node that gets its",
    ]

    mutating func noteOrders(_ actions: [PoolAction], of replica: SimulatedReplica, atMillis now: Int64) {
        guard let published = replica.loop.published else { return }
        for claim in replica.newClaims(in: actions) {
            let purchases: [Purchase] = published.purchases?.purchases.filter { $0.offering == claim.offering } ?? []
            self.orders[claim.token] = Order(
                millis: min(now, published.atMillis - replica.clockOffset),
                knownPods: Set(published.snapshot.pods.map(\.key)),
                pods: purchases.filter { $0.group == claim.group }.flatMap(\.pods),
                isReplacementOrSpare: claim.replaces != nil || purchases.contains(where: \.isForSpares),
                purpose: Census.PurchasePurpose(claim, among: purchases))
        }
    }

    func purpose(of token: String) -> Census.PurchasePurpose? { self.orders[token]?.purpose }

    mutating func note(_ change: SimulatedStore.Change, atMillis now: Int64) {
        if case .node(let node) = change {
            if !node.healthFacts.reports.isEmpty {
                self.faultyNodes.insert(node.name)
            } else if self.faultyNodes.remove(node.name) != nil {
                self.recoveryMillis[node.name] = now
            }
        }
        if case .podGone = change { self.lastPodEndMillis = now }
        guard case .pod(let pod) = change, !pod.state.isDaemonOrStaticPod else { return }
        if pod.state.isTerminating { self.lastPodEndMillis = now }
        guard let node = pod.state.node else { return }
        self.usedNodes.insert(node)
        self.startedPods.insert(pod.state.key)
    }

    mutating func note(fault: String, atMillis now: Int64) {
        if !Self.harmlessFaults.contains(where: fault.starts(with:)) { self.lastFaultMillis = now }
        if fault == "pool call rejected" { self.lastPoolDenialMillis = now }
    }

    /// The denial also keeps the other members of the pod's gang waiting.
    mutating func noteDeniedCall(for key: PodKey, in store: SimulatedStore, atMillis now: Int64) {
        self.denialMillis[key] = now
        guard let gang = store.pods[key]?.state.group else { return }
        for member in store.pods.values where member.state.group == gang { self.denialMillis[member.state.key] = now }
    }

    /// Whether a pod of the order runs on a node that has recovered since, or has not started after a denied call for the
    /// order's pods or for a machine. Until Berth has read a pod whose eviction got an error, it counts on its capacity.
    private func hasRecoveryOrDenial(_ order: Order, _ world: ChaosWorld) -> Bool {
        let denial: Int64 = order.pods.compactMap { self.denialMillis[$0] }.reduce(self.lastPoolDenialMillis, max)
        let isDenied: Bool =
            denial >= order.millis || self.evictionErrorMillis.contains { abs($0 - order.millis) <= Self.faultMillis }
        return order.pods.contains { pod in
            guard let node = world.store.pods[pod]?.state.node else { return isDenied }
            guard let recovery = self.recoveryMillis[node] else { return false }
            return recovery >= order.millis - Self.lagMillis
        }
    }

    /// Whether a pod of the order has started sooner, on what other work has left of a node.
    private static func hasFilledGap(_ order: Order, _ world: ChaosWorld) -> Bool {
        order.pods.compactMap { world.store.pods[$0]?.state.node }.contains { node in
            world.store.workPods(on: node).contains { !order.pods.contains($0.key) }
        }
    }

    /// Whether the order or its gang has lost a machine to a pod that no hold keeps off: one of a higher priority, or an
    /// ordinary one that leaves too little room. Or whether its pods have taken a machine from a lower priority.
    private func hasPassedHold(_ order: Order, token: String, _ world: ChaosWorld) -> Bool {
        let gangs: Set<PodGroupKey> = Set(order.pods.compactMap { world.store.pods[$0]?.state.group })
        return world.cloud.living.contains { machine in
            let buyers: [PodState] = self.orders[machine.token]?.pods.compactMap { world.store.pods[$0]?.state } ?? []
            guard let priority = buyers.map(\.priority).max(),
                let node = world.store.nodes[NodeName(machine.id.rawValue)]
            else { return false }
            let others: [SimulatedStore.Pod] = world.store.workPods(on: node.name).filter { pod in
                !buyers.contains { $0.key == pod.key }
            }
            let higher: [PodState] = others.map(\.state).filter { $0.priority > priority }
            guard machine.token == token else {
                let members: [PodState] = buyers.filter { $0.group.map(gangs.contains) ?? false }
                return higher.contains { order.pods.contains($0.key) }
                    || !higher.isEmpty && members.contains { !node.takes($0, beside: higher) }
            }
            let ordinary: [PodState] = others.filter { !$0.isPlacedByBerth && !$0.state.usesDevices }.map(\.state)
            return !higher.isEmpty || !ordinary.isEmpty && buyers.contains { !node.takes($0, beside: ordinary) }
        }
    }

    /// Whether a launch that Berth gave up at about that time has brought a machine after all, and pods use it.
    private func hasSurplus(_ order: Order, _ world: ChaosWorld) -> Bool {
        world.cloud.living.contains { machine in
            world.store.claims[machine.token]?.phase == .closing
                && abs(machine.bornMillis - order.millis) <= Self.lagMillis
                && self.usedNodes.contains(NodeName(machine.id.rawValue))
        }
    }

    /// Call it when the machine ends.
    func finding(about machine: SimulatedCloud.Instance, _ world: ChaosWorld) -> String? {
        guard let order = self.orders[machine.token], !self.usedNodes.contains(NodeName(machine.id.rawValue)),
            !order.isReplacementOrSpare
        else { return nil }
        let keepsNodes: Bool = world.cloud.pools.contains { $0.name == machine.pool && $0.minNodes + $0.warmNodes > 0 }
        let hadFault: Bool =
            self.lastFaultMillis >= order.millis - Self.faultMillis || world.nodesFallShort || world.hasDaemonSets
        let hasWorkEnded: Bool = self.lastPodEndMillis >= order.millis - Self.lagMillis
        // The machines of later work may have had room left, or that work may have used up the team's guarantee.
        let hasLaterWork: Bool = world.store.pods.values.contains {
            $0.state.usesDevices && !order.knownPods.contains($0.key)
        }
        let hasOutlivedNotice: Bool = order.pods.compactMap { world.store.pods[$0]?.state.node }
            .contains(where: world.auditor.noticedNodes.contains)
        guard !(keepsNodes && order.pods.isEmpty), !hadFault, !hasOutlivedNotice, !hasWorkEnded, !hasLaterWork,
            !Self.hasFilledGap(order, world), !self.hasRecoveryOrDenial(order, world),
            !self.hasPassedHold(order, token: machine.token, world), !self.hasSurplus(order, world)
        else { return nil }
        let fate: String = order.pods.allSatisfy(self.startedPods.contains) ? "had other nodes" : "did not start"
        return "no pod has used \(machine.id) of \(machine.token): \(order.pods) \(fate), at \(world.now)"
    }
}
