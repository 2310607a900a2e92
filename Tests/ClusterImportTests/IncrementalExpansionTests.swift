import KubernetesAPI
import SchedulingModel
import TestSupport
import Testing

@testable import ClusterImport

@Suite("Workloads are expanded one by one")
struct IncrementalExpansionTests {
    private static let template = "template: {spec: {containers: [{name: c}]}}"

    private static func objects(_ text: String) -> [ManifestObject] {
        ManifestReader.read(text, file: "test.yaml").objects
    }

    private static func owner(_ kind: String, _ name: String) -> String {
        "ownerReferences: [{apiVersion: batch/v1, kind: \(kind), name: \(name), controller: true}]"
    }

    /// Workloads and pods with few names, so that they own each other and compete for the names of pods.
    private static func any(_ generator: inout SeededGenerator) -> String {
        let (name, count) = (generator.pick(["a", "b"]), generator.int(in: 0...2))
        let kind = generator.pick(["Deployment", "StatefulSet", "ReplicaSet", "Job", "JobSet", "Pod", "Pod", "Pod"])
        switch kind {
        case "Pod":
            let owners = [("ReplicaSet", "\(name)-h"), ("StatefulSet", name), ("Job", "\(name)-w-0"), ("Job", name)]
            let (ownerKind, ownerName) = generator.pick(owners)
            return """
                {apiVersion: v1, kind: Pod, metadata: {name: \(generator.pick(["a", "b"]))-\(count), uid: u, \
                labels: {pod-template-hash: \(generator.pick(["h", "i"]))}, \(self.owner(ownerKind, ownerName))}, \
                spec: {containers: [{name: c}]}, status: {phase: \(generator.pick(["Pending", "Pending", "Failed"]))}}
                """
        case "Job":
            let metadata = generator.pick(["name: \(name)", "name: \(name)-w-0, \(self.owner("JobSet", name))"])
            return
                "{apiVersion: batch/v1, kind: Job, metadata: {\(metadata)}, spec: {parallelism: \(count), \(template)}}"
        case "JobSet":
            return """
                {apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: \(name)}, \
                spec: {replicatedJobs: [{name: w, template: {spec: {\(template)}}}]}}
                """
        default:
            let metadata =
                kind == "ReplicaSet" ? "\(name)-h, \(generator.pick(["uid: u", self.owner("Deployment", name)]))" : name
            return
                "{apiVersion: apps/v1, kind: \(kind), metadata: {name: \(metadata)}, spec: {replicas: \(count), \(template)}}"
        }
    }

    @Test("after any changes the pods equal those of a fresh import", arguments: Sample.first(2, of: UInt64(1)...8))
    func equalsFreshImport(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        var all: [String: ManifestObject] = [:]
        let importer = IncrementalImporter()
        for step in 0..<150 {
            let object = try #require(Self.objects(Self.any(&generator)).first)
            let key = "\(object.kind) \(object.key)"
            let isGone = all[key] != nil && generator.once(in: 2)
            all[key] = isGone ? nil : object
            _ = importer.take(isGone ? [] : [object], removed: isGone ? [object] : [])
            let fresh = IncrementalImporter()
            _ = fresh.take(Array(all.values))
            try #require(importer.cluster.snapshot == fresh.cluster.snapshot, "seed \(seed), step \(step)")
        }
    }

    @Test("a pod's change leaves the workloads alone that it does not belong to")
    func onlyTheOwner() {
        func pod(_ name: String) -> String {
            "{apiVersion: v1, kind: Pod, metadata: {name: \(name)-x, \(Self.owner("Job", name))}, spec: {containers: [{name: c}]}}"
        }
        let jobs = ["a", "b"].map {
            "{apiVersion: batch/v1, kind: Job, metadata: {name: \($0)}, spec: {\(Self.template)}}"
        }
        let importer = IncrementalImporter()
        _ = importer.take(Self.objects((jobs + [pod("a"), pod("b")]).joined(separator: "\n---\n")))
        let changes = importer.take([], removed: Self.objects(pod("a")))
        #expect(changes.pods.map(\.state.key.name) == ["a-0"])
        _ = importer.take([], removed: Self.objects(pod("b")))
        #expect(importer.expansions["default"]?.expandedCount == 4)
    }
}
