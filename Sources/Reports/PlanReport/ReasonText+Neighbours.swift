import SchedulingModel

/// Explains pod affinity and anti-affinity by naming the pods involved.
extension ReasonText {
    /// For example `: it requires pods with app=db` or `: ml/guard runs on node a`.
    func neighbours(_ pending: PendingPod, _ rejection: RejectionReason) -> String {
        guard let index = self.snapshot.podIndex(of: pending.pod) else { return "" }
        let pod = self.snapshot.pods[index]
        switch rejection {
        case .podAffinityUnsatisfied(let key):
            let term = pod.constraints.requiredPodAffinity.first { $0.topologyKey == key }
            return Self.text(of: term).map { ": it requires pods with \($0)" } ?? ""
        case .podAntiAffinityViolated(let key, let isByExisting):
            let terms = pod.constraints.requiredPodAntiAffinity.filter { $0.topologyKey == key }
            let others = self.neighbours(of: pending.evidence.bestNode, key)
            let other = others.first { other in
                let other = self.snapshot.pods[other]
                return isByExisting
                    ? other.constraints.requiredPodAntiAffinity.contains { $0.topologyKey == key && $0.matches(pod) }
                    : terms.contains { $0.matches(other) }
            }
            if let other, let node = self.snapshot.pods[other].node {
                return ": \(self.audience.list([self.snapshot.pods[other].key])) runs on node \(node)"
            }
            return isByExisting ? "" : Self.text(of: terms.first).map { ": one with \($0)" } ?? ""
        default: return ""
        }
    }

    /// The indexes of the pods on all nodes that have the same value for the topology key `key` as the node `name`. The
    /// pods on that node come first.
    private func neighbours(of name: NodeName?, _ key: String) -> [Int] {
        guard let name, let index = self.snapshot.nodeIndex(of: name) else { return [] }
        let own = self.podsByNode[name] ?? []
        guard let value = self.snapshot.nodes[index].labels[key] else { return own }
        let others = (self.nodesByLabel[key]?[value] ?? []).filter { $0 != name }
        return own + others.flatMap { self.podsByNode[$0] ?? [] }
    }

    /// For example `app=db`; nil for a term without labels.
    private static func text(of term: PodAffinityTerm?) -> String? {
        let labels = term?.selector?.requirements.map { Self.text(of: $0, key: $0.key) } ?? []
        return labels.isEmpty ? nil : labels.joined(separator: " and ")
    }
}

extension PodAffinityTerm {
    fileprivate func matches(_ pod: PodState) -> Bool { self.matches(namespace: pod.key.namespace, labels: pod.labels) }
}
