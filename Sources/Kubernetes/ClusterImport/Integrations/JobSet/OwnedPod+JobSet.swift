import KubernetesAPI
import SchedulingModel

extension OwnedPod {
    /// The retries of a Job that is not in the input. Nil if it belongs to no known JobSet.
    var retriesByJobSet: JobRetries? {
        let metadata = self.pod.metadata
        guard let name = metadata.labels[JobSetKeys.jobSetName] else { return nil }
        guard let set: JobSet = self.objects.read(.jobSet, metadata.planNamespace, name) else {
            return metadata.annotations[JobSetKeys.evictionsLeft].map {
                JobRetries(job: self.owner.name, evictionsLeft: Int($0))
            }
        }
        return set.replicatedJobs.first { $0.name == metadata.labels[JobSetKeys.replicatedJobName] }
            .map { JobRetries(job: self.owner.name, evictionsLeft: set.evictionsLeft(of: $0)) }
    }

    /// For a pod that stands for a pod set of a JobSet, or of the TrainJob of the same name.
    var ofJobSet: StopCost.Cause {
        guard let set: JobSet = self.objects.read(.jobSet, self.pod.metadata.planNamespace, self.owner.name) else {
            return self.unknown
        }
        let fails = set.replicatedJobs.contains { set.evictionsLeft(of: $0) ?? .max < $0.template.spec.parallelism }
        return fails ? .noRetries : .noCheckpoints
    }
}

extension JobSet {
    /// How many pods of a new Job may be evicted at once before the JobSet fails. Nil: any number.
    func evictionsLeft(of replicated: ReplicatedJob) -> Int? {
        var metadata = ObjectMeta()
        metadata.labels[JobSetKeys.replicatedJobName] = replicated.name
        guard let rules = JobEvictionRules(Job(metadata: metadata, spec: replicated.template.spec), of: self) else {
            return 0
        }
        return rules.evictionsOfNewJob
    }
}
