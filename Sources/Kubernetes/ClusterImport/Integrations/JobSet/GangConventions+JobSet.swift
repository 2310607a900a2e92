import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// The Jobs that run together are the subgroups of one gang. Any other Job is a gang of its own.
    func jobSetClaim(_ pod: Pod) -> GangClaim? {
        guard let set = pod.metadata.labels[JobSetKeys.jobSetName], let name = pod.jobName else { return nil }
        // Jobs in the same Kueue pod set group share one domain, so they start together.
        if let together = pod.metadata.annotations[KueueKeys.podSetGroup]?.nonEmpty {
            return GangClaim(identity: pod.identity(.jobSet, "\(set)-\(together)"), path: [name])
        }
        // For Kueue, all Jobs of one template are one pod set. If the pod set requires a topology level, all these Jobs
        // have to share one domain.
        let labels = pod.metadata.labels
        if pod.metadata.annotations[KueueKeys.topologyRequired]?.nonEmpty != nil,
            let template = labels[JobSetKeys.replicatedJobName], labels[JobSetKeys.replicas] != "1"
        {
            return GangClaim(identity: pod.identity(.jobSet, "\(set)-\(template)"), path: [name])
        }
        guard pod.metadata.annotations[BerthKeys.minMember] == nil,
            let shared = self.sharedGang(of: pod)?.name ?? pod.metadata.annotations[JobSetKeys.sharedGang]
        else {
            return GangClaim(identity: pod.identity(.jobSet, name))
        }
        return GangClaim(identity: pod.identity(.jobSet, shared, JobSetKeys.sharedGang), path: [name])
    }

    func sharedGang(of pod: Pod) -> JobSet.SharedGang? {
        let labels = pod.metadata.labels
        guard let set = labels[JobSetKeys.jobSetName], let job = labels[JobSetKeys.replicatedJobName] else {
            return nil
        }
        return self.catalog.objects.traits(of: ObjectKey(.jobSet, pod.metadata.planNamespace, set))?.sharedGangs[job]
    }

    func jobSet(_ group: GangGroup) -> GangDeclaration {
        let isShared = group.identity.discriminator == JobSetKeys.sharedGang
        guard group.childCount == 0 else {
            // A launcher with accelerators is one of the workers' ranks.
            let hasOneWorld = group.members.contains { $0.isLauncher && $0.requestsAccelerator }
            return GangDeclaration(hasSeparateJobs: isShared && !hasOneWorld)
        }
        let job = PodGroupKey(namespace: group.identity.namespace, name: group.path.last ?? group.identity.name)
        let labels = group.members.first?.metadata.labels ?? [:]
        let set = labels[JobSetKeys.jobSetName].flatMap {
            self.catalog.jobSets[PodGroupKey(namespace: group.identity.namespace, name: $0)]
        }
        let replicated = set?.replicatedJobs.first { $0.name == labels[JobSetKeys.replicatedJobName] }
        let size =
            self.catalog.jobs[job]?.gangSize
            ?? replicated.map { min($0.template.spec.parallelism, $0.template.spec.completions ?? .max) }
        var declaration = GangDeclaration(minMember: size, desiredMembers: size, isGang: size != 1 || isShared)
        let spec = self.catalog.jobs[job]?.spec ?? replicated?.template.spec
        if group.path.isEmpty, self.areIndependent(group.members, of: spec) { declaration.isGang = false }
        declaration.countsFinished = self.catalog.jobs[job] == nil
        if group.members.first?.metadata.annotations[JobSetKeys.nodeSelector] == nil {
            self.setExclusive(JobSetKeys.exclusiveTopology, group, set?.metadata, &declaration)
        }
        return declaration
    }
}

extension GangCatalog {
    var jobSets: Declared<JobSet> { self.all(.jobSet) }
}
