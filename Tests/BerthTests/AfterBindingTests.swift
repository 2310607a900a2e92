import Testing

@testable import CommandIO
@testable import Inspection

@Suite("What berth plan concludes from the statuses of bound pods")
struct AfterBindingTests {
    private static let hourAgo = "'2026-01-02T23:00:00Z'"

    /// The plan at 2026-01-03T00:00:00Z, or an explanation.
    private static func plan(_ objects: [String], explain subject: String? = nil) -> String {
        var request = PlanRun.Request(atSeconds: 1_767_398_400)
        request.explain = subject
        let response = PlanRun(request: request).respond(to: [
            Manifest.file(objects.joined(separator: "\n---\n"), name: "c.yaml")
        ])
        return response.standardOutput + response.standardError
    }

    private static func pod(
        _ name: String, on node: String? = "a", gpus: [Int] = [8], metadata: String = "", spec: String = "",
        _ status: String = ""
    ) -> String {
        let containers = gpus.enumerated().map {
            "{name: c\($0), image: x, resources: \(SmallPlan.resources(gpus: $1))}"
        }
        return """
            {apiVersion: v1, kind: Pod, metadata: {name: \(name), uid: \(name), creationTimestamp: \(Self.hourAgo), \(metadata)},
              spec: {\(node.map { "nodeName: \($0)," } ?? "") \(spec) containers: [\(containers.joined(separator: ", "))]},
              status: {\(status)}}
            """
    }

    private static func owner(_ apiVersion: String, _ kind: String, _ name: String) -> String {
        "ownerReferences: [{apiVersion: \(apiVersion), kind: \(kind), name: \(name), controller: true}]"
    }

    // MARK: Refusals

    @Test(
        "a refused pod is told from other failed pods, and its node's explanation quotes the kubelet",
        arguments: [
            ("reason: UnexpectedAdmissionError", "(UnexpectedAdmissionError)"),
            ("reason: OutOfcpu, message: 'Pod was rejected: too little'", "(OutOfcpu: too little)"),
            ("reason: NewReason, message: \"Pod was rejected: a\\nb\"", "(NewReason: a"),
            ("reason: Evicted, message: The node was low on memory", nil), ("reason: DeadlineExceeded", nil),
        ])
    func refusal(status: String, quote: String?) {
        let failed = Self.pod("failed", "phase: Failed, startTime: '2026-01-02T23:59:50Z', \(status)")
        let text = Self.plan([SmallPlan.node("a"), failed], explain: "node/a")
        #expect(text.contains("kubelet of a refused") == (quote != nil) && text.contains(quote ?? "Healthy"), "\(text)")
    }

    @Test("the reason of a pod that waits for a pause has its end, however long the quote is", arguments: [1, 40])
    func pausedPod(repeats: Int) {
        let status =
            "phase: Failed, startTime: '2026-01-02T23:59:50Z', reason: TopologyAffinityError, message: "
            + String(repeating: "no way ", count: repeats)
        let text = Self.plan([SmallPlan.node("a"), Self.pod("failed", status), Self.pod("next", on: nil)])
        let reason =
            "KubeletRefused: the kubelet refused such a pod, and Berth tries again at 2026-01-03T00:00:50Z "
            + "(TopologyAffinityError: no way"
        #expect(text.contains(reason), "\(text)")
    }

    @Test(
        "a refusal names the pod's controller, or else the pod",
        arguments: [
            (owner("batch/v1", "Job", "j"), "refused 1 pod of default/j (OutOfcpu); its pods avoid"),
            ("", "refused pod default/p (OutOfcpu); new pods with that name avoid"),
        ])
    func refusedPod(owner: String, expected: String) {
        let failed = Self.pod(
            "p", metadata: owner, "phase: Failed, startTime: '2026-01-02T23:59:50Z', reason: OutOfcpu")
        let text = Self.plan([SmallPlan.node("a"), failed], explain: "node/a")
        #expect(text.contains(expected), "\(text)")
    }

