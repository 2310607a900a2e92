import KubernetesAPI
import SchedulingModel
import TestSupport
import Testing

@testable import ClusterImport

@Suite("Pods that are no gang cost their siblings nothing")
struct LargeWorkloadTests {
    private static let spec = "spec: {containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]}"

    private static func objects(_ texts: String...) -> [ManifestObject] {
        ManifestReader.read(texts.joined(separator: "\n---\n"), file: "test.yaml").objects
    }

    private static func job(completions: Int = 9, annotations: String = "", active: Int = 0) -> String {
        """
        {apiVersion: batch/v1, kind: Job, metadata: {name: j, uid: j, annotations: {\(annotations)}}, \
        spec: {parallelism: 2, completions: \(completions), completionMode: Indexed, template: {\(spec)}}, \
        status: {active: \(active)}}
        """
    }

    private static func pod(_ index: Int, isIndexed: Bool = true) -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: j-\(index)-x, uid: u\(index), \
        labels: {\(isIndexed ? "batch.kubernetes.io/job-completion-index: '\(index)'" : "")}, \
        ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, controller: true}]}, \(spec)}
        """
    }

    @Test("a Job's status imports none of its pods again", arguments: [true, false])
    func status(isIndexed: Bool) {
        let importer = IncrementalImporter()
        _ = importer.take(
            Self.objects(Self.job(), Self.pod(0, isIndexed: isIndexed), Self.pod(1, isIndexed: isIndexed)))
        #expect(importer.take(Self.objects(Self.job(active: 2))).pods.isEmpty)
        #expect(importer.gangs.isEmpty)
    }

    @Test(
        "tasks become a gang when their Job changes, and tasks again",
        arguments: [job(completions: 2), job(annotations: "berth.dev/topology-required: rack")])
    func becomesGang(changed: String) {
        let importer = IncrementalImporter()
        _ = importer.take(Self.objects(Self.job(), Self.pod(0), Self.pod(1)))
        #expect(importer.take(Self.objects(changed)).groups.map(\.minMember) == [2])
        #expect(importer.take(Self.objects(Self.job())).removedGroups.map(\.name) == ["j"])
    }

    @Test("the controller expands only gangs", arguments: ["Deployment", "ReplicaSet", "StatefulSet", "Job"])
    func onlyGangs(kind: String) {
        func workload(_ labels: String) -> String {
            """
            {apiVersion: \(kind == "Job" ? "batch" : "apps")/v1, kind: \(kind), metadata: {name: w, uid: w}, \
            spec: {\(kind == "Job" ? "parallelism" : "replicas"): 3, template: {metadata: {labels: {\(labels)}}, \(Self.spec)}}}
            """
        }
        let importer = IncrementalImporter()
        importer.expandsOnlyGangs = true
        #expect(importer.take(Self.objects(workload(""))).pods.isEmpty)
        #expect(importer.take(Self.objects(workload("berth.dev/pod-group: g"))).groups.map(\.minMember) == [3])
    }
}
