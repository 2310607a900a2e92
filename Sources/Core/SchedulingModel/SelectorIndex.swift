/// Finds the few affinity terms or budgets whose selectors may match a pod. Most selectors require a certain value of
/// one label, and a large cluster has at least one selector per application.
package struct SelectorIndex<Element: Equatable & Sendable>: Sendable {
    private var byLabel: [String: [String: [Element]]] = [:]
    /// Elements whose selectors require no particular label value.
    private var others: [Element] = []

    package init() {}

    /// - Parameters:
    ///   - element: Must not have been added before.
    ///   - selector: Nil matches no pod.
    package mutating func add(_ element: Element, _ selector: LabelSelector?) {
        guard let selector else { return }
        guard let (key, values) = selector.namedValues.first else { return self.others.append(element) }
        for value in Set(values) { self.byLabel[key, default: [:]][value, default: []].append(element) }
    }

    /// Undoes `add`.
    package mutating func remove(_ element: Element, _ selector: LabelSelector?) {
        guard let (key, values) = selector?.namedValues.first else { return self.others.removeAll { $0 == element } }
        for value in values {
            self.byLabel[key]?[value]?.removeAll { $0 == element }
            if self.byLabel[key]?[value]?.isEmpty == true { self.byLabel[key]?[value] = nil }
        }
        if self.byLabel[key]?.isEmpty == true { self.byLabel[key] = nil }
    }

    /// All elements whose selectors match these labels, and some others. Each comes once, in no particular order.
    package func candidates(for labels: [String: String]) -> [Element] {
        var found = self.others
        for (key, elements) in self.byLabel {
            if let value = labels[key], let elements = elements[value] { found += elements }
        }
        return found
    }
}
