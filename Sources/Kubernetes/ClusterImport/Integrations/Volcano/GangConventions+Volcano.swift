import KubernetesAPI
import SchedulingModel

/// What Volcano's PodGroup says about a gang, or the Job that will create the PodGroup.
private struct VolcanoGang {
    var minMember: Int
    var minTaskMember: [String: Int]
    var networkTopology: VolcanoNetworkTopology?
    var policies: [VolcanoPodGroup.SubgroupPolicy] = []
    var partitions: [String: VolcanoJob.Partition] = [:]
    var desiredMembers: Int?
    var desiredByTask: [String: Int] = [:]
    var isUnreadable = false

    /// Whether the tasks' own minimums apply. As in Volcano, they do not if their sum exceeds `minMember`.
    var countsTaskMinimums: Bool {
        self.minTaskMember.values.reduce(0) { $0.addingSaturated($1) } <= self.minMember
    }

    /// Whether each task is a subgroup.
    var isDividedByTask: Bool {
        !self.partitions.isEmpty || self.minTaskMember.count > 1 && self.countsTaskMinimums
    }
}

extension GangConventions {
    func volcanoClaim(_ name: String, _ pod: Pod) -> GangClaim {
        let identity = pod.identity(.volcano, name)
        guard let gang = self.volcanoGang(identity, pod) else { return GangClaim(identity: identity) }
        let labels = pod.metadata.labels
        if let policy = gang.policies.first(where: { $0.covers(labels) }) {
            let values = policy.matchLabelKeys.map { labels[$0] ?? "" }
            return GangClaim(
                identity: identity, path: [policy.name] + (values.isEmpty ? [] : [values.joined(separator: ",")]))
        }
        if !gang.policies.isEmpty { return GangClaim(identity: identity, path: ["others"]) }
        guard gang.isDividedByTask, let task = labels[VolcanoKeys.task]?.nonEmpty else {
            return GangClaim(identity: identity)
        }
        return GangClaim(identity: identity, path: [task])
    }

    func volcano(_ group: GangGroup) -> GangDeclaration {
        guard let first = group.members.first, let gang = self.volcanoGang(group.identity, first) else {
            return self.missingObject("PodGroup", group)
        }
        guard let name = group.path.first else { return self.volcanoTop(gang, group) }
        if let policy = gang.policies.first(where: { $0.name == name }) {
            return self.volcanoSubgroup(policy, group)
        }
        guard gang.policies.isEmpty else { return GangDeclaration(minMember: 0) }
        let minimum = gang.countsTaskMinimums ? gang.minTaskMember[name] : nil
        var declaration = GangDeclaration(minMember: minimum ?? 0, desiredMembers: gang.desiredByTask[name])
        if let partition = gang.partitions[name] {
            declaration.chunks = GangChunks(
                size: partition.size, name: "partition", minCount: partition.minPartitions,
                topology: self.catalog.constraints(partition.networkTopology, self.topology))
        }
        return declaration
    }

    private func volcanoTop(_ gang: VolcanoGang, _ group: GangGroup) -> GangDeclaration {
        var declaration = GangDeclaration()
        declaration.topology = self.catalog.constraints(gang.networkTopology, self.topology)
        if let wish = gang.networkTopology, wish.isHard, self.topology.levels.isEmpty,
            self.catalog.hyperNodes.tiers.isEmpty
        {
            declaration.unknownTier = wish.highestTierAllowed
        }
        if gang.isUnreadable { declaration.problem = "a field of the PodGroup cannot be read" }
        guard group.childCount == 0 else {
            declaration.minPods = max(1, gang.minMember)
            return declaration
        }
        declaration.minMember = max(1, gang.minMember)
        declaration.desiredMembers = gang.desiredMembers
        return declaration
    }

