import ControlLoop
import SchedulingModel

/// Judges purchases by their outcome, without the planner: a machine that no pod has ever used needs a cause.
struct MachineUse {
    private struct Order {
        /// When the cluster was as the buyer saw it.
        let millis: Int64
        let knownPods: Set<PodKey>
        /// The nodes that the buyer had given to pods that were not bound yet.
        let assumedNodes: [PodKey: NodeName]
        /// The pods for which the buyer has announced such machines.
        let pods: [PodKey]
        let isReplacementOrSpare: Bool
        let purpose: Census.PurchasePurpose
        /// The nodes whose pods were about to be evicted.
        let noticedNodes: Set<NodeName>
    }

    private var orders: [String: Order] = [:]
    private var usedNodes: Set<NodeName> = []
    /// The labels of each node; for a used one, those that it had when it got its first pod.
    private var firstLabels: [NodeName: [String: String]] = [:]
    /// When each pod first had a node.
    private var startMillis: [PodKey: Int64] = [:]
    private var lastPodEndMillis: Int64 = .min
    private var lastFaultMillis: Int64 = .min
    /// Like `lastFaultMillis`, but with the harmless faults, which may delay Berth.
    private var lastDelayMillis: Int64 = .min
    private var nominations: [PodKey: NodeName] = [:]
    /// When a gang's member last left each node for another nomination.
    private var swapMillis: [NodeName: Int64] = [:]
    private var registrationMillis: [NodeName: Int64] = [:]
    /// The pods that were bound before Berth could nominate a pod to their node, or in spite of a nomination.
    private var racingPods: Set<PodKey> = []
    private var lastPoolDenialMillis: Int64 = .min
    /// When evictions got a server error, as that of a pod with two budgets does.
    var evictionErrorMillis: [Int64] = []
    /// The launches to which the cloud gave too few machines for their gang.
    var shortTokens: Set<String> = []
    private var denialMillis: [PodKey: Int64] = [:]
    private var faultyNodes: Set<NodeName> = []
    private var recoveryMillis: [NodeName: Int64] = [:]

    /// How far a watch may lag.
    private static let lagMillis: Int64 = 5000
    /// How long Berth may take from a node's registration to a nomination that kube-scheduler has seen.
    private static let nominationMillis: Int64 = 2500
    /// How long a fault may go on changing the nodes, for example until a slow machine joins after all.
    private static let faultMillis: Int64 = 120_000
    /// The beginnings of the faults that excuse nothing, because they change no node and no machine.
    private static let harmlessFaults: [String] = [
        "call ", "pool call ", "crash", "leadership lost", "watch broken", "slow work", "status written",
        "node that gets its",
    ]

    mutating func noteOrders(
        _ actions: [PoolAction], of replica: SimulatedReplica, noticedNodes: Set<NodeName>, atMillis now: Int64
    ) {
        guard let published = replica.loop.published else { return }
        for claim in replica.newClaims(in: actions) {
            let purchases: [Purchase] = published.purchases?.purchases.filter { $0.offering == claim.offering } ?? []
            var assumed: [PodKey: NodeName] = Dictionary(published.plan.assignments.map { ($0.pod, $0.node) }) { $1 }
            for pod in published.snapshot.pods where published.unbound.contains(pod.key) { assumed[pod.key] = pod.node }
            self.orders[claim.token] = Order(
                millis: min(now, published.atMillis - replica.clockOffset),
                knownPods: Set(published.snapshot.pods.map(\.key)), assumedNodes: assumed,
                pods: purchases.filter { $0.group == claim.group }.flatMap(\.pods),
                isReplacementOrSpare: claim.replaces != nil || purchases.contains(where: \.isForSpares),
                purpose: Census.PurchasePurpose(claim, among: purchases), noticedNodes: noticedNodes)
        }
    }

    func purpose(of token: String) -> Census.PurchasePurpose? { self.orders[token]?.purpose }

