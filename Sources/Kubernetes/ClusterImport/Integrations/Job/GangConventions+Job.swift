import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// The gang of a Job's pod. A Job is a gang if it is indexed and its pods request accelerators, or if its pods
    /// request a topology or claim a ComputeDomain.
    func jobClaim(_ pod: Pod) -> GangClaim? {
        guard let name = pod.jobName else { return nil }
        // The pods that Kubernetes has created for a Job with `spec.scheduling` name their PodGroup.
        let key = PodGroupKey(namespace: pod.metadata.planNamespace, name: name)
        if pod.metadata.uid == nil, self.catalog.jobs[key]?.spec.scheduling != nil {
            return GangClaim(identity: pod.identity(.job, name))
        }
        let isIndexed = pod.completionIndex != nil && pod.requestsAccelerator
        guard
            isIndexed || !self.wish(of: pod).isEmpty || self.catalog.objects.computeDomain(claimedBy: pod) != nil
        else { return nil }
        return GangClaim(identity: pod.identity(.job, name))
    }

    func job(_ group: GangGroup) -> GangDeclaration {
        let job = self.catalog.jobs[group.key]
        let size = job?.gangSize
        if let scheduling = job?.spec.scheduling { return self.declaration(scheduling, size: size) }
        return GangDeclaration(
            minMember: size, desiredMembers: size, countsFinished: size == nil,
            isGang: size != 1 && !self.areIndependent(group.members, of: job?.spec))
    }

    /// Whether the pods of a Job are independent tasks.
    func areIndependent(_ pods: [Pod], of job: JobSpec?) -> Bool {
        guard let job, job.runsTasks else { return false }
        let layout = TPULayout(of: pods, podCount: job.parallelism, isElastic: true, self.catalog.objects)
        return layout?.slice == nil && !pods.contains(where: self.asksForGang)
    }

    /// Whether the pod is an independent task, whatever the other pods of its Job are.
    func isTask(_ pod: Pod, of gang: GangIdentity) -> Bool {
        gang.source == .job
            && self.catalog.objects.traits(of: ObjectKey(.job, gang.namespace, gang.name))?.runsTasks == true
            && TPURequest(pod) == nil && !self.asksForGang(pod)
    }

    func asksForGang(_ pod: Pod) -> Bool {
        pod.metadata.annotations[BerthKeys.minMember] != nil || pod.metadata.annotations[BerthKeys.groupSize] != nil
            || !self.wish(of: pod).isEmpty || self.catalog.objects.computeDomain(claimedBy: pod) != nil
    }
}

extension JobSpec {
    /// Whether some pods start only after others have ended. They then cannot need each other, unless they say so.
    var runsTasks: Bool { self.completions.map { $0 > self.parallelism } ?? false }
}

extension Job {
    /// The number of pods that run at a time. Nil for a finished Job; the gang's size is then its number of pods.
    var gangSize: Int? { self.activeCount > 0 ? self.activeCount : nil }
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
        return (labels[JobKeys.name] ?? labels[JobKeys.legacyName])?.nonEmpty
    }
}

extension GangCatalog {
    var jobs: Declared<Job> { self.all(.job) }
}
