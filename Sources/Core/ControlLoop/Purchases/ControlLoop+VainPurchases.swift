import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Finds purchases that would not help, and plans without them.
extension ControlLoop {
    /// Plans purchases for the pods that stay pending in the future cluster, without repeating purchases that did not
    /// help.
    ///
    /// - Parameter blocked: Offerings that must not be bought now.
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    mutating func planPurchases(
        for ahead: Plan, _ future: FutureCluster, _ planner: CapacityPlanner, blocked: Set<NodeOffering.ID>
    ) throws(RefusedPlan) -> PurchasePlan {
        self.vain.forget(before: self.templates.revisions)
        var purchases = PurchasePlan()
        for _ in 0..<Self.vainRounds {
            let useless = self.uselessOfferings(ahead, future.snapshot)
            let others = useless.isEmpty ? future.snapshot : future.snapshot.without(Set(useless.keys))
            purchases = try planner.plan(
                others, leaving: ahead, pools: self.countedPools.blocking(blocked),
                atSeconds: self.wallSeconds)
            if !useless.isEmpty, purchases.purchases.isEmpty {
                // Nothing can be bought for the other pods, so these pods may use all remaining offerings.
                let closed = useless.values.reduce(into: blocked) { $0.formUnion($1) }
                purchases = try planner.plan(
                    future.snapshot, leaving: ahead, pools: self.countedPools.blocking(closed),
                    atSeconds: self.wallSeconds)
            }
            guard try self.noteVain(purchases, future, ahead) else { return purchases }
        }
        purchases.purchases = []
        return purchases
    }

    /// The maximum number of planning rounds. Each round excludes at least one more offering that does not help.
    private static let vainRounds = 8

    /// For each pending pod, the offerings that are known not to help that pod or another member of its gang.
    private func uselessOfferings(_ ahead: Plan, _ snapshot: ClusterSnapshot) -> [PodKey: Set<NodeOffering.ID>] {
        guard !self.vain.isEmpty else { return [:] }
        var byPod: [PodKey: Set<NodeOffering.ID>] = [:]
        var byGroup: [PodGroupKey: Set<NodeOffering.ID>] = [:]
        for pending in ahead.pending {
            guard let index = snapshot.podIndex(of: pending.pod) else { continue }
            let offerings = Set(self.vain.offerings(for: snapshot.pods[index]).keys)
            guard !offerings.isEmpty else { continue }
            byPod[pending.pod] = offerings
            if let group = pending.group { byGroup[group, default: []].formUnion(offerings) }
        }
        for pending in ahead.pending {
            if let group = pending.group, let offerings = byGroup[group] { byPod[pending.pod] = offerings }
        }
        return byPod
    }

    /// Records purchases that would not help. That is the case if unused nodes of the same offering already exist, and
    /// the pods would fit there only if the nodes were as configured.
    ///
    /// - Returns: Whether such a purchase was found.
    private mutating func noteVain(
        _ purchases: PurchasePlan, _ future: FutureCluster, _ ahead: Plan
    ) throws(RefusedPlan) -> Bool {
        var isFound = false
        for purchase in purchases.purchases where !purchase.pods.isEmpty {
            let unused = self.unusedNodes(like: purchase, future, ahead)
            guard let shown = unused.keys.min() else { continue }
            var nodes = Dictionary(future.snapshot.nodes.map { ($0.name, $0) }) { $1 }
            for (name, token) in unused {
                nodes[name] = self.templates.declaredNode(purchase.offering, in: purchase.pool, name, token)
            }
            // Leave out the DaemonSet and static pods of these nodes, because those pods may be using up the capacity.
            let others = future.snapshot.pods.filter { pod in pod.node.map { unused[$0] == nil } ?? true }
            let hoped = ClusterSnapshot(
                nodes: Array(nodes.values), pods: others, groups: future.snapshot.groups,
                topology: future.snapshot.topology)
            let placed = Set(try Planner(configuration: self.lookingAhead).plan(hoped).assignments.map(\.pod))
            let served = purchase.pods.filter(placed.contains)
            guard !served.isEmpty else { continue }
            let pods = served.compactMap { future.snapshot.podIndex(of: $0).map { future.snapshot.pods[$0] } }
            self.vain.note(
                pods, purchase, revision: self.templates.revisions[purchase.pool] ?? 0, shownBy: shown)
            isFound = true
        }
        return isFound
    }

    /// Nodes of the purchase's offering that accept pods, or will once they have started, and that no pod uses or will
    /// use. The values are their launch tokens.
    private func unusedNodes(
        like purchase: Purchase, _ future: FutureCluster, _ ahead: Plan
    ) -> [NodeName: String] {
        var unused: [NodeName: String] = [:]
        for (token, launch) in self.launches.byToken {
            let claim = launch.claim
            guard claim.pool == purchase.pool, claim.offering == purchase.offering, claim.phase == .launched else {
                continue
            }
            for machine in claim.machines where machine.phase != .leaving {
                guard let node = self.cluster.node(of: machine.id), self.scaleDowns[node.name] == nil,
                    self.interruptions.notices[node.name] == nil,
                    let state = future.snapshot.nodeIndex(of: node.name).map({ future.snapshot.nodes[$0] }),
                    !state.taints.contains(where: \.isCondition)
                else { continue }
                unused[node.name] = token
            }
        }
        guard !unused.isEmpty else { return [:] }
        let used = Set(ahead.assignments.map(\.node))
            .union(future.snapshot.pods.filter { !$0.isDaemonOrStaticPod }.compactMap(\.node))
        return unused.filter { !used.contains($0.key) }
    }
}

extension ClusterSnapshot {
    fileprivate func without(_ keys: Set<PodKey>) -> ClusterSnapshot {
        ClusterSnapshot(
            nodes: self.nodes, pods: self.pods.filter { !keys.contains($0.key) }, groups: self.groups,
            topology: self.topology, budgets: self.budgets)
    }
}
