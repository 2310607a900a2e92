package import ClusterImport
import ControlLoop
package import KubernetesAPI
import LoopImport
package import PlanReport
import SchedulingModel

/// Warns of pods that need the gate so that gangs start whole.
extension PlanReport {
    /// Running pods without the gate that are this much older than the newest gated pod are taken to be from before the
    /// cluster gated all pods.
    private static let recentSeconds: Int64 = 3600
    private static let ungatedClaimsCode = "UngatedClaims"

    private static let ungatedGangCode = "UngatedGang"

    var missingGates: [PlanWarning] {
        self.warnings.filter { [Self.ungatedClaimsCode, Self.ungatedGangCode].contains($0.code) }
    }

    /// - Parameter object: Finds a pod's API object. Most clusters need no call.
    mutating func warnOfMissingGates(
        _ configuration: BerthConfiguration, object: (ManifestObject.Key) -> ManifestObject?
    ) {
        self.warnOfUngatedClaims(configuration, object: object)
        self.warnOfUngatedGangs(configuration, object: object)
        let gangs: [String] = Set(self.plan.leftToScheduler.compactMap(\.group)).sorted().map(\.description)
        guard !gangs.isEmpty else { return }
        self.warnings.append(
            PlanWarning(
                code: "GangLeftToScheduler",
                message:
                    "gang \(AmountText.list(gangs)) may not start whole: a claim uses a feature that Berth does not "
                    + "model, so kube-scheduler places the members one by one", objects: gangs.map { "Gang \($0)" }))
    }

    /// The cluster's default scheduler asks the extender only about pods that request an accelerator by name.
    private mutating func warnOfUngatedGangs(
        _ configuration: BerthConfiguration, object: (ManifestObject.Key) -> ManifestObject?
    ) {
        let scheduler = "default-scheduler"
        guard configuration.extendedSchedulerNames.contains(scheduler) else { return }
        let reader = ObservedPodReader(configuration: configuration)
        let unseen = self.snapshot.pods.filter { pod in
            guard pod.group != nil, !pod.isTerminating, !pod.requests.entries.contains(where: \.name.isAccelerator),
                let object = object(.init(namespace: pod.key.namespace, name: pod.key.name))
            else { return false }
            let observed = reader.observed(object, pod)
            return object.value["spec"]?["schedulerName"]?.string ?? scheduler == scheduler
                && observed.mechanism == .scheduler && !observed.isPinnedByUs
        }
        guard !unseen.isEmpty else { return }
        let gangs = Set(unseen.compactMap(GroupHierarchy(self.snapshot.groups).gang)).sorted().map(\.description)
        self.warnings.append(
            PlanWarning(
                code: Self.ungatedGangCode,
                message:
                    "gang \(AmountText.list(gangs)) may start in part, because the default scheduler does not ask the extender "
                    + "about members with claims or without GPUs; give all members the gate \(configuration.placementGate)",
                objects: unseen.prefix(8).map { "Pod \($0.key)" }))
    }

    /// A nomination reserves no claimed devices. So a pod that kube-scheduler places on its own can take the devices of a
    /// gang that Berth is releasing.
    private mutating func warnOfUngatedClaims(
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
            pod.isForeign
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

    /// `warnOfMissingGates(_:object:)` for the objects of the plan's input.
    package mutating func warnOfMissingGates(_ configuration: BerthConfiguration, in objects: [ManifestObject]) {
        lazy var pods = Dictionary(objects.lazy.filter { $0.kind == "Pod" }.map { ($0.key, $0) }) { $1 }
        self.warnOfMissingGates(configuration) { pods[$0] }
    }

    private var hasClaimingGang: Bool { self.snapshot.pods.contains { $0.group != nil && Self.claims($0) } }

    private static func claims(_ pod: PodState) -> Bool {
        pod.claimedDeviceCount > 0 && !pod.isDaemonOrStaticPod && !pod.isTerminating
    }
}
