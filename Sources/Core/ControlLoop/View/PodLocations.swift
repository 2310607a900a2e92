import SchedulingModel

/// Where pods are or will be, from what the watch has shown and what was decided. Both the loop and its view answer
/// these questions.
protocol PodLocations {
    var configuration: ControlLoopConfiguration { get }
    var cluster: ObservedState { get }
    var decisions: PodDecisions { get }
    var deadNodes: DeadNodes { get }
    var disruptions: Disruptions { get }
    var pinned: PinnedPods { get }
    /// See `RefusalMemory.pausedControllers`.
    var pausedControllers: Set<ControllerKey> { get }
    var now: Instant { get }

    func closedNodes() -> Set<NodeName>
}

extension PodLocations {
    var nodes: [NodeName: NodeState] { self.cluster.nodes }
    var pods: PodTable { self.cluster.pods }
    var groups: [PodGroupKey: PodGroup] { self.cluster.groups }
    var gangs: GangDirectory { self.cluster.gangs }
    var topology: Topology { self.cluster.topology }
    var budgets: [DisruptionBudget] { self.cluster.budgets }
    var hasSynced: Bool { self.cluster.hasSynced }

    /// Whether the pod is terminating or being evicted. It still holds its capacity but no longer counts as a member of
    /// its gang.
    func isLeaving(_ pod: ObservedPod) -> Bool {
        switch self.decisions[pod.state.key]?.kind {
        case .evict, .gone: true
        case .place, nil: pod.state.isTerminating
        }
    }

    /// The node on which the pod is or will be.
    func place(of pod: ObservedPod) -> NodeName? {
        pod.state.node ?? pod.pinnedNode ?? self.decisions.assignment(of: pod.state.key)?.node
    }

    /// The pods that are or will be on the node, in no particular order.
    func pods(on name: NodeName) -> [ObservedPod] {
        let placed = self.decisions.placedPods(on: name)
        return self.cluster.pods(on: name)
            + placed.compactMap { self.pods[$0] }.filter { $0.state.node == nil && $0.pinnedNode == nil }
    }

    /// Pods that a decision or the extender has given a node, and that are not bound yet.
    func unboundPods(booked bookings: ConfirmedBookings) -> Set<PodKey> {
        Set(self.pinned.holds.keys).union(self.decisions.byPod.keys.filter { self.decisions.assignment(of: $0) != nil })
            .union(bookings.byPod.keys.filter { self.pods[$0] != nil })
    }

    /// Whether the node is one of `nodesInUse()`.
    func isInUse(_ name: NodeName) -> Bool {
        let isDead = self.deadNodes.isDead(name, self.configuration, self.now)
        return self.pods(on: name).contains { !$0.state.isDaemonOrStaticPod && !(isDead && self.isLeaving($0)) }
    }

    /// The machines of a provider's list whose nodes are in use.
    func machinesInUse(among result: PoolResult) -> Set<MachineID> {
        guard case .machines(let machines) = result else { return [] }
        return Set(machines.map(\.id).filter { self.cluster.nodeByMachine[$0].map(self.isInUse) ?? false })
    }

    /// Nodes that have pods or placements in progress. DaemonSet and static pods do not count, nor do terminating or
    /// evicted pods on a node that has been not ready for `unreadyMillis`.
    func nodesInUse() -> Set<NodeName> {
        let users = self.pods.values.lazy.filter { !$0.state.isDaemonOrStaticPod }
        let dead = Set(self.deadNodes.since.keys.filter { self.deadNodes.isDead($0, self.configuration, self.now) })
        guard !dead.isEmpty else { return Set(users.compactMap(self.place)) }
        return Set(
            users.compactMap { pod in
                self.place(of: pod).flatMap { dead.contains($0) && self.isLeaving(pod) ? nil : $0 }
            })
    }

    /// Whether the pod has been terminating for so long that the planner no longer expects its capacity to become free
    /// soon.
    func isTerminationOverdue(_ key: PodKey, _ now: Instant) -> Bool {
        self.cluster.terminations.since[key].map { now - $0 >= self.configuration.leavingMillis } ?? false
    }

    func gang(of key: PodKey) -> PodGroupKey? { self.pods[key].flatMap { self.gangs.gang(of: $0.state) } }

    /// The pods that exist.
    func states(of keys: some Sequence<PodKey>) -> [PodState] { keys.compactMap { self.pods[$0]?.state } }

    /// The pods that exist and are not leaving.
    func stayingPods(_ keys: some Sequence<PodKey>) -> [PodState] {
        keys.compactMap { self.pods[$0] }.filter { !self.isLeaving($0) }.map(\.state)
    }
}
