import KubernetesAPI
import SchedulingModel

/// Kueue chooses a topology domain for each pod set separately. A pod set is all pods that a workload creates from one
/// template.
extension GangNode {
    /// The gang's members that are in one pod set.
    private struct PodSet {
        let name: String
        let wish: TopologyWish
        var members: [Member]
    }

    /// Divides the members as Kueue's annotations require: into pod sets, each with its own topology domain, and each
    /// pod set into slices.
    mutating func dividePodSets(_ conventions: GangConventions) {
        guard self.members.contains(where: { $0.wish.isForEachPodSet }) else { return }
        var sets: [PodSet] = []
        for member in self.members.sorted(by: { $0.rank < $1.rank }) {
            let name = conventions.podSet(of: member.pod)
            if let known = sets.firstIndex(where: { $0.name == name && $0.wish == member.wish }) {
                sets[known].members.append(member)
            } else {
                sets.append(PodSet(name: name, wish: member.wish, members: [member]))
            }
        }
        let problem = sets.lazy.compactMap { $0.wish.problem(in: conventions.topology) }.first
        self.problem = self.problem ?? problem
        let layers = sets.map { set in set.wish.slices.map { $0.chunks(conventions.topology) } }
        if sets.count == 1 { return self.divide(layers[0][...]) }
        let group = sets[0].wish.podSetGroup
        let standTogether = sets.allSatisfy { set in
            set.wish.levels == sets[0].wish.levels
                && (set.wish.levels.isEmpty || group != nil && set.wish.podSetGroup == group)
        }
        if standTogether, layers.allSatisfy(\.isEmpty) { return }
        let children = zip(sets, layers).map { set, layers in
            // If the pods of one pod set differ in their topology requests, the single differing pod is the leader.
            let isLeader = set.members.count == 1 && sets.count { $0.name == set.name } > 1
            return self.child(
                set, named: isLeader ? "leader" : set.name, layers, takesWish: !standTogether, conventions.topology)
        }
        self.divide(into: children)
    }

    /// A subgroup with some of the members. Its minimum is this group's minimum minus the number of all other members,
    /// and at least 0.
    func subgroup(named name: String, _ members: [Member]) -> GangNode {
        let total = max(self.desiredMembers ?? self.members.count, self.minMember)
        return GangNode(
            name: name, minMember: max(0, self.minMember - (total - min(total, members.count))),
            desiredMembers: members.count, topology: [], countsFinished: self.countsFinished,
            isMinimumDeclared: self.isMinimumDeclared, members: members)
    }

    /// Replaces the members by subgroups, which have to contain all of them.
    mutating func divide(into children: [GangNode]) {
        let covered = children.reduce(0) { $0 + $1.podMinimum }
        if covered < self.minMember { self.minPods = self.minMember }
        self.children = children
        self.members = []
        self.minMember = children.count
        self.desiredMembers = children.count
    }

    /// - Parameter takesWish: Whether the topology request applies to this pod set alone, and not to the whole gang.
    private func child(
        _ set: PodSet, named name: String, _ layers: [GangChunks], takesWish: Bool, _ topology: Topology
    ) -> GangNode {
        var child = self.subgroup(named: name, set.members)
        if takesWish {
            child.topology = set.wish.levels.constraints(topology)
            for index in child.members.indices { child.members[index].wish.levels = TopologyWish.Levels() }
        }
        // Ranks are numbered across the whole gang, but slices are counted from the pod set's first pod.
        let own = Set(set.members.map(\.pod.key))
        let before = self.members.count { !own.contains($0.pod.key) && $0.rank < set.members[0].rank }
        child.divide(layers[...], from: before)
        return child
    }
}

extension GangConventions {
    /// The name of the pod's pod set: which of its workload's templates it was created from.
    func podSet(of pod: Pod) -> String {
        let (labels, annotations) = (pod.metadata.labels, pod.metadata.annotations)
        if let name = labels[KueueKeys.podSet]?.nonEmpty ?? annotations[KueueKeys.role]?.nonEmpty {
            return name
        }
        return MemberRule.all.compactMap { $0.podSet(self, pod) }.first ?? "workers"
    }
}
