import KubernetesAPI

extension JobSet {
    /// How many more times the JobSet recreates all its Jobs after this one has failed. Nil: any number.
    func restartsLeft(for job: Job, failedBy podFailurePolicy: Bool) -> Int? {
        guard let policy = self.failurePolicy else { return 0 }
        let reason = podFailurePolicy ? "PodFailurePolicy" : "BackoffLimitExceeded"
        let replicatedJob = job.metadata.labels[JobSetKeys.replicatedJobName] ?? ""
        let rule = policy.rules.first { rule in
            (rule.jobFailureReasons.isEmpty || rule.jobFailureReasons.contains(reason))
                && (rule.replicatedJobs.isEmpty || rule.replicatedJobs.contains(replicatedJob))
        }
        switch rule?.action {
        case "FailJobSet": return 0
        case "RestartJobSetAndIgnoreMaxRestarts": return nil
        default: return max(0, policy.maxRestarts - self.restartCount)
        }
    }
}
