import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

@Suite("The zone of a gang that requests EFA")
struct EFAImportTests {
    @Test("the top-level group requires the zone while every node with EFA names one")
    func followsNodes() {
        let importer: IncrementalImporter = IncrementalImporter()
        func axes(after texts: [String]) -> [TopologyAxis?] {
            _ = importer.take(ManifestReader.read(texts.joined(separator: "\n---\n"), file: "test.yaml").objects)
            return importer.cluster.snapshot.groups.map(\.requiredAxis)
        }
        func node(labels: String) -> String {
            ManifestImport.node("efa", labels: labels).replacing("nvidia.com/gpu", with: "vpc.amazonaws.com/efa")
        }
        let zone: String = "topology.kubernetes.io/zone: a"
        let pods: [String] = ["x", "z"].map {
            ManifestImport.pod($0, limits: "vpc.amazonaws.com/efa: 1", annotations: "berth.dev/pod-group: g")
        }
        #expect(axes(after: pods) == [nil])
        #expect(axes(after: [ManifestImport.node(labels: zone)]) == [.level(0)])
        #expect(axes(after: [node(labels: "")]) == [nil])
        #expect(axes(after: [node(labels: zone)]) == [.level(0)])
    }
}
