import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// The cluster as it will be when the bought nodes have joined and the interrupted nodes are gone.
struct FutureCluster {
    let trial: Trial
    /// The trial's cluster.
    let snapshot: ClusterSnapshot
    /// The launch token of each bought node that has not joined or is still starting. A node that does not exist yet
    /// has a made-up name.
    private(set) var tokens: [NodeName: String] = [:]
    /// Nodes that have joined and are still starting.
    let starting: [NodeName: StartingNode]

    /// - Parameters:
    ///   - opensEmptying: Whether nodes that are being emptied may be used.
    ///   - gang: A gang that is assumed to move as a whole.
    init(
        _ view: ClusterView, _ plan: Plan, _ snapshot: ClusterSnapshot, opensEmptying: Bool = false,
        moving gang: PodGroupKey? = nil, leaving: LeavingWork = LeavingWork()
    ) {
        var nodes = Dictionary(snapshot.nodes.map { ($0.name, $0) }) { $1 }
        let taken = Set(view.interrupted.notices.keys)
        let staying = view.podsThatOutlastLaunches
        for name in taken { nodes[name] = nil }
        // These nodes are usable: if a pod needs one, its scale-down is cancelled and the taint is removed.
        let open: Set<NodeName> = view.nodesAwaitingRemoval.union(view.scaleDowns.steps.keys).union(
            opensEmptying ? view.disruptions.nodes(with: .emptying) : [])
        for name in open { nodes[name]?.taints.removeAll { $0.key == Taint.scaleDown.key } }
        // Pods that consolidation evicted will be gone in the future cluster, so their capacity is free for their
        // replacements.
        let moved = view.movedPods
        self.starting = view.startingNodes(snapshot).filter { !taken.contains($0.key) }
        for (name, node) in self.starting {
            nodes[name] = node.state
            if let token = node.token { self.tokens[name] = token }
        }
        let early: [String: [NodeName]] = EarlyNodes(of: view.launches, view.poolView).byLaunch(among: nodes, view)
        for launch in view.launches.all {
            let present: [NodeName] = early[launch.claim.token] ?? []
            for name in present { self.tokens[name] = launch.claim.token }
            for name in view.missingNodes(of: launch).sorted().dropLast(present.count) {
                guard
                    let node = view.templates.pool(named: launch.claim.pool)?.expectedNode(
                        launch.claim.offering, as: name, launch: launch.claim.token, labels: launch.claim.labels)
                else { continue }
                nodes[name] = node
                self.tokens[name] = launch.claim.token
            }
            Self.shareDomains(launch.claim, early: present, &nodes, view)
        }
        let moving = view.interrupted.movingGangs.union([gang].compactMap(\.self))
        // The nodes of a replacement are kept for the pods that it was bought for.
        let kept = Set(view.launches.all.filter(view.awaitsMove).map(\.claim.token))
        for (name, token) in self.tokens where kept.contains(token) { nodes[name]?.allocatable[.pods] = 0 }
        var trial: Trial = view.trial(
            after: plan, of: snapshot, slowNodes: Set(staying.compactMap { view.pods[$0]?.state.node }))
        var pods = Self.later(trial.snapshot.pods, plan, snapshot, staying: staying, moving: moving, view).filter {
            !moved.contains($0.key) && !($0.node == nil && view.pods[$0.key].map(view.isLeftToAutoscaler) ?? false)
                && !($0.node == nil && view.placeholders.covers($0, view))
        }
        let (anchors, drained): (Set<PodKey>, Set<PodKey>) = (leaving.anchors, leaving.drained)
        let offSpot: Set<PodKey> = drained.isEmpty ? anchors : anchors.union(view.podsLeavingSpot(among: snapshot.pods))
        let moves: Set<PodKey> = anchors.union(drained)
        Self.closeKeptPlaces(among: &pods, to: moves)
        for index in pods.indices where moves.contains(pods[index].key) {
            guard pods[index].node != nil else {
                // Its gang moves as a whole.
                if drained.contains(pods[index].key) { pods[index] = pods[index].avoiding(leaving.passing) }
                continue
            }
            let present: PodState
            var successor: PodState
            (present, successor) = pods[index].moving
            if offSpot.contains(successor.key) { successor.constraints.avoidsSpot = true }
            pods[index] = drained.contains(successor.key) ? successor.avoiding(leaving.passing) : successor
            pods.append(present)
        }
        trial.replace(nodes: Array(nodes.values), pods: Self.holding(nodes, for: pods, view))
        (self.trial, self.snapshot) = (trial, trial.snapshot)
    }

