import KubernetesAPI
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("berth plan with Kueue")
struct KueuePlanTests {
    private struct Answer {
        let response: CommandResponse
        let plan: JSONTree

        init(_ objects: String..., output: PlanFormat = .json, explain: String? = nil, configuration: String? = nil) {
            let file = InputFile(name: "in.yaml", bytes: Array(objects.joined(separator: "\n---\n").utf8))
            self.response = PlanRun(request: .init(output: output, explain: explain)).respond(
                to: [file], configuration: configuration.map { InputFile(name: "berth.yaml", bytes: Array($0.utf8)) })
            self.plan = JSONTree(parsing: self.response.standardOutput) ?? .null
        }

        func values(_ list: String, _ key: String) -> [String] {
            self.plan[list]?.elements.compactMap { $0[key]?.string } ?? []
        }

        var verdicts: [String] { self.values("queued", "verdict") }
        var nodes: [String] { self.values("placements", "node") }
    }

    /// The nodes `a100`, which is tainted, and `t4`; the flavor `a100`; a queue with that many GPUs of it.
    private static func cluster(gpus: Int = 8, version: String = "v1beta2", queue: String = "team") -> String {
        let nodes = ["a100", "t4"].map { name in
            """
            {apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {model: \(name)}},
             spec: {taints: [\(name == "t4" ? "" : "{key: costly, effect: NoSchedule}")]},
             status: {allocatable: {cpu: 96, memory: 1000Gi, pods: 110, nvidia.com/gpu: 8}}}
            """
        }
        let head = "apiVersion: kueue.x-k8s.io/\(version), kind"
        return
            (nodes + [
                """
                {\(head): ResourceFlavor, metadata: {name: a100},
                 spec: {nodeLabels: {model: a100}, tolerations: [{key: costly, operator: Exists}]}}
                """,
                """
                {\(head): ClusterQueue, metadata: {name: quota}, spec: {namespaceSelector: {},
                 preemption: {withinClusterQueue: LowerPriority}, resourceGroups: [{coveredResources: [nvidia.com/gpu],
                 flavors: [{name: a100, resources: [{name: nvidia.com/gpu, nominalQuota: \(gpus)}]}]}]}}
                """,
                "{\(head): LocalQueue, metadata: {name: \(queue), namespace: ml}, spec: {clusterQueue: quota}}",
                "{\(head): WorkloadPriorityClass, metadata: {name: high}, value: 100}",
            ]).joined(separator: "\n---\n")
    }

    private static func spec(gpus: Int, more: String = "") -> String {
        "{\(more)restartPolicy: Never, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: \(gpus)}}}]}"
    }

    private static let pools = """
        apiVersion: berth.dev/v1alpha1
        kind: BerthConfiguration
        pools: [{name: p, instanceTypes: [p4d.24xlarge], zones: [us-east-1a], labels: {model: a100}}]
        """

    private static let inQueue = "kueue.x-k8s.io/queue-name: team"

    private static func job(
        pods: Int = 2, labels: String = Self.inQueue, metadata: String = "", spec: String = ""
    )
        -> String
    {
        """
        {apiVersion: batch/v1, kind: Job, metadata: {\(metadata)name: new, namespace: ml, labels: {\(labels)}},
         spec: {\(spec)parallelism: \(pods), completions: \(pods), template: {spec: \(Self.spec(gpus: 4))}}}
        """
    }

    private static func workload(of kind: String, _ name: String, status: String) -> String {
        """
        {apiVersion: kueue.x-k8s.io/v1beta2, kind: Workload, metadata: {name: w-\(name), namespace: ml, uid: w-\(name),
         creationTimestamp: "2026-01-01T00:00:00Z", ownerReferences: [{kind: \(kind), name: \(name), controller: true}]},
         spec: {queueName: team, podSets: [{name: main, count: 1, template: {spec: \(Self.spec(gpus: 8))}}]},
         status: {\(status)}}
        """
    }

    private static let admission = """
        admission: {clusterQueue: quota, podSetAssignments: [{name: main, count: 1, flavors: {nvidia.com/gpu: a100},
         resourceUsage: {nvidia.com/gpu: 8}}]}
        """

    /// A Job that runs on the node `a100`, and holds 8 GPUs of quota.
    private static let running = """
        \(Self.workload(of: "Job", "old", status: "\(Self.admission), conditions: [{type: Admitted, status: 'True'}]"))
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: old-x, namespace: ml, uid: p,
         annotations: {kueue.x-k8s.io/workload: w-old}}, spec: \(Self.spec(gpus: 8, more: "nodeName: a100, "))}
        """

    @Test(
        "an admitted Job gets the labels and tolerations of its flavor",
        arguments: ["v1beta1", "v1beta2"], ["", "suspend: true, "])
    func admitted(version: String, spec: String) {
        let answer = Answer(Self.cluster(version: version), Self.job(spec: spec))
        #expect(answer.verdicts == ["StartsNow"])
        #expect(answer.nodes == ["a100", "a100"])
        #expect(answer.response.status == .success)
    }

