import KubernetesAPI

/// How a project's labels give a pod's position in its gang. The rule also applies if another project declares the gang.
struct MemberRule: Sendable {
    /// What the label counts. A pod often has several such labels, and the first case here decides.
    enum Precedence: Comparable {
        /// The replicas of one role of a training job.
        case replicaIndex
        /// The pods of an indexed Job.
        case completionIndex
        /// The pods of one group of a workload.
        case groupIndex
        /// The pods of a StatefulSet or of a plain group of pods.
        case ordinal
        /// Used only if the pod has none of the labels above.
        case fallback
    }

    let precedence: Precedence
    let rank: @Sendable (Pod) -> RankHint?
    /// The name of the template that the pod was created from; nil if unknown, or if that is the workers' template.
    let podSet: @Sendable (GangConventions, Pod) -> String?

    init(
        _ precedence: Precedence, rank: @escaping @Sendable (Pod) -> RankHint?,
        podSet: @escaping @Sendable (GangConventions, Pod) -> String? = { _, _ in nil }
    ) {
        self.precedence = precedence
        self.rank = rank
        self.podSet = podSet
    }

    /// A rule for which the rank is the number in one label.
    init(
        _ precedence: Precedence, indexLabel: String,
        podSet: @escaping @Sendable (GangConventions, Pod) -> String? = { _, _ in nil }
    ) {
        self.init(precedence, rank: { $0.index(inLabel: indexLabel).map { RankHint(index: $0) } }, podSet: podSet)
    }

    /// By precedence, then in the order of `Integration.all`.
    static let all = Integration.all.compactMap(\.members).sorted { $0.precedence < $1.precedence }
}
