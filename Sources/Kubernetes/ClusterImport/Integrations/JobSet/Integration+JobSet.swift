import KubernetesAPI
import SchedulingModel

extension Integration {
    /// JobSet: Jobs that are created and restarted together.
    static let jobSet = Integration(
        kinds: [.jobSet],
        stops: [ObjectKind.jobSet.title: { $0.ofJobSet }],
        gangs: [
            GangRule(
                .jobSet, isInferred: true, hasFixedSize: true, markers: [.label(JobSetKeys.jobSetName)],
                claim: { $0.jobSetClaim($1) },
                declaration: { $0.jobSet($1) })
        ],
        members: MemberRule(
            .completionIndex,
            rank: { pod in
                guard let job = pod.index(inLabel: JobSetKeys.jobGlobalIndex) else { return nil }
                return pod.completionIndex.map { RankHint(job: job, index: $0) }
            }, podSet: { $1.metadata.labels[JobSetKeys.replicatedJobName]?.nonEmpty }),
        controllerNames: ["jobset.sigs.k8s.io/jobset-controller"])
}

extension ObjectKind {
    static let jobSet = ObjectKind(
        "JobSet.jobset.x-k8s.io", plural: "jobsets",
        workload: WorkloadRule(order: 1, podLabel: JobSetKeys.jobSetName) { $0.expandJobSet($1) })
}

/// Labels and annotations that JobSet writes on pods and that the gang rules read.
enum JobSetKeys {
    static let jobSetName = "jobset.sigs.k8s.io/jobset-name"
    static let replicatedJobName = "jobset.sigs.k8s.io/replicatedjob-name"
    static let replicas = "jobset.sigs.k8s.io/replicatedjob-replicas"
    static let jobGlobalIndex = "jobset.sigs.k8s.io/job-global-index"
    static let exclusiveTopology = "alpha.jobset.sigs.k8s.io/exclusive-topology"
    /// Used with `exclusiveTopology`: the user has labelled nodes for each Job, and the pods select these labels.
    static let nodeSelector = "alpha.jobset.sigs.k8s.io/node-selector"
    static let namespacedJob = "alpha.jobset.sigs.k8s.io/namespaced-job"
    static let noSchedule = "alpha.jobset.sigs.k8s.io/no-schedule"
    /// Only on the planned pods of a JobSet that a TrainJob has yet to create. No real annotation has a parenthesis.
    static let evictionsLeft = "(evictions left)"
    static let sharedGang = "(shared gang)"
}
