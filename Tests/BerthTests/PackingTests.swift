import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

/// What `berth plan` says before and after all GPU pods go through Berth.
@Suite("Sending all GPU pods through Berth")
struct PackingTests {
    private static func plan(_ objects: [String], _ request: PlanRun.Request = Manifest.json) -> String {
        let response = Manifest.plan(objects.joined(separator: "\n---\n"), request)
        #expect(response.standardError == "")
        return response.standardOutput
    }

    private static func node(_ index: Int, labels: String = "", spec: String = "") -> String {
        """
        {apiVersion: v1, kind: Node, metadata: {name: n\(index), labels: {kubernetes.io/hostname: n\(index), \(labels)}},
         spec: {\(spec)}, status: {allocatable: {cpu: 96, memory: 512Gi, pods: 110, nvidia.com/gpu: 8}}}
        """
    }

    private static func running(
        on index: Int, gpus: Int = 1, cpu: Int = 1, metadata: String = "", spec: String = ""
    )
        -> String
    {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: p\(index), namespace: ml, uid: u\(index), labels: {app: a}, \(metadata)}, spec: {\(spec)
         nodeName: n\(index), containers: [{name: c, resources: {limits: {cpu: \(cpu), nvidia.com/gpu: \(gpus)}}}]},
         status: {phase: Running}}
        """
    }

    // MARK: The gain

    @Test("spread pods need fewer nodes, and the others have their price")
    func gain() {
        let type = "node.kubernetes.io/instance-type: p5.48xlarge"
        let objects = (0..<5).map { Self.node($0, labels: type) } + (0..<4).map { Self.running(on: $0) }
        #expect(
            Self.plan(objects, Manifest.table).contains(
                "would need 1 of their 4 nodes, which saves 165.12 USD per hour"))
        #expect(Self.plan(objects).contains(#""nodesNeeded": 1"#))
    }

    static let apart = """
        affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
         {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: a}}}]}},
        """

    @Test(
        "the gain respects what the pods need",
        arguments: [
            ((0..<4).map { Self.running(on: $0, gpus: 4) }, 2),
            ((0..<4).map { Self.running(on: $0, cpu: 40) }, 2),
            ((0..<4).map { Self.running(on: $0, gpus: 5) }, nil),
            ((0..<4).map { Self.running(on: $0, spec: Self.apart) }, nil),
            ((0..<4).map { Self.running(on: $0, spec: "nodeSelector: {kubernetes.io/hostname: n\($0)},") }, nil),
            // A gang that has lost members, and a pod that no longer fits on any node.
            (
                (0..<4).map {
                    Self.running(on: $0, metadata: "annotations: {berth.dev/pod-group: g, berth.dev/min-member: '6'}")
                }, 1
            ),
            ((0..<3).map { Self.running(on: $0) } + [Self.running(on: 3, cpu: 200)], 2),
        ] as [([String], Int?)])
    func constraints(pods: [String], needed: Int?) {
        let table = Self.plan((0..<4).map { Self.node($0) } + pods, Manifest.table)
        #expect(table.contains(needed.map { "would need \($0) of their 4 nodes\n" } ?? "would need") == (needed != nil))
    }

    @Test("pods stay on a cordoned node")
    func cordoned() {
        let nodes = (0..<3).map { Self.node($0) } + [Self.node(3, spec: "unschedulable: true")]
        #expect(Self.plan(nodes + (0..<4).map { Self.running(on: $0) }).contains(#""nodesNeeded": 2"#))
    }

    // MARK: Jobs

    private static func jobSpec(completions: Int, annotations: String = "") -> String {
        """
        {completionMode: Indexed, parallelism: 12, completions: \(completions), template: {metadata: {annotations: {\(annotations)}},
         spec: {restartPolicy: Never, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 1}}}]}}}
        """
    }

    private static func job(_ spec: String) -> String {
        "{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: ml}, spec: \(spec)}"
    }

    @Test(
        "a Job with more completions than parallelism is no gang, unless its pods say so",
        arguments: [
            (200, "", 8), (12, "", 0), (200, "berth.dev/min-member: '12'", 0), (200, "berth.dev/group-size: '12'", 0),
            (200, "berth.dev/topology-required: kubernetes.io/hostname", 0),
        ])
    func batch(completions: Int, annotations: String, placed: Int) {
        let spec = Self.jobSpec(completions: completions, annotations: annotations)
        let set = """
            {apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: s, namespace: ml},
             spec: {replicatedJobs: [{name: r, template: {spec: \(spec)}}]}}
            """
        for workload in [Self.job(spec), set] {
            let table = Self.plan([Self.node(0), workload], Manifest.table)
            #expect(table.hasPrefix(placed == 0 ? "None of 12 pods" : "\(placed) of 12 pods"))
        }
    }

    @Test(
        "the fix names the annotation only for a gang that Berth inferred", arguments: ["", "berth.dev/pod-group: g"])
    func inferred(annotations: String) {
        let table = Self.plan(
            [Self.node(0), Self.job(Self.jobSpec(completions: 12, annotations: annotations))], Manifest.table)
        #expect(table.contains("fix: add 1 empty node like n0"))
        #expect(table.contains(#"annotate them with berth.dev/min-member: "1""#) == annotations.isEmpty)
    }

    // MARK: Claims

    private static let gate = "schedulingGates: [{name: berth.dev/placement}],"

    private static func claiming(_ name: String, annotations: String = "", spec: String, hour: Int = 12) -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: ml, annotations: {\(annotations)},
         creationTimestamp: '2026-11-23T\(hour):00:00Z'},
         spec: {\(spec) resourceClaims: [{name: g, resourceClaimTemplateName: t}], containers: [{name: c, image: i}]}}
        """
    }

    @Test(
        "a gated gang that claims devices gets a warning while pods without the gate do so too",
        arguments: [
            (Self.gate, "", 10, true), (Self.gate, "nodeName: n0,", 12, true), (Self.gate, "nodeName: n0,", 10, false),
            (Self.gate, Self.gate, 12, false), (Self.gate, "schedulerName: berth-extended,", 12, false),
            ("", "", 12, false),
        ])
    func ungatedClaims(member: String, single: String, hour: Int, warns: Bool) {
        let devices = [
            "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}",
            """
            {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s}, spec: {driver: gpu.example.com,
             nodeName: n0, pool: {name: p, generation: 1, resourceSliceCount: 1}, devices: [{name: a}, {name: b}, {name: c}]}}
            """,
            """
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: t, namespace: ml},
             spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}}}
            """,
        ]
        let gang = ["m0", "m1"].map { Self.claiming($0, annotations: "berth.dev/pod-group: g", spec: member) }
        let plan = Self.plan([Self.node(0), Self.claiming("single", spec: single, hour: hour)] + devices + gang)
        #expect(plan.contains("UngatedClaims") == warns)
    }

    @Test(
        "with the extender in the default scheduler, a gang with a member without GPUs needs the gate",
        arguments: [(0, "", true), (1, "", false), (0, Self.gate, false)])
    func ungatedGang(gpus: Int, spec: String, warns: Bool) {
        let members = [("worker", 1), ("launcher", gpus)].map {
            SmallPlan.consumer(
                $0, $1 > 0 ? "nvidia.com/gpu: 1" : "", metadata: "namespace: ml, annotations: {berth.dev/pod-group: g}",
                spec: spec)
        }
        let plan = SmallPlan(
            [SmallPlan.node("a")] + members, configuration: "extendedSchedulerNames: [default-scheduler]")
        #expect(plan.warnings.contains("UngatedGang") == warns)
    }
}
