import SchedulingModel

/// The matching pods in each domain of one spread constraint.
struct SpreadCount {
    struct Key: Hashable {
        let constraint: TopologySpreadConstraint
        let namespace: String
        /// The pod's other constraints decide which nodes count.
        let constraints: ConstraintsBox
    }

    /// What decides which nodes count. Many workloads share it.
    struct Nodes: Hashable {
        /// The constraint's own key is first.
        let topologyKeys: [String]
        /// Nil if the constraint ignores them.
        let selection: SchedulingConstraints?
        let tolerations: [Toleration]?
    }

    /// The domain of each node; nil for a node that does not count.
    var domains: [String?]
    var counts: [String: Int] = [:]
    /// How many of `PlanReplay.placedPods` have been counted.
    var seenCount = 0
}

/// DoNotSchedule constraints, by the rules of kube-scheduler's PodTopologySpread filter.
extension PlanReplay {
    mutating func spreadViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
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
    private mutating func matchingPods(
        of pod: Int, _ constraint: TopologySpreadConstraint, among all: [TopologySpreadConstraint]
    ) -> [String: Int] {
        let key = SpreadCount.Key(
            constraint: constraint, namespace: self.snapshot.pods[pod].key.namespace,
            constraints: self.constraints(of: pod))
        var count = self.spreadCounts.removeValue(forKey: key) ?? self.emptyCount(key, among: all)
        for other in self.placedPods[count.seenCount...] where self.snapshot.pods[other].key.namespace == key.namespace
        {
            guard let node = self.nodeOfPod[other], let value = count.domains[node],
                self.counts(other, towards: constraint)
            else { continue }
            count.counts[value, default: 0] += 1
        }
        count.seenCount = self.placedPods.count
        self.spreadCounts[key] = count
        return count.counts
    }

    private mutating func emptyCount(_ key: SpreadCount.Key, among all: [TopologySpreadConstraint]) -> SpreadCount {
        let nodes: SpreadCount.Nodes = SpreadCount.Nodes(
            topologyKeys: [key.constraint.topologyKey] + all.map(\.topologyKey),
            selection: key.constraint.honorsNodeAffinity ? key.constraints.value.selectionBySpec : nil,
            tolerations: key.constraint.honorsNodeTaints ? key.constraints.value.tolerations : nil)
        if let known = self.emptySpreadCounts[nodes] { return known }
        var count = SpreadCount(domains: Array(repeating: nil, count: self.snapshot.nodes.count))
        // Nodes are accessed by index, because copying them would take most of the time.
        for node in self.snapshot.nodes.indices {
            guard let value = self.snapshot.nodes[node].labels[key.constraint.topologyKey],
                all.allSatisfy({ self.snapshot.nodes[node].labels[$0.topologyKey] != nil }),
                self.isIncluded(node, by: key.constraint, for: key.constraints.value)
            else { continue }
            count.domains[node] = value
            count.counts[value] = 0
        }
        self.emptySpreadCounts[nodes] = count
        return count
    }

    private func isIncluded(
        _ node: Int, by constraint: TopologySpreadConstraint, for pod: SchedulingConstraints
    ) -> Bool {
        if constraint.honorsNodeAffinity, !pod.selectsEveryNode, !Self.specAllows(pod, self.snapshot.nodes[node]) {
            return false
        }
        guard constraint.honorsNodeTaints else { return true }
        return self.snapshot.nodes[node].taints.allSatisfy { taint in
            taint.effect == .preferNoSchedule || taint.drainSeconds != nil
                || pod.tolerations.contains { $0.tolerates(taint) }
        }
    }

    /// As in kube-scheduler, an empty selector counts none of the placed pods, although it matches the incoming pod.
    private func counts(_ other: Int, towards constraint: TopologySpreadConstraint) -> Bool {
        guard let selector = constraint.selector, !selector.requirements.isEmpty else { return false }
        return !self.snapshot.pods[other].isTerminating && selector.matches(self.snapshot.pods[other].labels)
    }
}
