package import SchedulingModel

extension PlacementVerifier {
    /// Every rule that a plan's assignments and preemptions break. Its reports and totals are not checked.
    ///
    /// - Complexity: One quick pass over the pods, if the assignments concern only their own nodes and gangs. Otherwise
    ///   as `violations(in:)`.
    package static func violations(ofDecisionsIn plan: Plan, _ snapshot: ClusterSnapshot) -> [Violation] {
        guard plan.preemptions.isEmpty else {
            let verifier = PlacementVerifier(snapshot: snapshot)
            let placed = Set(plan.assignments.map(\.pod))
            return verifier.violations(of: plan.assignments)
                + verifier.preemptionViolations(in: plan) { key in
                    !placed.contains(key) && snapshot.podIndex(of: key).map { snapshot.pods[$0].isDemand } ?? false
                }
        }
        guard !plan.assignments.isEmpty else { return [] }
        return PlacementVerifier(snapshot: snapshot.excerpt(for: plan.assignments)).violations(of: plan.assignments)
    }
}

extension ClusterSnapshot {
    /// The part of the cluster that can make these assignments invalid: their pods, their nodes with all pods there,
    /// their gangs, and all pods with anti-affinity. The whole cluster if a pod has a rule that reaches further.
    func excerpt(for assignments: [Assignment]) -> ClusterSnapshot {
        let assigned = Set(assignments.compactMap { self.podIndex(of: $0.pod) })
        let reachesFurther = assigned.contains { index in
            let pod = self.pods[index]
            return pod.followsOtherPods || pod.keepsOthersAway || pod.claimsDevices
                || !pod.constraints.volumeUses.isEmpty
        }
        guard !reachesFurther else { return self }
        let groups = self.trees(of: Set(assigned.compactMap { self.pods[$0].group }))
        guard groups.allSatisfy({ $0.exclusiveAxis == nil }) else { return self }
        let leaves = Set(groups.map(\.key)).union(assigned.compactMap { self.pods[$0].group })
        // Comparing is faster than hashing, and most plans use one node or a few.
        let targets = Set(assignments.map(\.node))
        let few = targets.count <= 4 ? Array(targets) : nil
        var pods = assigned.map { self.pods[$0] }
        var names = targets
        for (index, pod) in self.pods.enumerated() {
            let node = pod.node
            let isOnTarget = node.map { few?.contains($0) ?? targets.contains($0) } ?? false
            guard isOnTarget || pod.keepsOthersAway || !leaves.isEmpty && pod.group.map(leaves.contains) ?? false,
                !assigned.contains(index)
            else { continue }
            pods.append(pod)
            if let node { names.insert(node) }
        }
        return ClusterSnapshot(
            nodes: names.compactMap(self.nodeIndex).map { self.nodes[$0] }, pods: pods, groups: groups,
            topology: self.topology)
    }

    /// The groups of all trees to which these groups belong.
    private func trees(of leaves: Set<PodGroupKey>) -> [PodGroup] {
        guard !leaves.isEmpty else { return [] }
        let hierarchy = GroupHierarchy(self.groups)
        let gangs = Set(leaves.map(hierarchy.gang(of:)))
        return self.groups.filter { gangs.contains(hierarchy.gang(of: $0.key)) }
    }
}
