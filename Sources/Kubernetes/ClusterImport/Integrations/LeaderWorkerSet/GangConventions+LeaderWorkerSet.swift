import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// Each replica is a gang of its own, with the name of its leader pod.
    func leaderWorkerSetClaim(_ pod: Pod) -> GangClaim? {
        let labels = pod.metadata.labels
        guard let name = labels[LeaderWorkerSetKeys.name]?.nonEmpty, let index = pod.leaderWorkerGroupIndex
        else { return nil }
        var path = labels[LeaderWorkerSetKeys.subgroupIndex]?.nonEmpty.map { [$0] } ?? []
        // The subgroup policy `LeaderExcluded`: the workers are in subgroups, and the leader is not.
        if path.isEmpty, pod.metadata.annotations[LeaderWorkerSetKeys.subgroupSize] != nil { path = [Self.leader] }
        return GangClaim(identity: pod.identity(.leaderWorkerSet, "\(name)-\(index)", name), path: path)
    }

    private static let leader = "leader"

    /// The pods' annotations come before the set, which may have changed since they were created.
    func leaderWorkerSet(_ group: GangGroup) -> GangDeclaration {
        let key = PodGroupKey(namespace: group.identity.namespace, name: group.identity.discriminator)
        let set = self.catalog.leaderWorkerSets[key]
        let size: Int? = group.count(inAnnotation: LeaderWorkerSetKeys.size) ?? set?.size
        let part: Int? = set?.subgroupSize.map {
            max(1, group.count(inAnnotation: LeaderWorkerSetKeys.subgroupSize) ?? $0)
        }
        var declaration = GangDeclaration()
        if group.path.isEmpty {
            self.setExclusive(LeaderWorkerSetKeys.exclusiveTopology, group, set?.metadata, &declaration)
            if group.childCount == 0 {
                (declaration.minMember, declaration.desiredMembers) = (size, size)
            } else if let size, let part {
                declaration.minMember = max(1, size / part) + (set?.excludesLeader ?? false ? 1 : 0)
            }
        } else if Int(group.path[0]) == nil {
            declaration.minMember = 1
        } else {
            self.setExclusive(LeaderWorkerSetKeys.subgroupExclusiveTopology, group, set?.metadata, &declaration)
            if let part, let size {
                let takesExtraLeader =
                    part > 1 && size % part == 1 && group.path == ["0"] && set?.excludesLeader == false
                declaration.minMember = takesExtraLeader ? part + 1 : part
            }
        }
        return declaration
    }

    /// Nil unless the pod is a leader with a template of its own. Other leaders are in the workers' pod set.
    func leaderPodSet(of pod: Pod) -> String? {
        let labels = pod.metadata.labels
        guard labels[LeaderWorkerSetKeys.workerIndex] == "0", let name = labels[LeaderWorkerSetKeys.name] else {
            return nil
        }
        let set = self.catalog.leaderWorkerSets[PodGroupKey(namespace: pod.metadata.planNamespace, name: name)]
        return set?.leaderTemplate == nil ? nil : Self.leader
    }
}

extension Pod {
    /// An ordinal or a hash; nil if the pod is in no group of a LeaderWorkerSet.
    var leaderWorkerGroupIndex: String? {
        self.metadata.labels[LeaderWorkerSetKeys.groupIndex]?.nonEmpty
            ?? self.metadata.labels[LeaderWorkerSetKeys.groupKey]?.nonEmpty
    }

    var isGroupLeader: Bool { self.metadata.labels[LeaderWorkerSetKeys.workerIndex] == "0" }
}

extension GangCatalog {
    var leaderWorkerSets: Declared<LeaderWorkerSet> { self.all(.leaderWorkerSet) }
}
