import ClusterImport
import KubernetesAPI
import SchedulingModel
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
        let object = try #require(ManifestReader.read(text, file: "pod.yaml").objects.first).trimmed()
        let pod = ClusterImporter().importCluster([object]).snapshot.pods.first?.replica
        #expect(pod?.service.name == input.service)
        #expect(pod?.isReady == (ready == "True"))
    }

    @Test("the cache keeps only a node's large images")
    func images() throws {
        let text = """
            {apiVersion: v1, kind: Node, metadata: {name: a}, status: {allocatable: {pods: 9, nvidia.com/gpu: 1},
             images: [{names: [large], sizeBytes: 9000000000}, {names: [small], sizeBytes: 9}, {names: [odd]}]}}
            """
        let node = try #require(ManifestReader.read(text, file: "node.yaml").objects.first).trimmed()
        #expect(node.value["status"]?["images"].map { Array($0.elements).count } == 1)
        #expect(
            ClusterImporter().importCluster([node]).snapshot.nodes.first?.largeImages == [
                PulledImage("large", bytes: 9_000_000_000)
            ])
    }

    @Test(
        "an image has one ID in a pod and on a node",
        arguments: [
            ("vllm", "docker.io/library/vllm:latest", true), ("r:5000/vllm", "r:5000/vllm:latest", true),
            ("a/b:1@sha256:f", "docker.io/a/b@sha256:f", true), ("a/b:1", "a/b:2", false), ("", "@", false),
        ])
    func imageNames(inPod: String, onNode: String, isSame: Bool) {
        #expect((ImageID(inPod) == ImageID(onNode)) == isSame)
    }
}
