import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Pods that claim channels of one ComputeDomain and are in no other gang, such as the replicas of a Deployment.
    ///
    /// They form a group only to prefer one NVLink domain. Each starts on its own, so they need no gate.
    static let computeDomain = Integration(
        gangs: [
            GangRule(
                .computeDomain, isInferred: true, markers: [],
                claim: { conventions, pod in
                    guard let domain = conventions.catalog.objects.computeDomain(claimedBy: pod),
                        pod.metadata.controller?.kind != "DaemonSet"
                    else { return nil }
                    return GangClaim(identity: pod.identity(.computeDomain, domain.name))
                },
                declaration: { _, _ in GangDeclaration(minMember: 1) })
        ])
}
