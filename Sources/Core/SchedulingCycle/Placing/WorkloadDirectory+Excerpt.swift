import SchedulingModel

extension WorkloadDirectory {
    /// The part of the cluster that can make these assignments and evictions invalid: their pods and gangs, the assigned
    /// nodes with all pods there, and their `Neighbours`. The whole cluster if several nodes reach the claimed devices.
    ///
    /// It is for the verifier, so it uses none of the solver's indexes.
    ///
    /// - Parameter leaving: Pods that are evicted, or whose end a reservation waits for.
    mutating func excerpt(
        of snapshot: ClusterSnapshot, for assignments: [Assignment], after leaving: [PodKey] = []
    ) -> ClusterSnapshot {
        func pods(_ keys: [PodKey]) -> [PodState] {
            // The order of the slots is close to that of the keys, in which the excerpt is sorted.
            snapshot.podIndexes(of: Array(Set(keys))).compactMap(\.self).sorted().map { snapshot.pods[$0] }
        }
        func nodes(_ names: Set<NodeName>) -> [NodeState] {
            snapshot.nodeIndexes(of: Array(names)).compactMap(\.self).sorted().map { snapshot.nodes[$0] }
        }
        let assigned = pods(assignments.map(\.pod))
        var names = Set(assignments.map(\.node))
        if assigned.contains(where: \.claimsDevices), nodes(names).contains(where: \.sharesDevices) { return snapshot }

        let decided = leaving.isEmpty ? assigned : assigned + pods(leaving)
        let groups = self.groups(around: decided, in: snapshot)
        var keys: [PodKey] = decided.map(\.key)
        for name in names { keys += self.boundPods(on: name) }
        keys += self.neighbours.pods(relatedTo: assigned, in: snapshot, unbound: self.unbound)
        for leaf in Set(groups.map(\.key) + decided.compactMap(\.group)) { keys += self.members(of: leaf) }
        let included = pods(keys)
        names.formUnion(included.compactMap(\.node))
        names.formUnion(self.neighbours.nodes(relatedTo: assigned, usedNodeCount: names.count, in: snapshot))
        return ClusterSnapshot(
            nodes: nodes(names), pods: included, groups: groups, topology: snapshot.topology,
            budgets: leaving.isEmpty ? [] : snapshot.budgets)
    }

    /// The groups of the pods' gangs, and of the gangs with which these compete for exclusive domains.
    private func groups(around pods: [PodState], in snapshot: ClusterSnapshot) -> [PodGroup] {
        let incomplete = pods.compactMap { $0.standIn?.cause == .lostMember ? $0.standIn?.workload.gang : nil }
        let gangs = Set(Set(pods.compactMap(\.group)).map(self.gangs.gang(of:)) + incomplete)
        let own = gangs.flatMap(self.gangs.groups(of:))
        guard own.contains(where: { $0.exclusiveAxis != nil }) else { return own }
        let rivals = snapshot.groups.filter { $0.exclusiveAxis != nil }.map { self.gangs.gang(of: $0.key) }
        return gangs.union(rivals).flatMap(self.gangs.groups(of:))
    }
}
