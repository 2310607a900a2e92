import KubernetesAPI

extension WorkloadExpander {
    /// Adds the pods of Jobs that the JobSet has yet to create. Its existing Jobs are expanded separately, as Jobs.
    mutating func expandJobSet(_ workload: WorkloadObject) {
        guard let set = workload.object.read(JobSet.self, into: &self.findings), !set.isSuspended, !set.isFinished
        else { return }
        let podCount = set.replicatedJobs.reduce(0) { sum, replicated in
            sum.addingSaturated(max(1, replicated.activeCount).multipliedSaturated(by: replicated.replicas))
        }
        guard self.admits(podCount, of: workload, field: "spec.replicatedJobs") else { return }
        let isInInput = self.objects.entry(.jobSet, workload.namespace, workload.name) != nil
        let sharedGangs = isInInput ? [:] : set.sharedGangs
        let later = self.laterJobs(of: set, in: workload.namespace)
        var globalIndex = 0
        for replicated in set.replicatedJobs {
            for index in 0..<replicated.replicas {
                var job = set.job(of: replicated, index: index)
                if !isInInput {
                    job.spec.template.metadata.annotations[JobSetKeys.evictionsLeft] =
                        set.evictionsLeft(of: replicated).map(String.init) ?? "any"
                    job.spec.template.metadata.annotations[JobSetKeys.sharedGang] = sharedGangs[replicated.name]?.name
                }
                let id = WorkloadID(namespace: workload.namespace, kind: "Job", name: job.metadata.name)
                if !self.workloads.contains(id), !later.contains(replicated.name) {
                    self.expand(
                        job, of: workload, labels: set.labels(of: replicated, index: index, globalIndex: globalIndex))
                }
                globalIndex += 1
            }
        }
    }

    /// The replicated Jobs that start only after the present or next round with accelerators has completed.
    private func laterJobs(of set: JobSet, in namespace: String) -> Set<String> {
        guard case let rounds = set.rounds, rounds.values.contains(where: { $0 > 0 }) else { return [] }
        let begun: [String: Int] = rounds.filter { name, _ in
            let id: WorkloadID = WorkloadID(namespace: namespace, kind: "Job", name: "\(set.metadata.name)-\(name)-0")
            return self.workloads.contains(id) || !self.existing.pods(madeBy: id).isEmpty
        }
        let present: Int = begun.values.max() ?? 0
        let last: Int? = set.replicatedJobs.filter {
            $0.replicas > 0 && $0.template.spec.template.spec.requestsAccelerator
        }
        .compactMap { rounds[$0.name] }.filter { $0 >= present }.min()
        return Set(rounds.filter { $0.value > last ?? .max }.keys)
    }
}

extension JobSet.ReplicatedJob {
    /// The number of pods of one replica that run at the same time.
    fileprivate var activeCount: Int {
        min(self.template.spec.parallelism, self.template.spec.completions ?? .max)
    }
}

extension JobSet {
    fileprivate func job(of replicated: ReplicatedJob, index: Int) -> Job {
        var spec = replicated.template.spec
        spec.completionMode = spec.completionMode ?? "Indexed"
        spec.isSuspended = false
        var metadata = ObjectMeta(
            name: "\(self.metadata.name)-\(replicated.name)-\(index)", namespace: self.metadata.namespace)
        for annotations in [self.metadata.annotations, replicated.template.metadata.annotations] {
            guard let exclusive = annotations[JobSetKeys.exclusiveTopology] else { continue }
            spec.template.metadata.annotations[JobSetKeys.exclusiveTopology] = exclusive
            guard let strategy = annotations[JobSetKeys.nodeSelector] else { continue }
            spec.template.metadata.annotations[JobSetKeys.nodeSelector] = strategy
            spec.template.spec.nodeSelector[JobSetKeys.namespacedJob] = "\(metadata.planNamespace)_\(metadata.name)"
            spec.template.spec.tolerations.append(
                PodSpec.Toleration(key: JobSetKeys.noSchedule, effect: .noSchedule))
        }
        if let group = self.scheduling.first(where: { $0.jobs.isEmpty || $0.jobs.contains(replicated.name) }) {
            let shared: String = ([self.metadata.name] + group.jobs.prefix(1)).joined(separator: "-")
            spec.template.join(group.rules, named: group.isForEachJob ? metadata.name : shared)
        }
        spec.template.inheritTopology(from: replicated.template.metadata)
        StopCostReader.inherit(from: replicated.template.metadata, into: &spec.template)
        metadata.creationSeconds = self.metadata.creationSeconds
        return Job(metadata: metadata, spec: spec)
    }

    /// The labels that JobSet sets on the pods of one Job. In a cluster, `job-key` is a hash. Here it is the Job's
    /// name, which is also unique.
    fileprivate func labels(of replicated: ReplicatedJob, index: Int, globalIndex: Int) -> [String: String] {
        let prefix = "jobset.sigs.k8s.io/"
        let jobCount = self.replicatedJobs.reduce(0) { $0.addingSaturated($1.replicas) }
        var labels = [
            prefix + "jobset-name": self.metadata.name,
            JobSetKeys.replicatedJobName: replicated.name,
            JobSetKeys.replicas: "\(replicated.replicas)",
            prefix + "global-replicas": "\(jobCount)",
            prefix + "job-index": "\(index)",
            prefix + "job-global-index": "\(globalIndex)",
            prefix + "job-key": "\(self.metadata.name)-\(replicated.name)-\(index)",
            prefix + "group-name": replicated.groupName,
            prefix + "restart-attempt": "0",
        ]
        if let uid = self.metadata.uid { labels[prefix + "jobset-uid"] = uid }
        return labels
    }
}
