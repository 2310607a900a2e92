import SchedulingCycle
import SchedulingModel

/// The cluster as it changes while nodes are scaled down, and what remains of the limits.
struct ConsolidationLedger {
    private(set) var snapshot: ClusterSnapshot
    private var trial: Trial
    private(set) var scaleDowns: [ConsolidationPlanner.ScaleDown] = []
    private let pools: [String: NodePool]
    private var limits: ConsolidationPlanner.Limits
    private var nodeCounts: [String: Int]
    private var emptyCounts: [String: Int] = [:]
    private let hierarchy: GroupHierarchy

    init(
        _ trial: Trial, pools: [NodePool], owned: [ConsolidationPlanner.OwnedNode],
        limits: ConsolidationPlanner.Limits
    ) {
        (self.trial, self.snapshot) = (trial, trial.snapshot)
        self.pools = Dictionary(pools.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })
        self.limits = limits
        self.nodeCounts = self.pools.mapValues(\.nodeCount)

        for node in owned where node.emptySinceSeconds != nil { self.emptyCounts[node.pool, default: 0] += 1 }
        self.hierarchy = GroupHierarchy(self.snapshot.groups)
    }

    // MARK: Limits

    func mayScaleDown(_ node: ConsolidationPlanner.OwnedNode) -> Bool {
        guard !node.mustStay, self.snapshot.nodeIndex(of: node.name) != nil else { return false }
        let isEmpty = node.emptySinceSeconds != nil
        // The pool has been renamed or removed.
        guard let pool = self.pools[node.pool] else { return isEmpty }
        let empty = self.emptyCounts[node.pool, default: 0]
        return self.nodeCounts[node.pool, default: 0] > pool.minNodes
            && self.limits.nodeBudgets[node.pool, default: .max] > 0
            && (!isEmpty || empty > self.limits.headroom[node.pool, default: 0])
    }

    /// The pods that would have to move: those on the node, except for DaemonSet and static pods, and all members of
    /// their gangs on any node. Nil if one of them must not move.
    func movablePods(on node: NodeName) -> [Int]? {
        let here = self.snapshot.pods.indices.filter {
            self.snapshot.pods[$0].node == node && !self.snapshot.pods[$0].isDaemonOrStaticPod
        }
        let gangs = Set(here.compactMap { self.gang(of: $0) })
        let pods = self.snapshot.pods.indices.filter { pod in
            guard self.snapshot.pods[pod].node != nil, !self.snapshot.pods[pod].isDaemonOrStaticPod else {
                return false
            }
            return self.snapshot.pods[pod].node == node || self.gang(of: pod).map(gangs.contains) ?? false
        }
        let isFree = pods.allSatisfy {
            !self.limits.protectedPods.contains(self.snapshot.pods[$0].key) && !self.snapshot.pods[$0].isTerminating
        }
        return isFree ? pods : nil
    }

    private func gang(of pod: Int) -> PodGroupKey? { self.hierarchy.gang(of: self.snapshot.pods[pod]) }

    func mayMove(_ pods: [Int]) -> Bool {
        let keys = pods.map { self.snapshot.pods[$0].key }
        return self.limits.podBudgets.allSatisfy { budget in
            keys.count { budget.pods.contains($0) } <= budget.allowedDisruptions
        }
    }

    // MARK: Trials

    /// New assignments for all of these pods in a cluster without the node; nil if any pod does not fit. The trial
    /// includes `limits.closedNodes`, because those nodes will exist when the pods are placed. If the planner chooses
    /// one of those nodes, the result is nil.
    func moves(of pods: [Int], awayFrom node: NodeName) throws(RefusedPlan) -> [Assignment]? {
        var trial: Trial = self.trial
        trial.move(Set(pods.map { self.snapshot.pods[$0].key }))
        trial.remove([node])
        let starts: [Assignment] = try trial.starts()
        guard starts.count == pods.count, !starts.contains(where: { self.limits.closedNodes.contains($0.node) }),
            self.snapshot.keepsPreferences(after: starts, in: trial)
        else { return nil }
        return starts
    }

    /// Removes the node from the cluster, moves its pods, and updates the limits.
    mutating func scaleDown(_ node: ConsolidationPlanner.OwnedNode, moves: [Assignment]) {
        let moved: Set<PodKey> = Set(moves.map(\.pod))
        self.trial.move(moved)
        self.trial.start(moves)
        self.trial.remove([node.name])
        self.snapshot = self.trial.snapshot
        self.nodeCounts[node.pool, default: 0] -= 1
        if let budget = self.limits.nodeBudgets[node.pool] { self.limits.nodeBudgets[node.pool] = budget - 1 }
        if node.emptySinceSeconds != nil { self.emptyCounts[node.pool, default: 0] -= 1 }
        for index in self.limits.podBudgets.indices {
            self.limits.podBudgets[index].allowedDisruptions -= moved.count {
                self.limits.podBudgets[index].pods.contains($0)
            }
        }
        self.scaleDowns.append(.init(node: node.name, moves: moves, savedPerHourMicroUSD: node.pricePerHourMicroUSD))
    }
}
