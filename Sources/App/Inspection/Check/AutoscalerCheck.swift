import CapacityPlanner
import ClusterImport
import ClusterReading
import KubernetesAPI
import KubernetesClient
import LoopImport
import PlanReport
import SchedulingModel

/// Tests whether gated pods wait for nodes that only Karpenter or cluster-autoscaler could buy.
struct AutoscalerCheck {
    let installation: Installation

    func outcome(_ client: KubernetesClient) async throws(KubernetesError) -> CheckResult.Outcome {
        let configuration = self.installation.configuration
        guard let autoscaler = try await OtherAutoscaler.find(with: client) else { return .passed("none found") }
        guard !configuration.buysNodes, !self.installation.isDryRun, configuration.capacity.leavesPodsToAutoscaler
        else { return .passed(autoscaler.name) }
        let waiting = try await client.list(.pods, ListSelection(fieldSelector: "status.phase=Pending")).objects
            .filter { ObservedPodReader.gates(of: $0.value) == [configuration.placementGate] && Self.lacksNode($0) }
        guard let first = waiting.map(\.key).min() else {
            return .passed("\(autoscaler.name) buys for single pods; for gangs, \(autoscaler.remedy)")
        }
        return .init(
            "HiddenFromAutoscaler",
            "\(autoscaler.name) does not see \(AmountText.count(waiting.count, "gated pod")) that lack nodes, "
                + "such as \(first.namespace)/\(first.name), and Berth has no pools",
            remedy: autoscaler.remedy)
    }

    /// Whether the controller has reported a reason that a new node would remove.
    private static func lacksNode(_ pod: ManifestObject) -> Bool {
        pod.value["status"]?["conditions"]?.elements.contains {
            $0["type"]?.string == ManifestObject.placedCondition
                && $0["reason"]?.string.flatMap(ReasonCode.init(rawValue:))?.isForLackOfNodes == true
        } ?? false
    }
}
