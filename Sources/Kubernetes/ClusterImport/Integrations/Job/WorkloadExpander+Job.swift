import KubernetesAPI

extension WorkloadExpander {
    mutating func expandJob(_ workload: WorkloadObject) {
        // A Job is expanded again for each of its pods. Its entry in the directory decodes it only once.
        let stored = self.objects.entry(.job, workload.namespace, workload.name)
        let entry =
            stored.flatMap { $0.object.value.identity == workload.object.value.identity ? $0 : nil }
            ?? ObjectDirectory.Entry(workload.object)
        var job = entry.read(Job.self)
        if job?.spec.isSuspended == true, let set = job?.metadata.labels[JobSetKeys.jobSetName],
            self.objects.traits(of: ObjectKey(.jobSet, workload.namespace, set))?.resumesJobs == true
        {
            job?.spec.isSuspended = false
        }
        self.findings += entry.findings
        if let job { self.expand(job, of: workload) }
    }

    /// - Parameter workload: The object that findings refer to. For a Job that a JobSet has yet to create, this is the
    ///   JobSet.
    mutating func expand(_ job: Job, of workload: WorkloadObject, labels: [String: String] = [:]) {
        guard !job.spec.isSuspended, !job.status.isFinished else { return }
        // If an indexed Job runs all pods at once, Kubernetes may give them a PodGroup that the template does not name.
        guard
            job.spec.isIndexed && !job.spec.runsTasks
                || self.wants(
                    podsLike: job.spec.isIndexed
                        ? job.pod(index: 0, labels: labels) : job.pod(named: job.metadata.name, labels: labels))
        else { return }
        let id = WorkloadID(
            namespace: job.metadata.planNamespace, kind: "Job", name: job.metadata.name)
        let made = self.existing.pods(madeBy: id)
        let live = made.filter { !$0.isTerminal }
        let succeeded = made.filter { $0.phase == .succeeded }
        var status = job.status
        status.succeededCount = max(status.succeededCount, succeeded.count)
        let active = Job(metadata: job.metadata, spec: job.spec, status: status).activeCount
        let missing = max(0, active - live.count)
        guard self.admits(missing, of: workload, field: "spec.parallelism") else { return }
        // The missing pods join the PodGroup that Kubernetes has created for the others.
        var job = job
        if let group = made.lazy.compactMap(\.spec.schedulingGroupName).min() {
            job.spec.template.spec.schedulingGroupName = group
        }
        if job.spec.isIndexed {
            let busy = Set((live + succeeded).compactMap(\.completionIndex))
            for index in job.indexes(count: missing, besides: busy) { self.add(job.pod(index: index, labels: labels)) }
        } else {
            var next = 0
            for _ in 0..<missing {
                let name = self.freeName(job.metadata.name, in: job.metadata.planNamespace, next: &next)
                self.add(job.pod(named: name, labels: labels))
            }
        }
    }
}

extension Job {
    /// The lowest indexes without a running or finished pod.
    ///
    /// - Complexity: O(*count* + *b* + *r*) for *b* indexes in `busy` and *r* ranges of finished indexes.
    fileprivate func indexes(count: Int, besides busy: Set<Int>) -> [Int] {
        var indexes: [Int] = []
        var index = 0
        let end = self.spec.completions ?? self.spec.parallelism
        while indexes.count < count, index < end {
            if let done = self.status.completedIndexes.range(containing: index)
                ?? self.status.failedIndexes.range(containing: index)
            {
                index = done.upperBound + 1
                continue
            }
            if !busy.contains(index) { indexes.append(index) }
            index += 1
        }
        return indexes
    }

    fileprivate func pod(named name: String, labels: [String: String]) -> Pod {
        let owner = OwnerReference(
            controllerOf: "batch/v1", kind: "Job", name: self.metadata.name, uid: self.metadata.uid)
        var pod = self.spec.template.pod(named: name, ownedBy: owner, of: self.metadata)
        pod.setLabels(["batch.kubernetes.io/job-name": self.metadata.name, "job-name": self.metadata.name])
        // The API server has not assigned the UID of a new Job yet.
        let uid = self.metadata.uid ?? "\(self.metadata.name)-new"
        pod.setLabels(["batch.kubernetes.io/controller-uid": uid, "controller-uid": uid])
        pod.setLabels(labels)
        return pod
    }

    /// The pod for one index, named `<job>-<index>`. Kubernetes would also append a random suffix.
    fileprivate func pod(index: Int, labels: [String: String]) -> Pod {
        var pod = self.pod(named: "\(self.metadata.name)-\(index)", labels: labels)
        pod.setLabels([JobKeys.completionIndex: "\(index)"])
        pod.setAnnotations([JobKeys.completionIndex: "\(index)"])
        pod.setEnvironment(["JOB_COMPLETION_INDEX": "\(index)"])
        return pod
    }
}

extension Pod {
    /// The pod's index in an indexed Job, from its annotation or else its label.
    var completionIndex: Int? {
        let key = JobKeys.completionIndex
        return (self.metadata.annotations[key] ?? self.metadata.labels[key]).flatMap(Int.init(index:))
    }
}
