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

    package static let remedyForServices: String = "guarantee the namespace what they need in queue.guarantees"

    package static func risk(ofServices titles: [String]) -> String {
        "no guarantee covers all of \(AmountText.list(titles)), so new replicas borrow, whatever their priority; a "
            + "take-back may evict them, and the last one an hour after a warning"
    }

    private static func ofServices(outside policy: QueuePolicy, in snapshot: ClusterSnapshot) -> PlanWarning? {
        let models: GPUModels = GPUModels(policy, nodes: snapshot.nodes)
        let pods: [PodState] = snapshot.pods.filter {
            $0.usesDevices && !$0.isTerminating && ($0.node != nil || $0.replica != nil)
        }
        var services: Set<ServiceKey> = []
        for (owner, own) in Dictionary(grouping: pods, by: policy.owner) {
            // The model of a waiting replica is not known, so all pods also count against the sum.
            services.formUnion(self.services(among: own, beyond: policy.guarantees[owner, default: 0]))
            for case let model? in models.all {
                services.formUnion(
                    self.services(
                        among: own.filter { $0.node != nil && models[$0.node] == model },
                        beyond: models.policy.guarantees(of: model)[owner, default: 0]))
            }
        }
        let titles: [String] = services.sorted().map(\.title)
        guard !titles.isEmpty else { return nil }
        return PlanWarning(
            code: self.serviceOutsideGuarantee, message: "\(self.risk(ofServices: titles)); \(self.remedyForServices)",
            objects: titles)
    }

    /// The services that do not fit when these pods of one team fill its guarantee.
    private static func services(among pods: [PodState], beyond guarantee: Int) -> [ServiceKey] {
        var left: Int = 1000 * guarantee
        return Dictionary(grouping: pods, by: \.fillRank).sorted { $0.key > $1.key }.flatMap { _, pods in
            left -= pods.reduce(0) { $0 + $1.cardThousandths }
            return pods.filter { left < 0 && $0.yieldsAfterJobs && !$0.isProtected }.compactMap(\.replica?.service)
        }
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
