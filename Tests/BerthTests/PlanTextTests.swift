import Testing

@testable import CommandIO
@testable import Inspection

@Suite("A plan that is read once")
struct PlanTextTests {
    private static func container(gpus: Int) -> String {
        "containers: [{name: c, resources: {limits: {nvidia.com/gpu: \(gpus)}}}]"
    }

    private static func node(_ name: String, gpus: Int = 8, labels: String = "", spec: String = "") -> String {
        """
        {apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {\(labels)}}, spec: {\(spec)},
          status: {allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: \(gpus)}}}
        """
    }

    private static func pod(_ name: String, gpus: Int, spec: String = "") -> String {
        "{apiVersion: v1, kind: Pod, metadata: {name: \(name)}, spec: {\(spec) \(self.container(gpus: gpus))}}"
    }

    private static func serving(replicas: Int, gpus: Int) -> String {
        """
        {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: llm}, spec: {replicas: \(replicas),
          leaderWorkerTemplate: {size: 2, workerTemplate: {spec: {\(self.container(gpus: gpus))}}}}}
        """
    }

    private static func training(master: String, workerGPUs: Int, annotations: String = "") -> String {
        """
        {apiVersion: kubeflow.org/v1, kind: PyTorchJob, metadata: {name: t, annotations: {\(annotations)}},
          spec: {pytorchReplicaSpecs: {Master: {template: {spec: {\(master)}}},
            Worker: {replicas: 2, template: {spec: {\(self.container(gpus: workerGPUs))}}}}}}
        """
    }

    private static func table(_ objects: [String]) -> String {
        Manifest.plan(objects.joined(separator: "\n---\n"), Manifest.table).standardOutput
    }

    private static let suspended = """
        {apiVersion: batch/v1, kind: Job, metadata: {name: j, uid: j},
          spec: {suspend: true, template: {spec: {\(Self.container(gpus: 1))}}}}
        """

    @Test(
        "the first line is the verdict",
        arguments: [
            ([], "Nothing to place: no pod is pending."),
            ([pod("a", gpus: 8)], "The pod fits."),
            ([pod("a", gpus: 9)], "The pod does not fit now."),
            ([pod("a", gpus: 4), pod("b", gpus: 4)], "All 2 pods fit."),
            ([pod("a", gpus: 8), pod("b", gpus: 8)], "1 of 2 pods fits; 1 stays pending."),
            ([suspended], "Nothing is planned: the only work in the input is left out, see below."),
            ([suspended, pod("a", gpus: 1)], "The pod fits. Other work is left out, see below."),
            (["{apiVersion: v1, kind: Pod}"], "Nothing is planned: the input has a problem, see the warnings."),
            (["{apiVersion: v1, kind: Pod}", pod("a", gpus: 1)], "Incomplete plan, see the warnings. The pod fits."),
        ] as [([String], String)])
    func verdict(objects: [String], expected: String) {
        #expect(Self.table([Self.node("a")] + objects).prefix { $0 != "\n" } == expected)
    }

    @Test("equal gangs are shown once, and those that serve have no all-reduce time")
    func equalGangs() {
        let table = Self.table([Self.node("a"), Self.node("b"), Self.serving(replicas: 5, gpus: 4)])
        #expect(table.contains("2 gangs default/llm-0, llm-1: each 2 of 2 placed (min 2)\n"), "\(table)")
        #expect(table.contains("3 gangs default/llm-{2..4}: 2 pods each  InsufficientGPUs: insufficient"), "\(table)")
        #expect(table.contains("fix for one of them: add 1 empty node"))
        #expect(!table.contains("all-reduce"))
    }

    @Test("a gang's reason begins with the cause, and no fix starts workers without their master")
    func master() {
        let job = Self.training(master: Self.container(gpus: 8), workerGPUs: 4)
        let table = Self.table([Self.node("a", gpus: 4), Self.node("b", gpus: 4), job])
        #expect(table.contains("t-master-0  InsufficientGPUs: insufficient nvidia.com/gpu: requested 8"), "\(table)")
        #expect(!table.contains("lower its minimum"))
    }

