package import ClusterImport
import ControlLoop
package import KubernetesAPI
import LoopImport
package import PlanReport
import SchedulingModel

/// A nomination reserves no claimed devices. So a pod that kube-scheduler places on its own can take the devices of a
/// gang that Berth is releasing.
extension PlanReport {
    /// Running pods without the gate that are this much older than the newest gated pod are taken to be from before the
    /// cluster gated all pods.
    private static let recentSeconds: Int64 = 3600
    private static let ungatedClaimsCode = "UngatedClaims"

    var ungatedClaims: PlanWarning? { self.warnings.first { $0.code == Self.ungatedClaimsCode } }

    /// Adds a warning if gated gangs and pods without the gate both claim devices.
    ///
    /// - Parameter object: Finds a pod's API object. Only called if a gang claims devices.
    mutating func warnOfUngatedClaims(
        _ configuration: BerthConfiguration, object: (ManifestObject.Key) -> ManifestObject?
    ) {
        guard self.hasClaimingGang else { return }
        let reader = ObservedPodReader(configuration: configuration)
        let pods = self.snapshot.pods.filter(Self.claims).compactMap { pod in
            object(.init(namespace: pod.key.namespace, name: pod.key.name)).map { reader.observed($0, pod) }
        }
        let gated = pods.filter { $0.mechanism == .gate || $0.isPinnedByUs }
        guard gated.contains(where: { $0.state.group != nil }), let newest = gated.map(\.state.creationSeconds).max()
        else { return }
        let rivals = pods.filter { pod in
            pod.mechanism == .scheduler && !pod.isPinnedByUs && !pod.asksExtender
                && (pod.state.node == nil || pod.state.creationSeconds >= newest - Self.recentSeconds)
        }
        guard !rivals.isEmpty else { return }
        self.warnings.append(
            PlanWarning(
                code: Self.ungatedClaimsCode,
                message: "pods without Berth's gate claim devices, and can take those of a gated gang, which then "
                    + "starts in part; gate all pods that claim devices (chart value packGPUs)",
                objects: rivals.prefix(8).map { "Pod \($0.state.key)" }))
    }

    /// `warnOfUngatedClaims(_:object:)` for the objects of the plan's input.
    package mutating func warnOfUngatedClaims(_ configuration: BerthConfiguration, in objects: [ManifestObject]) {
        guard self.hasClaimingGang else { return }
        let pods = Dictionary(objects.lazy.filter { $0.kind == "Pod" }.map { ($0.key, $0) }) { $1 }
        self.warnOfUngatedClaims(configuration) { pods[$0] }
    }

    private var hasClaimingGang: Bool { self.snapshot.pods.contains { $0.group != nil && Self.claims($0) } }

    private static func claims(_ pod: PodState) -> Bool {
        pod.claimedDeviceCount > 0 && !pod.isDaemonOrStaticPod && !pod.isTerminating
    }
}
