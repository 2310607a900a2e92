import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Volcano's PodGroups, Jobs and HyperNodes.
    static let volcano = Integration(
        kinds: [.volcanoJob, .volcanoPodGroup, .hyperNode],
        stops: [ObjectKind.volcanoJob.title: { $0.ofVolcanoJob }],
        gangs: [
            GangRule(
                .volcano,
                markers: [
                    .annotation(VolcanoKeys.groupName), .annotation(VolcanoKeys.ownGroupName),
                    .label(VolcanoKeys.ownGroupName),
                ],
                reportsOn: [.volcanoPodGroup],
                claim: { conventions, pod in pod.volcanoGroupName.map { conventions.volcanoClaim($0, pod) } },
                declaration: { $0.volcano($1) })
        ],
        members: MemberRule(
            .fallback,
            rank: { pod in
                guard let index = pod.index(inLabel: VolcanoKeys.taskIndex) else { return nil }
                let task = pod.metadata.labels[VolcanoKeys.task]?.lowercased() ?? ""
                return RankHint(role: TrainingJob.rankOrder(ofRole: task), index: index)
            }),
        runTimes: [
            .volcanoJob: {
                RunTime(estimateSeconds: $0["spec"]?["runningEstimate"]?.string.flatMap(DeadlineAnnotations.seconds))
            }
        ],
        amendPods: { VolcanoKeys.groupPods(&$0, of: $1, besides: $2) })
}

extension ObjectKind {
    static let volcanoJob = ObjectKind(
        "Job.batch.volcano.sh", plural: "jobs", workload: WorkloadRule(order: 10) { $0.expandVolcanoJob($1) })
    static let volcanoPodGroup = ObjectKind(
        "PodGroup.scheduling.volcano.sh", plural: "podgroups", readAs: VolcanoPodGroup.self)
    static let hyperNode = ObjectKind(
        "HyperNode.topology.volcano.sh", plural: "hypernodes", isClusterWide: true, about: .topology,
        readAs: HyperNode.self)
}

enum VolcanoKeys {
    static let groupName = "scheduling.k8s.io/group-name"
    /// Volcano reads this annotation if `groupName` is missing. Kubeflow Trainer writes it as a label.
    static let ownGroupName = "scheduling.volcano.sh/group-name"
    /// On a workload of any kind: the minimum of the PodGroup that Volcano creates for its pods.
    static let groupMinMember = "scheduling.volcano.sh/group-min-member"
    static let jobName = "volcano.sh/job-name"
    static let task = "volcano.sh/task-spec"
    static let taskIndex = "volcano.sh/task-index"
}

extension VolcanoKeys {
    /// Whether the pod is Volcano's, and it, or else its PodGroup, has `volcano.sh/preemptable: "false"` as an annotation or a label.
    static func forbidPreemption(of pod: Pod, _ objects: ObjectDirectory) -> Bool {
        guard pod.spec.schedulerName?.contains("volcano") == true else { return false }
        let key = "volcano.sh/preemptable"
        var text = pod.metadata.annotations[key] ?? pod.metadata.labels[key]
        if text == nil, let metadata = self.group(of: pod, objects)?["metadata"] {
            text = metadata["annotations"]?[key]?.string ?? metadata["labels"]?[key]?.string
        }
        return text.map { ["false", "f", "0"].contains($0.lowercased()) } ?? false
    }

    static func queue(of pod: Pod, _ objects: ObjectDirectory) -> String? {
        if let name = self.group(of: pod, objects)?["spec"]?["queue"]?.string { return name }
        let (labels, annotations) = (pod.metadata.labels, pod.metadata.annotations)
        return labels["volcano.sh/queue-name"] ?? annotations["volcano.sh/queue-name"]
            ?? annotations["scheduling.volcano.sh/queue-name"]
    }

    private static func group(of pod: Pod, _ objects: ObjectDirectory) -> JSONValue? {
        pod.volcanoGroupName.flatMap { objects.entry(.volcanoPodGroup, pod.metadata.planNamespace, $0)?.object.value }
    }
}
