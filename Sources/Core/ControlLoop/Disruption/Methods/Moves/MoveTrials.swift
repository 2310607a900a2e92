import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Tries whether the pods of a node fit elsewhere, once the present plan and the moves that were added have been
/// carried out.
struct MoveTrials {
    private let view: ClusterView
    private var trial: Trial
    private let snapshot: ClusterSnapshot
    private var limits: ConsolidationPlanner.Limits
    private var pools: [NodePool]
    private var candidates: MoveCandidates
    private var planner: ConsolidationPlanner

    /// - Parameter reserved: Nodes that get no further pods.
    init(_ plan: Plan, _ snapshot: ClusterSnapshot, closing reserved: Set<NodeName>, _ view: ClusterView) {
        self.view = view
        self.trial = Self.settled(plan, snapshot, closing: reserved, view)
        self.snapshot = self.trial.snapshot
        self.limits = Self.limits(self.snapshot, view)
        self.pools = view.poolsWithoutLeaving
        self.candidates = MoveCandidates(view)
        self.planner = ConsolidationPlanner()
        self.planner.stopPrices = view.configuration.interruptions.stopPrices
        self.planner.nodePrices = view.nodePrices
    }

    /// Adds the move of all pods off the node. No later move takes them away again.
    ///
    /// - Returns: The move; nil if the pods must stay.
    mutating func addMove(off name: NodeName) throws(RefusedPlan) -> Move? {
        guard let node = self.view.nodes[name], let claim = self.view.claim(of: node) else { return nil }
        guard let move = try self.move(off: self.view.owned(node, by: claim)) else { return nil }
        self.limits.nodeBudgets[claim.pool]? -= 1
        for index in self.pools.indices where self.pools[index].name == claim.pool { self.pools[index].nodeCount -= 1 }
        self.candidates.add([name])
        self.limits.protectedPods.formUnion(move.pods)
        self.trial.move(Set(move.places.map(\.pod)))
        self.trial.start(move.places)
        self.trial.remove([name])
        return move
    }

    private mutating func move(off node: ConsolidationPlanner.OwnedNode) throws(RefusedPlan) -> Move? {
        // The planner counts the pools' budgets itself.
        self.planner.mayMove = { [candidates = self.candidates] in
            candidates.obstacle(to: $0, for: .emptying, leaving: []) == nil
        }
        let planned: [ConsolidationPlanner.ScaleDown] = try self.planner.plan(
            self.trial, owned: [node], pools: self.pools, limits: self.limits, atSeconds: self.view.wallSeconds)
        if let places = planned.first?.moves { return Move(purpose: .emptying, places: places, nodes: [node.name]) }
        let pods: [PodKey] = self.podsForAutoscaler(on: node)
        return pods.isEmpty ? nil : Move(purpose: .emptying, places: [], nodes: [node.name], unplaced: pods)
    }

    /// The pods of a node with accelerators, if all of them may be evicted for another autoscaler to serve; otherwise
    /// none. Each must be able to run on a plain node, and together they must use at most half of this one.
    private func podsForAutoscaler(on owned: ConsolidationPlanner.OwnedNode) -> [PodKey] {
        guard !owned.mustStay, self.limits.nodeBudgets[owned.pool] ?? 1 > 0, let node = self.view.nodes[owned.name],
            let pool = self.pools.first(where: { $0.name == owned.pool }), pool.isBesideAutoscaler,
            pool.nodeCount > pool.minNodes, !node.devicePools.isEmpty || node.claimableDevices != nil
        else { return [] }
        let pods = self.trial.pods(on: [node.name]).filter { !$0.isDaemonOrStaticPod }
        let plain = NodeState(
            name: NodeName("(plain)"), labels: node.labels.filter { Self.plainLabels.contains($0.key) })
        // kube-scheduler would put the successors on an empty node, and Berth would then evict them again.
        // A pool with warm nodes may get such a node at any time, so its templates count too.
        let empty: [NodeState] =
            self.limits.closedNodes.filter { !self.view.isInUse($0) }.compactMap { self.view.nodes[$0] }
            + self.pools.filter { $0.warmNodes > 0 }.flatMap(\.offerings).map(\.template)
        let mayGo = pods.allSatisfy { pod in
            !self.limits.protectedPods.contains(pod.key) && !pod.isTerminating
                && self.view.pods[pod.key].map(self.view.isLeftToAutoscaler) ?? false
                && pod.constraints.selects(plain) && pod.constraints.volumes.allow(plain)
                && !empty.contains { $0.runs(pod) }
        }
        let total = pods.reduce(into: ResourceAmounts()) { $0.add($1.requests) }
        guard mayGo, total.entries.allSatisfy({ !$0.name.isExtended && $0.amount <= node.allocatable[$0.name] / 2 }),
            self.planner.gainHours(moving: pods, off: node.name, self.snapshot, atSeconds: self.view.wallSeconds) > 0
        else { return [] }
        return pods.map(\.key)
    }

