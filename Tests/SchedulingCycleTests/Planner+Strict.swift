import PlacementVerifier
import SchedulingCycle
import SchedulingModel

extension Planner {
    /// The plan, if the verifier accepted it at the first attempt.
    func strictPlan(_ snapshot: ClusterSnapshot) throws(RefusedPlan) -> Plan {
        let plan = try self.plan(snapshot)
        if plan.setAside.isEmpty { return plan }
        let first = self.unverifiedPlan(snapshot)
        throw RefusedPlan(plan: first, violations: PlacementVerifier(snapshot: snapshot).violations(in: first))
    }
}