    @Test("a Job without quota gets no nodes, and the plan names what is missing and who holds it")
    func waiting() {
        let answer = Answer(Self.cluster(gpus: 12), Self.running, Self.job())
        #expect(answer.verdicts == ["WaitsForQuota"])
        #expect(answer.values("queued", "message") == ["ClusterQueue quota lacks 4 nvidia.com/gpu in the flavor a100"])
        #expect(answer.plan["queued"]?.elements.first?["holders"]?.elements.first?["workload"] == "Job ml/old")
        #expect(answer.nodes == [] && answer.plan["pending"] == [])
        #expect(answer.response.status == .somethingPending)
    }

    @Test("nodes are bought only for a Job with quota", arguments: [(12, 0), (16, 1)])
    func buying(quota: Int, purchases: Int) {
        let answer = Answer(Self.cluster(gpus: quota), Self.running, Self.job(), configuration: Self.pools)
        #expect(answer.plan["purchases"]?.elements.count == purchases, "\(answer.response.standardError)")
        #expect(answer.verdicts == [purchases == 0 ? "WaitsForQuota" : "DoesNotFit"])
    }

    @Test(
        "on a topology-aware flavor no pod starts unless all fit, and only Berth's check buys nodes", arguments: [0, 1])
    func topology(checks: Int) throws {
        var cluster = Self.cluster(gpus: 16).replacing("nodeLabels:", with: "topologyName: racks, nodeLabels:")
        if checks == 1 {
            let objects = try KueueWorld.manifest("components/kueue/admission-check").map(\.text)
            cluster = cluster.replacing(
                "namespaceSelector:",
                with: "admissionChecksStrategy: {admissionChecks: [{name: berth}]}, namespaceSelector:")
            cluster = ([cluster] + objects).joined(separator: "\n---\n")
        }
        let answer = Answer(cluster, Self.job(pods: 3), configuration: Self.pools)
        #expect(answer.verdicts == ["DoesNotFit"])
        #expect(answer.nodes == [])
        #expect(answer.plan["purchases"]?.elements.count == checks)
    }

    @Test(
        "a Job that does not fit is said to be admitted only if no check holds it", arguments: ["", "{name: budget}"])
    func otherCheck(check: String) {
        let cluster = Self.cluster(gpus: 16).replacing(
            "namespaceSelector:", with: "admissionChecksStrategy: {admissionChecks: [\(check)]}, namespaceSelector:")
        let message = Answer(cluster, Self.job(pods: 3)).values("queued", "message").first ?? ""
        #expect(message.contains("admits it anyway") == check.isEmpty)
        #expect(message.hasSuffix("while it waits for the admission check budget") == !check.isEmpty)
    }

    @Test("the pods of Kueue's victims make way")
    func preempting() {
        let answer = Answer(
            Self.cluster(), Self.running, Self.job(labels: "\(Self.inQueue), kueue.x-k8s.io/priority-class: high"))
        #expect(answer.verdicts == ["Preempts"])
        #expect(answer.values("queued", "message").first?.hasSuffix("Kueue preempts Job ml/old") == true)
        #expect(answer.nodes == ["a100", "a100"])
    }

    @Test("the first line of the table says that Kueue preempts")
    func headline() {
        let job = Self.job(labels: "\(Self.inQueue), kueue.x-k8s.io/priority-class: high")
        let table = Answer(Self.cluster(), Self.running, job, output: .table).response.standardOutput
        #expect(table.hasPrefix("All 2 pods fit. Kueue preempts 1 workload.\n"))
    }

    @Test(
        "a Job that can never start is told why",
        arguments: [
            (Self.job(pods: 3), "12 nvidia.com/gpu needed, at most 8 in the flavor a100"),
            (Self.job(labels: "kueue.x-k8s.io/queue-name: typo"), "the namespace ml has no LocalQueue typo"),
            (Self.job(labels: "\(Self.inQueue), kueue.x-k8s.io/priority-class: x"), "no WorkloadPriorityClass x"),
        ])
    func never(job: String, cause: String) {
        let answer = Answer(Self.cluster(), job)
        #expect(answer.verdicts == ["NeverStarts"])
        #expect(answer.values("queued", "message").first?.hasSuffix(cause) == true)
    }

    @Test("a Job without a label goes to the queue default if there is one, and is otherwise not Kueue's")
    func defaultQueue() {
        #expect(Answer(Self.cluster(queue: "default"), Self.job(labels: "")).nodes == ["a100", "a100"])
        #expect(Answer(Self.cluster(), Self.job(labels: "")).nodes == ["t4", "t4"])
    }

