import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

/// What `ClusterDumpTests` checks with large dumps from outside the repository, on one small hand-written cluster.
@Suite("A small dump with every kind of GPU")
struct SmallDumpTests {
    private static func node(_ name: String, _ devices: String, _ labels: String = "") -> String {
        """
        {apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {\(labels)}},
         status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, \(devices)}}}
        """
    }

    private static func pod(
        _ name: String, _ limits: String, spec: String = "", metadata: String = "", phase: String = "Running"
    ) -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: default, \(metadata)},
         spec: {containers: [{name: c, resources: {limits: {\(limits)}}}], \(spec)}, status: {phase: \(phase)}}
        """
    }

    private static let objects = [
        node("tray-1", "nvidia.com/gpu: 4", "nvidia.com/gpu.clique: rack.1"),
        node("tray-2", "nvidia.com/gpu: 4", "nvidia.com/gpu.clique: rack.1"),
        node("tray-3", "nvidia.com/gpu: 4"),
        node(
            "sliced", "nvidia.com/gpu.shared: 8",
            "nvidia.com/gpu.count: '2', nvidia.com/gpu.replicas: '4', nvidia.com/gpu.sharing-strategy: time-slicing"),
        node("mig", "nvidia.com/mig-1g.5gb: 4, nvidia.com/mig-3g.20gb: 1", "nvidia.com/mig.strategy: mixed"),
        pod("running", "nvidia.com/gpu: 3", spec: "nodeName: tray-1"),
        pod(
            "leaving", "nvidia.com/gpu: 2", spec: "nodeName: tray-2",
            metadata: "deletionTimestamp: '2025-01-01T00:00:00Z'"),
        pod("finished", "nvidia.com/gpu: 4", spec: "nodeName: tray-3", phase: "Succeeded"),
        pod("client", "nvidia.com/gpu.shared: 1", spec: "nodeName: sliced"),
        pod("slice", "nvidia.com/mig-1g.5gb: 1", spec: "nodeName: mig"),
        pod("waiting", "nvidia.com/gpu: 1", phase: "Pending"),
        pod("held", "nvidia.com/gpu: 1", spec: "schedulingGates: [{name: example.com/hold}]", phase: "Pending"),
        pod("foreign", "nvidia.com/gpu: 1", spec: "schedulerName: other", phase: "Pending"),
    ]

    private let contents = ManifestReader.read(Array(objects.joined(separator: "\n---\n").utf8), file: "dump.yaml")
    private var cluster: ImportedCluster { ClusterImporter().importCluster(self.contents.objects) }

    @Test("finished pods hold no devices, terminating pods do")
    func wholeGPUs() {
        #expect(self.cluster.idle("nvidia.com/gpu") == ["tray-1": 1, "tray-2": 2, "tray-3": 4])
        #expect(self.cluster.pod("leaving")?.isTerminating == true)
        #expect(self.cluster.pod("finished") == nil)
        #expect((self.contents.findings + self.cluster.findings).map(\.description) == [])
    }

    @Test("running pods hold slots of shared cards, and MIG slices of their own profile")
    func parts() {
        #expect(self.cluster.freeSlots("nvidia.com/gpu.shared") == ["sliced": 7])
        #expect(self.cluster.idle("nvidia.com/mig-1g.5gb") == ["mig": 3])
        #expect(self.cluster.idle("nvidia.com/mig-3g.20gb") == ["mig": 1])
    }

    @Test("a clique is an NVLink domain, and a tray without the label is in none")
    func cliques() {
        let trays = self.cluster.snapshot.nodes.filter { $0.name.rawValue.hasPrefix("tray") }
        #expect(trays.map(\.nvlinkDomain) == ["rack.1", "rack.1", nil])
    }

    @Test("pending pods, pods behind another gate and pods of another scheduler are distinguished")
    func phases() {
        #expect(self.cluster.pending.map(\.key.name) == ["waiting"])
        #expect(self.cluster.pod("held")?.schedulingPhase == .gatedElsewhere(gate: "example.com/hold"))
        #expect(self.cluster.pod("foreign")?.schedulingPhase == .foreignScheduler("other"))
    }

    @Test("neither the order of the objects nor the format changes anything")
    func orderAndFormat() {
        let items = self.contents.objects.reversed().map { JSONTree($0.value) }
        let list: JSONTree = ["apiVersion": "v1", "kind": "List", "items": .array(items)]
        let fromJSON = ClusterImporter().importCluster(ManifestReader.read(list.bytes, file: "dump.json").objects)
        #expect(fromJSON.snapshot == self.cluster.snapshot)
    }
}
