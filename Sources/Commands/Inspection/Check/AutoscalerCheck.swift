import CapacityPlanner
import ClusterImport
import ClusterReading
import ControlLoop
import Controller
import KubernetesAPI
import KubernetesClient
import LoopImport
import PlanReport
import SchedulingModel

/// Tests whether a gang can get new nodes, from Berth's pools or from Karpenter or cluster-autoscaler.
struct AutoscalerCheck {
    let installation: Installation
    /// Whether a configured or found pool has a provider.
    let hasPools: Bool

    func outcome(_ client: KubernetesClient) async throws(KubernetesError) -> CheckResult.Outcome {
        let configuration = self.installation.configuration
        let own: String = self.hasPools ? "a gang gets new nodes only from Berth's pools" : "a gang gets no new nodes"
        guard let autoscaler = try await OtherAutoscaler.find(with: client) else {
            return .passed("none found; \(own)")
        }
        guard !self.installation.isDryRun else { return .passed(autoscaler.name) }
        guard let obstacle = autoscaler.obstacle(toPlaceholdersFor: [], configuration) else {
            return try await self.placeholderOutcome(autoscaler, client)
        }
        let text: String = "\(autoscaler.name) is not asked, because \(obstacle); \(own)"
        guard !self.hasPools, configuration.capacity.leavesPodsToAutoscaler else { return .passed(text) }
        let waiting = try await client.list(.pods, ListSelection(fieldSelector: "status.phase=Pending")).objects
            .filter { ObservedPodReader.gates(of: $0.value) == [configuration.placementGate] && Self.lacksNode($0) }
        guard let first = waiting.map(\.key).min() else {
            return .passed(text)
        }
        return .init(
            "HiddenFromAutoscaler",
            "\(autoscaler.name) does not see \(AmountText.count(waiting.count, "gated pod")) that lack nodes, "
                + "such as \(first.namespace)/\(first.name): \(obstacle), and Berth has no pools",
            remedy: autoscaler.remedy)
    }

    /// Creates a placeholder as a dry run, because a policy or a quota may refuse it. `RightsCheck` tests the right.
    private func placeholderOutcome(
        _ autoscaler: OtherAutoscaler, _ client: KubernetesClient
    ) async throws(KubernetesError) -> CheckResult.Outcome {
        var pod: PodState = PodState(key: PodKey(namespace: self.installation.namespace, name: "check"))
        (pod.requests[.nvidiaGPU], pod.requests[.cpu], pod.requests[.memory]) = (1, 1000, 1 << 30)
        let body: JSONTree = PlaceholderObject.pod(
            of: Placeholder(for: pod, uid: "", of: Placeholder.Work(id: "check")))
        let text: String =
            "a gang gets new nodes from \(self.hasPools ? "Berth's pools, or else from " : "")\(autoscaler.name), through placeholder pods"
        do throws(KubernetesError) {
            let pods: ResourcePath = ResourcePath(apiVersion: "v1", plural: "pods", namespace: pod.key.namespace)
            _ = try await client.send(
                "POST", pods.target + "?dryRun=All", body: body)
        } catch {
            guard let status = error.status, status.code < 500 else { throw error }
            // The caller may have fewer rights than the controller.
            if status.message.contains("cannot create resource") { return .passed("\(text) (not tried)") }
            return .init(
                "PlaceholderRefused",
                "\(autoscaler.name) cannot see gangs, because a placeholder pod is refused: \(error)",
                remedy: "exempt the pods of \(pod.key.namespace) with the label berth.dev/placeholder from that rule")
        }
        return .passed(text)
    }

    /// Whether the controller has reported a reason that a new node would remove.
    private static func lacksNode(_ pod: ManifestObject) -> Bool {
        pod.value["status"]?["conditions"]?.elements.contains {
            $0["type"]?.string == ManifestObject.placedCondition
                && $0["reason"]?.string.flatMap(ReasonCode.init(rawValue:))?.isForLackOfNodes == true
        } ?? false
    }
}

extension OtherAutoscaler {
    var mayAddGPUs: Bool {
        var pod: PodState = PodState(
            key: PodKey(namespace: "", name: "check"),
            deviceRequests: [DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: 1)])
        pod.constraints.tolerations = [Toleration(key: nil)]
        return self.mayServe(pod)
    }
}
