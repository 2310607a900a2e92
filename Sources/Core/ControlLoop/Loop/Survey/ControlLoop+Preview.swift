import SchedulingCycle
import SchedulingModel

extension ControlLoop {
    /// What a leader would buy, for a replica that only shows it. The launches are read from their claims, and the
    /// interruptions from the nodes' taints.
    func previewPurchases(_ plan: Plan, _ snapshot: ClusterSnapshot, _ now: Instant) -> CapacityDecision {
        guard !plan.pending.isEmpty, !self.isPaused, !self.templates.declared.isEmpty else { return CapacityDecision() }
        var loop = self
        loop.lastMillis = now
        loop.launches = loop.launches.asClaimed(loop.poolView)
        for node in loop.nodes.values.filter({ !$0.taints.isEmpty }).sorted(by: { $0.name < $1.name }) {
            for case .backOff(let claim) in loop.interruptions.nodeChanged(node, loop.view) {
                loop.launches.noteTaken(claim, now)
            }
        }
        loop.templates.learn(from: loop.view.seenNodes(snapshot))
        loop.templates.learn(from: loop.launches.market)
        let view = loop.view
        do throws(RefusedPlan) {
            let outlook = try Outlook(plan, snapshot, view)
            guard !outlook.demand.isEmpty else { return outlook.decision(nil, view) }
            return outlook.decision(try loop.purchasing.buyForPods(outlook, (plan, snapshot), view).purchases, view)
        } catch {
            return CapacityDecision(violations: error.violations)
        }
    }
}
