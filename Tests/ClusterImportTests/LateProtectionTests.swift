import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

@Suite("Protections that a pod gets after its start")
struct LateProtectionTests {
    private let importer: IncrementalImporter

    init() {
        var configuration: BerthConfiguration = BerthConfiguration()
        configuration.queue.guarantees = ["owner": 8]
        self.importer = IncrementalImporter(configuration: configuration)
    }

    private static func pod(terms: String = "Stoppable", owner: String = "ReplicaSet", marks: String = "") -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: ml, uid: p, annotations: {\(marks)},
          ownerReferences: [{apiVersion: apps/v1, kind: \(owner), name: p, uid: o, controller: true}]},
          spec: {nodeName: n1, containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]},
          status: {conditions: [{type: berth.dev/Stoppable, status: 'True', reason: \(terms)}]}}
        """
    }

    /// The reasons of the events that these changes cause.
    private func events(after texts: String...) -> [String] {
        self.importer.advance(toSeconds: 1, quotas: [], removed: [])
        _ = self.importer.take(texts.flatMap { ManifestReader.read($0, file: "test").objects }, removed: [])
        return self.importer.takeNotices().map(\.reason)
    }

    @Test("a pod that started as stoppable is told once what its mark is worth", arguments: ["Stoppable", "Protected"])
    func mark(terms: String) {
        let marked: String = Self.pod(terms: terms, marks: "karpenter.sh/do-not-disrupt: 'true'")
        #expect(self.events(after: ManifestImport.node(), Self.pod(terms: terms)) == [])
        #expect(self.events(after: marked) == (terms == "Stoppable" ? ["ProtectedWithinGuarantee"] : []))
        #expect(self.events(after: marked.replacing("annotations: {", with: "annotations: {a: b, ")) == [])
    }

    @Test("it is also told of a budget that comes later")
    func budget() {
        let budget: String = """
            {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: keep, namespace: ml},
              spec: {minAvailable: 9, selector: {}}}
            """
        #expect(self.events(after: ManifestImport.node(), Self.pod()) == [])
        #expect(self.events(after: budget) == ["ProtectedWithinGuarantee"])
    }

    @Test("a pod does not become a daemon by naming a DaemonSet later")
    func daemon() {
        _ = self.events(after: ManifestImport.node(), Self.pod(owner: "DaemonSet"))
        #expect(self.importer.cluster.snapshot.pods.map(\.isOutsideGuarantees) == [false])
    }
}