    /// Keeps the pods that have yet to move off the places of earlier moves. Any pod of a controller may take its stand-ins'
    /// places, so those that no waiting pod needs get a controller of their own.
    private static func closeKeptPlaces(among pods: inout [PodState], to moves: Set<PodKey>) {
        guard !moves.isEmpty else { return }
        var waitingCounts: [ControllerKey: Int] = [:]
        for pod in pods where moves.contains(pod.key) { waitingCounts[pod.controller] = 0 }
        for pod in pods where pod.schedulingPhase == .pending && pod.standIn == nil {
            waitingCounts[pod.controller]? += 1
        }
        for (index, pod) in pods.enumerated() {
            guard let standIn = pod.standIn, standIn.cause == .moved, case .controller(let key) = standIn.workload,
                let count = waitingCounts[key]
            else { continue }
            waitingCounts[key] = count - 1
            guard count <= 0 else { continue }
            let own: ControllerKey = ControllerKey(namespace: key.namespace, name: "\(key.name)(moved)")
            pods[index].standIn = StandIn(for: .controller(own), because: .moved)
        }
    }

    /// The pods with the `LaunchHolds` on all future nodes, in place of those on the present ones.
    private static func holding(
        _ nodes: [NodeName: NodeState], for present: [PodState], _ view: ClusterView
    ) -> [PodState] {
        guard !view.launches.table.holdingTokens.isEmpty else { return present }
        var pods: [PodState] = present.filter { $0.standIn?.cause != .newNodes }
        let held: LaunchHolds = LaunchHolds(view, futureNodes: nodes, pods: pods)
        for index in pods.indices where pods[index].node == nil {
            if case let node = held.nodes[pods[index].key], pods[index].boughtNode != node {
                pods[index].boughtNode = node
            }
        }
        return pods + held.standIns
    }

    /// If the pool launches machines into one topology domain, gives the launch's expected nodes the domain of a node
    /// that has already joined.
    ///
    /// - Parameter early: The nodes that have registered before the provider has named the machines.
    private static func shareDomains(
        _ claim: LaunchClaim, early: [NodeName], _ nodes: inout [NodeName: NodeState], _ view: ClusterView
    ) {
        guard let pool = view.templates.pool(named: claim.pool),
            pool.launchLevel != nil || pool.launchSharesNVLink
        else { return }
        let named: [NodeState] = claim.machines.compactMap { view.cluster.node(of: $0.id) }
        let joined: [NodeState] = (named + early.compactMap { view.nodes[$0] }).sorted { $0.name < $1.name }
        guard !joined.isEmpty else { return }
        let names =
            joined.map(\.name)
            + (0..<max(claim.count, claim.machines.count)).map { NodeName("(launch \(claim.token) \($0))") }
        for name in names {
            guard var node = nodes[name] else { continue }
            // An early node may still lack its labels.
            let expected: NodeState? =
                early.contains(name) ? pool.expectedNode(claim.offering, as: name, launch: claim.token) : nil
            for level in node.topologyPath.indices where level <= pool.launchLevel ?? -1 {
                let known: String? =
                    joined.lazy.compactMap { $0.domainName(atLevel: level) }.first
                    ?? expected?.domainName(atLevel: level)
                if let known, view.nodes[name]?.domainName(atLevel: level) == nil { node.topologyPath[level] = known }
            }
            if pool.launchSharesNVLink, view.nodes[name]?.nvlinkDomain == nil,
                let domain = joined.lazy.compactMap(\.nvlinkDomain).first ?? node.nvlinkDomain
            {
                node.expect(nvlinkDomain: domain)
            }
            nodes[name] = node
        }
    }

