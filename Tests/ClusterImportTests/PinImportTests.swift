import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("An affinity to one node")
struct PinImportTests {
    @Test(
        "is dropped only from a running pod that Berth has pinned",
        arguments: [
            (annotations: "berth.dev/pinned-node: n1", spec: "nodeName: n1,", isKept: false),
            ("berth.dev/pinned-node: n1", "", true), ("", "nodeName: n1,", true),
        ])
    func pin(annotations: String, spec: String, isKept: Bool) throws {
        let text = """
            {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 8, pods: 110}}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: ml, uid: u, annotations: {\(annotations)}},
             spec: {\(spec) containers: [{name: c, image: x}], affinity: {nodeAffinity: {
               requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [
                 {matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}}}}}
            """
        let cluster = ClusterImporter().importCluster(ManifestReader.read(text, file: "test").objects)
        let pod = try #require(cluster.snapshot.pods.first)
        #expect((pod.constraints.requiredNodeAffinity != nil) == isKept)
    }
}