    @Test("equal roles of a JobSet are separate pod sets, which can get different flavors")
    func equalRoles() {
        let t4 = "{name: t4, resources: [{name: nvidia.com/gpu, nominalQuota: 8}]}"
        let cluster = Self.cluster().replacing("nominalQuota: 8}]}", with: "nominalQuota: 8}]}, \(t4)")
        let flavor = "{apiVersion: kueue.x-k8s.io/v1beta2, kind: ResourceFlavor, metadata: {name: t4}}"
        let roles = ["a", "b"].map { "{name: \($0), template: {spec: {template: {spec: \(Self.spec(gpus: 8))}}}}" }
        let set = """
            {apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: new, namespace: ml,
             labels: {\(Self.inQueue)}}, spec: {replicatedJobs: [\(roles.joined(separator: ", "))]}}
            """
        let answer = Answer(cluster, flavor, set)
        #expect(answer.verdicts == ["StartsNow"])
        #expect(answer.nodes == ["a100", "t4"])
    }

    @Test("a partial admission starts a smaller gang")
    func partial() {
        let job = Self.job(
            pods: 4, metadata: "annotations: {kueue.x-k8s.io/job-min-parallelism: '1'}, ",
            spec: "completionMode: Indexed, ")
        #expect(Answer(Self.cluster(), job).nodes == ["a100", "a100"])
    }

    @Test("each pod of a Deployment is admitted by itself, and so is a plain pod")
    func pods() {
        let deployment = """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: chat, namespace: ml, labels: {\(Self.inQueue)}},
             spec: {replicas: 3, selector: {matchLabels: {app: chat}}, template: {metadata: {labels: {app: chat}},
             spec: {containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 3}}}]}}}}
            """
        let pod = """
            {apiVersion: v1, kind: Pod, metadata: {name: solo, namespace: ml, labels: {\(Self.inQueue)}},
             spec: \(Self.spec(gpus: 2))}
            """
        let answer = Answer(Self.cluster(), deployment, pod)
        #expect(answer.verdicts == ["StartsNow", "StartsNow", "WaitsForQuota", "StartsNow"])
        #expect(answer.nodes == ["a100", "a100", "a100"])
    }

    @Test(
        "explain finds a suspended Job by its name, and gives Kueue's own reason",
        arguments: ["new", "job/new", "ml/w-new"])
    func explaining(name: String) {
        let refusal = "conditions: [{type: QuotaReserved, status: 'False', reason: Pending, message: 8 more needed}]"
        let answer = Answer(
            Self.cluster(), Self.running, Self.job(metadata: "uid: j, ", spec: "suspend: true, "),
            Self.workload(of: "Job", "new", status: refusal), explain: name)
        #expect(answer.response.standardOutput.hasPrefix("Job ml/new\nWaitsForQuota: ClusterQueue quota lacks 8"))
        #expect(answer.response.standardOutput.contains("Pending: 8 more needed"))
    }

    @Test("explain says why the pods of an admitted Job do not fit")
    func explainingPods() {
        let answer = Answer(Self.cluster(gpus: 16), Self.running, Self.job(), explain: "job/new")
        #expect(answer.response.standardOutput.contains("DoesNotFit"))
        #expect(answer.response.standardOutput.contains("InsufficientGPUs"))
    }

    @Test("the pod sets of a Workload with quota are planned for a kind that Berth does not know")
    func unknownKind() {
        let answer = Answer(Self.cluster(), Self.workload(of: "AppWrapper", "app", status: Self.admission))
        #expect(answer.values("placements", "pod") == ["app-0"])
        #expect(answer.nodes == ["a100"])
    }

    @Test("Kueue's configuration is applied if it is in the input, and the answer is marked if it is not")
    func configuration() {
        let job = Self.job().replacing("limits: {", with: "limits: {example.com/nic: 1, ")
        let map = """
            {apiVersion: v1, kind: ConfigMap, metadata: {name: kueue-manager-config, namespace: kueue-system},
             data: {controller_manager_config.yaml: "{apiVersion: config.kueue.x-k8s.io/v1beta2,
             resources: {excludeResourcePrefixes: [example.com]}}"}}
            """
        let unknown = Answer(Self.cluster(), job)
        #expect(unknown.verdicts == ["NeverStarts"])
        #expect(unknown.plan["queued"]?.elements.first?["uncertain"]?.elements.count == 1)
        #expect(Answer(Self.cluster(), job, map).verdicts == ["DoesNotFit"])
    }

    @Test("a plan says so if a Job names a queue and the input has none")
    func missingQueues() {
        let nodes = Self.cluster().split(separator: "\n---\n").prefix(2).joined(separator: "\n---\n")
        #expect(Answer(nodes, Self.job()).values("warnings", "code").contains("MissingQueues"))
    }

    @Test("an unreadable quota is reported with its field")
    func unreadable() {
        let answer = Answer(Self.cluster().replacing("nominalQuota: 8", with: "nominalQuota: many"), Self.job())
        #expect(answer.response.standardError.contains("nominalQuota"))
        #expect(answer.response.status == .incompleteInput)
    }
}
