package import SchedulingModel

/// Says which pods the kubelets have refused, and which pods avoid these nodes.
extension PlanReport {
    /// Sorted by node, then from oldest to newest.
    package var refusalPauses: [RefusalPause] { self.reasons.refusingNodes.flatMap(\.healthFacts.pauses) }

    /// What the kubelet said, and what follows.
    package static func message(for pause: RefusalPause, to audience: Audience = .administrator) -> String {
        // The kubelet's message is about the refused pod, too.
        let isVisible: Bool = audience.sees(pause.last.controller.namespace)
        let quote: String = isVisible ? pause.last.quote : pause.last.reason
        let devices = pause.last.devices.entries.map { "\($0.amount) \($0.name)" }.joined(separator: " and ")
        let pods = AmountText.count(pause.count, "pod")
        let (refused, affected) =
            switch pause.scope {
            case .devices: ("\(pods) with \(devices)", "pods with at least as many")
            case .controller where !isVisible: (Audience.others(pause.count, "pod"), "the pods of that workload")
            case .controller where pause.last.hasController: ("\(pods) of \(pause.last.controller)", "its pods")
            case .controller:
                (
                    "pod \(pause.last.controller)\(pause.count > 1 ? " \(pause.count) times" : "")",
                    "new pods with that name"
                )
            }
        let effect =
            pause.isActive
            ? "\(affected) avoid the node until \(WaitText.time(pause.endSeconds))"
            : "the pause ended at \(WaitText.time(pause.endSeconds))"
        return
            "\(ReasonText.refuser(on: pause.last.node, quote: pause.last.quote)) refused \(refused) (\(quote)); \(effect)"
    }

    /// Lines for the section on health.
    func refusalLines(_ style: TableStyle) -> [String] {
        let (pauses, label) = (self.refusalPauses, style.warning(ReasonCode.kubeletRefused.rawValue))
        let hidden = pauses.count - Self.listedPauseLimit
        return pauses.prefix(Self.listedPauseLimit).map { "  \(label): \(Self.message(for: $0))" }
            + (hidden > 0 ? ["  and \(hidden) more; see -o json"] : [])
    }

    private static let listedPauseLimit = 10

    var refusalValues: [ReportValue] {
        self.refusalPauses.map { pause in
            .object([
                .init("node", .string(pause.last.node.rawValue)), .init("reason", .string(pause.last.reason)),
                .init("pods", .integer(pause.count)), .init("until", .string(WaitText.time(pause.endSeconds))),
                .init("message", .string(Self.message(for: pause))),
            ])
        }
    }
}
