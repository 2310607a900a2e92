import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Koordinator, and the first releases of the coscheduling plugin.
    static let koordinator = Integration(
        kinds: [.koordinatorPodGroup],
        gangs: [
            GangRule(
                .koordinator,
                markers: [
                    .label(KoordinatorKeys.podGroup), .label(KoordinatorKeys.formerName),
                    .annotation(KoordinatorKeys.name),
                ],
                claim: { conventions, pod in pod.koordinatorGroupName.map { conventions.koordinatorClaim($0, pod) } },
                declaration: { $0.koordinator($1) })
        ])
}

extension ObjectKind {
    static let koordinatorPodGroup = ObjectKind(
        "PodGroup.scheduling.sigs.k8s.io", plural: "podgroups", readAs: CoschedulingPodGroup.self)
}

enum KoordinatorKeys {
    static let podGroup = "pod-group.scheduling.sigs.k8s.io"
    static let formerName = "pod-group.scheduling.sigs.k8s.io/name"
    static let formerMinAvailable = "pod-group.scheduling.sigs.k8s.io/min-available"
    static let name = "gang.scheduling.koordinator.sh/name"
    static let minAvailable = "gang.scheduling.koordinator.sh/min-available"
    static let totalNumber = "gang.scheduling.koordinator.sh/total-number"
    static let groups = "gang.scheduling.koordinator.sh/groups"
}
