import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Kubernetes' Jobs.
    static let job = Integration(
        kinds: [.job, .cronJob],
        stops: ["Job.batch": { $0.ofJob }],
        peers: { $0.peersInJob },
        wantedPods: [
            .job: { job in
                let (spec, status) = (job["spec"], job["status"])
                let failed: Int = IndexRanges(parsing: status?["failedIndexes"]?.string ?? "").count
                let done: Int64 = max(0, status?["succeeded"]?.integer ?? 0).addingSaturated(Int64(failed))
                // A Job without `completions` creates no pod after its first success.
                let left: Int64 = spec?["completions"]?.integer.map { max(0, $0) - done } ?? (done > 0 ? 0 : .max)
                return min(spec?["parallelism"]?.integer ?? 1, left)
            }
        ],
        gangs: [
            GangRule(
                .job, isInferred: true,
                markers: [.label(JobKeys.completionIndex), .annotation(JobKeys.completionIndex)],
                claim: { $0.jobClaim($1) }, declaration: { $0.job($1) })
        ],
        members: MemberRule(.completionIndex, rank: { pod in pod.completionIndex.map { RankHint(index: $0) } }),
        runTimes: [.job: { RunTime(activeDeadline: $0["spec"], since: $0["status"]) }],
        controllerNames: ["kubernetes.io/job-controller"])
}

extension ObjectKind {
    static let job = ObjectKind(
        "Job.batch", plural: "jobs",
        workload: WorkloadRule(order: 0, scaleField: "parallelism", change: { $0.ofJob }) { $0.expandJob($1) })
    static let cronJob = ObjectKind("CronJob.batch", plural: "cronjobs")
}

enum JobKeys {
    static let name = "batch.kubernetes.io/job-name"
    static let legacyName = "job-name"
    static let completionIndex = "batch.kubernetes.io/job-completion-index"
}
