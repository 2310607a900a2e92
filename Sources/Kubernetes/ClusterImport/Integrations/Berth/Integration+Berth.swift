import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Berth's own annotations.
    static let berth = Integration(
        gangs: [
            GangRule(
                .berth, markers: [.label(BerthKeys.podGroup), .annotation(BerthKeys.podGroup)],
                claim: { _, pod in
                    let (metadata, key) = (pod.metadata, BerthKeys.podGroup)
                    let name = metadata.annotations[key]?.nonEmpty ?? metadata.labels[key]?.nonEmpty
                    return name.map { GangConventions.ownClaim($0, pod) }
                },
                // `GangTreeBuilder` reads Berth's annotations for gangs of every convention.
                declaration: { _, _ in GangDeclaration() })
        ])
}

enum BerthKeys {
    static let podGroup = "berth.dev/pod-group"
    static let minMember = "berth.dev/min-member"
    static let groupSize = "berth.dev/group-size"
    static let spareNodes = "berth.dev/spare-nodes"
    static let topologyRequired = "berth.dev/topology-required"
    static let topologyPreferred = "berth.dev/topology-preferred"
    static let topologyWait = "berth.dev/topology-wait"
}
