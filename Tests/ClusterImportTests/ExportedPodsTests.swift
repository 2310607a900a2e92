import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Incomplete exports and copied pods")
struct ExportedPodsTests {
    private static func node(_ name: String, spec: String = "", labels: String = "") -> String {
        "{apiVersion: v1, kind: Node, metadata: {name: \(name), uid: \(name), labels: {\(labels)}}, spec: {\(spec)}, "
            + "status: {allocatable: {cpu: 8, memory: 8Gi, pods: 9, nvidia.com/gpu: 8}}}"
    }

    private static func daemon(on node: String, spec: String = "") -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: proxy-\(node), namespace: kube-system, uid: p-\(node), ownerReferences:
          [{apiVersion: apps/v1, kind: DaemonSet, name: proxy, uid: d, controller: true}]},
          spec: {nodeName: \(node), containers: [{name: c}]\(spec)}, status: {phase: Running}}
        """
    }

    private func doubts(_ manifests: String...) -> [InputDoubt] {
        ExportReview.doubts(ManifestReader.read(manifests.joined(separator: "\n---\n"), file: "a.yaml").objects)
    }

    @Test("a node without pods, on which a DaemonSet of the input should run, is reported")
    func podsOfOneNode() {
        let doubts = self.doubts(Self.node("a"), Self.node("b"), Self.daemon(on: "a"))
        #expect(doubts.map(\.code) == [.missingPods])
        #expect(
            doubts.first?.message.contains("no pods of the node b, not even of the DaemonSet kube-system/proxy") == true
        )
        #expect(self.doubts(Self.node("a"), Self.node("b"), Self.daemon(on: "a"), Self.daemon(on: "b")).isEmpty)
    }

    @Test("a node that the DaemonSet does not select or tolerate may be empty")
    func otherNodes() {
        let tainted = Self.node("b", spec: "taints: [{key: gpu, effect: NoSchedule}]")
        #expect(self.doubts(Self.node("a"), tainted, Self.daemon(on: "a")).isEmpty)
        #expect(
            self.doubts(Self.node("a"), Self.node("b"), Self.daemon(on: "a", spec: ", nodeSelector: {disk: fast}"))
                .isEmpty)
        let tolerant = Self.daemon(on: "a", spec: ", tolerations: [{operator: Exists}]")
        #expect(self.doubts(Self.node("a"), tainted, tolerant).map(\.code) == [.missingPods])
    }

    @Test("a copy of a pod under another name is a new pod")
    func copiedPod() throws {
        func pod(_ name: String) -> String {
            "{apiVersion: v1, kind: Pod, metadata: {name: \(name), uid: u, creationTimestamp: '2026-12-01T00:00:00Z'}, "
                + "spec: {nodeName: a, containers: [{name: c, resources: {limits: {nvidia.com/gpu: 8}}}]}, status: {phase: Running}}"
        }
        let cluster = ManifestReader.read("\(Self.node("a"))\n---\n\(pod("busy"))", file: "cluster.yaml").objects
        let copy = ManifestReader.read(pod("mine"), file: "mine.yaml").objects
        let imported = ClusterImporter().importCluster(cluster + copy)
        #expect(imported.pod("busy")?.node == NodeName("a"))
        guard case .invalid(let why) = try #require(imported.pod("mine")).schedulingPhase else {
            Issue.record("the copy holds GPUs that another pod has")
            return
        }
        #expect(why.contains("found a, which has too little nvidia.com/gpu free"))
        #expect(imported.findings.contains { $0.object == "Pod mine" && $0.found.contains("the UID of Pod busy") })
    }

    @Test("YuniKorn's placeholders are replaced by the pods that they stand for, and by no others")
    func placeholders() {
        func pod(_ name: String, _ spec: String, isPlaceholder: Bool) -> String {
            """
            {apiVersion: v1, kind: Pod, metadata: {name: \(name), uid: \(name), labels: {applicationId: app}, annotations:
              {yunikorn.apache.org/task-group-name: w, yunikorn.apache.org/placeholder: "\(isPlaceholder)"}},
              spec: {containers: [{name: c}]\(spec)}, status: {phase: Pending}}
            """
        }
        let cluster = ManifestImport.cluster(
            Self.node("a"), pod("holder-0", ", nodeName: a", isPlaceholder: true),
            pod("holder-1", ", nodeName: a", isPlaceholder: true), pod("real", "", isPlaceholder: false))
        #expect(cluster.snapshot.pods.map(\.key.name) == ["holder-1", "real"])
        #expect(cluster.doubts.map(\.objects) == [["Pod holder-0"]])
    }
}
