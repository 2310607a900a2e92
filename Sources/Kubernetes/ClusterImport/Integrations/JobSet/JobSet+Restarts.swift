import KubernetesAPI

extension JobSet {
    /// Whether the JobSet recreates all its Jobs after this one failed.
    func restarts(_ job: Job, failedBy podFailurePolicy: Bool) -> Bool {
        guard let policy = self.failurePolicy else { return false }
        let reason = podFailurePolicy ? "PodFailurePolicy" : "BackoffLimitExceeded"
        let replicatedJob = job.metadata.labels[JobSetKeys.replicatedJobName] ?? ""
        let rule = policy.rules.first { rule in
            (rule.jobFailureReasons.isEmpty || rule.jobFailureReasons.contains(reason))
                && (rule.replicatedJobs.isEmpty || rule.replicatedJobs.contains(replicatedJob))
        }
        switch rule?.action {
        case "FailJobSet": return false
        case "RestartJobSetAndIgnoreMaxRestarts": return true
        default: return self.restartCount < policy.maxRestarts
        }
    }
}