    @Test("a node is faulty since the refusal that showed the fault")
    func faultySince() {
        let failed = [53, 55, 57, 59].map { minute in
            let status = "phase: Failed, startTime: '2026-01-02T23:\(minute):00Z', reason: UnexpectedAdmissionError"
            return Self.pod("p\(minute)", gpus: [1], status)
        }
        let text = Self.plan([SmallPlan.node("a")] + failed, explain: "node/a")
        #expect(text.contains("Faulty since 2026-01-02T23:57:00Z"), "\(text)")
    }

    // MARK: NUMA

    private static func zones(_ policy: String, free: [Int], nics: [Int] = [1, 1]) -> String {
        let zones = free.indices.reversed().map {
            "{name: node-\($0), type: Node, resources: [{name: nvidia.com/gpu, capacity: '4', allocatable: '4', "
                + "available: '\(free[$0])'}, {name: x.io/nic, capacity: '1', allocatable: '1', available: '\(nics[$0])'}]}"
        }
        return """
            {apiVersion: topology.node.k8s.io/v1alpha2, kind: NodeResourceTopology, metadata: {name: a}, \(policy),
              zones: [\(zones.joined(separator: ", "))]}
            """
    }

    private static func policy(_ name: String, scope: String = "pod") -> String {
        "attributes: [{name: topologyManagerPolicy, value: \(name)}, {name: topologyManagerScope, value: \(scope)}]"
    }

    @Test(
        "the kubelet's policy and scope decide whether a pod fits",
        arguments: [
            (policy("single-numa-node"), [3, 3], [4], false), (policy("single-numa-node"), [3, 3], [3], true),
            (policy("restricted"), [3, 3], [4], false), (policy("restricted"), [3, 3], [6], true),
            (policy("single-numa-node"), [4, 4], [4, 4], false),
            (policy("single-numa-node", scope: "container"), [4, 4], [4, 4], true),
            (policy("best-effort"), [3, 3], [4], true), (policy("none"), [3, 3], [4], true),
            (policy("SingleNUMANode"), [3, 3], [4], false),
            ("topologyPolicies: [SingleNUMANodePodLevel]", [3, 3], [2, 2], false),
            ("topologyPolicies: [SingleNUMANodeContainerLevel]", [3, 3], [2, 2], true),
        ] as [(String, [Int], [Int], Bool)])
    func numa(policy: String, free: [Int], containers: [Int], fits: Bool) {
        let text = Self.plan([
            SmallPlan.node("a"), Self.zones(policy, free: free), Self.pod("p", on: nil, gpus: containers),
        ])
        #expect(text.contains(fits ? "The pod fits" : "NUMAMisaligned: the kubelet's policy"), "\(text)")
    }

    @Test("pods that fit on no NUMA node are told what does", arguments: [["p"], ["p", "q"]])
    func tooLargeForNUMA(names: [String]) {
        let pods = names.map { Self.pod($0, on: nil, gpus: [6], metadata: "annotations: {berth.dev/pod-group: g}") }
        let text = Self.plan([SmallPlan.node("a"), Self.zones(Self.policy("single-numa-node"), free: [4, 4])] + pods)
        #expect(text.contains("fix: lower the request for nvidia.com/gpu to 4"), "\(text)")
    }

    @Test("a GPU and a network card must be on one NUMA node", arguments: [([0, 1], false), ([1, 0], true)])
    func twoResources(nics: [Int], fits: Bool) {
        let (node, pod) = (SmallPlan.node("a"), Self.pod("p", on: nil, gpus: [1]))
        let text = Self.plan([
            node.replacing("pods: 110", with: "pods: 110, x.io/nic: 2"),
            Self.zones(Self.policy("single-numa-node"), free: [4, 0], nics: nics),
            pod.replacing("limits: {", with: "limits: {x.io/nic: 1, "),
        ])
        #expect(text.contains("The pod fits") == fits, "\(text)")
    }

