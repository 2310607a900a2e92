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

    /// For the purchases that are the last chance of their gangs to get one offering: how many machines the other
    /// short offerings have. Such a purchase keeps what comes if these can make up the rest.
    ///
    /// - Complexity: One plan of purchases, but only if other offerings were short.
    static func countsInOtherOfferings(
        for purchases: [Purchase], _ outlook: Outlook, _ view: ClusterView
    ) throws(RefusedPlan) -> [Purchase: Int] {
        let left: [NodeOffering.ID: Int] = view.launches.backoff.shortages.leftCounts(atSeconds: view.now.seconds)
        guard left.values.contains(where: { $0 > 0 }) else { return [:] }
        var counts: [Purchase: Int] = [:]
        for purchase in purchases where purchase.nodeCount > 1 && purchase.group.map(view.maySpanZones) == true {
            let workers: [PodState] = purchase.pods.compactMap(outlook.future.snapshot.podIndex)
                .map { outlook.future.snapshot.pods[$0] }.filter(\.usesDevices)
            let count: Int = left.reduce(0) { sum, short in
                guard let other = view.templates.offering(short.key.key, in: short.key.pool),
                    short.key != NodeOffering.ID(pool: purchase.pool, key: purchase.offering),
                    other.deviceCount >= purchase.deviceCount,
                    other.template.slice == nil, workers.allSatisfy(other.runs)
                else { return sum }
                return sum + short.value
            }
            if count > 0 { counts[purchase] = count }
        }
        guard !counts.isEmpty else { return [:] }
        let tried: Set<NodeOffering.ID> = view.launches.backoff.blocked(atSeconds: view.now.seconds).union(left.keys)
            .union(counts.keys.map { NodeOffering.ID(pool: $0.pool, key: $0.offering) })
        let untried: PurchasePlan = try Self.planner(for: outlook.plan.pending, view).plan(
            outlook.future.trial, leaving: outlook.plan, pools: view.countedPools.blocking(tried),
            atSeconds: view.wallSeconds)
        let hopeful: Set<PodGroupKey?> = Set(untried.purchases.map(\.group))
        return counts.filter { !hopeful.contains($0.key.group) }
    }

    /// If the members that a gang loses cannot be replaced, plans purchases for moving the whole gang instead.
    /// Replacement is impossible if the gang's topology domain has no capacity and no launch is sure to be in that
    /// domain. The result is used only if the whole gang gets nodes and fewer pods are left without a node.
    static func move(
        insteadOf purchases: PurchasePlan, _ outlook: Outlook, _ plan: Plan, _ snapshot: ClusterSnapshot,
        _ view: ClusterView
    ) throws(RefusedPlan) -> (gang: PodGroupKey, purchases: PurchasePlan)? {
        let planner = Self.planner(for: plan.pending, view)
        let unserved = Set(purchases.unserved.map(\.pod))
        for gang in view.interrupted.answers.keys.sorted() where view.interrupted.answers[gang] == .replace {
            // Its other members may stay if they get no new nodes.
            guard outlook.driftedGangs[gang] == nil else { continue }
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

extension ClusterView {
    /// Whether the gang needs no common domain: by its topology, its affinities, EFA or a ComputeDomain.
    func maySpanZones(_ gang: PodGroupKey) -> Bool {
        self.gangs.groups(of: gang).allSatisfy { $0.exclusiveAxis == nil && !$0.topology.contains(where: \.isRequired) }
            && self.stayingMembers(of: gang).map(\.state).allSatisfy {
                !$0.needsEFA && $0.channelCount == 0 && $0.constraints.requiredPodAffinity.isEmpty
            }
    }
}

extension UnservedPod {
    /// Whether a limit on nodes or on spending prevents a purchase for the pod.
    var isHeldByLimit: Bool { self.reason == .spendLimitReached || !self.fullPools.isEmpty }
}
