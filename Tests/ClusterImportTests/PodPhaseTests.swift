import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("How pods are classified")
struct PodPhaseTests {
    private static let gpu = "nvidia.com/gpu: 1"

    @Test(
        "schedulingPhase",
        arguments: [
            ("", "", PodState.SchedulingPhase.pending),
            ("nodeName: n1", "phase: Running", .bound(NodeName("n1"))),
            ("nodeName: n1, schedulerName: other", "phase: Pending", .bound(NodeName("n1"))),
            ("schedulingGates: [{name: berth.dev/placement}]", "", .pending),
            (
                "schedulingGates: [{name: berth.dev/placement}, {name: example.com/hold}]", "",
                .gatedElsewhere(gate: "example.com/hold")
            ),
            ("schedulerName: berth", "", .pending),
            ("schedulerName: kai-scheduler", "", .foreignScheduler("kai-scheduler")),
        ])
    func schedulingPhase(spec: String, status: String, expected: PodState.SchedulingPhase) {
        #expect(
            ManifestImport.state(ManifestImport.pod(limits: Self.gpu, spec: spec, status: status))?.schedulingPhase
                == expected
        )
    }

    @Test(
        "a pod that only claims devices is not placed by guessing; with a GPU request, its claims are ignored with a warning"
    )
    func claims() throws {
        let spec = "resourceClaims: [{name: g, resourceClaimTemplateName: one}]"
        let claiming = ManifestImport.cluster(ManifestImport.node(), ManifestImport.pod(spec: spec))
        guard case .invalid(let why) = try #require(claiming.snapshot.pods.first).schedulingPhase else {
            Issue.record("\(claiming.snapshot.pods)")
            return
        }
        #expect(why.hasPrefix("spec.resourceClaims: found 1 claim and no device"))
        let beside = ManifestImport.cluster(ManifestImport.node(), ManifestImport.pod(limits: Self.gpu, spec: spec))
        #expect(beside.snapshot.pods.map(\.schedulingPhase) == [.pending])
        #expect(beside.findings.map(\.severity) == [.warning])
        let bound = ManifestImport.pod(spec: spec + ", nodeName: n1")
        #expect(ManifestImport.cluster(ManifestImport.node(), bound).findings.isEmpty)
    }

    @Test(
        "pods that need no resources are left out",
        arguments: [
            ("nodeName: n1", "", "phase: Succeeded"), ("nodeName: n1", "", "phase: Failed"), ("", "", "phase: Failed"),
            ("", "deletionTimestamp: \"2026-11-23T10:00:00Z\"", ""),
        ])
    func gone(spec: String, metadata: String, status: String) {
        let pod = ManifestImport.pod(limits: Self.gpu, spec: spec, metadata: metadata, status: status)
        let cluster = ManifestImport.cluster(ManifestImport.node(), pod)
        #expect(cluster.snapshot.pods.isEmpty)
        #expect(cluster.findings.isEmpty)
    }

    @Test(
        "annotations of Karpenter and cluster-autoscaler forbid the eviction of a pod",
        arguments: [
            ("", false), ("karpenter.sh/do-not-disrupt: \"true\"", true), ("karpenter.sh/do-not-disrupt: 4h", true),
            ("karpenter.sh/do-not-disrupt: \"false\"", false),
            ("cluster-autoscaler.kubernetes.io/safe-to-evict: \"false\"", true),
            ("cluster-autoscaler.kubernetes.io/safe-to-evict: \"true\"", false),
        ])
    func refusesDisruption(annotation: String, expected: Bool) {
        let pod = ManifestImport.pod(limits: Self.gpu, metadata: "annotations: {\(annotation)}")
        #expect(ManifestImport.state(pod)?.refusesDisruption == expected)
    }

    @Test(
        "deadlines",
        arguments: [
            ("6h", Int64(21_600)), ("6h30m", 23_400), ("90m", 5400), ("1h0m5s", 3605), ("30m6h", 23_400), ("6", nil),
            ("-6h", nil), ("h", nil), ("2d", 172_800), ("1d12h", 129_600), ("1.5h", 5400), ("1h 30m", 5400),
            ("+6h", 21_600), ("1 30m", nil), ("0s", nil), ("1..5h", nil), ("", nil), ("999999999999d", 1 << 40),
            ("99999999999999999999d", nil), ("6H", 21_600),
        ])
    func deadline(text: String, expected: Int64?) {
        let pod = ManifestImport.pod(
            limits: Self.gpu,
            metadata:
                "annotations: {berth.dev/finish-by: \"2026-01-02T03:04:05Z\", berth.dev/run-time: \"\(text)\"}")
        #expect(ManifestImport.state(pod)?.deadline?.runSeconds == expected)
        #expect(ManifestImport.state(pod)?.schedulingPhase == .pending)
        if expected != nil { #expect(ManifestImport.state(pod)?.deadline?.finishBySeconds == 1_767_323_045) }
    }

    @Test("a terminating pod with a node holds its devices until it has ended")
    func leaving() throws {
        let pod = ManifestImport.pod(
            limits: Self.gpu, spec: "nodeName: n1", metadata: "deletionTimestamp: \"2026-11-23T10:00:00Z\"")
        let state = try #require(ManifestImport.state(pod))
        #expect(state.isTerminating)
        #expect(state.node == NodeName("n1"))
    }

    @Test("a pod on a missing node is ignored and named")
    func unknownNode() throws {
        let cluster = ManifestImport.cluster(
            ManifestImport.node(), ManifestImport.pod(spec: "nodeName: nowhere", status: "phase: Running"))
        #expect(cluster.snapshot.pods.isEmpty)
        let finding = try #require(cluster.findings.first)
        #expect(finding.object == "Pod p")
        #expect(finding.field == "spec.nodeName")
        #expect(finding.found == "\"nowhere\"")
    }

    @Test("pods with the configured scheduler names and gate are planned")
    func configured() {
        var configuration = BerthConfiguration()
        configuration.schedulerNames = ["mine"]
        configuration.placementGate = "example.com/hold"
        let cluster = ManifestImport.cluster(
            ManifestImport.pod("a", spec: "schedulerName: mine, schedulingGates: [{name: example.com/hold}]"),
            ManifestImport.pod("b"), configuration: configuration)
        #expect(cluster.pod("a")?.schedulingPhase == .pending)
        #expect(cluster.pod("b")?.schedulingPhase == .foreignScheduler("default-scheduler"))
    }

    // MARK: Demand that cannot be read

    @Test(
        "a contradictory request stays pending with its reason",
        arguments: [
            ("nvidia.com/gpu: -1", ""), ("nvidia.com/gpu: 500m", ""), ("cpu: -1", ""), ("cpu: many", ""),
            ("nvidia.com/gpu: 1, nvidia.com/gpumem: 1, nvidia.com/gpumem-percentage: 1", ""),
            ("nvidia.com/gpu: 1", "gpu-fraction: \"0.5\""),
            ("nvidia.com/gpu: 1", "berth.dev/gpu-memory-mib: NaN"),
        ])
    func invalid(limits: String, annotations: String) throws {
        let pod = ManifestImport.pod(limits: limits, annotations: annotations)
        let cluster = ManifestImport.cluster(ManifestImport.node(), pod, ManifestImport.pod("good"))
        guard case .invalid(let why) = cluster.pod("p")?.schedulingPhase else {
            Issue.record("\(String(describing: cluster.pod("p")?.schedulingPhase))")
            return
        }
        #expect(!why.isEmpty)
        #expect(cluster.findings.contains { $0.severity == .error && $0.object == "Pod p" })
        #expect(cluster.pod("good")?.schedulingPhase == .pending)
    }

    @Test("requests of extended resources must equal limits")
    func unequal() {
        let pod = """
            {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, resources: {
            requests: {nvidia.com/gpu: 1}, limits: {nvidia.com/gpu: 2}}}]}}
            """
        let cluster = ManifestImport.cluster(ManifestImport.node(), pod)
        #expect(cluster.findings.map(\.field) == ["spec.containers[0].resources.limits[nvidia.com/gpu]"])
    }

    @Test("for a running pod, the same contradiction is only a warning")
    func boundContradiction() throws {
        let pod = ManifestImport.pod(
            limits: "nvidia.com/gpu: 1", annotations: "gpu-memory: \"5000\"", spec: "nodeName: n1")
        let cluster = ManifestImport.cluster(ManifestImport.node(), pod)
        #expect(cluster.findings.map(\.severity) == [.warning])
        #expect(cluster.pod("p")?.deviceRequests.map(\.memoryMiBPerDevice) == [5000])
        #expect(cluster.pod("p")?.node != nil)
    }

    // MARK: Priority and the like

    @Test(
        "priority: the number, else the class, else the global default, else 0",
        arguments: [
            ("priority: 7, priorityClassName: high", Int32(7)), ("priorityClassName: high", 1000), ("", 5),
            ("priorityClassName: system-node-critical", 2_000_001_000), ("priorityClassName: gone", 0),
            ("priority: 99999999999", .max),
        ])
    func priority(spec: String, expected: Int32) {
        let cluster = ManifestImport.cluster(
            "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}",
            "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: usual}, value: 5, globalDefault: true}",
            ManifestImport.pod(spec: spec))
        #expect(cluster.pod("p")?.priority == expected)
        let isMissing = spec.contains("gone")
        #expect(Set(cluster.findings.map(\.field)) == (isMissing ? ["spec.priorityClassName"] : []))
    }

    @Test("a class that never preempts passes that on to its pods")
    func preemption() {
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: meek}, value: 1,
             preemptionPolicy: Never}
            """,
            ManifestImport.pod("a", spec: "priorityClassName: meek"),
            ManifestImport.pod("b", spec: "priorityClassName: meek, preemptionPolicy: PreemptLowerPriority"))
        #expect(cluster.pod("a")?.mayPreempt == false)
        #expect(cluster.pod("b")?.mayPreempt == true)
    }

    @Test("a container that is being shrunk holds its old amount until that is done")
    func resize() {
        func cpu(_ allocated: String) -> Int64? {
            let status =
                "containerStatuses: [{name: c, allocatedResources: {cpu: \(allocated)}, resources: {requests: {cpu: 3}}}]"
            let pod = ManifestImport.pod(limits: "cpu: 2", spec: "nodeName: n1", status: status)
            return ManifestImport.state(pod)?.requests[.cpu]
        }
        #expect(cpu("8") == 8000)
        #expect(cpu("1") == 3000)
    }

    @Test("DaemonSet and mirror pods belong to their node")
    func isDaemonOrStaticPod() {
        let owner = "ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: d, controller: true}]"
        #expect(ManifestImport.state(ManifestImport.pod(metadata: owner))?.isDaemonOrStaticPod == true)
        #expect(
            ManifestImport.state(ManifestImport.pod(annotations: "kubernetes.io/config.mirror: x"))?.isDaemonOrStaticPod
                == true)
        #expect(ManifestImport.state(ManifestImport.pod())?.isDaemonOrStaticPod == false)
    }

    @Test("creation time and nomination are read, except for a nomination to a missing node")
    func facts() {
        let pod = ManifestImport.pod(
            metadata: "creationTimestamp: \"1970-01-02T00:00:00Z\"", status: "nominatedNodeName: n1")
        #expect(ManifestImport.state(pod)?.creationSeconds == 86_400)
        #expect(ManifestImport.state(pod)?.nominatedNode == NodeName("n1"))
        #expect(ManifestImport.state(ManifestImport.pod(status: "nominatedNodeName: x"))?.nominatedNode == nil)
    }
}