    @Test("pods that the object does not show yet are added to it")
    func lag() {
        let running = ["one", "two"].map { (name: String) in
            Self.pod(name, gpus: [3], "phase: Running, startTime: \(Self.hourAgo)")
        }
        let text = Self.plan(
            [
                SmallPlan.node("a"), Self.zones(Self.policy("restricted"), free: [4, 4]),
                Self.pod("p", on: nil, gpus: [2]),
            ] + running)
        #expect(text.contains("would refuse 2 nvidia.com/gpu: its NUMA nodes have 1 + 1 free"), "\(text)")
    }

    @Test("devices that the object shows as used by no pod are named")
    func staleObject() {
        let zones = Self.zones(Self.policy("restricted"), free: [1, 1])
        let text = Self.plan([SmallPlan.node("a"), zones, Self.pod("p", on: nil, gpus: [2])])
        #expect(text.contains("shows 6 as used by no known pod"), "\(text)")
    }

    // MARK: Idle holders

    private static func crashed(_ count: Int, _ state: String, at minute: String = "2026-01-02T23:58") -> String {
        "phase: Running, containerStatuses: [{name: c0, restartCount: \(count), state: {\(state)}, "
            + "lastState: {terminated: {startedAt: '\(minute):00Z', finishedAt: '\(minute):10Z'}}}]"
    }

    private static let waitsForInit =
        "phase: Pending, containerStatuses: [{name: c0, state: {waiting: {reason: PodInitializing}}}]"

    @Test(
        "a pod whose GPU container does no work is named before the fix",
        arguments: [
            (
                "phase: Pending, containerStatuses: [{name: c0, state: {waiting: {reason: ErrImagePull}}}]",
                "(ImagePullBackOff)"
            ),
            (
                "\(waitsForInit), initContainerStatuses: [{name: fetch, state: {running: {}}}]",
                "its init container fetch"
            ),
            (
                "\(waitsForInit), initContainerStatuses: [{name: fetch, restartCount: 9, state: {running: {}}}]",
                "crash loop of its init"
            ),
            (crashed(9, "waiting: {reason: CrashLoopBackOff}"), "crash loop"),
            (crashed(9, "running: {}"), "crash loop"),
            (crashed(9, "terminated: {exitCode: 1, finishedAt: '2026-01-02T23:59:59Z'}"), "crash loop"),
            (crashed(3, "running: {}"), nil), (crashed(9, "running: {}", at: "2026-01-02T23:30"), nil),
            (crashed(1, "waiting: {reason: CrashLoopBackOff}"), nil),
            (crashed(1, "waiting: {reason: ErrImagePull}"), nil),
            (crashed(1, "waiting: {reason: ErrImagePull}", at: "2026-01-02T23:50"), "(ImagePullBackOff)"),
            (
                "phase: Running, containerStatuses: [{name: c0, state: {terminated: {exitCode: 0}}}, {name: c1, state: {running: {}}}]",
                "its container c0 has ended"
            ),
            (
                "phase: Pending, containerStatuses: [{name: c0, state: {running: {}}}, {name: c1, state: {waiting: {reason: ErrImagePull}}}]",
                nil
            ),
            ("phase: Pending", nil),
        ] as [(String, String?)])
    func idle(status: String, cause: String?) {
        let holder = Self.pod("holder", gpus: [8, 0], "startTime: \(Self.hourAgo), \(status)")
        let text = Self.plan([SmallPlan.node("a"), holder, Self.pod("next", on: nil)])
        let line = text.split(separator: "\n").prefix { !$0.contains("fix: add") }.first { $0.contains("in its way") }
        #expect(cause.map { line?.contains($0) == true } ?? (line == nil), "\(text)")
    }

