import KubernetesAPI

extension WorkloadExpander {
    mutating func expandVolcanoJob(_ workload: WorkloadObject) {
        guard let job = workload.object.read(VolcanoJob.self, into: &self.findings), !job.isFinished else { return }
        let podCount = job.tasks.reduce(0) { $0.addingSaturated($1.replicas) }
        guard self.admits(podCount, of: workload, field: "spec.tasks") else { return }
        for task in job.tasks {
            for index in 0..<task.replicas { self.add(job.pod(of: task, index: index)) }
        }
    }
}

extension VolcanoJob {
    /// The name of the PodGroup that Volcano's job controller creates.
    var podGroupName: String { self.metadata.uid.map { "\(self.metadata.name)-\($0)" } ?? self.metadata.name }

    fileprivate func pod(of task: Task, index: Int) -> Pod {
        let owner = OwnerReference(
            controllerOf: "batch.volcano.sh/v1alpha1", kind: "Job", name: self.metadata.name, uid: self.metadata.uid)
        var pod = task.template.pod(
            named: "\(self.metadata.name)-\(task.name)-\(index)", ownedBy: owner, of: self.metadata)
        pod.setLabels([
            VolcanoKeys.jobName: self.metadata.name, VolcanoKeys.task: task.name, VolcanoKeys.taskIndex: "\(index)",
            "volcano.sh/job-namespace": self.metadata.planNamespace, "volcano.sh/queue-name": self.queue,
        ])
        pod.setAnnotations([
            VolcanoKeys.groupName: self.podGroupName, VolcanoKeys.jobName: self.metadata.name,
            VolcanoKeys.task: task.name,
        ])
        pod.spec.schedulerName = pod.spec.schedulerName ?? self.schedulerName
        pod.spec.priorityClassName = pod.spec.priorityClassName ?? self.priorityClassName
        return pod
    }
}

extension VolcanoKeys {
    /// Puts the pods of a workload with `group-min-member` into the group that Volcano will create for them. Pods that
    /// are added to a running workload join a group that has its minimum already, so they stay single.
    static func groupPods(_ pods: inout ArraySlice<Pod>, of workload: WorkloadObject, besides existing: ExistingPods) {
        guard let minimum = workload.object.value["metadata"]?["annotations"]?[self.groupMinMember]?.string,
            let count = Int(index: minimum), count > 1
        else { return }
        let sets = existing.replicaSets(ofDeployment: workload.name, in: workload.namespace)
        guard pods.count >= count || sets.isEmpty && existing.pods(madeBy: workload.id).isEmpty else { return }
        for index in pods.indices where pods[index].volcanoGroupName == nil {
            guard pods[index].spec.schedulerName ?? "default-scheduler" != "default-scheduler" else { continue }
            pods[index].setAnnotations([self.groupName: workload.name, self.groupMinMember: minimum])
        }
    }
}
