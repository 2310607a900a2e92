import KubernetesAPI
import SchedulingModel

extension OwnedPod {
    /// Nil unless the built-in controller of Jobs owns the pod. A Job that is not in the input has the retries of its
    /// JobSet's template, or else the default.
    var jobRetries: JobRetries? {
        let (owner, namespace) = (self.owner, self.pod.metadata.planNamespace)
        guard owner.kind == "Job", owner.apiVersion.hasPrefix("batch/") || owner.apiVersion.isEmpty else { return nil }
        if let rules = self.objects.evictionRules(ofJob: PodGroupKey(namespace: namespace, name: owner.name)) {
            return rules.retries(of: self.pod)
        }
        guard self.object(.job) == nil else { return nil }
        return self.retriesByJobSet ?? JobRetries(job: owner.name, evictionsLeft: JobFailurePolicy.defaultBackoffLimit)
    }

    var ofJob: StopCost.Cause {
        guard let retries = self.jobRetries else { return self.unknown }
        return retries.evictionsLeft == 0 || retries.evictionsLeftInJob == 0 ? .noRetries : .noCheckpoints
    }
}