    @Test("the member whose selector excludes the best rack is named")
    func excludedMember() {
        let job = Self.training(
            master: "nodeSelector: {pool: cpu}, containers: [{name: c}]", workerGPUs: 4,
            annotations: "berth.dev/topology-required: example.com/rack")
        let table = Self.table([
            Self.node("a", labels: "example.com/rack: r1"),
            Self.node("b", gpus: 0, labels: "example.com/rack: r2, pool: cpu"), job,
        ])
        #expect(
            table.contains(
                "member t-master-0 cannot run in example.com/rack r1: the pod requires a node with pool=cpu"),
            "\(table)")
    }

    @Test(
        "idle GPUs are a better fix than a new node",
        arguments: [
            ("unschedulable: true", "fix: uncordon"),
            ("taints: [{key: spot, effect: NoSchedule}]", "fix: tolerate spot"),
        ])
    func idleGPUs(spec: String, fix: String) {
        let table = Self.table([
            Self.node("a"), Self.node("b", spec: spec), Self.pod("busy", gpus: 8, spec: "nodeName: a,"),
            Self.pod("p", gpus: 8),
        ])
        #expect(table.contains(fix), "\(table)")
    }

    @Test("a correction names the field")
    func correction() {
        let table = Self.table([Self.node("a"), Self.pod("p", gpus: 1, spec: "nodeName: gone,")])
        #expect(table.contains("fix: correct spec.nodeName in the manifest of the pod or its workload"), "\(table)")
    }

    @Test("the ranks of a gang with subgroups do not repeat")
    func ranks() {
        let cluster = """
            {apiVersion: ray.io/v1, kind: RayCluster, metadata: {name: r}, spec: {
              headGroupSpec: {template: {spec: {containers: [{name: c}]}}},
              workerGroupSpecs: [{groupName: w, replicas: 2, template: {spec: {\(Self.container(gpus: 1))}}}]}}
            """
        let json = Manifest.plan("\(Self.node("a"))\n---\n\(cluster)").standardOutput
        #expect(json.matches(of: /"rank":(\d+)/).map { String($0.1) } == ["0", "1", "2"])
    }

    private static func claiming(_ request: String) -> [String] {
        let slices = ["a", "b"].map { node in
            let devices = (0..<2).map { "{name: g\($0), attributes: {productName: {string: NVIDIA H100 80GB HBM3}}}" }
            return """
                {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: \(node)}, spec: {driver: gpu.nvidia.com,
                  nodeName: \(node), pool: {name: \(node), generation: 1, resourceSliceCount: 1},
                  devices: [\(devices.joined(separator: ", "))]}}
                """
        }
        return slices + [
            self.node("a", gpus: 0), self.node("b", gpus: 0),
            "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}",
            """
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: t},
              spec: {spec: {devices: {requests: [{name: r, \(request)}]}}}}
            """,
            """
            {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {completionMode: Indexed, parallelism: 2, completions: 2,
              template: {spec: {resourceClaims: [{name: gpus, resourceClaimTemplateName: t}], containers: [{name: c}]}}}}
            """,
        ]
    }

    @Test("a gang with claimed GPUs has the all-reduce time of their model, and the page names the model")
    func claimedGPUs() {
        let objects = Self.claiming("exactly: {deviceClassName: gpu, count: 1}")
        // Two pods on one node use PCIe, although their model has NVLink.
        let table = Self.table(objects)
        #expect(table.contains("all-reduce of 1Gi in 33.6 ms") && table.contains("would use NVLink"), "\(table)")
        let page = Manifest.plan(objects.joined(separator: "\n---\n"), PlanRun.Request(output: .html)).standardOutput
        #expect(page.contains(#""product":"NVIDIA H100 80GB HBM3""#))
    }

    @Test("if no alternative matches, all are named, and so are the models that nodes have")
    func alternatives() {
        let alternatives = ["B200", "L4"].map { model in
            """
            {name: \(model.lowercased()), deviceClassName: gpu,
              selectors: [{cel: {expression: "device.attributes['gpu.nvidia.com'].productName == '\(model)'"}}]}
            """
        }
        let table = Self.table(Self.claiming("firstAvailable: [\(alternatives.joined(separator: ", "))]"))
        #expect(table.contains("any of the alternatives b200 and l4; nodes have NVIDIA H100 80GB HBM3"), "\(table)")
    }
}
