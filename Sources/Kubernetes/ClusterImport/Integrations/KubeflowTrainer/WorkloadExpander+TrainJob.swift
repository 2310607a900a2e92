import KubernetesAPI

extension WorkloadExpander {
    /// Reports a TrainJob whose JobSet is not in the input. Kubeflow Trainer builds a JobSet with the same name from a
    /// training runtime. Berth does not read training runtimes, so it cannot derive the pods.
    mutating func reportUnlessResolved(trainJob workload: WorkloadObject) {
        let jobSet = WorkloadID(namespace: workload.namespace, kind: "JobSet", name: workload.name)
        guard !self.present.contains(jobSet) else { return }
        self.findings.append(
            Finding(
                .error, origin: workload.object.origin, object: workload.object.title, field: nil,
                found: "a TrainJob without its JobSet",
                expected: "the JobSet that Kubeflow Trainer creates from it; without that, no pods are planned for it"))
    }
}
