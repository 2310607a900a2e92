import CapacityPlanner
package import SchedulingModel

/// The cluster as it will be when the bought nodes have joined and the interrupted nodes are gone.
struct FutureCluster {
    private(set) var snapshot: ClusterSnapshot
    /// The launch token of each bought node that has not joined or is still starting. A node that does not exist yet
    /// has a placeholder name.
    private(set) var tokens: [NodeName: String] = [:]
    /// Nodes that have joined and are still starting.
    let starting: [NodeName: StartingNode]

    /// - Parameters:
    ///   - opensEmptying: Whether nodes that are being emptied may be used.
    ///   - gang: A gang that is assumed to move as a whole.
    ///   - anchors: See `AnchorMoves`.
    init(
        _ view: ClusterView, _ plan: Plan, _ snapshot: ClusterSnapshot, opensEmptying: Bool = false,
        moving gang: PodGroupKey? = nil, movingOffSpot anchors: Set<PodKey> = []
    ) {
        var nodes = Dictionary(snapshot.nodes.map { ($0.name, $0) }) { $1 }
        let taken = Set(view.interrupted.notices.keys)
        let staying = view.podsThatOutlastLaunches
        for name in taken { nodes[name] = nil }
        for (name, step) in view.scaleDowns.steps {
            let isOpen =
                switch step {
                // The node is usable: if a pod needs it, the scale-down is cancelled and the taint is removed.
                case .draining, .cancelled: true
                case .emptying: opensEmptying
                case .replaced: false
                }
            if isOpen { nodes[name]?.taints.removeAll { $0.key == Taint.scaleDown.key } }
        }
        for name in view.nodesAwaitingRemoval { nodes[name]?.taints.removeAll { $0.key == Taint.scaleDown.key } }
        // Pods that consolidation evicted will be gone in the future cluster, so their capacity is free for their
        // replacements.
        let moved = view.movedPods
        self.starting = view.startingNodes(snapshot).filter { !taken.contains($0.key) }
        for (name, node) in self.starting {
            nodes[name] = node.state
            if let token = node.token { self.tokens[name] = token }
        }
        for launch in view.launches.all {
            for name in Self.missingNames(launch, view) {
                guard
                    let node = view.templates.pool(named: launch.claim.pool)?.expectedNode(
                        launch.claim.offering, as: name, launch: launch.claim.token, labels: launch.claim.labels)
                else { continue }
                nodes[name] = node
                self.tokens[name] = launch.claim.token
            }
            Self.shareDomains(launch.claim, &nodes, view)
        }
        let moving = view.interrupted.movingGangs.union([gang].compactMap(\.self))
        // The nodes of a replacement are kept for the pods that it was bought for.
        let kept = Set(view.launches.all.filter(view.awaitsMove).map(\.claim.token))
        for (name, token) in self.tokens where kept.contains(token) { nodes[name]?.allocatable[.pods] = 0 }
        var pods = Self.later(plan, snapshot, taken: taken, staying: staying, moving: moving, view).filter {
            !moved.contains($0.key) && !($0.node == nil && view.pods[$0.key].map(view.isLeftToAutoscaler) ?? false)
        }
        for index in pods.indices where anchors.contains(pods[index].key) && pods[index].node != nil {
            let (present, successor) = pods[index].movingOffSpot
            pods[index] = successor.avoiding(plan.queueReservations.filter { $0.standIn == nil }.flatMap(\.nodes))
            pods.append(present)
        }
        self.snapshot = ClusterSnapshot(
            nodes: Array(nodes.values), pods: pods, groups: snapshot.groups, topology: snapshot.topology)
    }