    /// The labels that a node of any type in the same zone has.
    private static let plainLabels: Set<String> = [
        "kubernetes.io/os", "kubernetes.io/arch", "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
    ]

    private static func limits(_ snapshot: ClusterSnapshot, _ view: ClusterView) -> ConsolidationPlanner.Limits {
        var limits = view.scaleDownLimits(for: .underutilized)
        let hierarchy = GroupHierarchy(snapshot.groups)
        let protected = snapshot.pods.filter { pod in
            let isInterrupted = hierarchy.gang(of: pod).map { view.interrupted.answers[$0] != nil } ?? false
            // Trials do not know which kubelets refuse the pods of a controller.
            return isInterrupted || !view.canMove(pod.key) || view.pausedControllers.contains(pod.controller)
        }
        limits.protectedPods = Set(protected.map(\.key))
        // Do not move pods to empty nodes that Berth bought: these are kept warm for other pods, or will be scaled down.
        limits.closedNodes = view.emptyBoughtNodes
        // A move to a node that leaves soon would be followed by another move, and perhaps by a purchase.
        let soon = view.wallSeconds.addingSaturated(view.configuration.restMillis / 1000)
        let driftBudgets: [String: Int] = view.scaleDownLimits(for: .drifted).nodeBudgets
        for node in snapshot.nodes where (node.departure.seconds ?? Int64.max) < soon {
            // A drifted node stays while its pool's budget forbids the replacement, which may be for ever.
            let budget: Int? = view.claim(of: node).flatMap { driftBudgets[$0.pool] }
            let seconds: Int64 = min(node.drainSeconds ?? Int64.max, node.endSeconds ?? Int64.max)
            if seconds < soon || (budget ?? Int.max) > 0 { limits.closedNodes.insert(node.name) }
        }
        return limits
    }

    /// The cluster after this cycle's plan has been carried out. Pods that Berth pinned to a node when it released them
    /// count as free to go elsewhere, because re-created pods will not have the pin.
    static func settled(
        _ plan: Plan, _ snapshot: ClusterSnapshot, closing reserved: Set<NodeName>, _ view: ClusterView
    ) -> Trial {
        let leavingSpot = view.podsLeavingSpot(among: snapshot.pods)
        var trial: Trial = view.trial(after: plan, of: snapshot)
        let pods: [PodState] = trial.snapshot.pods.map { state in
            var pod = state
            if state.node != nil, view.pods[state.key]?.isPinnedByUs == true { pod.dropPin() }
            if leavingSpot.contains(pod.key) { pod.constraints.avoidsSpot = true }
            return pod
        }
        let nodes: [NodeState] = snapshot.nodes.map { state in
            var node = state
            if reserved.contains(node.name) { node.taints.append(.scaleDown) }
            return node
        }
        trial.replace(nodes: nodes, pods: pods)
        return trial
    }
}
