import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Finds the failed launches that the controller has written into the conditions of pods.
enum ReportedFailures {
    static func sentences(in objects: [ManifestObject]) -> [PodKey: String] {
        var sentences: [PodKey: String] = [:]
        for pod in objects where pod.kind == "Pod" {
            let message: String? = pod.value["status"]?["conditions"]?.elements
                .first { $0["type"]?.string == ManifestObject.placedCondition }?["message"]?.string
            sentences[PodKey(namespace: pod.key.namespace, name: pod.key.name)] =
                message.flatMap(LaunchFailureText.sentence(inCondition:))
        }
        return sentences
    }

    /// Reads the pending pods again, because `list` drops the messages of conditions. Empty if that fails.
    static func sentences(from client: KubernetesClient) async -> [PodKey: String] {
        guard let pods = try? await client.send("GET", "/api/v1/pods?fieldSelector=status.phase%3DPending") else {
            return [:]
        }
        return Self.sentences(in: ManifestReader.objects(of: pods, file: "pods").objects)
    }
}
