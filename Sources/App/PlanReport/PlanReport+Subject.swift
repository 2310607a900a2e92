public import SchedulingModel

/// Finds the pod or gang that a user names.
extension PlanReport {
    /// A pod or gang for `--explain`.
    public enum Subject: Hashable, Sendable {
        case pod(PodKey)
        case group(PodGroupKey)

        /// `namespace/name`.
        public var name: String {
            switch self {
            case .pod(let key): key.description
            case .group(let key): key.description
            }
        }
    }

    /// The pod or group called `namespace/name`; the pod if both exist, nil if neither does.
    public func subject(named text: String) -> Subject? {
        guard let slash = text.firstIndex(of: "/") else { return nil }
        return self.subject(in: String(text[..<slash]), String(text[text.index(after: slash)...]))
    }

    /// All pods and groups that the text can mean, at most one for each namespace.
    ///
    /// - Parameters:
    ///   - text: `namespace/name`, or as in kubectl: `name`, `pod/name` or `podgroup/name`.
    ///   - namespace: The namespace to search if the text has none; nil for all.
    public func subjects(called text: String, in namespace: String?) -> [Subject] {
        if let subject = self.subject(named: text) { return [subject] }
        var (kind, name) = (Substring(), text[...])
        if let slash = text.firstIndex(of: "/") {
            (kind, name) = (text[..<slash], text[text.index(after: slash)...])
            guard Self.podWords.contains(kind.lowercased()) || Self.groupWords.contains(kind.lowercased()) else {
                return []
            }
        }
        let places =
            namespace.map { [$0] }
            ?? Set(self.snapshot.pods.map(\.key.namespace) + self.snapshot.groups.map(\.key.namespace)).sorted()
        return places.compactMap { place in
            switch self.subject(in: place, String(name), prefersGroup: Self.groupWords.contains(kind.lowercased())) {
            case .pod(let pod) where Self.groupWords.contains(kind.lowercased()) && pod.name == name: nil
            case .group where Self.podWords.contains(kind.lowercased()): nil
            case let found: found
            }
        }
    }

    /// The message for a name that no pod or group has: where Berth has searched, and what may have been meant.
    ///
    /// - Parameters:
    ///   - namespace: As for `subjects(called:in:)`.
    ///   - looksElsewhere: Whether the message may name nodes and other namespaces.
    package func notFound(_ text: String, in namespace: String?, looksElsewhere: Bool = true) -> String {
        let parts = text.split(separator: "/", maxSplits: 1).map(String.init)
        let name = parts.last ?? text
        let isKind = Self.podWords.union(Self.groupWords).contains(parts.first?.lowercased() ?? "")
        let searched = parts.count == 2 && !isKind ? parts[0] : namespace
        let place = searched.map { "namespace \($0)" } ?? "any namespace"
        let nodes = self.node(NodeName(name)) == nil ? [] : ["node/\(name)"]
        let meant = looksElsewhere ? nodes + self.subjects(called: name, in: nil).map(\.name) : []
        return "found no pod or group \(name) in \(place)"
            + (meant.isEmpty ? ", expected one that has not ended" : "; there is \(AmountText.list(meant))")
    }

    /// Why a workload has no pods in the plan, for example because it is suspended. Nil if no warning names it.
    ///
    /// - Parameter text: As for `subjects(called:in:)`.
    package func explanation(ofUnplanned text: String, in namespace: String?) -> String? {
        let parts = text.split(separator: "/", maxSplits: 1).map(String.init)
        let isQualified = parts.count == 2 && !Self.groupWords.contains(parts[0].lowercased())
        let suffix = ((isQualified ? parts[0] : namespace).map { " \($0)" } ?? "") + "/\(parts.last ?? text)"
        for warning in self.warnings where warning.leavesOutWork {
            guard let title = warning.objects.first(where: { $0.hasSuffix(suffix) }) else { continue }
            return "\(title)\n\nNot planned: \(warning.message)\n"
        }
        return nil
    }

    private static let podWords: Set<String> = ["pod", "pods", "po"]
    private static let groupWords: Set<String> = ["podgroup", "podgroups", "pg", "gang", "job"]

    private func subject(in namespace: String, _ name: String, prefersGroup: Bool = false) -> Subject? {
        let pod = PodKey(namespace: namespace, name: name)
        let group = PodGroupKey(namespace: namespace, name: name)
        let isGroup = self.snapshot.group(group) != nil
        if self.snapshot.podIndex(of: pod) != nil, !(prefersGroup && isGroup) { return .pod(pod) }
        if isGroup { return .group(group) }
        // A Job whose pods are no gang is explained by one of them, if possible one that waits.
        let owned = self.snapshot.pods.filter { $0.key.namespace == namespace && $0.controllerName == name }
        return (owned.first { $0.node == nil } ?? owned.first).map { .pod($0.key) }
    }
}
