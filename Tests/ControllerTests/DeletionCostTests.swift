import ControlLoop
import KubernetesAPI
import LoopImport
import Testing

@Suite("The annotation pod-deletion-cost")
struct DeletionCostTests {
    private static let key = "controller.kubernetes.io/pod-deletion-cost"

    @Test(
        "Berth replaces only its own value, and only on the version of the pod that it has seen",
        arguments: [
            ("ReplicaSet", "", DeletionCost.unwritten), ("StatefulSet", "", .notOurs),
            ("ReplicaSet", "\(Self.key): '5'", .notOurs),
            ("ReplicaSet", "\(Self.key): '5', berth.dev/deletion-cost: '5'", .written(5)),
            ("ReplicaSet", "\(Self.key): '6', berth.dev/deletion-cost: '5'", .notOurs),
        ])
    func owner(kind: String, annotations: String, cost: DeletionCost) throws {
        let text = """
            {apiVersion: v1, kind: Pod, metadata: {name: p, resourceVersion: '7', annotations: {\(annotations)},
             ownerReferences: [{kind: \(kind), name: o, controller: true}]}, spec: {containers: [{name: c}]}}
            """
        let pod = try #require(ManifestReader.read(text, file: "pod.yaml").objects.first).trimmed()
        #expect(DeletionCost(of: pod) == cost)
        #expect(
            DeletionCost.patch(of: pod, to: 1)?[path: ["metadata", "resourceVersion"]]?.string
                == (cost == .notOurs ? nil : "7"))
    }
}
