import KueueAdmission
import SchedulingModel

extension ClusterSnapshot {
    /// The snapshot without the pending pods for which the controller would buy nothing; nil if there are none.
    ///
    /// On a topology-aware flavor without Berth's admission check, Kueue gives no quota to pods that do not fit. So
    /// these pods are never created.
    func withoutUncreatedPods(of queued: [AdmissionAnswer], in plan: Plan) -> ClusterSnapshot? {
        let pods = Set(queued.filter { $0.gate == .topology }.flatMap(\.pods)).intersection(plan.pending.map(\.pod))
        guard !pods.isEmpty else { return nil }
        return ClusterSnapshot(
            nodes: self.nodes, pods: self.pods.filter { !pods.contains($0.key) }, groups: self.groups,
            topology: self.topology, budgets: self.budgets)
    }
}
