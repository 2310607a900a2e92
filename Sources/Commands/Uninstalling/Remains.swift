import ClusterImport
import ControlLoop
import KubernetesAPI
import LoopImport
import SchedulingModel

/// What `berth cleanup` cannot remove, as sections of its output.
enum Remains {
    /// The pending pods whose specification depends on Berth. Kubernetes does not allow changing these fields.
    static func pods(_ pods: [ManifestObject]) -> [String] {
        let schedulers = [BerthConfiguration.bindingSchedulerName] + BerthConfiguration().extendedSchedulerNames
        let lines = pods.filter(\.isWaitingForNode).compactMap { pod -> String? in
            let name = "  \(pod.key.namespace)/\(pod.key.name)"
            if let scheduler = pod.value["spec"]?["schedulerName"]?.string, schedulers.contains(scheduler) {
                return "\(name): has schedulerName \(scheduler); remove that from its template, and delete the pod"
            }
            return pod.ownPin.map { "\(name): can only run on node \($0); delete the pod if it stays pending" }
        }
        return lines.isEmpty ? [] : ["", "These pods may not start without Berth:"] + lines
    }

    /// The nodes that stay protected from other autoscalers.
    static func protectedNodes(_ nodes: [ManifestObject], busy: Set<String>) -> [String] {
        let lines = nodes.filter { $0.isProtectedByUs && busy.contains($0.key.name) }.map { "  \($0.key.name)" }
        let heading =
            "These nodes run GPU pods, and stay protected from other autoscalers. Run berth cleanup again later:"
        return lines.isEmpty ? [] : ["", heading] + lines
    }

    /// Berth's admission policies, which add the gate even while no controller runs.
    static func policies(_ bindings: [String]) -> [String] {
        let names = ["berth-hold-gangs", "berth-kueue", "berth-pack-gpus"].filter { bindings.contains($0) }
        guard !names.isEmpty else { return [] }
        let heading =
            "An admission policy still gates new pods. Uninstall Berth, make it a dry run, or run this before cleanup:"
        return ["", heading, "  kubectl delete mutatingadmissionpolicybinding " + names.joined(separator: " ")]
    }

    /// The machines that the launch claims name.
    static func machines(_ claims: [ManifestObject], nodes: [ManifestObject]) -> [String] {
        var nodeNames: [MachineID: String] = [:]
        for node in nodes {
            guard let machine = node.value["spec"]?["providerID"]?.string.flatMap(MachineID.init(providerID:)) else {
                continue
            }
            nodeNames[machine] = node.key.name
        }
        let lines = claims.flatMap { object -> [String] in
            guard let claim = LaunchClaimObject.claim(object) else {
                return ["  launch \(object.key.name): its ConfigMap cannot be read"]
            }
            let offering = "pool \(claim.pool), \(claim.offering.instanceType) in \(claim.offering.zone)"
            let known = claim.machines.map { machine in
                "  \(machine.id): \(offering), \(nodeNames[machine.id].map { "node \($0)" } ?? "no node")"
            }
            let unknown = "  launch \(claim.token): \(offering), up to \(claim.count) machines that may have started"
            return claim.phase == .launching ? known + [unknown] : known
        }
        let heading = "Berth bought these machines. They cost money until you or another autoscaler delete them:"
        return lines.isEmpty ? [] : ["", heading] + lines
    }
}
