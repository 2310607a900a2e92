package import SchedulingModel

extension PlanWarning {
    /// What keeps guarantees from doing what their owners expect. Each message has a cause and a remedy.
    ///
    /// - Complexity: O(1) without guarantees, and otherwise linear in the cluster.
    package static func ofGuarantees(
        _ policy: QueuePolicy, preempts: Bool, in snapshot: ClusterSnapshot
    ) -> [PlanWarning] {
        guard !policy.guarantees.isEmpty else { return [] }
        let never: PlanWarning = PlanWarning(
            code: "GuaranteesWithoutPreemption",
            message:
                "with preemption: never, a team gets lent GPUs back only when the borrowers end; set preemption: enabled"
        )
        let mixed: PlanWarning? = policy.guaranteesByModel.isEmpty ? self.ofModels(in: snapshot) : nil
        return [preempts ? self.ofServices(outside: policy, in: snapshot) : never, mixed].compactMap(\.self)
    }

    package static let serviceOutsideGuarantee: String = "ServiceOutsideGuarantee"

    private static func ofServices(outside policy: QueuePolicy, in snapshot: ClusterSnapshot) -> PlanWarning? {
        let exposed: [PodState] = snapshot.pods.filter { pod in
            pod.replica != nil && pod.usesDevices && pod.yieldsToGuarantees && !pod.isProtected
                && !pod.stopCost.hasConsent
                && policy.guarantees[policy.owner(of: pod), default: 0] == 0
        }
        let titles: [String] = Set(exposed.compactMap(\.replica?.service)).sorted().map(\.title)
        guard !titles.isEmpty else { return nil }
        return PlanWarning(
            code: self.serviceOutsideGuarantee,
            message:
                "no guarantee covers \(AmountText.list(titles)), so a take-back may evict replicas, and the last one "
                + "an hour after a warning; add the namespace to queue.guarantees",
            objects: titles)
    }

    private static func ofModels(in snapshot: ClusterSnapshot) -> PlanWarning? {
        let models: Set<String> = Set(
            Set(snapshot.nodes.flatMap(\.devicePools).compactMap(\.product)).map(GPUModels.name(ofProduct:)))
        guard models.count > 1 else { return nil }
        return PlanWarning(
            code: "GuaranteesMixModels",
            message:
                "queue.guarantees count \(AmountText.list(models.sorted())) alike; give each namespace a number for each model, such as {H100: 16, L4: 8}"
        )
    }
}
