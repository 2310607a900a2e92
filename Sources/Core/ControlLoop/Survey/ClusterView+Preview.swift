import SchedulingCycle
import SchedulingModel

extension ClusterView {
    /// What a leader would buy, for a replica that only shows it. The launches are read from their claims, and the
    /// interruptions from the nodes' taints.
    func previewPurchases(_ plan: Plan, _ snapshot: ClusterSnapshot, _ purchasing: Purchasing) -> CapacityDecision {
        guard !plan.pending.isEmpty, !self.templates.declared.isEmpty else { return CapacityDecision() }
        var (view, interruptions, purchasing) = (self, Interruptions(), purchasing)
        view.launches = view.launches.asClaimed(view.poolView)
        for node in view.nodes.values.filter({ !$0.taints.isEmpty }).sorted(by: { $0.name < $1.name }) {
            for case .backOff(let claim) in interruptions.nodeChanged(node, view) {
                view.launches.noteTaken(claim, view.now)
            }
        }
        view.interrupted = interruptions.nodes
        view.templates.learn(from: view.seenNodes(snapshot))
        view.templates.learn(from: view.launches.market)
        do throws(RefusedPlan) {
            let outlook = try Outlook(plan, snapshot, view)
            guard !outlook.plan.pending.isEmpty else { return outlook.decision(nil, view) }
            return outlook.decision(try purchasing.buyForPods(outlook, (plan, snapshot), view).purchases, view)
        } catch {
            return CapacityDecision(violations: error.violations)
        }
    }
}
