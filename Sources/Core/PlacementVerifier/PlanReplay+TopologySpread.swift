import SchedulingModel

/// DoNotSchedule constraints, by the rules of kube-scheduler's PodTopologySpread filter.
extension PlanReplay {
    func spreadViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        let constraints = self.constraints(of: pod).value.topologySpread.filter(\.isRequired)
        return constraints.compactMap { constraint in
            guard let here = self.snapshot.nodes[node].labels[constraint.topologyKey] else {
                return .topologySpreadViolated(
                    topologyKey: constraint.topologyKey, skew: .max, maxSkew: constraint.maxSkew)
            }
            let counts = self.matchingPods(of: pod, constraint, among: constraints)
            let fewest = counts.count < (constraint.minDomains ?? 1) ? 0 : counts.values.min() ?? 0
            let itself = constraint.selector?.matches(self.snapshot.pods[pod].labels) ?? false ? 1 : 0
            let skew = (counts[here] ?? 0) + itself - fewest
            guard skew > constraint.maxSkew else { return nil }
            return .topologySpreadViolated(
                topologyKey: constraint.topologyKey, skew: skew, maxSkew: constraint.maxSkew)
        }
    }

    /// The number of matching pods per domain. Only nodes with the labels of all constraints count as domains.
    private func matchingPods(
        of pod: Int, _ constraint: TopologySpreadConstraint, among all: [TopologySpreadConstraint]
    ) -> [String: Int] {
        var counts: [String: Int] = [:]
        var domains = [String?](repeating: nil, count: self.snapshot.nodes.count)
        let constraints = self.snapshot.pods[pod].constraints
        // Nodes and pods are accessed by index, because copying them would take most of the time.
        for node in self.snapshot.nodes.indices {
            guard let value = self.snapshot.nodes[node].labels[constraint.topologyKey],
                all.allSatisfy({ self.snapshot.nodes[node].labels[$0.topologyKey] != nil }),
                self.isIncluded(node, by: constraint, for: constraints)
            else { continue }
            domains[node] = value
            counts[value, default: 0] += 0
        }
        for other in self.neighboursInNamespace(of: pod) {
            guard let node = self.nodeOfPod[other], let value = domains[node],
                self.counts(other, towards: constraint)
            else { continue }
            counts[value, default: 0] += 1
        }
        return counts
    }

    /// The range of pods in the same namespace. Pods are sorted by namespace, then name.
    private func neighboursInNamespace(of pod: Int) -> Range<Int> {
        let namespace = self.snapshot.pods[pod].key.namespace
        var (first, end) = (pod, pod + 1)
        while first > 0, self.snapshot.pods[first - 1].key.namespace == namespace { first -= 1 }
        while end < self.snapshot.pods.count, self.snapshot.pods[end].key.namespace == namespace { end += 1 }
        return first..<end
    }

    private func isIncluded(
        _ node: Int, by constraint: TopologySpreadConstraint, for pod: SchedulingConstraints
    ) -> Bool {
        if constraint.honorsNodeAffinity, !pod.selectsEveryNode, !Self.allows(pod, self.snapshot.nodes[node]) {
            return false
        }
        guard constraint.honorsNodeTaints else { return true }
        return self.snapshot.nodes[node].taints.allSatisfy { taint in
            taint.effect == .preferNoSchedule || pod.tolerations.contains { $0.tolerates(taint) }
        }
    }

    /// As in kube-scheduler, an empty selector counts none of the placed pods, although it matches the incoming pod.
    private func counts(_ other: Int, towards constraint: TopologySpreadConstraint) -> Bool {
        guard let selector = constraint.selector, !selector.requirements.isEmpty else { return false }
        return !self.snapshot.pods[other].isTerminating && selector.matches(self.snapshot.pods[other].labels)
    }
}
