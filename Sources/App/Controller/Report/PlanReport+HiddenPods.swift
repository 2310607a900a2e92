import CapacityPlanner
package import ClusterImport
import ControlLoop
package import KubernetesAPI
import LoopImport
package import PlanReport
package import SchedulingModel

extension PlanReport {
    /// Tells gangs and pods on shared cards that no program buys their nodes: Berth has no pools, and their gate hides them.
    ///
    /// - Parameter object: Finds a pod's API object.
    package mutating func noteHiddenPods(
        from autoscaler: OtherAutoscaler?, _ configuration: BerthConfiguration,
        object: (ManifestObject.Key) -> ManifestObject?
    ) {
        guard let autoscaler, !configuration.buysNodes else { return }
        let hidden = self.plan.pending.filter { pending in
            guard pending.reason.isForLackOfNodes, let index = self.snapshot.podIndex(of: pending.pod),
                case let pod = self.snapshot.pods[index],
                pod.group.map({ self.snapshot.group($0)?.isLonePod != true }) == true || pod.asksForShare,
                autoscaler.mayServe(pod),
                let object = object(ManifestObject.Key(namespace: pod.key.namespace, name: pod.key.name))
            else { return false }
            return ObservedPodReader.gates(of: object.value).contains(configuration.placementGate)
        }.map(\.pod)
        guard !hidden.isEmpty else { return }
        let text = "\(autoscaler.name) buys no nodes for gated pods; \(autoscaler.remedy)"
        for pod in hidden { self.hiddenPods[pod] = text }
        self.warnings.append(
            PlanWarning(code: "HiddenFromAutoscaler", message: text, objects: hidden.prefix(8).map { "Pod \($0)" }))
    }
}
