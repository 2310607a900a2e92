/// Finds the pods that a term may match, by a label value that the term requires. Only the label keys that a term has
/// asked for are indexed.
package struct PodsByLabel<Pod: Hashable & Sendable>: Sendable {
    private var pods: [String: [String: Set<Pod>]] = [:]

    package init() {}

    /// All pods that the term matches, and some that it does not. Nil: any pod may match.
    ///
    /// - Parameter all: Called once for each new label key.
    package mutating func candidates(
        for term: PodAffinityTerm, among all: () -> [(Pod, PodState)]
    ) -> Set<Pod>? {
        guard let selector = term.selector else { return [] }
        var fewest: Set<Pod>?
        for (key, values) in selector.namedValues {
            if self.pods[key] == nil {
                self.pods[key] = all().reduce(into: [:]) { $0.move($1.0, from: nil, to: $1.1.labels[key]) }
            }
            let sets = values.compactMap { self.pods[key]?[$0] }
            let found = sets.dropFirst().reduce(sets.first ?? []) { $0.union($1) }
            if found.count < fewest?.count ?? .max { fewest = found }
        }
        return fewest
    }

    /// Records a change of a pod. `old` is nil for a new pod, `new` for a removed one.
    package mutating func replace(_ pod: Pod, _ old: PodState?, by new: PodState?) {
        if self.pods.isEmpty { return }
        for key in Array(self.pods.keys) { self.pods[key]?.move(pod, from: old?.labels[key], to: new?.labels[key]) }
    }
}

extension LabelSelector {
    /// Labels that must have one of these values.
    package var namedValues: [(key: String, values: [String])] {
        self.requirements.compactMap { requirement in
            guard case .isIn(let values) = requirement.condition else { return nil }
            return (requirement.key, values)
        }
    }
}