    /// The pods as they will be once the bought nodes have joined.
    /// - Pods on interrupted nodes are pending again.
    /// - Terminating pods are gone, unless they are overdue or take longer to terminate than a new machine takes to
    ///   boot.
    /// - If a gang moves off an interrupted node, all its members are pending again, even newly placed ones.
    /// - Displaced pods are left out if no controller recreates them, and so are pods that stay during a repair.
    private static func later(
        _ pods: [PodState], _ plan: Plan, _ snapshot: ClusterSnapshot, staying: Set<PodKey>, moving: Set<PodGroupKey>,
        _ view: ClusterView
    ) -> [PodState] {
        let taken: Set<NodeName> = Set(view.interrupted.notices.keys)
        let hierarchy = GroupHierarchy(snapshot.groups)
        let lost = Set(snapshot.pods.filter { $0.node.map(taken.contains) ?? false }.map(\.key))
        let victims = Set(plan.preemptions.flatMap(\.victims))
        let leavingSpot =
            lost.isEmpty
            ? []
            : view.podsLeavingSpot(
                among: snapshot.pods.filter {
                    lost.contains($0.key) || hierarchy.gang(of: $0).map(moving.contains) == true
                })
        return pods.compactMap { planned in
            var state: PodState = planned
            if state.node.map(taken.contains) == true {
                // A request that loses its nodes makes new stand-ins, unless its pods have begun to come.
                if state.isTerminating || state.isDaemonOrStaticPod || state.standIn?.cause == .admitted { return nil }
                state.schedulingPhase = .pending
                state.dropDevices()
            }
            if state.node != nil, state.isTerminating, !state.isTerminationOverdue, !staying.contains(state.key) {
                return nil
            }
            if victims.contains(state.key) { return nil }
            let isMoving =
                state.node != nil && !state.isDaemonOrStaticPod
                && (hierarchy.gang(of: state).map(moving.contains) ?? false)
            guard isMoving || lost.contains(state.key) else { return state }
            guard !state.stopCost.ownCause.hasNoSuccessor, !view.outlastsNotice(view.pods[state.key]?.state ?? state)
            else { return nil }
            if !isMoving, let pod = view.pods[state.key], !view.interrupted.mustLeave(pod, view) { return nil }
            var pod = state
            pod.startAgain()
            if pod.usesDevices, pod.group == nil { pod.replica?.loss = .oneOfSeveral }
            if leavingSpot.contains(pod.key) { pod.constraints.avoidsSpot = true }
            return pod
        }
    }

}

extension NodeState {
    /// The node's topology domain at this level. Nil if the node has no label for the level, or was read before the
    /// level was known.
    fileprivate func domainName(atLevel level: Int) -> String? {
        self.topologyPath.indices.contains(level) ? self.topologyPath[level] : nil
    }
}

extension PodState {
    /// A pod that keeps the present capacity until the move, and the successor, which yields to all pods that really wait.
    fileprivate var moving: (present: PodState, successor: PodState) {
        var (present, successor) = (PodDemand(self).podAlone, self)
        present.key = PodKey(namespace: self.key.namespace, name: "\(self.key.name)(present)")
        (present.schedulingPhase, present.knownDevices, present.claimedDevices) = (
            self.schedulingPhase, self.knownDevices, self.claimedDevices
        )
        // Only one of the two counts towards the owner's share.
        present.cardThousandths = 0
        successor.startAgain()
        successor.priority = .min
        return (present, successor)
    }

}