    mutating func note(_ change: SimulatedStore.Change, atMillis now: Int64) {
        if case .node(let node) = change {
            if self.registrationMillis[node.name] == nil { self.registrationMillis[node.name] = now }
            if !self.usedNodes.contains(node.name) { self.firstLabels[node.name] = node.labels }
            if !node.healthFacts.reports.isEmpty {
                self.faultyNodes.insert(node.name)
            } else if self.faultyNodes.remove(node.name) != nil {
                self.recoveryMillis[node.name] = now
            }
        }
        if case .podGone(let key, _) = change { (self.lastPodEndMillis, self.nominations[key]) = (now, nil) }
        guard case .pod(let pod) = change, !pod.state.isDaemonOrStaticPod else { return }
        if pod.state.isTerminating { self.lastPodEndMillis = now }
        guard let node = pod.state.node else {
            guard pod.state.group != nil else { return }
            let before: NodeName? = exchange(&self.nominations[pod.state.key], with: pod.state.nominatedNode)
            if let before, let after = pod.state.nominatedNode, after != before { self.swapMillis[before] = now }
            return
        }
        self.nominations[pod.state.key] = nil
        self.usedNodes.insert(node)
        guard self.startMillis[pod.state.key] == nil else { return }
        self.startMillis[pod.state.key] = now
        let isNewNode: Bool = now - Self.nominationMillis <= self.registrationMillis[node] ?? now
        if isNewNode || self.nominations.values.contains(node) || now - Self.lagMillis <= self.swapMillis[node] ?? .min
            || now - Self.faultMillis <= self.lastDelayMillis
        {
            self.racingPods.insert(pod.state.key)
        }
    }

