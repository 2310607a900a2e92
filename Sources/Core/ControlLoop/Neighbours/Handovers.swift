import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Chooses the gated pods that only another autoscaler can get a node for. It sees them once they have no gate.
///
/// A gate cannot be put back, and kube-scheduler knows neither Berth's holds nor its budgets. So a pod keeps its gate if it could
/// bypass one of them. A gang always does, because it would start in part. Such work gets `Placeholders`.
///
/// In a pause Berth buys nothing, so the autoscaler gets all replicas, whatever Berth's pools and limits are. Jobs wait.
struct Handovers {
    private let autoscaler: OtherAutoscaler
    private let view: ClusterView

    init(to autoscaler: OtherAutoscaler, _ view: ClusterView) { (self.autoscaler, self.view) = (autoscaler, view) }

    /// - Parameter purchases: Nil if the survey has not decided what to buy.
    /// - Complexity: A pass over the nodes for each different demand of the candidates.
    func pods(in plan: Plan, after purchases: PurchasePlan?) -> Set<PodKey> {
        guard !self.view.isBlind, !plan.pending.isEmpty, self.view.isPaused || !self.isOutOfMoney(purchases) else {
            return []
        }
        let unfit = Set(
            (purchases?.unserved ?? []).filter { [.noOfferingFits, .needsNoAccelerator].contains($0.reason) }.map(\.pod)
        )
        let candidates = plan.pending.compactMap { pending -> PodState? in
            guard self.isSingle(pending), pending.reason.isForLackOfNodes, let pod = self.view.pods[pending.pod],
                pod.mechanism == .gate,
                self.view.isPaused
                    ? pod.replica != nil : self.view.templates.pools.isEmpty || unfit.contains(pending.pod),
                !pod.state.asksForShare, !self.view.placeholders.covers(pod.state, self.view),
                self.autoscaler.mayServe(pod.state)
            else { return nil }
            if case .waitForTermination? = pending.fix { return nil }
            return pod.state
        }
        guard !candidates.isEmpty else { return [] }
        let standIns = self.view.pods.values.filter { $0.state.standIn != nil }.compactMap(\.state.node)
        let held = Set(plan.reservations.flatMap(\.nodes) + standIns)
        var room: GuaranteeRoom = GuaranteeRoom(self.view)
        let borrowers: Set<PodKey> = Set(candidates.filter { !room.take([$0]) }.map(\.key))
        let alike = Dictionary(grouping: candidates) { PodDemand($0) }.values.flatMap { pods in
            Dictionary(grouping: pods) { borrowers.contains($0.key) }
        }
        let free = alike.filter { wouldBorrow, pods in
            !self.view.nodes.values.contains {
                self.mayBypassRule(pods[0], on: $0, isForbidden: wouldBorrow || held.contains($0.name))
            }
        }
        return Set(free.flatMap(\.value).map(\.key))
    }

    private func isSingle(_ pending: PendingPod) -> Bool {
        pending.group.map { self.view.groups[$0]?.isLonePod == true } ?? true
    }

    /// Whether a limit in dollars on all pools allows no further machine, or cannot be counted because there is no pool.
    private func isOutOfMoney(_ purchases: PurchasePlan?) -> Bool {
        guard self.view.configuration.limitsSpending else { return false }
        return purchases?.unserved.contains { $0.reason == .spendLimitReached } == true
            || !self.view.countedPools.contains { pool in
                pool.offerings.contains { offering in
                    pool.spendLimits.allSatisfy {
                        $0.scope == .pool || $0.allowedCount(atPrice: offering.pricePerHourMicroUSD) > 0
                    }
                }
            }
    }

    /// Whether kube-scheduler could bind the pod to this node although Berth would not.
    private func mayBypassRule(_ pod: PodState, on node: NodeState, isForbidden: Bool) -> Bool {
        guard pod.constraints.selectsBySpec(node), pod.constraints.untoleratedTaint(of: node) == nil,
            FreeCapacity(on: node, beside: []).fits(pod)
        else { return false }
        let sharesCard = node.devicePools.contains { $0.kind != .exclusive && pod.requests[$0.resource] > 0 }
        if isForbidden || sharesCard || node.drainSeconds != nil { return true }
        let isAvoided = pod.avoids(node) || node.numa != nil
        return isAvoided && FreeCapacity(on: node, beside: self.view.pods(on: node.name)).fits(pod)
    }
}