    @Test(
        "the pods of a job that has ended are named",
        arguments: [("Failed", "True"), ("Failed", "False"), ("Running", "True")])
    func endedJob(type: String, status: String) {
        let job = """
            {apiVersion: batch/v1, kind: Job, metadata: {name: j, uid: j}, spec: {template: {spec: {\(SmallPlan.containers(gpus: 8))}}},
              status: {conditions: [{type: \(type), status: '\(status)'}]}}
            """
        let left = Self.pod("left", metadata: Self.owner("batch/v1", "Job", "j"), "phase: Running")
        #expect(
            Self.plan([SmallPlan.node("a"), job, left]).contains("although Job j has failed")
                == (type + status == "FailedTrue"))
    }

    @Test("the pods of a JobSet that has failed are named, although the input lacks its Jobs")
    func jobSetWithoutJobs() {
        let set = """
            {apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: s, uid: s}, spec: {replicatedJobs: []},
              status: {conditions: [{type: Failed, status: 'True'}]}}
            """
        let marks = "labels: {jobset.sigs.k8s.io/jobset-name: s}, \(Self.owner("batch/v1", "Job", "s-w-0"))"
        let text = Self.plan([SmallPlan.node("a"), set, Self.pod("left", metadata: marks, "phase: Running")])
        #expect(text.contains("although JobSet s has failed"), "\(text)")
    }

    @Test("the cluster of a RayJob that has failed is named")
    func rayJob() {
        let job = "{apiVersion: ray.io/v1, kind: RayJob, metadata: {name: r}, status: {jobDeploymentStatus: Failed}}"
        let left = Self.pod("left", metadata: Self.owner("ray.io/v1", "RayJob", "r"), "phase: Running")
        let text = Self.plan([SmallPlan.node("a"), job, left])
        #expect(text.contains("although RayJob r has failed"), "\(text)")
    }

    @Test("workers are idle while their MPI launcher cannot start", arguments: [8, 16])
    func launcher(waitingGPUs: Int) {
        func labels(_ role: String) -> String {
            "labels: {training.kubeflow.org/job-name: m, training.kubeflow.org/job-role: \(role)}"
        }
        let status = "phase: Pending, containerStatuses: [{name: c0, state: {waiting: {reason: ErrImagePull}}}]"
        let text = Self.plan([
            SmallPlan.node("a"),
            Self.pod("launcher", gpus: [0], metadata: labels("launcher"), status).replacing(
                "nvidia.com/gpu: 0", with: "cpu: 1"),
            Self.pod("one", gpus: [4], metadata: labels("worker"), "phase: Running"),
            Self.pod("two", gpus: [4], metadata: labels("worker"), "phase: Running"),
            Self.pod("next", on: nil, gpus: [waitingGPUs]),
        ])
        #expect(text.contains("gang default/m holds 8 idle GPUs: pod launcher on a cannot start"), "\(text)")
        #expect(text.contains("in its way") == (waitingGPUs == 8), "\(text)")
    }

    @Test(
        "any number of workers is idle while their launcher is stuck, with or without a node", arguments: [1, 2],
        [
            ("nodeName: a,", "pod launcher on a cannot start"),
            ("nodeSelector: {pool: cpu},", "pod launcher is the launcher and has no node"), ("", nil),
        ] as [(String, String?)])
    func stuckLauncher(workerCount: Int, launcher: (spec: String, cause: String?)) {
        func marks(_ role: String) -> String {
            "labels: {training.kubeflow.org/job-name: m, training.kubeflow.org/job-role: \(role)}, "
                + Self.owner("kubeflow.org/v2beta1", "MPIJob", "m")
        }
        let status = "phase: Pending, containerStatuses: [{name: c0, state: {waiting: {reason: ErrImagePull}}}]"
        let head = Self.pod("launcher", on: nil, gpus: [0], metadata: marks("launcher"), spec: launcher.spec, status)
        let workers = (0..<workerCount).map {
            Self.pod("w\($0)", gpus: [4], metadata: marks("worker"), "phase: Running")
        }
        let text = Self.plan([SmallPlan.node("a"), head.replacing("nvidia.com/gpu: 0", with: "cpu: 1")] + workers)
        let expected = launcher.cause.map { "gang default/m holds \(4 * workerCount) idle GPUs: \($0)" }
        #expect(expected.map { text.contains($0) } ?? !text.contains("idle GPU"), "\(text)")
    }

    @Test("a driver is named if none of its executors gets a node", arguments: [(8, true), (4, false)])
    func driver(gpus: Int, isIdle: Bool) {
        let executor = Self.pod("exec", on: nil, gpus: [4], metadata: Self.owner("v1", "Pod", "main"))
        let text = Self.plan([SmallPlan.node("a"), Self.pod("main", gpus: [gpus], "phase: Running"), executor])
        #expect(text.contains("is a driver that waits") == isIdle && !text.contains("(estimate)"), "\(text)")
    }

    // MARK: Others

    @Test("a released pod whose binding has failed holds no capacity")
    func refusedBinding() {
        let pin = "{nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [a]}]}]}"
        let doomed = Self.pod(
            "doomed", on: nil, metadata: "namespace: default, annotations: {berth.dev/pinned-node: a}",
            spec: "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \(pin)}},",
            "conditions: [{type: PodScheduled, status: 'False', reason: SchedulerError, message: denied by policy}]")
        let objects = [SmallPlan.node("a"), doomed, Self.pod("good", on: nil)]
        #expect(Self.plan(objects, explain: "default/good").contains("Would be placed on a"))
        #expect(Self.plan(objects, explain: "default/doomed").contains("denied by policy"))
    }

    @Test("a terminating member does not shift the ranks")
    func ranks() {
        func member(_ name: String, _ index: Int, _ node: String, _ more: String = "") -> String {
            let marks = "annotations: {berth.dev/pod-group: g, batch.kubernetes.io/job-completion-index: '\(index)'}"
            return Self.pod(name, on: node, gpus: [1], metadata: "\(more) \(marks)", "phase: Running")
        }
        let members = [
            member("g-0-a", 0, "a", "deletionTimestamp: \(Self.hourAgo),"), member("g-0-b", 0, "a"),
            member("g-1", 1, "a"),
        ]
        let text = Self.plan([SmallPlan.node("a")] + members, explain: "default/g")
        #expect(text.contains("0     g-0-b") && text.contains("1     g-1"), "\(text)")
    }

    @Test("a shortage of CPU names a deferred resize")
    func resize() {
        let growing = Self.pod(
            "grows", gpus: [1], "phase: Running, conditions: [{type: PodResizePending, reason: Deferred}]")
        let pods = [growing, Self.pod("next", on: nil, gpus: [1])].map {
            $0.replacing("limits: {", with: "limits: {cpu: 60, ")
        }
        #expect(Self.plan([SmallPlan.node("a")] + pods).contains("the deferred resize of pod default/grows"))
    }

    @Test(
        "a plan warns if it places a pod on a node that ends too soon",
        arguments: [
            ("00:30", "", true), ("02:00", "", false), ("02:00", "activeDeadlineSeconds: 9000,", true),
            ("00:30", "activeDeadlineSeconds: 60,", false),
        ])
    func nodeEnd(time: String, spec: String, warns: Bool) {
        let end = "2026-01-03T\(time):00Z"
        let node = SmallPlan.machine(
            "nvidia.com/gpu: 8", metadata: "annotations: {node.gke.io/machine-termination-datetime: '\(end)'}")
        let text = Self.plan([node, Self.pod("p", on: nil, spec: spec)])
        #expect(text.contains("EndingNodes: the plan places pods on a, which ends at \(end)") == warns, "\(text)")
        #expect(Self.plan([node], explain: "node/a").contains(end))
    }
}
