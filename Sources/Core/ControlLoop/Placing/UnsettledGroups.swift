import SchedulingModel

/// The groups with a member that has a node but is not bound yet. The binding may still fail, so no member of these
/// groups is chosen as a victim.
struct UnsettledGroups: Equatable, Sendable {
    private var groupByPod: [PodKey: PodGroupKey] = [:]
    private var podsByGroup: [PodGroupKey: Set<PodKey>] = [:]

    func contains(_ group: PodGroupKey) -> Bool { self.podsByGroup[group] != nil }

    /// - Returns: The groups that have become settled or unsettled.
    mutating func update(_ pods: Set<PodKey>, in cluster: ObservedState, _ decisions: PodDecisions) -> [PodGroupKey] {
        var before: [PodGroupKey: Bool] = [:]
        for pod in pods {
            let new = cluster.pods[pod].flatMap { Self.unsettledGroup(of: $0, decisions) }
            let old = exchange(&self.groupByPod[pod], with: new)
            guard old != new else { continue }
            for case let group? in [old, new] where before[group] == nil { before[group] = self.contains(group) }
            self.podsByGroup.move(pod, from: old, to: new)
        }
        return before.filter { self.contains($0.key) != $0.value }.map(\.key)
    }

    private static func unsettledGroup(of pod: ObservedPod, _ decisions: PodDecisions) -> PodGroupKey? {
        let isPlaced = pod.pinnedNode != nil || decisions.assignment(of: pod.state.key) != nil
        return isPlaced && pod.state.node == nil ? pod.state.group : nil
    }
}
