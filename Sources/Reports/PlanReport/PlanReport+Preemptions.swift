import SchedulingModel

/// Formats preemptions: the victims, and the pods for which they are evicted.
extension PlanReport {
    func value(of preemption: Preemption) -> ReportValue {
        .object([
            .init("group", .optional(preemption.group?.description)),
            .init(
                "reservations",
                .array(
                    preemption.reservations.map { reservation in
                        .object([
                            .init("namespace", .string(reservation.pod.namespace)),
                            .init("pod", .string(reservation.pod.name)),
                            .init("node", .string(reservation.node.rawValue)),
                        ])
                    })),
            .init("disruptions", .array(preemption.disruptions.map(Self.value(of:)))),
            .init(
                "stop", .optional(preemption.victims.isEmpty ? nil : self.reasons.stopKind(of: preemption.victims).name)
            ),
        ])
    }

    private static func value(of disruption: Disruption) -> ReportValue {
        .object(
            [
                .init("kind", .string(disruption.kind.rawValue)),
                .init("group", .optional(disruption.group?.description)),
                .init("pods", .strings(disruption.pods.map(\.description))),
                .init("priority", .integer(Int64(disruption.priority))),
            ] + (disruption.isForGuarantee ? [.init("forGuarantee", .bool(true))] : []))
    }

    func preemptionSection(_ style: TableStyle) -> [String] {
        guard !self.plan.preemptions.isEmpty else { return [] }
        var lines = [style.heading("Preemptions")]
        for preemption in self.plan.preemptions {
            let nodes = NameFolding.fold(Set(preemption.reservations.map(\.node.rawValue)).sorted())
            let pods = NameFolding.fold(preemption.reservations.map(\.pod.description))
            let who = preemption.group.map { "gang \($0)" } ?? AmountText.list(pods)
            lines.append("  \(who)  capacity reserved on \(AmountText.list(nodes))")
            for disruption in preemption.disruptions { lines.append("      " + Self.text(of: disruption)) }
            if preemption.disruptions.first?.isForGuarantee == true {
                let isService: Bool = preemption.reservations.allSatisfy { self.pod($0.pod)?.servesUsers == true }
                let time: String =
                    isService ? " at once" : ", usually after a wait of five minutes and a checkpoint notice"
                lines.append("      takes back its guarantee" + time)
                if preemption.victims.compactMap(self.snapshot.podIndex).contains(where: {
                    self.snapshot.pods[$0].replica != nil
                }) {
                    lines.append("      a service's last ready replica may first get an hour's warning")
                }
            }
            if case let cost = self.reasons.stopCost(of: preemption.victims, byBerth: true), !cost.isEmpty {
                lines.append("      " + cost.trimmingPrefix("; "))
            }
            if preemption.disruptions.isEmpty { lines.append("      waits for terminating pods") }
        }
        return lines
    }

    private static func text(of disruption: Disruption) -> String {
        let pods = AmountText.list(NameFolding.fold(disruption.pods.map(\.description)))
        return switch (disruption.kind, disruption.group) {
        case (.shrink, let group?):
            "shrinks gang \(group) of priority \(disruption.priority) by \(disruption.pods.count): \(pods)"
        case (.gang, let group?): "evicts gang \(group) of priority \(disruption.priority): \(pods)"
        case (.pod, _), (_, nil): "evicts \(pods) of priority \(disruption.priority)"
        }
    }
}
