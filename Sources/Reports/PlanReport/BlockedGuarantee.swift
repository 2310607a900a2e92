import SchedulingModel

/// Borrowers that keep a workload waiting within its owner's guarantee, because Berth may not stop them.
struct BlockedGuarantee: Sendable {
    enum Cause: Hashable, Sendable {
        case notPreemptible
        case higherPriority
        case doNotDisrupt
        case endsWork
        case deadline
        case retries
        case budget

        init(_ protection: Protection) {
            self =
                switch protection {
                case .notPreemptible, .minimumRun: .notPreemptible
                case .doNotDisrupt: .doNotDisrupt
                case .noSuccessor, .endsWork, .localData: .endsWork
                case .deadline: .deadline
                case .retries: .retries
                case .budget, .impliedBudget: .budget
                }
        }
    }

    let owner: String
    /// The share of the owner of `pods`.
    let borrower: GuaranteedShare
    let cause: Cause
    let pods: [PodKey]

    func message(for audience: Audience) -> String {
        let team: String? = audience.sees(self.borrower.owner) ? self.borrower.owner : nil
        let why: String =
            switch self.cause {
            case .notPreemptible: "it is not preemptible"
            case .higherPriority:
                "it has a higher priority, and started before the guarantees or through another scheduler"
            case .doNotDisrupt: "it is marked not to be disrupted"
            case .endsWork: "a stop would end it"
            case .deadline: "its job could miss its activeDeadlineSeconds"
            case .retries: "its Job has too few retries left"
            case .budget: "a PodDisruptionBudget covers it"
            }
        let text: String =
            "\(self.owner) is within its guarantee, but \(team ?? "another team") uses borrowed GPUs for work that Berth "
            + "may not stop, because \(why)"
        guard team != nil else { return text }
        let names: String = AmountText.list(NameFolding.fold(self.pods.map(\.description)))
        return "\(text): \(names); \(PlanReport.text(of: self.borrower))"
    }

    func advice(for audience: Audience) -> String {
        let team: String =
            audience.sees(self.borrower.owner) ? self.borrower.owner : "that team, through an administrator,"
        let end: String = "ask \(team) to end that work"
        return switch self.cause {
        case .notPreemptible, .higherPriority: end
        case .doNotDisrupt, .endsWork, .deadline, .retries:
            "\(end), or to annotate its pods with \(StopCost.consentKey): \"true\""
        case .budget: "\(end), or to take its pods out of their PodDisruptionBudget"
        }
    }
}

extension PlanReport {
    func blockedGuarantee(of entry: QueueEntry) -> BlockedGuarantee? {
        guard let pod = entry.pods.first, self.queuePositions[pod].flatMap({ self.blockedGuarantees[$0] }) != nil
        else { return nil }
        return self.plan.pending.first { $0.pod == pod }.flatMap { self.blockedGuarantee(of: $0) }
    }

    /// Empty for nil.
    func members(of blocked: BlockedGuarantee?) -> [ReportValue.Member] {
        guard let blocked else { return [] }
        let members: [ReportValue.Member] = [
            .init("message", .string(blocked.message(for: self.audience))),
            .init("advice", .string(blocked.advice(for: self.audience))),
        ]
        return [.init("blockedGuarantee", .object(members))]
    }

    /// The part of `berth queue` that says why these workloads do not get their guarantees. Each cause stands once.
    func blockedSection(of entries: [QueueEntry], _ style: TableStyle) -> [String] {
        var seen: Set<String> = []
        let lines: [String] = entries.compactMap { self.blockedGuarantee(of: $0) }.map {
            "  \($0.message(for: self.audience)). Fix: \($0.advice(for: self.audience))"
        }.filter { seen.insert($0).inserted }
        return lines.isEmpty ? [] : [style.heading("Waiting for borrowers")] + lines
    }

    /// Nil if the pod gets a new node, or if the plan has found a smaller fix than more nodes.
    func blockedGuarantee(of pending: PendingPod) -> BlockedGuarantee? {
        guard let blocked = self.queuePositions[pending.pod].flatMap({ self.blockedGuarantees[$0] }),
            self.newNodes[pending.pod] == nil, self.startingNodes[pending.pod] == nil
        else { return nil }
        switch pending.fix {
        case .addNodes?, nil: return blocked
        default: return nil
        }
    }
}
