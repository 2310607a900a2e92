import Primitives
package import SchedulingCycle
import SchedulingModel

extension ControlLoop {
    /// What the last survey has found about waiting pods, if its plan did not know that.
    package var newFindings: PurchaseWaits? { self.hasNewFindings ? self.purchaseWaits.findings : nil }

    /// The planner's settings for a next cycle that knows all findings of the last survey.
    package var informedPlanner: PlannerConfiguration {
        var loop: ControlLoop = self
        loop.purchaseWaits = self.purchaseWaits.findings
        return loop.plannerConfiguration
    }

    /// For `berth plan`, whose loops run one cycle each. Call it once the loop leads, and before that cycle.
    package mutating func use(findings: PurchaseWaits) { self.purchaseWaits = findings }

    /// Gives each waiting pod the survey's `Supply`, and plans again if that changes what a pod may do.
    ///
    /// - Parameters:
    ///   - capacity: What has been carried out.
    ///   - prices: See `EmptyMachines.raisedPrices`.
    mutating func noteWaits(
        after capacity: CapacityDecision, raising prices: [PodKey: Int64], _ plan: Plan, _ view: ClusterView
    ) {
        var supplies: [PodKey: Supply] = Supply.all(
            [], unserved: self.launches.certainlyUnserved(capacity.purchases?.unserved ?? []))
        let coming: [PodKey] = Array(capacity.newNodes.keys) + capacity.startingNodes.keys
        for pod in coming { supplies[pod] = .coming }
        self.spreadWaits.note(capacity.tokens, view)
        let onSpot: [PodKey] = self.spotAvoidance.podsWithoutChoice(
            supplies, among: plan.pending, late: self.purchaseWaits.podsDoneWaiting, view)
        self.purchaseWaits.allowSpot(to: onSpot)
        self.purchaseWaits.raisePrices(to: prices)
        let preemptors: [PodKey] = self.purchaseWaits.note(supplies, deferred: plan.deferredPreemptors, view)
        if !preemptors.isEmpty { self.placer.retry(preemptors) }
        let surveyed: [PodKey: Wait] = self.surveyedWaits(capacity, view)
        let hasNewWaits: Bool = exchange(&self.purchaseWaits.surveyed, with: surveyed) != surveyed
        let changed: Set<PodKey> = self.purchaseWaits.reviewAwaitedNodes(
            isAnyComing: !coming.isEmpty,
            resuming: Set(self.partialGangs.holds.keys).union(self.kept.decided.restartedGangs.keys),
            isPreview: !self.isLeader, view)
        for pod in changed.union(prices.keys).union(onSpot) { self.kept.noteChange(of: pod) }
        self.hasNewFindings = hasNewWaits || !(onSpot.isEmpty && prices.isEmpty && preemptors.isEmpty)
        if self.hasNewFindings || !changed.isEmpty { self.outbox.requestCycle() }
    }

    private func surveyedWaits(_ capacity: CapacityDecision, _ view: ClusterView) -> [PodKey: Wait] {
        var waits: [PodKey: Wait] = [:]
        for pod in self.partialGangs.holds.keys.flatMap(view.stayingMembers)
        where pod.state.node == nil && pod.isRecreated {
            waits[pod.state.key] = .restOfGang(restartSeconds: self.configuration.partialGangMillis / 1000)
        }
        for pending in capacity.aboveGuarantee { waits[pending.pod] = .ownShare(detail: pending.evidence.detail) }
        return waits
    }
}
