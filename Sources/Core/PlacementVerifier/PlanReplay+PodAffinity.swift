import SchedulingModel

/// Required pod affinity and anti-affinity, by the rules of kube-scheduler's InterPodAffinity filter.
extension PlanReplay {
    private func label(_ key: String, ofNode node: Int?) -> String? {
        node.flatMap { self.snapshot.nodes[$0].labels[key] }
    }

    /// The placed pods on the nodes that have this value of the label.
    private func pods(where key: String, is value: String) -> some Sequence<Int> {
        (self.nodesByLabel[key]?[value] ?? []).lazy.flatMap { self.podsOnNode[$0] }
    }

    private func matches(_ term: PodAffinityTerm, _ pod: Int) -> Bool {
        term.matches(namespace: self.snapshot.pods[pod].key.namespace, labels: self.snapshot.pods[pod].labels)
    }

    /// The node must have the label of every term, and each of those domains must contain a pod that matches all terms.
    /// The exception is the first pod of a workload with affinity to itself. That pod is allowed if it matches its own
    /// terms and no domain has a matching pod yet.
    ///
    /// - Parameter absent: Placed pods to ignore.
    func affinityViolations(of pod: Int, on node: Int, without absent: Set<Int> = []) -> [Violation.Kind] {
        let terms = self.constraints(of: pod).value.requiredPodAffinity
        guard !terms.isEmpty else { return [] }
        func isFriend(_ other: Int) -> Bool {
            other != pod && !absent.contains(other) && terms.allSatisfy { self.matches($0, other) }
        }
        var unmet: [String] = []
        for term in terms {
            guard let value = self.label(term.topologyKey, ofNode: node) else {
                return [.podAffinityUnsatisfied(topologyKey: term.topologyKey)]
            }
            let isMet = self.pods(where: term.topologyKey, is: value).contains(where: isFriend)
            if !isMet { unmet.append(term.topologyKey) }
        }
        if unmet.isEmpty { return [] }
        let anyFriendCounts = self.placedPods.contains { other in
            isFriend(other) && terms.contains { self.label($0.topologyKey, ofNode: self.nodeOfPod[other]) != nil }
        }
        if !anyFriendCounts && terms.allSatisfy({ self.matches($0, pod) }) { return [] }
        return unmet.map { .podAffinityUnsatisfied(topologyKey: $0) }
    }

    /// Checks both directions: this pod's anti-affinity, and that of pods already placed.
    func antiAffinityViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        var kinds: [Violation.Kind] = []
        for term in self.constraints(of: pod).value.requiredPodAntiAffinity {
            guard let value = self.label(term.topologyKey, ofNode: node) else { continue }
            let other = self.pods(where: term.topologyKey, is: value).filter { self.matches(term, $0) }.min()
            if let other { kinds.append(self.repelled(by: other, term)) }
        }
        for key in self.repellers.keys.sorted() {
            for other in self.label(key, ofNode: node).flatMap({ self.repellers[key]?[$0] }) ?? [] {
                kinds += self.constraints(of: other).value.requiredPodAntiAffinity
                    .filter { $0.topologyKey == key && self.matches($0, pod) }.map { self.repelled(by: other, $0) }
            }
        }
        return kinds
    }

    private func repelled(by other: Int, _ term: PodAffinityTerm) -> Violation.Kind {
        .podAntiAffinityViolated(topologyKey: term.topologyKey, other: self.snapshot.pods[other].key)
    }
}
