import KubernetesAPI
import SchedulingModel

extension Integration {
    /// The coscheduling plugin of scheduler-plugins.
    static let coscheduling = Integration(
        kinds: [.coschedulingPodGroup],
        gangs: [
            GangRule(
                .schedulerPlugins, markers: [.label(CoschedulingKeys.podGroup)], reportsOn: [.coschedulingPodGroup],
                claim: { _, pod in pod.claim(.schedulerPlugins, inLabel: CoschedulingKeys.podGroup) },
                declaration: { $0.coscheduling($1) })
        ])
}

extension ObjectKind {
    static let coschedulingPodGroup = ObjectKind(
        "PodGroup.scheduling.x-k8s.io", plural: "podgroups", readAs: CoschedulingPodGroup.self)
}

enum CoschedulingKeys {
    static let podGroup = "scheduling.x-k8s.io/pod-group"
}
