import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Tries whether the pods of a node fit elsewhere, once the present plan has been carried out.
struct MoveTrials {
    private let view: ClusterView
    private let trial: Trial
    private let snapshot: ClusterSnapshot
    private let limits: ConsolidationPlanner.Limits
    private var planner: ConsolidationPlanner

    /// - Parameter reserved: Nodes that get no further pods.
    init(_ plan: Plan, _ snapshot: ClusterSnapshot, closing reserved: Set<NodeName>, _ view: ClusterView) {
        self.view = view
        self.trial = Self.settled(plan, snapshot, closing: reserved, view)
        self.snapshot = self.trial.snapshot
        self.limits = Self.limits(self.snapshot, view)
        self.planner = ConsolidationPlanner()
        self.planner.lostWorkHours = view.configuration.interruptions.lostWorkHours
        self.planner.restartHours = view.configuration.interruptions.restartHours
        // The planner counts the pools' budgets itself.
        self.planner.mayMove = { [candidates = MoveCandidates(view)] in
            candidates.obstacle(to: $0, for: .emptying, leaving: []) == nil
        }
    }

    /// Whether all pods of a node that is not closed yet can move.
    func canEmpty(_ node: ConsolidationPlanner.OwnedNode) throws(RefusedPlan) -> Bool {
        try self.move(off: node, self.limits, self.view.poolsWithoutLeaving) != nil
            || !self.podsForAutoscaler(on: node, self.limits, self.view.poolsWithoutLeaving).isEmpty
    }

    /// The move of all pods off a node that is being emptied; nil if they must stay.
    func move(off name: NodeName) throws(RefusedPlan) -> Move? {
        guard let node = self.view.nodes[name], let claim = self.view.claim(of: node) else { return nil }
        // The node already counts as being scaled down. Add it back to the pool's count and budget, so that the trial
        // does not count its removal twice.
        var limits = self.limits
        if let budget = limits.nodeBudgets[claim.pool] { limits.nodeBudgets[claim.pool] = budget + 1 }
        var pools = self.view.poolsWithoutLeaving
        for index in pools.indices where pools[index].name == claim.pool { pools[index].nodeCount += 1 }
        let owned = self.view.owned(node, by: claim)
        guard let move = try self.move(off: owned, limits, pools) else {
            let pods = self.podsForAutoscaler(on: owned, limits, pools)
            return pods.isEmpty ? nil : Move(purpose: .emptying, places: [], nodes: [name], unplaced: pods)
        }
        return Move(purpose: .emptying, places: move.moves, nodes: [name])
    }

    /// The pods of a node with accelerators, if all of them may be evicted for another autoscaler to serve; otherwise
    /// none. Each must be able to run on a plain node, and together they must use at most half of this one.
    private func podsForAutoscaler(
        on owned: ConsolidationPlanner.OwnedNode, _ limits: ConsolidationPlanner.Limits, _ pools: [NodePool]
    ) -> [PodKey] {
        guard !owned.mustStay, limits.nodeBudgets[owned.pool] ?? 1 > 0, let node = self.view.nodes[owned.name],
            let pool = pools.first(where: { $0.name == owned.pool }), pool.isBesideAutoscaler,
            pool.nodeCount > pool.minNodes, !node.devicePools.isEmpty || node.claimableDevices != nil
        else { return [] }
        let pods = self.snapshot.pods.filter { $0.node == node.name && !$0.isDaemonOrStaticPod }
        let plain = NodeState(
            name: NodeName("(plain)"), labels: node.labels.filter { Self.plainLabels.contains($0.key) })
        let mayGo = pods.allSatisfy { pod in
            !limits.protectedPods.contains(pod.key) && !pod.isTerminating
                && self.view.pods[pod.key].map(self.view.isLeftToAutoscaler) ?? false
                && pod.constraints.selects(plain) && pod.constraints.volumes.allow(plain)
        }
        let total = pods.reduce(into: ResourceAmounts()) { $0.add($1.requests) }
        guard mayGo, total.entries.allSatisfy({ !$0.name.isExtended && $0.amount <= node.allocatable[$0.name] / 2 }),
            self.planner.isWorthMoving(pods, off: node.name, self.snapshot, atSeconds: self.view.wallSeconds)
        else { return [] }
        return pods.map(\.key)
    }

    /// The labels that a node of any type in the same zone has.
    private static let plainLabels: Set<String> = [
        "kubernetes.io/os", "kubernetes.io/arch", "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
    ]

    /// The result of `ConsolidationPlanner` for moving all pods off this node alone; nil if the node must stay.
    private func move(
        off node: ConsolidationPlanner.OwnedNode, _ limits: ConsolidationPlanner.Limits,
        _ pools: [NodePool]
    ) throws(RefusedPlan) -> ConsolidationPlanner.ScaleDown? {
        try self.planner.plan(
            self.trial, owned: [node], pools: pools, limits: limits, atSeconds: self.view.wallSeconds
        ).first
    }

    private static func limits(_ snapshot: ClusterSnapshot, _ view: ClusterView) -> ConsolidationPlanner.Limits {
        var limits = view.scaleDownLimits(for: .underutilized)
        let hierarchy = GroupHierarchy(snapshot.groups)
        let protected = snapshot.pods.filter { pod in
            let isInterrupted = hierarchy.gang(of: pod).map { view.interrupted.answers[$0] != nil } ?? false
            return isInterrupted || !view.canMove(pod.key)
        }
        limits.protectedPods = Set(protected.map(\.key))
        // Do not move pods to empty nodes that Berth bought: these are kept warm for other pods, or will be scaled down.
        limits.closedNodes = view.emptyBoughtNodes
        // A move to a node that ends soon would be followed by another move, and perhaps by a purchase.
        let soon = view.wallSeconds.addingSaturated(view.configuration.restMillis / 1000)
        limits.closedNodes.formUnion(snapshot.nodes.filter { $0.endSeconds ?? .max < soon }.map(\.name))
        return limits
    }

    /// The cluster after this cycle's plan has been carried out. Pods that Berth pinned to a node when it released them
    /// count as free to go elsewhere, because re-created pods will not have the pin.
    static func settled(
        _ plan: Plan, _ snapshot: ClusterSnapshot, closing reserved: Set<NodeName>, _ view: ClusterView
    ) -> Trial {
        let leavingSpot = view.podsLeavingSpot(among: snapshot.pods)
        var trial: Trial = view.trial(after: plan, of: snapshot)
        trial.pods = trial.pods.map { state in
            var pod = state
            if state.node != nil, view.pods[state.key]?.isPinnedByUs == true { pod.dropPin() }
            if leavingSpot.contains(pod.key) { pod.constraints.avoidsSpot = true }
            return pod
        }
        trial.nodes = snapshot.nodes.map { state in
            var node = state
            if reserved.contains(node.name) { node.taints.append(.scaleDown) }
            return node
        }
        return trial
    }
}
