import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Explains why nothing is bought for a pod that fits a pool's settings: the pool's real nodes lack something.
extension Purchasing {
    /// The maximum number of distinct pod shapes examined in one cycle, and of offerings examined for each shape.
    private static let shortfallLimit = 16

    /// For each pod that gets no new node, records what the nodes of the available offerings lack.
    func explainUnserved(_ purchases: inout PurchasePlan, _ view: ClusterView) throws(RefusedPlan) {
        var known: [PodState: OfferingShortfall?] = [:]
        for index in purchases.unserved.indices {
            let unserved = purchases.unserved[index]
            guard ![.notForLackOfNodes, .leftToAutoscaler, .needsNoAccelerator].contains(unserved.reason),
                let state = view.pods[unserved.pod]?.state
            else { continue }
            let vain = self.vain.offerings(for: state)
            let isPaused =
                unserved.reason == .offeringsExhausted && unserved.fullPools.isEmpty && !view.launches.unusable.isEmpty
            guard unserved.reason == .noOfferingFits || !vain.isEmpty || isPaused else { continue }
            let pod = PodDemand(state).podAlone
            if known[pod] == nil {
                guard known.count < Self.shortfallLimit else { return }
                known[pod] = .some(try self.shortfall(of: pod, vain, view))
            }
            purchases.unserved[index].shortfall = known[pod] ?? nil
        }
    }

    /// Finds the first offering whose configured node fits the pod but whose real nodes do not. Returns what the real
    /// nodes lack.
    private func shortfall(
        of pod: PodState, _ vain: [NodeOffering.ID: NodeName], _ view: ClusterView
    ) throws(RefusedPlan) -> OfferingShortfall? {
        var triesLeft = Self.shortfallLimit
        for (declared, pool) in zip(view.templates.declared, view.templates.pools) {
            for (promise, offering) in zip(declared.offerings, pool.offerings) where triesLeft > 0 {
                let seen = view.templates.seenNode(like: offering)
                let unusable = view.launches.unusable[offering.id]
                guard promise.template != offering.template || vain[offering.id] != nil || unusable != nil else {
                    continue
                }
                triesLeft -= 1
                guard try self.reasons(against: pod, on: promise.template, view).isEmpty else { continue }
                if let unusable { return unusable }
                let reasons = try self.reasons(against: pod, on: offering.template, view)
                guard !reasons.isEmpty || vain[offering.id] != nil else { continue }
                var shortfall: OfferingShortfall = OfferingShortfall(
                    pool: pool.name, offering: offering.key, node: vain[offering.id] ?? seen, reasons: reasons)
                shortfall.daemonSets = pool.daemonSets(causing: reasons, on: offering.template)
                return shortfall
            }
        }
        return nil
    }

    /// The reasons why the pod does not fit on the node; empty if it fits.
    private func reasons(
        against pod: PodState, on node: NodeState, _ view: ClusterView
    ) throws(RefusedPlan) -> [RejectionReason] {
        // The question is only whether it fits, so no rule of the queue applies.
        let alone: ClusterSnapshot = ClusterSnapshot(nodes: [node], pods: [pod], topology: view.topology)
        let plan = try Trial(alone, PlannerConfiguration(), atSeconds: view.wallSeconds).plan(diagnosing: [pod.key])
        return plan.pending.first?.evidence.bestNodeReasons ?? []
    }
}
