import KubernetesAPI

extension JobFailurePolicy {
    /// Best first.
    enum Outcome: Comparable {
        case isIgnored, counts, failsIndex, failsJob
    }

    /// How a pod has failed.
    struct Ending: Equatable {
        let exitCodes: [Int64]
        /// Whether the pod has the condition `DisruptionTarget`.
        let isDisrupted: Bool

        /// A program that does not handle signals exits with 143 after SIGTERM, or with 137 after the grace period.
        static let ofEviction: [Ending] = [143, 137].map { Ending(exitCodes: [$0], isDisrupted: true) }
        /// A rank exits with 1 when it has lost a peer.
        static let ofPeer: Ending = Ending(exitCodes: [1], isDisrupted: false)
    }

    /// What the Job controller makes of a pod that has ended in this way.
    func outcome(of ending: Ending) -> Outcome {
        let rule: Rule? = self.rules.first { rule in
            switch rule.pattern {
            case .exitCodes(let codes, let isNegated):
                ending.exitCodes.contains { $0 != 0 && codes.contains($0) != isNegated }
            case .conditions(let conditions):
                ending.isDisrupted && conditions.contains { $0.type == "DisruptionTarget" && $0.status == "True" }
            }
        }
        return switch rule?.action {
        case .ignore: .isIgnored
        case .count, nil: .counts
        case .failIndex: .failsIndex
        case .failJob: .failsJob
        }
    }
}
