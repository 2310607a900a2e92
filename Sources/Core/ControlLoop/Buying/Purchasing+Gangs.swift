import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Purchases for gangs.
extension Purchasing {
    /// The minimum number of nodes that makes the purchase useful. Single pods can use any number of machines.
    ///
    /// - Parameter ahead: The plan that leaves the purchase's pods pending.
    static func leastNodeCount(of purchase: Purchase, _ ahead: Plan, _ view: ClusterView) -> Int {
        guard let gang = purchase.group, !purchase.isUsefulInPart else { return 1 }
        let members = purchase.pods.filter { view.pods[$0]?.state.group == gang }
        // A gang with subgroups starts as a whole, so it needs all the nodes.
        guard let group = view.groups[gang], members.count == purchase.pods.count, !members.isEmpty else {
            return purchase.nodeCount
        }
        let placed = Set(ahead.assignments.map(\.pod))
        let placedCount = view.cluster.members(of: gang).count { pod in
            let hasPlace = placed.contains(pod.state.key) || view.place(of: pod).map { view.nodes[$0] != nil } ?? false
            return hasPlace && !view.isLeaving(pod) && !members.contains(pod.state.key)
        }
        let missing = group.minMember - placedCount
        let membersPerNode = max(1, members.count / purchase.nodeCount)
        return min(purchase.nodeCount, max(1, (missing + membersPerNode - 1) / membersPerNode))
    }

    /// If the members that a gang loses cannot be replaced, plans purchases for moving the whole gang instead.
    /// Replacement is impossible if the gang's topology domain has no capacity and no launch is sure to be in that
    /// domain. The result is used only if the whole gang gets nodes and fewer pods are left without a node.
    static func move(
        insteadOf purchases: PurchasePlan, _ plan: Plan, _ snapshot: ClusterSnapshot, _ view: ClusterView
    ) throws(RefusedPlan) -> (gang: PodGroupKey, purchases: PurchasePlan)? {
        let planner = Self.planner(for: plan.pending, view)
        let unserved = Set(purchases.unserved.map(\.pod))
        for gang in view.interrupted.answers.keys.sorted() where view.interrupted.answers[gang] == .replace {
            let members = view.holders(of: gang)
            let keys = Set(members.map(\.state.key))
            guard !keys.isDisjoint(with: unserved), view.survivesRestart(members.map(\.state)) else {
                continue
            }
            let future = FutureCluster(view, plan, snapshot, moving: gang)
            let ahead = try future.trial.plan()
            let moved = try planner.plan(
                future.trial, leaving: ahead,
                pools: view.countedPools.blocking(view.launches.backoff.blocked(atSeconds: view.now.seconds)),
                atSeconds: view.wallSeconds)
            if moved.unserved.count < purchases.unserved.count, keys.isDisjoint(with: moved.unserved.map(\.pod)) {
                return (gang, moved)
            }
        }
        return nil
    }
}

extension UnservedPod {
    /// Whether a limit on nodes or on spending prevents a purchase for the pod.
    var isHeldByLimit: Bool { self.reason == .spendLimitReached || !self.fullPools.isEmpty }
}
