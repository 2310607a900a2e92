import KubernetesAPI

extension WorkloadChange {
    /// A Job only follows its `parallelism`. Its template is immutable: a change to it is reported where the manifest
    /// meets the exported Job, and gives nil if only the pods show it.
    var ofJob: ChangeEffect? {
        var findings: [Finding] = []
        guard let job = self.workload.read(Job.self, into: &findings) else { return ChangeEffect() }
        guard !self.removesFromTemplate, self.before != nil || self.podsMatch([PodNeeds(job.spec.template.spec)]) else {
            return nil
        }
        return ChangeEffect(removed: Self.surplus(self.pods, over: job.spec.parallelism))
    }
}
