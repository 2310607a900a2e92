import SchedulingCycle
import SchedulingModel

/// What the loop's parts may read: the cluster, the pools, and what has been decided so far.
///
/// It is a class so that closures do not copy its fields. Later commands do not change a view. Keep it only for one call: while it lives, each change of the
/// loop copies the changed collection.
final class ClusterView: PodLocations, Sendable {
    let configuration: ControlLoopConfiguration
    let now: Instant
    let cluster: ObservedState
    let decisions: PodDecisions
    let scaleDowns: ScaleDowns
    let history: WorkHistory
    let deadNodes: DeadNodes
    let disruptions: Disruptions
    let pinned: PinnedPods
    /// See `PartialGangs.reported`.
    let brokenGangs: [PodGroupKey: Instant]
    let pausedControllers: Set<ControllerKey>
    let templates: PoolTemplates
    let launches: NodeLaunches
    let interrupted: InterruptedNodes
    let placeholders: Placeholders
    /// In a survey, the cluster for which its plan was made.
    let compiled: Indirect<CompiledCluster>

    init(of loop: borrowing ControlLoop, at now: Instant) {
        self.now = now
        self.history = loop.history
        self.configuration = loop.configuration
        self.cluster = loop.cluster
        self.decisions = loop.decisions
        self.scaleDowns = loop.scaleDowns
        self.deadNodes = loop.deadNodes
        self.disruptions = loop.disruptions
        self.pinned = loop.pinned
        self.brokenGangs = loop.partialGangs.reported
        self.pausedControllers = loop.pausedControllers
        self.templates = loop.templates
        self.launches = loop.launches
        self.interrupted = loop.interrupted
        self.placeholders = loop.placeholders
        self.compiled = loop.compiled
    }

    var poolView: PoolView { PoolView(cluster: self.cluster, templates: self.templates, now: self.now) }

    /// See `ControlLoop.isBlind`.
    var isBlind: Bool { self.cluster.isBlind }

    /// See `ControlLoop.isPaused`.
    var isPaused: Bool { self.cluster.isPaused }

    /// The time in seconds since 1970.
    var wallSeconds: Int64 { self.configuration.wallTime(at: self.now).seconds }

    /// The cluster once the real plan is carried out, to ask what would start if it changed.
    func trial(after plan: Plan, of snapshot: ClusterSnapshot, slowNodes: Set<NodeName> = []) -> Trial {
        var configuration: PlannerConfiguration = self.configuration.planner
        (configuration.foreignPods, configuration.buyableDevices) = (self.foreignPods, self.cluster.buyableDevices)
        // No guarantee holds back the successor of a pod that kube-scheduler has placed.
        if !configuration.queue.guarantees.isEmpty {
            configuration.foreignPods.formUnion(
                self.pods.values.filter { $0.state.node != nil && !$0.wasPlacedByUs && !$0.mayReserve }.map(\.state.key)
            )
        }
        return Trial(
            after: plan, of: snapshot, configuration, atSeconds: self.wallSeconds, slowNodes: slowNodes,
            base: self.compiled.wrappedValue)
    }

    /// Nodes that must get no new pods because they are interrupted or being scaled down. The watch may not show their
    /// taints yet.
    func closedNodes() -> Set<NodeName> {
        var names = Set(self.interrupted.notices.keys)
        names.formUnion(self.scaleDowns.closedNodes)
        names.formUnion(self.disruptions.numberByNode.keys)
        for launch in self.launches.busy {
            names.formUnion(launch.claim.machines(.leaving).compactMap { self.cluster.nodeByMachine[$0] })
        }
        return names
    }

    /// The gang's members that are bound to a node, and are neither terminating nor being evicted.
    func holders(of gang: PodGroupKey) -> [ObservedPod] {
        let groups = Set(self.gangs.groups(of: gang).map(\.key) + [gang])
        return groups.flatMap(self.cluster.members).filter { pod in
            pod.state.node != nil && !pod.state.isDaemonOrStaticPod && !self.isLeaving(pod)
        }
        .sorted { $0.state.key < $1.state.key }
    }

    /// The members that are bound to an existing node and not terminating, including those that Berth is about to evict.
    func boundMembers(of gang: PodGroupKey) -> [PodState] {
        self.gangs.groups(of: gang).flatMap { self.cluster.members(of: $0.key) }.map(\.state)
            .filter { $0.node.flatMap { self.nodes[$0] } != nil && !$0.isTerminating }
    }

