import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Kubernetes' own gang API.
    static let kubernetesGangs = Integration(
        kinds: [.kubernetesPodGroup, .compositePodGroup, .kubernetesWorkload],
        gangs: [
            GangRule(
                .kubernetes, markers: [.specField("schedulingGroup")],
                reportsOn: [.kubernetesPodGroup, .compositePodGroup],
                claim: { conventions, pod in
                    pod.spec.schedulingGroupName?.nonEmpty.flatMap { conventions.kubernetesClaim($0, pod) }
                },
                declaration: { $0.kubernetes($1) }),
            GangRule(
                .workload, markers: [.specField("workloadRef")], claim: { $0.kubernetesWorkloadClaim($1) },
                declaration: { $0.kubernetesWorkload($1) }),
        ])
}

extension ObjectKind {
    static let kubernetesPodGroup = ObjectKind(
        "PodGroup.scheduling.k8s.io", plural: "podgroups", readAs: KubernetesPodGroup.self)
    static let compositePodGroup = ObjectKind(
        "CompositePodGroup.scheduling.k8s.io", plural: "compositepodgroups", readAs: KubernetesPodGroup.self)
    static let kubernetesWorkload = ObjectKind(
        "Workload.scheduling.k8s.io", plural: "workloads", readAs: KubernetesWorkload.self)
}
