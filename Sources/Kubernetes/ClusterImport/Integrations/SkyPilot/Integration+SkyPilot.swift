import KubernetesAPI
import SchedulingModel

extension Integration {
    /// SkyPilot creates one bare pod for each node of a launch, and waits for all. The pods do not state their number.
    ///
    /// The gang counts as declared, so that its first pod waits for the others. It has no marker: without a gate,
    /// SkyPilot soon deletes a launch that starts in part, and a gate delays its failover to another cloud.
    static let skyPilot: Integration = Integration(
        gangs: [
            GangRule(
                .skyPilot, hasFixedSize: true, markers: [],
                claim: { _, pod in
                    pod.claim(.skyPilot, inLabel: "skypilot-cluster-name")
                        ?? pod.claim(.skyPilot, inLabel: "skypilot-cluster")
                },
                declaration: { _, _ in GangDeclaration() })
        ])
}
