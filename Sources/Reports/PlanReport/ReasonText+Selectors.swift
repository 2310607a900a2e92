import SchedulingModel

/// Explains which node labels a pod requires and which of them exist.
///
/// Computed once for all pods with the same constraints, because every node has to be checked.
struct UnmatchedLabels: Hashable, Sendable {
    private let selector: [String: String]
    private let affinity: NodeSelector?
    private let requests: ResourceAmounts

    init(of pod: PodState) {
        self.selector = pod.constraints.nodeSelector
        self.affinity = pod.constraints.requiredNodeAffinity
        self.requests = pod.requests
    }

    /// The message: the constraint that no node matches, and the values that nodes have for its labels. It also
    /// mentions a request that is larger than any node.
    func text(_ reasons: ReasonText) -> String {
        let nodes = reasons.snapshot.nodes
        let wanted = self.selector.sorted { $0.key < $1.key }.map { LabelRequirement(key: $0.key, .isIn([$0.value])) }
        let isSelected = reasons.hasNode(matching: wanted)
        let isNear = nodes.contains { self.affinity?.matches(name: $0.name, labels: $0.labels) ?? true }
        var parts: [String] = []
        var requirements: [LabelRequirement] = []
        if !isSelected || isNear, !wanted.isEmpty {
            parts.append("nodeSelector " + wanted.map { ReasonText.text(of: $0, key: $0.key) }.joined(separator: ","))
            requirements += wanted
        }
        if isSelected, let affinity = self.affinity {
            parts.append("its node affinity (\(ReasonText.text(of: affinity)))")
            requirements += affinity.terms.flatMap(\.labels)
        }
        let what = parts.isEmpty ? "its node affinity" : parts.joined(separator: " and ")
        return "none of \(AmountText.count(nodes.count, "node")) matches \(what)"
            + Self.present(requirements, reasons) + self.hopelessRequest(reasons)
    }

    // MARK: What there is

    /// For each requirement that no node matches, the values that nodes have for its label.
    private static func present(_ requirements: [LabelRequirement], _ reasons: ReasonText) -> String {
        let nodes = reasons.snapshot.nodes
        let values = reasons.labelValues.isEmpty ? ReasonText.labelValues(of: nodes) : reasons.labelValues
        var keys: Set<String> = []
        return requirements.filter { keys.insert($0.key).inserted }
            .filter { !reasons.hasNode(matching: [$0]) }
            .map { "; " + Self.present($0, isOnly: requirements.count == 1, among: values) }.joined()
    }

    /// The largest number of values to list for one label.
    private static let shownValues = 4

    private static func present(
        _ requirement: LabelRequirement, isOnly: Bool, among labelValues: [String: [String]]
    ) -> String {
        let key = requirement.key
        guard let values = labelValues[key] else {
            let alike = labelValues.keys.filter { $0.lowercased() == key.lowercased() }.min()
            return "no node has \(isOnly ? "this label" : "the label \(key)")"
                + (alike.map { " (did you mean \($0)?)" } ?? "")
        }
        var wanted: [String] = []
        if case .isIn(let names) = requirement.condition { wanted = names.map { $0.lowercased() } }
        // A value that differs only in letter case is listed first, because it was probably meant.
        let meant = values.filter { wanted.contains($0.lowercased()) }
        let shown = (meant + values.lazy.filter { !meant.contains($0) }.prefix(Self.shownValues)).prefix(
            Self.shownValues)
        return "nodes have \(key)=\(shown.joined(separator: ", "))" + (values.count > shown.count ? ", …" : "")
    }

    /// A suffix that names a request larger than any node, which correct labels would not fix. Empty if there is none.
    private func hopelessRequest(_ reasons: ReasonText) -> String {
        let sentences = self.requests.entries.lazy.filter { $0.name != .pods }.compactMap { entry in
            reasons.sentence(
                ifHopeless: .init(resource: entry.name, requested: entry.amount, bestFree: 0, largestAllocatable: 0))
        }
        return sentences.first.map { "; besides, \($0)" } ?? ""
    }
}

extension ReasonText {
    static func labelValues(of nodes: [NodeState]) -> [String: [String]] {
        var values: [String: Set<String>] = [:]
        for (key, value) in nodes.lazy.flatMap(\.labels) { values[key, default: []].insert(value) }
        return values.mapValues { $0.sorted() }
    }

    fileprivate func hasNode(matching requirements: [LabelRequirement]) -> Bool {
        let needsUnknownLabel = requirements.contains { self.labelValues[$0.key] == nil && !$0.matches([:]) }
        guard self.labelValues.isEmpty || !needsUnknownLabel else { return false }
        return self.snapshot.nodes.contains { node in requirements.allSatisfy { $0.matches(node.labels) } }
    }

    func selector(_ pending: PendingPod) -> String {
        guard let index = self.snapshot.podIndex(of: pending.pod) else { return "no node matches its node affinity" }
        let labels = UnmatchedLabels(of: self.snapshot.pods[index])
        return self.unmatchedLabels[labels] ?? labels.text(self)
    }
}
