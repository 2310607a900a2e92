import ClusterImport
import SchedulingModel
import Testing

@Suite("Pods whose manifest names a node")
struct NamedNodeTests {
    private static let holder = ManifestImport.pod(
        "holder", limits: "nvidia.com/gpu: 6, cpu: 1", spec: "nodeName: n1", metadata: "uid: u",
        status: "phase: Running")

    @Test(
        "the node accepts or refuses them as its kubelet would",
        arguments: [
            ("nvidia.com/gpu: 2", "nodeName: n1", "", nil),
            ("nvidia.com/gpu: 4", "nodeName: n1", "", "too little nvidia.com/gpu free"),
            ("cpu: 1", "nodeName: n1, nodeSelector: {a: b}", "", "do not match"),
            ("cpu: 1", "nodeName: n1", "spec: {taints: [{key: k, effect: NoSchedule}]}", nil),
            ("cpu: 1", "nodeName: n1", "spec: {taints: [{key: k, effect: NoExecute}]}", "k:NoExecute"),
            ("cpu: 1", "nodeName: n9", "", "found \"n9\", expected a node in the input"),
        ] as [(String, String, String, String?)])
    func admission(limits: String, spec: String, node: String, expected: String?) {
        let pod = ManifestImport.pod(limits: limits, spec: spec).replacing("status: {}", with: "")
        let cluster = ManifestImport.cluster(ManifestImport.node(rest: node), Self.holder, pod)
        switch cluster.pod("p")?.schedulingPhase {
        case .bound: #expect(expected == nil)
        case .invalid(let why): #expect(why.contains(expected ?? "nothing"))
        default: Issue.record("the pod waits for a scheduler")
        }
    }

    @Test("pods in one list with the nodes belong to the existing cluster and are not checked")
    func writtenCluster() {
        let pods = ["a", "b"].map { name in
            "{apiVersion: v1, kind: Pod, metadata: {name: \(name)}, spec: {nodeName: n1, containers: [{resources: {limits: {cpu: 3}}}]}}"
        }
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Node, metadata: {name: n1},
              status: {allocatable: {cpu: 4, pods: 9}}}, \(pods.joined(separator: ", "))]}
            """)
        #expect(cluster.snapshot.pods.allSatisfy { $0.node != nil })
    }

    @Test("a Deployment whose template names a node gets as many pods there as fit")
    func deployment() {
        let cluster = ManifestImport.cluster(
            ManifestImport.node(),
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {replicas: 3, template: {spec: {nodeName: n1,
              containers: [{name: c, resources: {limits: {nvidia.com/gpu: 4}}}]}}}}
            """)
        #expect(cluster.snapshot.pods.count { $0.node != nil } == 2)
    }
}
