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
                let done: Int64 = job["status"]?["succeeded"]?.integer ?? 0
                return min(
                    job["spec"]?["parallelism"]?.integer ?? 1,
                    (job["spec"]?["completions"]?.integer ?? .max) - max(0, done))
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
