import ClusterImport
import SchedulingModel
import Testing

@Suite("What the API server adds to new pods")
struct PodAdmissionTests {
    private static let taint = Taint(key: "nvidia.com/gpu", value: "present", effect: .noSchedule)

    /// Whether the pod, which requests a GPU and has no toleration, tolerates the taint of GPU nodes.
    private func toleratesGPUNodes(metadata: String = "", status: String = "") -> Bool {
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: ml\(metadata)}, spec: {containers: [{name: main,
              resources: {limits: {nvidia.com/gpu: 1}}}]}\(status)}
            """)
        return cluster.snapshot.pods.contains { !$0.constraints.refuses(Self.taint) }
    }

    @Test(
        "a manifest gets tolerations for its extended resources",
        arguments: [
            ("as typed", "", ""), ("as kubectl writes it in a dry run", ", creationTimestamp: null", ", status: {}"),
        ])
    func new(_ name: String, metadata: String, status: String) {
        #expect(self.toleratesGPUNodes(metadata: metadata, status: status))
    }

    @Test(
        "an exported pod keeps its tolerations, even if the export was shortened",
        arguments: [
            ("whole", ", uid: u, creationTimestamp: '2026-11-30T08:14:22Z'", ", status: {phase: Pending}"),
            ("without its UID", ", creationTimestamp: '2026-11-30T08:14:22Z'", ""),
            ("without its times", "", ", status: {phase: Pending}"),
            ("with its conditions only", "", ", status: {conditions: [{type: PodScheduled, status: 'False'}]}"),
        ])
    func exported(_ name: String, metadata: String, status: String) {
        #expect(!self.toleratesGPUNodes(metadata: metadata, status: status))
    }

    @Test("pods that an exported Deployment still has to create are new")
    func expanded() {
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: ml, uid: u,
              creationTimestamp: '2026-11-30T08:14:22Z'}, spec: {replicas: 2, selector: {matchLabels: {a: b}}, template: {
              metadata: {labels: {a: b}}, spec: {containers: [{name: main, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}
            """)
        #expect(cluster.snapshot.pods.map { $0.constraints.refuses(Self.taint) } == [false, false])
    }

    // MARK: Limits of a namespace

    /// Why the pod `p` of the namespace `default` cannot be planned; nil if it can.
    private func refusal(_ limits: String, spec: String = "", _ objects: String...) -> String? {
        let pod = ManifestImport.pod(limits: limits, spec: spec)
        let cluster = ManifestImport.cluster(ManifestImport.node(), pod, objects.joined(separator: "\n---\n"))
        guard case .invalid(let why) = cluster.pod("p")?.schedulingPhase else { return nil }
        return why
    }

    private static func limitRange(_ item: String) -> String {
        "{apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: default}, spec: {limits: [{\(item)}]}}"
    }

    private static func quota(_ hard: String, used: String = "", scopes: String = "") -> String {
        """
        {apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: default},
          spec: {hard: {\(hard)}, scopes: [\(scopes)]}, status: {used: {\(used)}}}
        """
    }

    @Test("containers get the default requests of a LimitRange, which may come from its limits")
    func defaults() {
        for item in ["defaultRequest: {cpu: 3}", "default: {cpu: 3}", "max: {cpu: 3}"] {
            let cluster = ManifestImport.cluster(
                ManifestImport.node(), ManifestImport.pod(), Self.limitRange("type: Container, \(item)"))
            #expect(cluster.pod("p")?.requests[.cpu] == 3000)
        }
    }

    @Test(
        "pods outside the limits of a LimitRange are refused",
        arguments: [
            ("type: Container, max: {nvidia.com/gpu: 2}", "nvidia.com/gpu: 4", "at most 2"),
            ("type: Container, max: {nvidia.com/gpu: 4}", "nvidia.com/gpu: 4", nil),
            ("type: Container, min: {cpu: 2}", "cpu: 1", "at least 2"),
            ("type: Pod, max: {memory: 1Gi}", "memory: 2Gi", "at most 1Gi"),
            ("type: Pod, max: {memory: 1Gi}", "cpu: 1", "at most 1Gi"),
        ] as [(String, String, String?)])
    func limits(item: String, limits: String, expected: String?) {
        let refusal = self.refusal(limits, Self.limitRange(item))
        #expect(refusal?.contains(expected ?? "nothing") ?? false == (expected != nil))
        #expect((refusal == nil) == (expected == nil))
    }

    @Test(
        "pods beyond a quota are refused",
        arguments: [
            ("requests.nvidia.com/gpu: 8", "requests.nvidia.com/gpu: 4", "", "at most 8 in total"),
            ("requests.nvidia.com/gpu: 12", "requests.nvidia.com/gpu: 4", "", nil),
            ("requests.nvidia.com/gpu: 8", "requests.nvidia.com/gpu: 4", "PriorityClass", nil),
            ("requests.nvidia.com/gpu: 4", "", "BestEffort", "at most 4 in total"),
            ("limits.memory: 1Ti", "", "", "no amount for limits.memory"),
            ("pods: 1", "pods: 1", "", "at most 1 in total"),
        ] as [(String, String, String, String?)])
    func quota(hard: String, used: String, scopes: String, expected: String?) {
        let refusal = self.refusal("nvidia.com/gpu: 8", Self.quota(hard, used: used, scopes: scopes))
        #expect(refusal?.contains(expected ?? "nothing") ?? false == (expected != nil))
        #expect((refusal == nil) == (expected == nil))
    }

    @Test("a quota admits as many new pods as fit, and running pods count")
    func quotaSum() {
        let running = ManifestImport.pod(
            "old", limits: "nvidia.com/gpu: 2", spec: "nodeName: n1", metadata: "uid: u", status: "phase: Running")
        let cluster = ManifestImport.cluster(
            ManifestImport.node(), running, ManifestImport.pod("a", limits: "nvidia.com/gpu: 2"),
            ManifestImport.pod("b", limits: "nvidia.com/gpu: 2"), Self.quota("requests.nvidia.com/gpu: 4"))
        #expect(cluster.pod("a")?.schedulingPhase == .pending)
        #expect(cluster.pod("b")?.schedulingPhase != .pending)
    }

    @Test("a namespace's node selector applies to its pods, which are refused if they contradict it")
    func namespaceSelector() {
        for key in ["scheduler.alpha.kubernetes.io/node-selector", "openshift.io/node-selector"] {
            let namespace = """
                {apiVersion: v1, kind: Namespace, metadata: {name: default, annotations: {\(key): "pool=ml, a=b"}}}
                """
            let cluster = ManifestImport.cluster(ManifestImport.node(), ManifestImport.pod(), namespace)
            #expect(cluster.pod("p")?.constraints.nodeSelector == ["pool": "ml", "a": "b"])
            #expect(self.refusal("", spec: "nodeSelector: {pool: x}", namespace)?.contains("expected ml") == true)
        }
    }
}
