import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

@Suite("Admission of new manifests")
struct AdmittedManifestTests {
    private static func workload(_ kind: String, _ spec: String, version: String = "apps/v1") -> String {
        """
        apiVersion: \(version)
        kind: \(kind)
        metadata: {name: w}
        spec: {\(spec), template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c}]}}}
        """
    }

    private static let classes = """
        {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1}
        ---
        {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: kata}, handler: kata}
        """

    @Test(
        "a pod that the API server would refuse stays pending, with the reason",
        arguments: [
            ("runtimeClassName: gone", "gone"), ("priorityClassName: gone", "gone"),
            ("containers: [{name: c, resources: {requests: {cpu: 8}, limits: {cpu: 4}}}]", "its limit"),
        ])
    func refused(spec: String, word: String) {
        let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {\(spec)}"
        let full =
            spec.contains("containers") ? pod : pod.replacing("spec: {", with: "spec: {containers: [{name: c}], ")
        let state = ManifestImport.cluster(ManifestImport.node(), Self.classes, full).pod("p")
        guard case .invalid(let why)? = state?.schedulingPhase else {
            Issue.record("stands as \(String(describing: state?.schedulingPhase))")
            return
        }
        #expect(why.contains(word))
    }

    @Test("GKE lets pods that select a ComputeClass run on its nodes")
    func computeClass() {
        let pod = """
            {apiVersion: v1, kind: Pod, metadata: {name: p},
              spec: {nodeSelector: {cloud.google.com/compute-class: big}, containers: [{name: c}]}}
            """
        let state = ManifestImport.cluster(ManifestImport.node(), pod).pod("p")
        let taint = Taint(key: "cloud.google.com/compute-class", value: "big", effect: .noSchedule)
        #expect(state?.constraints.refuses(taint) == false)
    }

    @Test("new pods of a Deployment tell their own version by its hash")
    func templateHash() {
        let spread =
            "topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, "
            + "labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [pod-template-hash]}]"
        let deployment = """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {template: {metadata: {labels: {a: b}},
              spec: {containers: [{name: c}], \(spread)}}}}
            """
        let pod = ManifestImport.cluster(ManifestImport.node(), deployment).snapshot.pods.first
        let selector = pod?.constraints.topologySpread.first?.selector
        #expect(selector?.matches(["a": "b"]) == false)
        #expect(pod.map { selector?.matches($0.labels) == true } == true)
    }

    @Test("no pod is created in a namespace that is being deleted")
    func terminatingNamespace() {
        let namespace =
            "{apiVersion: v1, kind: Namespace, metadata: {name: old, deletionTimestamp: '2026-01-01T00:00:00Z'}}"
        let pod = "{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: old}, spec: {containers: [{name: c}]}}"
        let state = ManifestImport.cluster(ManifestImport.node(), namespace, pod).snapshot.pods.first
        if case .invalid? = state?.schedulingPhase {} else { Issue.record("the pod is planned") }
    }

    @Test("a ReplicationController creates pods; a Deployment that is paused from the start creates none, and is named")
    func controllers() {
        let controller = Self.workload("ReplicationController", "replicas: 2, selector: {a: b}", version: "v1")
        #expect(ManifestImport.cluster(ManifestImport.node(), controller).snapshot.pods.count == 2)
        let paused = ManifestImport.cluster(ManifestImport.node(), Self.workload("Deployment", "paused: true"))
        #expect(paused.snapshot.pods.isEmpty)
        #expect(paused.doubts.contains { $0.message.contains("paused") && $0.isLoss })
    }

    @Test("a new or existing Deployment gets the minimum of its autoscaler")
    func autoscaler() {
        let autoscaler = """
            apiVersion: autoscaling/v2
            kind: HorizontalPodAutoscaler
            metadata: {name: h}
            spec: {minReplicas: 4, maxReplicas: 8, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: w}}
            """
        let new = Self.workload("Deployment", "replicas: 1")
        #expect(ManifestImport.cluster(ManifestImport.node(), autoscaler, new).snapshot.pods.count == 4)
        let live = new.replacing("{name: w}", with: "{name: w, uid: u}")
        #expect(ManifestImport.cluster(ManifestImport.node(), autoscaler, live).snapshot.pods.count == 4)
    }

    @Test(
        "a resize that the node can never grant does not count", arguments: [("Infeasible", 2000), ("Deferred", 7000)])
    func resize(reason: String, cpuMillis: Int64) {
        let pod = """
            apiVersion: v1
            kind: Pod
            metadata: {name: p, uid: u}
            spec: {nodeName: n1, containers: [{name: c, resources: {requests: {cpu: 7}}}]}
            status:
              phase: Running
              containerStatuses: [{name: c, allocatedResources: {cpu: 2}}]
              conditions: [{type: PodResizePending, status: "True", reason: \(reason)}]
            """
        #expect(ManifestImport.cluster(ManifestImport.node(), pod).pod("p")?.requests[.cpu] == cpuMillis)
    }

    @Test("a device plugin that has stopped is distinguished from a node without devices")
    func stoppedPlugin() {
        let node = """
            apiVersion: v1
            kind: Node
            metadata: {name: n1}
            status: {capacity: {nvidia.com/gpu: 8}, allocatable: {cpu: 4, nvidia.com/gpu: 0}}
            """
        #expect(ManifestImport.cluster(node).snapshot.nodes[0].unreportedDevices == .nvidiaGPU)
    }
}
