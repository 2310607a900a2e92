import KubernetesAPI
import SchedulingModel

/// A pod's position in its gang, derived from its labels, annotations or environment variables. Ordered by rank.
struct RankHint: Hashable, Comparable {
    /// Coordinators such as a master come before workers.
    var role = 0
    /// The job's position in its set, for gangs of several jobs.
    var job = 0
    var index: Int

    /// Nil if no label, annotation or environment variable gives the pod's position.
    static func of(_ pod: Pod) -> RankHint? {
        for rule in MemberRule.all {
            if let hint = rule.rank(pod) { return hint }
        }
        return self.environmentRank(pod).map { RankHint(index: $0) }
    }

    private static func environmentRank(_ pod: Pod) -> Int? {
        for name in Container.rankVariables {
            for container in pod.spec.containers {
                if let rank = container.environment[name].flatMap(Int.init(index:)) { return rank }
            }
        }
        return nil
    }

    static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.role, lhs.job, lhs.index) < (rhs.role, rhs.job, rhs.index)
    }
}

extension RankHint {
    /// The ranks of the pods, in the given order. A terminating pod has the same rank as its replacement.
    static func ranks(of pods: [Pod]) -> [Int] {
        let hints = pods.map(Self.of)
        guard pods.contains(where: \.metadata.isTerminating) else { return Self.ranks(hints) }
        let staying = Set(pods.indices.filter { !pods[$0].metadata.isTerminating }.compactMap { hints[$0] })
        let ranked = pods.indices.filter { !pods[$0].metadata.isTerminating || hints[$0].map(staying.contains) != true }
        let ranks = Self.ranks(ranked.map { hints[$0] })
        let byPod = Dictionary(uniqueKeysWithValues: zip(ranked, ranks))
        let byHint = Dictionary(zip(ranked.map { hints[$0] }, ranks)) { first, _ in first }
        return pods.indices.map { byPod[$0] ?? byHint[hints[$0]] ?? 0 }
    }

    /// The ranks of the pods, in the given order. Each rank is used once. Pods with equal hints are ranked in the given
    /// order; pods without a hint come last.
    ///
    /// If all pods have different hints, a missing member leaves a gap in the ranks: each role takes the ranks up to
    /// its largest index, and the next role starts after them. Otherwise ranks have no gaps.
    static func ranks(_ hints: [RankHint?]) -> [Int] {
        let order = hints.indices.sorted { lhs, rhs in
            switch (hints[lhs], hints[rhs]) {
            case (let left?, let right?): left == right ? lhs < rhs : left < right
            case (_?, nil): true
            case (nil, _?): false
            case (nil, nil): lhs < rhs
            }
        }
        var ranks = [Int](repeating: 0, count: hints.count)
        let given = hints.compactMap(\.self)
        let isExact = given.count == hints.count && Set(given).count == given.count
        var (offset, last): (Int, RankHint?) = (0, nil)
        for (position, member) in order.enumerated() {
            guard isExact, let hint = hints[member] else {
                ranks[member] = position
                continue
            }
            if let last, (last.role, last.job) != (hint.role, hint.job) {
                offset = offset.addingSaturated(last.index).addingSaturated(1)
            }
            ranks[member] = offset.addingSaturated(hint.index)
            last = hint
        }
        return ranks
    }
}
