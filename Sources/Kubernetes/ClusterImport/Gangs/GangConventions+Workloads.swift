import KubernetesAPI
import SchedulingModel

/// Gangs implied by the workload: LeaderWorkerSet, JobSet and Job.
extension GangConventions {
    // MARK: LeaderWorkerSet

    /// Each replica is a gang of its own, with the name of its leader pod.
    func leaderWorkerSetClaim(_ pod: Pod) -> GangClaim? {
        let labels = pod.metadata.labels
        guard let name = labels[LeaderWorkerSetKeys.name]?.nonEmpty,
            let index = labels[LeaderWorkerSetKeys.groupIndex]?.nonEmpty
                ?? labels[LeaderWorkerSetKeys.groupKey]?.nonEmpty
        else { return nil }
        var path = labels[LeaderWorkerSetKeys.subgroupIndex]?.nonEmpty.map { [$0] } ?? []
        // The subgroup policy `LeaderExcluded`: the workers are in subgroups, and the leader is not.
        if path.isEmpty, pod.metadata.annotations[LeaderWorkerSetKeys.subgroupSize] != nil { path = [Self.leader] }
        return GangClaim(identity: pod.identity(.leaderWorkerSet, "\(name)-\(index)", name), path: path)
    }

    private static let leader = "leader"

    func leaderWorkerSet(_ group: GangGroup) -> GangDeclaration {
        let key = PodGroupKey(namespace: group.identity.namespace, name: group.identity.discriminator)
        let set = self.catalog.leaderWorkerSets[key]
        var declaration = GangDeclaration()
        if group.path.isEmpty {
            self.setExclusive(LeaderWorkerSetKeys.exclusiveTopology, group, set?.metadata, &declaration)
            let size = set?.size ?? group.count(inAnnotation: LeaderWorkerSetKeys.size)
            if group.childCount == 0 {
                (declaration.minMember, declaration.desiredMembers) = (size, size)
            } else if let size, let part = set?.subgroupSize {
                declaration.minMember = max(1, size / part) + (set?.excludesLeader ?? false ? 1 : 0)
            }
        } else if Int(group.path[0]) == nil {
            declaration.minMember = 1
        } else {
            self.setExclusive(LeaderWorkerSetKeys.subgroupExclusiveTopology, group, set?.metadata, &declaration)
            if let part = set?.subgroupSize, let size = set?.size {
                let takesExtraLeader =
                    part > 1 && size % part == 1 && group.path == ["0"] && set?.excludesLeader == false
                declaration.minMember = takesExtraLeader ? part + 1 : part
            }
        }
        return declaration
    }

    // MARK: JobSet

    /// Each Job of the set is a gang. The whole set cannot be one, because some Jobs may only be created once others
    /// run.
    func jobSetClaim(_ pod: Pod) -> GangClaim? {
        guard let set = pod.metadata.labels[JobSetKeys.jobSetName], let name = pod.jobName else { return nil }
        // Jobs in the same Kueue pod set group share one domain, so they start together.
        if let together = pod.metadata.annotations[GangKeys.Kueue.podSetGroup]?.nonEmpty {
            return GangClaim(identity: pod.identity(.jobSet, "\(set)-\(together)"), path: [name])
        }
        // For Kueue, all Jobs of one template are one pod set. If the pod set requires a topology level, all these Jobs
        // have to share one domain.
        let labels = pod.metadata.labels
        if pod.metadata.annotations[GangKeys.Kueue.topologyRequired]?.nonEmpty != nil,
            let template = labels[JobSetKeys.replicatedJobName], labels[JobSetKeys.replicas] != "1"
        {
            return GangClaim(identity: pod.identity(.jobSet, "\(set)-\(template)"), path: [name])
        }
        return GangClaim(identity: pod.identity(.jobSet, name))
    }

    func jobSet(_ group: GangGroup) -> GangDeclaration {
        if group.childCount > 0 { return GangDeclaration() }
        let job = PodGroupKey(namespace: group.identity.namespace, name: group.path.last ?? group.identity.name)
        let labels = group.members.first?.metadata.labels ?? [:]
        let set = labels[JobSetKeys.jobSetName].flatMap {
            self.catalog.jobSets[PodGroupKey(namespace: group.identity.namespace, name: $0)]
        }
        let replicated = set?.replicatedJobs.first { $0.name == labels[JobSetKeys.replicatedJobName] }
        let size =
            self.catalog.jobs[job]?.gangSize
            ?? replicated.map { min($0.template.spec.parallelism, $0.template.spec.completions ?? .max) }
        var declaration = GangDeclaration(minMember: size, desiredMembers: size, isGang: size != 1)
        declaration.countsFinished = self.catalog.jobs[job] == nil
        if group.members.first?.metadata.annotations[JobSetKeys.nodeSelector] == nil {
            self.setExclusive(JobSetKeys.exclusiveTopology, group, set?.metadata, &declaration)
        }
        return declaration
    }

    // MARK: Job

    /// The gang of a Job's pod. A Job is a gang if it is indexed and its pods request accelerators, or if its pods
    /// request a topology or claim a ComputeDomain.
    func jobClaim(_ pod: Pod) -> GangClaim? {
        guard let name = pod.jobName else { return nil }
        let isIndexed = pod.completionIndex != nil && pod.requestsAccelerator
        guard
            isIndexed || !self.wish(of: pod).isEmpty || self.catalog.objects.computeDomain(claimedBy: pod) != nil
        else { return nil }
        return GangClaim(identity: pod.identity(.job, name))
    }

    func job(_ group: GangGroup) -> GangDeclaration {
        let size = self.catalog.jobs[group.key]?.gangSize
        return GangDeclaration(minMember: size, desiredMembers: size, countsFinished: size == nil, isGang: size != 1)
    }

    /// Exclusive placement: all pods of the group share one domain, and no other such group may use it.
    private func setExclusive(
        _ annotation: String, _ group: GangGroup, _ owner: ObjectMeta?, _ declaration: inout GangDeclaration
    ) {
        let onPods = group.members.lazy.compactMap { $0.metadata.annotations[annotation]?.nonEmpty }.first
        guard let key = onPods ?? owner?.annotations[annotation]?.nonEmpty else { return }
        let axis = self.topology.axis(ofLabel: key)
        declaration.exclusiveAxis = axis
        declaration.topology = [TopologyConstraint(axis: axis, isRequired: true)]
    }
}

extension Job {
    /// The number of pods that run at a time. Nil for a finished Job; the gang's size is then its number of pods.
    fileprivate var gangSize: Int? { self.activeCount > 0 ? self.activeCount : nil }
}

extension Pod {
    /// The name of the Job that created the pod.
    var jobName: String? {
        if let controller = self.metadata.controller, controller.kind == "Job",
            controller.apiVersion.hasPrefix("batch/") || controller.apiVersion.isEmpty
        {
            return controller.name
        }
        let labels = self.metadata.labels
        return (labels[GangKeys.Job.name] ?? labels[GangKeys.Job.legacyName])?.nonEmpty
    }
}