    /// The declaration for a group under a Volcano subgroup policy. The group at path `[policy]` contains subgroups,
    /// formed by label value or by rank. The group at `[policy, values]` contains pods.
    ///
    /// If the policy sets no subgroup size, one pod is enough for each subgroup. If it sets no minimum number of
    /// subgroups, no subgroup is required, and `minMember` alone decides how many pods have to run.
    private func volcanoSubgroup(_ policy: VolcanoPodGroup.SubgroupPolicy, _ group: GangGroup) -> GangDeclaration {
        let constraints = self.catalog.constraints(policy.networkTopology, self.topology)
        if group.path.count > 1 { return GangDeclaration(minMember: policy.size ?? 1, topology: constraints) }
        if group.childCount > 0 { return GangDeclaration(minMember: policy.minSubgroups ?? 0) }
        guard let size = policy.size, size > 0 else { return GangDeclaration(minMember: 0, topology: constraints) }
        return GangDeclaration(
            chunks: GangChunks(size: size, name: "subgroup", minCount: policy.minSubgroups ?? 0, topology: constraints))
    }

    private func volcanoGang(_ identity: GangIdentity, _ pod: Pod) -> VolcanoGang? {
        let job = pod.metadata.labels[VolcanoKeys.jobName].flatMap { name in
            self.catalog.volcanoJobs[PodGroupKey(namespace: identity.namespace, name: name)]
        }
        let key = PodGroupKey(namespace: identity.namespace, name: identity.name)
        var gang: VolcanoGang
        if let declared = self.catalog.volcano[key] {
            gang = VolcanoGang(
                minMember: declared.minMember, minTaskMember: declared.minTaskMember,
                networkTopology: declared.networkTopology, policies: declared.subgroupPolicies,
                isUnreadable: declared.hasErrors)
        } else if let job {
            gang = VolcanoGang(
                minMember: job.minAvailable,
                minTaskMember: Dictionary(job.tasks.map { ($0.name, $0.minAvailable) }) { first, _ in first },
                networkTopology: job.networkTopology)
        } else if let minimum = pod.metadata.annotations[VolcanoKeys.groupMinMember].flatMap(Int.init(index:)) {
            gang = VolcanoGang(minMember: minimum, minTaskMember: [:])
        } else {
            return nil
        }
        for task in job?.tasks ?? [] {
            gang.partitions[task.name] = task.partition
            gang.desiredByTask[task.name] = task.replicas
            gang.desiredMembers = (gang.desiredMembers ?? 0).addingSaturated(task.replicas)
        }
        return gang
    }
}

extension VolcanoPodGroup.SubgroupPolicy {
    /// Whether a pod belongs to a subgroup of this policy: it has all labels by which the policy divides pods.
    fileprivate func covers(_ labels: [String: String]) -> Bool {
        (self.selector?.matches(labels) ?? true) && self.matchLabelKeys.allSatisfy { labels[$0]?.nonEmpty != nil }
    }
}

extension Pod {
    /// The name of the pod's Volcano PodGroup. Annotations and labels are checked in the same order as in Volcano.
    var volcanoGroupName: String? {
        let (labels, annotations) = (self.metadata.labels, self.metadata.annotations)
        return annotations[VolcanoKeys.groupName]?.nonEmpty ?? annotations[VolcanoKeys.ownGroupName]?.nonEmpty
            ?? labels[VolcanoKeys.ownGroupName]?.nonEmpty
    }
}

extension WireLabelSelector {
    /// Whether the labels match every requirement.
    fileprivate func matches(_ labels: [String: String]) -> Bool {
        self.matchLabels.allSatisfy { labels[$0.key] == $0.value }
            && self.matchExpressions.allSatisfy { expression in
                let value = labels[expression.key]
                return switch expression.operator {
                case .in: value.map(expression.values.contains) ?? false
                case .notIn: value.map { !expression.values.contains($0) } ?? true
                case .exists: value != nil
                case .doesNotExist: value == nil
                case .greaterThan, .lessThan: false
                }
            }
    }
}

extension GangCatalog {
    var volcano: Declared<VolcanoPodGroup> { self.all(.volcanoPodGroup) }
    var volcanoJobs: Declared<VolcanoJob> { self.all(.volcanoJob) }
}