    // MARK: Bought nodes

    /// The claim that contains the node's machine; nil if Berth does not own the machine.
    func claim(of node: NodeState) -> LaunchClaim? {
        node.machine.flatMap(self.launches.token).flatMap { self.launches[$0]?.claim }
    }

    /// Nil if Berth does not own the node's machine.
    func phase(ofMachineOf node: NodeState) -> LaunchClaim.Machine.Phase? {
        self.claim(of: node)?.machines.first { $0.id == node.machine }?.phase
    }

    /// The nodes whose machines are in a launch claim. Other nodes in a cloud have machines too, but Berth does not
    /// scale them down.
    var boughtNodes: Set<NodeName> { self.launches.nodes(in: self.cluster) }

    /// A name for each machine of the launch that has no node yet.
    func missingNodes(of launch: Launch) -> [NodeName] {
        let missing: [Int] =
            switch launch.claim.phase {
            case .launching: Array(0..<launch.claim.count)
            case .launched:
                launch.claim.machines(.expected).enumerated().filter {
                    self.cluster.node(of: $0.element) == nil && !self.interrupted.isDoomed($0.element, self)
                }.map(\.offset)
            case .closing: []
            }
        return missing.map { NodeName("(launch \(launch.claim.token) \($0))") }
    }

    var emptyBoughtNodes: Set<NodeName> { self.boughtNodes.subtracting(self.nodesInUse()) }

    func offering(of claim: LaunchClaim) -> NodeOffering? { self.templates.offering(claim.offering, in: claim.pool) }

    func price(of claim: LaunchClaim) -> Int64 {
        self.templates.price(of: claim.offering, in: claim.pool) ?? claim.pricePerHourMicroUSD
    }

    var poolsByNode: [NodeName: String] {
        var pools: [NodeName: String] = [:]
        for launch in self.launches.all {
            for machine in launch.claim.machines {
                if let node = self.cluster.nodeByMachine[machine.id] { pools[node] = launch.claim.pool }
            }
        }
        return pools
    }

    /// Whether the launch still waits for the pods of the node that it replaces. It waits no longer than a machine may
    /// take to join, and not for pods that an annotation keeps.
    func awaitsMove(_ launch: Launch) -> Bool {
        guard let node = launch.claim.replaces, self.nodes[node] != nil, !self.isTaken(node),
            self.fate(of: node) != .replacing
        else {
            return false
        }
        return self.now < self.launches.joinDeadline(launch) && self.nodes[node]?.refusesDisruption == false
            && !self.podsRestarting(on: [node]).contains(where: \.state.refusesDisruption)
    }

    // MARK: Pools

    /// The pools with their current node counts, including nodes that Berth did not buy, and the minimums that apply
    /// now.
    var countedPools: [NodePool] {
        var pools = self.launches.countedPools(self.poolView)
        for (id, count) in self.launches.backoff.shortages.lackingCounts(atSeconds: self.now.seconds) {
            guard let pool = pools.firstIndex(where: { $0.name == id.pool }),
                let index = pools[pool].offerings.firstIndex(where: { $0.key == id.key })
            else { continue }
            pools[pool].offerings[index].supplyLimit = count - 1
        }
        return pools
    }

    /// The pools, with node counts that leave out nodes that are already being scaled down or reclaimed. Pool minimums
    /// are checked against these counts.
    var poolsWithoutLeaving: [NodePool] {
        let leaving = self.leavingCounts
        return self.countedPools.map { pool in
            var pool = pool
            pool.nodeCount -= leaving[pool.name, default: 0]
            return pool
        }
    }

    /// Machines per pool that are being scaled down or reclaimed.
    var leavingCounts: [String: Int] {
        let closed = self.closedNodes()
        let tokens: [String] = closed.compactMap { self.nodes[$0]?.machine.flatMap(self.launches.token) }
        var counts: [String: Int] = [:]
        for launch in self.launches.table.busyTokens.union(tokens).compactMap({ self.launches[$0] }) {
            counts[launch.claim.pool, default: 0] += launch.claim.machines.count { machine in
                machine.phase == .leaving || self.cluster.nodeByMachine[machine.id].map(closed.contains) ?? false
            }
        }
        return counts
    }
}
