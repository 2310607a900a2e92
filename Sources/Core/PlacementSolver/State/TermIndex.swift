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

    /// Undoes `add`.
    mutating func remove(_ number: Int, _ term: PodAffinityTerm) {
        guard let (key, values) = term.selector?.namedValues.first else {
            return self.others.removeAll { $0 == number }
        }
        for value in values {
            self.byLabel[key]?[value]?.removeAll { $0 == number }
            if self.byLabel[key]?[value]?.isEmpty == true { self.byLabel[key]?[value] = nil }
        }
        if self.byLabel[key]?.isEmpty == true { self.byLabel[key] = nil }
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
