import SchedulingModel

/// What each team holds, beside its guarantee.
extension PlanReport {
    /// For example `vision holds 40 of 32, 8 borrowed`. Nil without guarantees.
    func shareText(of owner: String) -> String? {
        guard !self.plan.shares.isEmpty else { return nil }
        return Self.text(
            of: self.plan.shares.first { $0.owner == owner } ?? GuaranteedShare(owner: owner, held: 0, guaranteed: 0))
    }

    static func text(of share: GuaranteedShare) -> String {
        func gpus(_ thousandths: Int) -> String {
            thousandths.isMultiple(of: 1000)
                ? String(thousandths / 1000) : AmountText.oneDecimal(Double(thousandths) / 1000)
        }
        return "\(share.owner) holds \(gpus(share.held)) of \(gpus(share.guaranteed))"
            + (share.borrowed > 0 ? ", \(gpus(share.borrowed)) borrowed" : "")
    }

    private func shares(in namespace: String?) -> [GuaranteedShare] {
        self.plan.shares.filter { !self.isConfined || $0.owner == namespace }
    }

    func shareSection(_ style: TableStyle, in namespace: String? = nil) -> [String] {
        var lines = self.shares(in: namespace).map(Self.text(of:))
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

    func shareMembers(in namespace: String? = nil) -> [ReportValue.Member] {
        let values = self.shares(in: namespace).map { share in
            ReportValue.object([
                .init("owner", .string(share.owner)), .init("heldGPUs", .number(Double(share.held) / 1000)),
                .init("guaranteedGPUs", .integer(share.guaranteed / 1000)),
                .init("borrowedGPUs", .number(Double(share.borrowed) / 1000)),
                .init("message", .string(Self.text(of: share))),
            ])
        }
        return values.isEmpty ? [] : [.init("shares", .array(values))]
    }

    /// Warns of guarantees that exceed the cluster, or whose namespaces do not exist.
    package mutating func reviewGuarantees(namespaces: @autoclosure () -> Set<String>) {
        guard !self.plan.shares.isEmpty else { return }
        let (sum, total) = (
            self.plan.shares.reduce(0) { $0 + $1.guaranteed } / 1000, self.plan.summary.acceleratorsAllocatable
        )
        if sum > total, self.purchases == nil {
            self.warnings.append(
                PlanWarning(
                    code: "GuaranteesExceedCluster",
                    message:
                        "queue.guarantees add up to \(sum) GPUs, but the cluster has \(total), so a team may wait within its guarantee"
                ))
        }
        let known = namespaces().union(self.snapshot.pods.lazy.map(\.key.namespace))
        let unknown = self.plan.shares.map(\.owner).filter { !known.contains($0) }
        guard !unknown.isEmpty else { return }
        self.warnings.append(
            PlanWarning(
                code: "UnknownGuaranteeOwner",
                message: "queue.guarantees names \(AmountText.list(unknown)), but Berth sees no such namespace",
                objects: unknown.map { "Namespace \($0)" }))
    }
}