    /// The snapshot in which each pod first tries the node that was bought for it; nil if no such pod is pending.
    func followingPurchases(_ view: ClusterView) -> ClusterSnapshot? {
        var (pods, isChanged) = (self.snapshot.pods, false)
        for (token, nodes) in Dictionary(grouping: self.tokens.keys, by: { self.tokens[$0] ?? "" }).sorted(by: {
            $0.key < $1.key
        }) {
            let lots = (view.launches[token]?.plannedPods ?? []).map { keys in
                keys.compactMap(self.snapshot.podIndex).filter { self.snapshot.pods[$0].node == nil }
            }
            for (node, lot) in zip(nodes.sorted(), lots.filter { !$0.isEmpty }) {
                for pod in lot { pods[pod].nominatedNode = node }
                isChanged = true
            }
        }
        guard isChanged else { return nil }
        // A gang chooses its nodes freely. If it went first, it could take the only one that is not spot.
        if pods.contains(where: {
            $0.node == nil && $0.group == nil && $0.nominatedNode != nil && $0.constraints.avoidsSpot
        }) {
            for pod in pods.indices where pods[pod].group != nil { pods[pod] = self.snapshot.pods[pod] }
        }
        return ClusterSnapshot(
            nodes: self.snapshot.nodes, pods: pods, groups: self.snapshot.groups, topology: self.snapshot.topology)
    }

    /// The cluster in which the single pods that must avoid spot go first, to the coming nodes that the plan gives them. A
    /// gang would otherwise count on such a node, and a second one would be bought on demand.
    func keepingSteadyNodes(of plan: Plan) -> FutureCluster {
        var changes: SnapshotChanges = SnapshotChanges()
        for place in plan.assignments where self.tokens[place.node] != nil {
            guard var pod = self.snapshot.podIndex(of: place.pod).map({ self.snapshot.pods[$0] }), pod.group == nil,
                pod.constraints.avoidsSpot
            else { continue }
            pod.nominatedNode = place.node
            changes.pods.append(pod)
        }
        var future: FutureCluster = self
        if !changes.isEmpty { future.snapshot.apply(changes) }
        return future
    }

    /// A placeholder node name for each machine that has no node yet.
    private static func missingNames(_ launch: Launch, _ view: ClusterView) -> [NodeName] {
        let missing =
            switch launch.claim.phase {
            case .launching: Array(0..<launch.claim.count)
            case .launched:
                launch.claim.machines(.expected).enumerated().filter {
                    view.cluster.node(of: $0.element) == nil && !view.interrupted.isDoomed($0.element, view)
                }.map(\.offset)
            case .closing: [Int]()
            }
        return missing.map { NodeName("(launch \(launch.claim.token) \($0))") }
    }

