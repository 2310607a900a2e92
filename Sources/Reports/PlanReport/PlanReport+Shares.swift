import SchedulingModel

/// What each team holds, beside its guarantee.
extension PlanReport {
    /// For example `vision holds 40 of 32, 8 borrowed`. Nil without guarantees.
    func shareText(of owner: String) -> String? {
        guard !self.plan.shares.isEmpty else { return nil }
        let own: [GuaranteedShare] = self.plan.shares.filter { $0.owner == owner }
        return "\(owner) holds " + (own.isEmpty ? "0 of 0" : own.map(Self.amounts(of:)).joined(separator: "; "))
    }

    static func text(of share: GuaranteedShare) -> String { "\(share.owner) holds \(Self.amounts(of: share))" }

    /// For example `24 of 16 H100, 8 borrowed`.
    static func amounts(of share: GuaranteedShare) -> String {
        func gpus(_ thousandths: Int) -> String {
            thousandths.isMultiple(of: 1000)
                ? String(thousandths / 1000) : AmountText.oneDecimal(Double(thousandths) / 1000)
        }
        return "\(gpus(share.held)) of \(gpus(share.guaranteed))" + (share.model.map { " \($0)" } ?? "")
            + (share.borrowed > 0 ? ", \(gpus(share.borrowed)) borrowed" : "")
    }

    /// With guarantees, an owner is a namespace.
    private var visibleShares: [GuaranteedShare] { self.plan.shares.filter { self.audience.sees($0.owner) } }

    func shareSection(_ style: TableStyle, in namespace: String? = nil) -> [String] {
        var lines = self.visibleShares.map(Self.text(of:))
        let borrowers = self.plan.assignments.filter {
            $0.isAboveGuarantee && namespace ?? $0.pod.namespace == $0.pod.namespace
        }
        if !borrowers.isEmpty {
            lines.append(
                "would be placed on borrowed GPUs, and may be stopped: "
                    + AmountText.list(NameFolding.fold(borrowers.map(\.pod.description))))
        }
        return lines.isEmpty ? [] : [style.heading("Guaranteed GPUs")] + lines.map { "  " + $0 }
    }

    func shareMembers() -> [ReportValue.Member] {
        let values = self.visibleShares.map { share in
            ReportValue.object(
                [
                    .init("owner", .string(share.owner)), .init("heldGPUs", .number(Double(share.held) / 1000)),
                    .init("guaranteedGPUs", .integer(share.guaranteed / 1000)),
                    .init("borrowedGPUs", .number(Double(share.borrowed) / 1000)),
                    .init("message", .string(Self.text(of: share))),
                ] + (share.model.map { [ReportValue.Member("model", .string($0))] } ?? []))
        }
        return values.isEmpty ? [] : [.init("shares", .array(values))]
    }

    /// Warns of guarantees that exceed the cluster, or whose namespaces do not exist.
    package mutating func reviewGuarantees(namespaces: @autoclosure () -> Set<String>) {
        guard !self.plan.shares.isEmpty else { return }
        let (sum, total) = (
            self.plan.shares.reduce(0) { $0 + $1.guaranteed } / 1000, self.plan.summary.acceleratorsAllocatable
        )
        if sum > total, self.purchases == nil, self.plan.shares[0].model == nil {
            self.warnings.append(
                PlanWarning(
                    code: "GuaranteesExceedCluster",
                    message:
                        "queue.guarantees add up to \(sum) GPUs, but the cluster has \(total), so a team may wait within its guarantee"
                ))
        }
        self.warnings += self.modelWarnings()
        let known = namespaces().union(self.snapshot.pods.lazy.map(\.key.namespace))
        let unknown = Set(self.plan.shares.map(\.owner)).subtracting(known).sorted()
        guard !unknown.isEmpty else { return }
        self.warnings.append(
            PlanWarning(
                code: "UnknownGuaranteeOwner",
                message: "queue.guarantees names \(AmountText.list(unknown)), but Berth sees no such namespace",
                objects: unknown.map { "Namespace \($0)" }))
    }

    /// Warns of GPU models that the nodes lack, or have too few of.
    private func modelWarnings() -> [PlanWarning] {
        let (policy, nodes) = (QueuePolicy(modelsOf: self.plan.shares), self.snapshot.nodes)
        guard !policy.guaranteesByModel.isEmpty else { return [] }
        let models: GPUModels = GPUModels(policy, nodes: nodes)
        var counts: [String?: Int] = [:]
        for node in nodes {
            counts[models[node.name], default: 0] +=
                node.claimableDevices?.devices.count(where: \.isAccelerator) ?? node.cardCount
        }
        let products: [String] = Set(nodes.compactMap(\.gpuProduct).map(GPUModels.name(ofProduct:))).sorted()
        return policy.guaranteesByModel.sorted { $0.key < $1.key }.compactMap { model, guarantees in
            guard let count = counts[model] else {
                return PlanWarning(
                    code: "UnknownGuaranteeModel",
                    message: "queue.guarantees names the GPU model \(model), but the nodes have "
                        + (products.isEmpty ? "no GPUs" : products.joined(separator: ", ")))
            }
            guard case let sum = guarantees.values.reduce(0, +), sum > count, self.purchases == nil else { return nil }
            return PlanWarning(
                code: "GuaranteesExceedCluster",
                message: "queue.guarantees add up to \(sum) \(model), but the cluster has \(count), "
                    + "so a team may wait within its guarantee")
        }
    }
}

extension QueuePolicy {
    /// The guarantees by GPU model that a plan shows. None if all models count alike.
    init(modelsOf shares: [GuaranteedShare]) {
        self.init()
        for share in shares {
            if let model = share.model { self.guarantee(share.guaranteed / 1000, of: model, to: share.owner) }
        }
    }
}
