import ClusterImport
import KubernetesAPI
import Testing

@Suite("The service of a pod")
struct ServingPodTests {
    @Test(
        "revisions and groups belong to one service, and the cache keeps their readiness",
        arguments: [
            ("ReplicaSet", "pod-template-hash: b7f", "Deployment/chat"), ("StatefulSet", "", "StatefulSet/chat-b7f"),
            ("StatefulSet", "leaderworkerset.sigs.k8s.io/name: llm", "LeaderWorkerSet/llm"),
        ], ["True", "False"])
    func service(input: (kind: String, labels: String, service: String), ready: String) throws {
        let text = ManifestImport.pod(
            labels: input.labels,
            metadata: "ownerReferences: [{kind: \(input.kind), name: chat-b7f, controller: true}]",
            status: "conditions: [{type: Ready, status: \"\(ready)\"}]")
        let pod = ServingPod(try #require(ManifestReader.read(text, file: "pod.yaml").objects.first).trimmed().value)
        #expect(pod?.service == input.service)
        #expect(pod?.isReady == (ready == "True"))
    }
}
