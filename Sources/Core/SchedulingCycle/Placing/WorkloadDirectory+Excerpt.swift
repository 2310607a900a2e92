import SchedulingModel

extension WorkloadDirectory {
    /// With more assignments than this, comparing their affinities with other pods costs more than it saves.
    private static let comparedPodLimit = 16

    /// The part of the cluster that can make these assignments invalid: their pods, their nodes with all pods there,
    /// their gangs, and the pods to which affinity or anti-affinity relates them. The whole cluster if a rule reaches
    /// further.
    ///
    /// It is for the verifier, so it uses none of the solver's indexes.
    mutating func excerpt(of snapshot: ClusterSnapshot, for assignments: [Assignment]) -> ClusterSnapshot {
        func pods(_ keys: Set<PodKey>) -> [PodState] { keys.compactMap(snapshot.podIndex).map { snapshot.pods[$0] } }
        func nodes(_ names: Set<NodeName>) -> [NodeState] {
            names.compactMap(snapshot.nodeIndex).map { snapshot.nodes[$0] }
        }
        var keys = Set(assignments.map(\.pod))
        let (assigned, targets) = (pods(keys), Set(assignments.map(\.node)))
        let incomplete = assigned.compactMap { $0.standIn?.cause == .lostMember ? $0.standIn?.workload.gang : nil }
        let groups = Set(assigned.compactMap(self.gangs.gang(of:)) + incomplete).flatMap(self.gangs.groups(of:))
        let sharesDevices = assigned.contains(where: \.claimsDevices) && nodes(targets).contains(where: \.sharesDevices)
        guard !sharesDevices, !assigned.contains(where: \.reachesWholeCluster),
            groups.allSatisfy({ $0.exclusiveAxis == nil }), let related = self.pods(relatedTo: assigned, in: snapshot)
        else { return snapshot }
        keys.formUnion(related + targets.flatMap(self.boundPods(on:)))
        keys.formUnion(Set(groups.map(\.key) + assigned.compactMap(\.group)).flatMap(self.members(of:)))
        let included = pods(keys)
        return ClusterSnapshot(
            nodes: nodes(targets.union(included.compactMap(\.node))), pods: included, groups: groups,
            topology: snapshot.topology)
    }

    /// The pods that match a required affinity or anti-affinity of these pods, and those whose anti-affinity matches
    /// one of them. Nil if there are too many to compare.
    ///
    /// - Complexity: O(distinct terms of anti-affinity + related pods).
    private mutating func pods(relatedTo assigned: [PodState], in snapshot: ClusterSnapshot) -> [PodKey]? {
        let constraints = assigned.compactMap(\.boxedConstraints?.value)
        let terms = Array(Set(constraints.flatMap { $0.requiredPodAffinity + $0.requiredPodAntiAffinity }))
        guard assigned.count <= Self.comparedPodLimit else {
            return terms.isEmpty ? Array(self.podsByAntiAffinity.values.joined()) : nil
        }
        let repelling = self.podsByAntiAffinity.flatMap { term, pods in
            assigned.contains { $0.matches(term) } ? pods : []
        }
        return repelling + terms.flatMap { self.pods(matching: $0, in: snapshot) }
    }
}

extension PodState {
    func matches(_ term: PodAffinityTerm) -> Bool {
        term.matches(namespace: self.key.namespace, labels: self.labels)
    }

    /// Whether the pod has a rule that depends on the whole cluster.
    fileprivate var reachesWholeCluster: Bool {
        guard let constraints = self.boxedConstraints?.value else { return false }
        return constraints.topologySpread.contains(where: \.isRequired)
            || constraints.volumeUses.contains(where: \.isDecidedClusterWide)
            || constraints.deviceClaims.contains { $0.sharedName != nil }
    }
}

extension NodeState {
    /// Whether claims on other nodes can use up devices or counters of this one.
    fileprivate var sharesDevices: Bool {
        self.reachesSharedDevices || self.claimableDevices?.counters.contains(where: \.isReachedByOthers) ?? false
    }
}
