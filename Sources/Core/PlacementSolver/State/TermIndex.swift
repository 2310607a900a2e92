import SchedulingModel

/// Finds the few affinity terms that may match a pod. Most terms require a certain value of one label, and a large
/// cluster has at least one term per application.
struct TermIndex: Sendable {
    private var byLabel: [String: [String: [Int]]] = [:]
    /// Terms that require no particular label value.
    private var others: [Int] = []

    var isEmpty: Bool { self.byLabel.isEmpty && self.others.isEmpty }

    /// - Parameter number: Must not have been added before.
    mutating func add(_ number: Int, _ term: PodAffinityTerm) {
        // A term without a selector matches no pod.
        guard let selector = term.selector else { return }
        guard let (key, values) = selector.namedValues.first else { return self.others.append(number) }
        for value in Set(values) { self.byLabel[key, default: [:]][value, default: []].append(number) }
    }

    /// The numbers of all terms that match a pod with these labels, and of some that do not. Ascending.
    func candidates(for labels: [String: String]) -> [Int] {
        if self.isEmpty { return [] }
        var found = self.others
        for (key, numbers) in self.byLabel {
            if let value = labels[key], let numbers = numbers[value] { found += numbers }
        }
        return found.sorted()
    }
}

/// Finds the pods that a term may match, by a label value that the term requires.
struct PodsByLabel: Sendable {
    private var pods: [String: [String: [Int32]]] = [:]

    /// All pods that the term matches, and some that it does not. Nil: any pod may match.
    ///
    /// - Complexity: One pass over the pods for each new label key.
    mutating func candidates(for term: PodAffinityTerm, in snapshot: ClusterSnapshot) -> Set<Int32>? {
        guard let selector = term.selector else { return [] }
        var fewest: Set<Int32>?
        for (key, values) in selector.namedValues {
            if self.pods[key] == nil { self.pods[key] = Self.pods(with: key, in: snapshot) }
            let found = Set(values.flatMap { self.pods[key]?[$0] ?? [] })
            if found.count < fewest?.count ?? .max { fewest = found }
        }
        return fewest
    }

    /// Adds a pod that has replaced another one in the snapshot.
    mutating func add(_ pod: Int, _ labels: [String: String]) {
        for key in self.pods.keys {
            if let value = labels[key] { self.pods[key]?[value, default: []].append(Int32(pod)) }
        }
    }

    private static func pods(with key: String, in snapshot: ClusterSnapshot) -> [String: [Int32]] {
        var found: [String: [Int32]] = [:]
        for pod in snapshot.pods.indices {
            if let value = snapshot.pods[pod].labels[key] { found[value, default: []].append(Int32(pod)) }
        }
        return found
    }
}

extension LabelSelector {
    /// Labels that must have one of these values.
    fileprivate var namedValues: [(key: String, values: [String])] {
        self.requirements.compactMap { requirement in
            guard case .isIn(let values) = requirement.condition else { return nil }
            return (requirement.key, values)
        }
    }
}
