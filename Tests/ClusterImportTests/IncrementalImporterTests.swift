import KubernetesAPI
import SchedulingModel
import TestSupport
import Testing

@testable import ClusterImport

@Suite("Incremental import")
struct IncrementalImporterTests {
    @Test(
        "after any changes the result equals a fresh import, and the reported changes add up to it",
        .longCalculation,
        arguments: Sample.first(2, of: UInt64(1)...12))
    func equalsFirstLook(seed: UInt64) {
        var world = ChangingWorld(seed: seed)
        let importer = IncrementalImporter()
        var told = ToldCluster()
        told.take(importer.take(world.objects()))
        for step in 0..<60 {
            let (changed, removed) = world.change()
            told.take(importer.take(changed, removed: removed))
            let (known, fresh) = (importer.cluster, ClusterImporter().importCluster(world.objects()))
            #expect(known.snapshot == fresh.snapshot, "seed \(seed), step \(step)")
            #expect(known.findings == fresh.findings, "seed \(seed), step \(step)")
            #expect(told.snapshot == fresh.snapshot, "seed \(seed), step \(step)")
            #expect(told.objects == world.podObjects(of: fresh.snapshot), "seed \(seed), step \(step)")
        }
    }

    @Test("a heartbeat of a node reports nothing; a changed pod also reports its gang if that changes")
    func tellsWhatChanged() throws {
        func objects(_ text: String) -> [ManifestObject] { ManifestReader.read(text, file: "test.yaml").objects }
        let importer = IncrementalImporter()
        let gang = "berth.dev/pod-group: g"
        let all = objects(
            [ManifestImport.node(), ManifestImport.pod("a", annotations: gang), ManifestImport.pod("b")]
                .joined(separator: "\n---\n"))
        #expect(importer.take(all).pods.count == 2)
        let heartbeat = importer.take(
            objects(ManifestImport.node(rest: "spec: {unschedulable: false}")))
        #expect(heartbeat.nodes.isEmpty && heartbeat.pods.isEmpty && heartbeat.groups.isEmpty)
        let joined = importer.take(objects(ManifestImport.pod("c", annotations: gang)))
        #expect(joined.pods.map(\.state.key.name) == ["c"])
        #expect(joined.groups.map(\.minMember) == [2])
        let bound = importer.take(objects(ManifestImport.pod("b", spec: "nodeName: n1")))
        #expect(bound.pods.map(\.state.node) == [NodeName("n1")])
        #expect(bound.groups.isEmpty)
    }

    @Test("workloads are expanded again if a cluster-wide object that they depend on changes")
    func followsClusterWideObject() {
        func objects(_ text: String) -> [ManifestObject] { ManifestReader.read(text, file: "test.yaml").objects }
        let deployment = objects(
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: ml}, spec: {replicas: 1, \
            template: {spec: {hostNetwork: true, containers: [{name: c}]}}}}
            """)
        let namespace = objects(
            "{apiVersion: v1, kind: Namespace, metadata: {name: ml, labels: {pod-security.kubernetes.io/enforce: baseline}}}"
        )
        let importer = IncrementalImporter()
        _ = importer.take(deployment)
        let before = importer.cluster.snapshot
        _ = importer.take(namespace)
        #expect(importer.cluster.snapshot != before)
        #expect(importer.cluster.snapshot == ClusterImporter().importCluster(deployment + namespace).snapshot)
    }

    @Test("if workloads exceed the limit of pods, the first by namespace are expanded, whichever came first")
    func sharesRoom() {
        func deployment(_ namespace: String) -> [ManifestObject] {
            let text = """
                {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: \(namespace)}, spec: {replicas: 2, \
                template: {spec: {containers: [{name: c}]}}}}
                """
            return ManifestReader.read(text, file: "test.yaml").objects
        }
        let importer = IncrementalImporter()
        importer.maximumExpandedPods = 3
        func namespaces() -> [String] { importer.cluster.snapshot.pods.map(\.key.namespace) }
        _ = importer.take(deployment("b"))
        #expect(namespaces() == ["b", "b"])
        _ = importer.take(deployment("a"))
        #expect(namespaces() == ["a", "a"])
        #expect(importer.cluster.findings.map(\.found) == ["2 pods"])
        _ = importer.take([], removed: deployment("a"))
        #expect(namespaces() == ["b", "b"])
        #expect(importer.cluster.findings.isEmpty)
    }
}

/// A copy of the cluster that is only built from reported changes.
private struct ToldCluster {
    private var nodes: [NodeName: NodeState] = [:]
    private var pods: [PodKey: ClusterChanges.Pod] = [:]
    private var groups: [PodGroupKey: PodGroup] = [:]
    private var topology = Topology()
    private var budgets: [DisruptionBudget] = []

    mutating func take(_ changes: ClusterChanges) {
        for name in changes.removedNodes { self.nodes[name] = nil }
        for node in changes.nodes { self.nodes[node.name] = node }
        for (key, _) in changes.removedPods { self.pods[key] = nil }
        for pod in changes.pods { self.pods[pod.state.key] = pod }
        for key in changes.removedGroups { self.groups[key] = nil }
        for group in changes.groups { self.groups[group.key] = group }
        self.topology = changes.topology ?? self.topology
        self.budgets = changes.budgets ?? self.budgets
    }

    var snapshot: ClusterSnapshot {
        ClusterSnapshot(
            nodes: Array(self.nodes.values), pods: self.pods.values.map(\.state), groups: Array(self.groups.values),
            topology: self.topology, budgets: self.budgets)
    }

    /// By pod. Pods that controllers have yet to create have no object.
    var objects: [PodKey: JSONValue.Identity] { self.pods.compactMapValues { $0.object?.value.identity } }
}