    mutating func note(fault: String, atMillis now: Int64) {
        if !Self.harmlessFaults.contains(where: fault.starts(with:)) { self.lastFaultMillis = now }
        if !["status written", "node that gets its"].contains(where: fault.starts(with:)) {
            self.lastDelayMillis = now
        }
        if ["pool call rejected", "pool call denied between its writes"].contains(fault) {
            self.lastPoolDenialMillis = now
        }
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

    /// Whether the order's pods wait for room in their gang's rack, which the gang would have left had its node not recovered.
    private func hasStayedInRack(_ order: Order, _ world: ChaosWorld) -> Bool {
        let pods: [PodState] = order.pods.compactMap { world.store.pods[$0]?.state }
        let members: [PodState] = self.recoveredNodes(since: order).flatMap(world.store.workPods).map(\.state)
        return !pods.isEmpty
            && pods.allSatisfy { pod in
                pod.node == nil && members.contains { $0.group == pod.group }
                    && world.workloads.contains { $0.owns(pod.key) && $0.requiredLevel != nil }
            }
    }

    private func recoveredNodes(since order: Order) -> Set<NodeName> {
        order.noticedNodes.filter { self.recoveryMillis[$0] ?? .min >= order.millis }
    }

    /// Whether no pod of the order may start, because they may not borrow and lack a share that a repair would have
    /// freed, had its node not recovered.
    private func hasMissedShare(_ order: Order, _ world: ChaosWorld) -> Bool {
        let pods: [PodState] = order.pods.compactMap { world.store.pods[$0]?.state }
        let recovered: Set<NodeName> = self.recoveredNodes(since: order)
        guard !pods.isEmpty, !recovered.isEmpty, case var shares = world.teamShares,
            pods.allSatisfy({ $0.node == nil && $0.isFirm(among: shares.holders + pods, shares.budgets) }),
            pods[0].group != nil ? shares.borrowsEverywhere(pods) : pods.allSatisfy({ shares.borrowsEverywhere([$0]) })
        else { return false }
        shares.holders.removeAll { $0.node.map(recovered.contains) ?? false }
        return !shares.borrowsEverywhere(pods)
    }

    /// Whether a pod of the order runs where the buyer had placed another pod, just before it stopped leading.
    private static func hasReplacedLostPlacement(_ order: Order, _ world: ChaosWorld) -> Bool {
        let used: Set<NodeName> = Set(order.pods.compactMap { world.store.pods[$0]?.state.node })
        return world.leaderSinceMillis > order.millis
            && order.assumedNodes.contains { used.contains($1) && world.store.pods[$0]?.state.node != $1 }
    }

    /// Whether a pod of the order has started sooner, on what other work has left of a node.
    private static func hasFilledGap(_ order: Order, _ world: ChaosWorld) -> Bool {
        order.pods.compactMap { world.store.pods[$0]?.state.node }.contains { node in
            world.store.workPods(on: node).contains { !order.pods.contains($0.key) }
        }
    }

    /// Like `hasFilledGap`, after a swap: the order's pods run on the machine of a pod that has started on a later one,
    /// which was bought for other work after the cloud had refused a launch.
    private func hasSwappedWithGapFiller(_ order: Order, _ world: ChaosWorld) -> Bool {
        func running(on machine: SimulatedCloud.Instance) -> Set<PodKey> {
            Set(world.store.workPods(on: NodeName(machine.id.rawValue)).map(\.key))
        }
        let fillers: [PodKey] = world.cloud.living.flatMap { machine -> Set<PodKey> in
            guard let later = self.orders[machine.token],
                world.auditor.refusals.refusedMillis.values.contains(where: { $0 > order.millis && $0 < later.millis })
            else { return [] }
            return running(on: machine).isDisjoint(with: later.pods) ? [] : running(on: machine).subtracting(later.pods)
        }
        return world.cloud.living.contains { machine in
            !running(on: machine).isDisjoint(with: order.pods)
                && self.buyers(of: machine, world).contains { fillers.contains($0.key) }
        }
    }

    /// Whether a machine of the order's gang has gone to pods that Berth could not keep off.
    private func hasLostMachine(_ order: Order, _ world: ChaosWorld) -> Bool {
        let gangs: Set<PodGroupKey> = Set(order.pods.compactMap { world.store.pods[$0]?.state.group })
        return world.cloud.living.contains { machine in
            let members: [PodState] = self.buyers(of: machine, world).filter { $0.group.map(gangs.contains) ?? false }
            guard let priority = members.map(\.priority).max(),
                let node = world.store.nodes[NodeName(machine.id.rawValue)]
            else { return false }
            let isGated: Bool = world.workloads.contains { $0.group == members[0].group && $0.mechanism == .gate }
            let passing: [PodState] = world.store.workPods(on: node.name).filter { pod in
                guard pod.state.priority <= priority else { return true }
                guard !pod.isPlacedByBerth, !pod.observed.asksExtender || !pod.state.usesDevices else { return false }
                return !isGated || self.racingPods.contains(pod.state.key)
            }.map(\.state)
            return !passing.isEmpty && members.contains { !node.takes($0, beside: passing) }
        }
    }

    /// Whether the order's gang still waits, and counted on an earlier machine that went to its own buyers before it had
    /// the labels that the gang selects. Berth does not keep a node idle for a label, which may never come.
    private func hasMissedLabel(_ order: Order, _ world: ChaosWorld) -> Bool {
        guard let member = order.pods.first.flatMap({ world.store.pods[$0]?.state }), member.group != nil,
            member.node == nil
        else { return false }
        func isSelected(_ labels: [String: String]?) -> Bool {
            member.constraints.nodeSelector.allSatisfy { labels?[$0.key] == $0.value }
        }
        return world.cloud.living.contains { machine in
            let node: NodeName = NodeName(machine.id.rawValue)
            return machine.bornMillis <= order.millis && isSelected(world.store.nodes[node]?.labels)
                && !isSelected(self.firstLabels[node])
                && self.buyers(of: machine, world).contains {
                    $0.node == node && $0.priority < member.priority && self.startMillis[$0.key] ?? .min > order.millis
                }
        }
    }

    private func buyers(of machine: SimulatedCloud.Instance, _ world: ChaosWorld) -> [PodState] {
        self.orders[machine.token]?.pods.compactMap { world.store.pods[$0]?.state } ?? []
    }

    /// Whether pods have got other machines in place of the order's: those of a lower priority, those for moving
    /// their siblings, or those that an abandoned launch brought at about that time. Each pod explains one unused
    /// machine. A gang's member explains all that were bought for the gang.
    ///
    /// - Parameter token: That of the machine that ends.
    private func hasOtherMachines(_ order: Order, token: String, _ world: ChaosWorld) -> Bool {
        let pods: [PodState] = world.cloud.living.filter { $0.token != token }.flatMap { machine in
            let running: [PodState] = world.store.workPods(on: NodeName(machine.id.rawValue)).map(\.state)
            if world.store.claims[machine.token]?.phase == .closing,
                abs(machine.bornMillis - order.millis) <= Self.lagMillis
            {
                return running
            }
            if let replaced = world.store.claims[machine.token]?.replaces {
                let owners: [ControllerKey] = world.store.workPods(on: replaced).map(\.state.controller)
                return running.filter { owners.contains($0.controller) && order.pods.contains($0.key) }
            }
            let priority: Int32 = self.buyers(of: machine, world).map(\.priority).max() ?? .max
            return running.filter { $0.priority > priority && order.pods.contains($0.key) }
        }
        let earlierCount: Int = world.cloud.instances.values.count {
            $0.token == token && $0.isGone && !self.usedNodes.contains(NodeName($0.id.rawValue))
        }
        return pods.contains { $0.group != nil && order.pods.contains($0.key) } || pods.count > earlierCount
    }

    /// Call it when the machine ends.
    func finding(about machine: SimulatedCloud.Instance, _ world: ChaosWorld) -> String? {
        guard let order = self.orders[machine.token], !self.usedNodes.contains(NodeName(machine.id.rawValue)),
            !order.isReplacementOrSpare, !self.shortTokens.contains(machine.token)
        else { return nil }
        // An earlier call has brought the machine after the cloud refused the launch.
        if machine.bornMillis > world.auditor.refusals.refusedMillis[machine.token] ?? .max { return nil }
        let keepsNodes: Bool = world.cloud.pools.contains { $0.name == machine.pool && $0.minNodes + $0.warmNodes > 0 }
        let hadFault: Bool =
            self.lastFaultMillis >= order.millis - Self.faultMillis || world.nodesFallShort || world.hasDaemonSets
        let hasWorkEnded: Bool = self.lastPodEndMillis >= order.millis - Self.lagMillis
        // The machines of later work may have had room left, or that work may have used up the team's guarantee.
        let hasLaterWork: Bool = world.store.pods.values.contains {
            $0.state.usesDevices && !order.knownPods.contains($0.key)
        }
        let hasOutlivedNotice: Bool = order.pods.compactMap { world.store.pods[$0]?.state.node }
            .contains(where: world.auditor.noticedNodes.union(order.noticedNodes).contains)
        guard !(keepsNodes && order.pods.isEmpty), !hadFault, !hasOutlivedNotice, !hasWorkEnded,
            !hasLaterWork, !Self.hasFilledGap(order, world), !Self.hasReplacedLostPlacement(order, world),
            !self.hasRecoveryOrDenial(order, world), !self.hasMissedLabel(order, world),
            !self.hasMissedShare(order, world), !self.hasStayedInRack(order, world),
            !self.hasSwappedWithGapFiller(order, world),
            !self.hasLostMachine(order, world), !self.hasOtherMachines(order, token: machine.token, world)
        else { return nil }
        let fate: String = order.pods.allSatisfy { self.startMillis[$0] != nil } ? "had other nodes" : "did not start"
        return "no pod has used \(machine.id) of \(machine.token): \(order.pods) \(fate), at \(world.now)"
    }
}