    /// If the pool launches machines into one topology domain, gives the launch's expected nodes the domain of a node
    /// that has already joined.
    private static func shareDomains(
        _ claim: LaunchClaim, _ nodes: inout [NodeName: NodeState], _ view: ClusterView
    ) {
        guard let pool = view.templates.pool(named: claim.pool),
            pool.launchLevel != nil || pool.launchSharesNVLink
        else { return }
        let joined = claim.machines.compactMap { view.cluster.node(of: $0.id) }.sorted { $0.name < $1.name }
        guard !joined.isEmpty else { return }
        let names = joined.map(\.name) + claim.machines.indices.map { NodeName("(launch \(claim.token) \($0))") }
        for name in names {
            guard var node = nodes[name] else { continue }
            for level in node.topologyPath.indices where level <= pool.launchLevel ?? -1 {
                let known = joined.lazy.compactMap { $0.domainName(atLevel: level) }.first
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

    /// The pods as they will be once the bought nodes have joined. In addition to the changes that `pods` makes:
    /// - Terminating pods are gone, unless they are overdue or take longer to terminate than a new machine takes to
    ///   boot.
    /// - If a gang moves off an interrupted node, all its members are pending again, even newly placed ones.
    /// - Displaced pods are left out if no controller recreates them, and so are pods that stay during a repair.
    /// - Pods that wait because of a reservation cannot use its nodes. Otherwise they would seem to need no new node.
    private static func later(
        _ plan: Plan, _ snapshot: ClusterSnapshot, taken: Set<NodeName>, staying: Set<PodKey>, moving: Set<PodGroupKey>,
        _ view: ClusterView
    ) -> [PodState] {
        let hierarchy = GroupHierarchy(snapshot.groups)
        let lost = Set(snapshot.pods.filter { $0.node.map(taken.contains) ?? false }.map(\.key))
        let victims = Set(plan.preemptions.flatMap(\.victims))
        let aboveGuarantee = Set(plan.pending.filter { $0.reason == .aboveGuarantee }.map(\.pod))
        let occupied = Set(staying.compactMap { view.pods[$0]?.state.node })
        let blocked = Set(plan.pending.filter { $0.reason == .nodesReserved }.map(\.pod))
        let reserved = plan.queueReservations.filter { $0.standIn == nil }.flatMap(\.nodes)
        let leavingSpot =
            lost.isEmpty
            ? []
            : view.podsLeavingSpot(
                among: snapshot.pods.filter {
                    lost.contains($0.key) || hierarchy.gang(of: $0).map(moving.contains) == true
                })
        return Self.pods(plan, snapshot, taken: taken, occupied: occupied).compactMap { state in
            if blocked.contains(state.key), state.node == nil { return state.avoiding(reserved) }
            if state.node != nil, state.isTerminating, !state.isTerminationOverdue, !staying.contains(state.key) {
                return nil
            }
            if victims.contains(state.key) || aboveGuarantee.contains(state.key) { return nil }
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

    /// The pods after the plan: assigned pods are on their nodes, and preempting pods on the nodes reserved for them.
    /// Pods on interrupted nodes are pending again.
    ///
    /// - Parameter occupied: Nodes whose reservations are ignored, because the capacity there may not become free in
    ///   time.
    static func pods(
        _ plan: Plan, _ snapshot: ClusterSnapshot, taken: Set<NodeName>, occupied: Set<NodeName> = []
    ) -> [PodState] {
        let places = Dictionary(plan.assignments.map { ($0.pod, $0) }) { $1 }
        let reservations = plan.clearedPlaces.filter { !occupied.contains($0.node) }
        let nodeByPod = Dictionary(reservations.map { ($0.pod, $0.node) }) { $1 }
        return snapshot.pods.compactMap { state in
            var pod = state
            if let node = nodeByPod[pod.key] { pod.schedulingPhase = .bound(node) }
            if let place = places[pod.key] {
                pod.schedulingPhase = .bound(place.node)
                pod.holdDevices(of: place)
                if let rank = place.rank { pod.rank = rank }
            }
            guard let node = pod.node, taken.contains(node) else { return pod }
            if pod.isTerminating || pod.isDaemonOrStaticPod { return nil }
            pod.schedulingPhase = .pending
            pod.dropDevices()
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
    package func avoiding(_ nodes: [NodeName]) -> PodState {
        guard !nodes.isEmpty else { return self }
        var pod = self
        let others = LabelRequirement(key: "", .isNotIn(.init(nodes.map(\.rawValue))))
        let terms = self.constraints.requiredNodeAffinity?.terms.map {
            NodeSelectorTerm(labels: $0.labels, fields: $0.fields + [others])
        }
        pod.constraints.requiredNodeAffinity = NodeSelector(terms ?? [NodeSelectorTerm(fields: [others])])
        return pod
    }

    /// A pod that keeps the present capacity until the move, and the successor, which yields to all pods that really wait.
    fileprivate var movingOffSpot: (present: PodState, successor: PodState) {
        var (present, successor) = (PodDemand(self).podAlone, self)
        present.key = PodKey(namespace: self.key.namespace, name: "\(self.key.name)(present)")
        (present.schedulingPhase, present.knownDevices, present.claimedDevices) = (
            self.schedulingPhase, self.knownDevices, self.claimedDevices
        )
        successor.startAgain()
        (successor.constraints.avoidsSpot, successor.priority) = (true, .min)
        return (present, successor)
    }

}
