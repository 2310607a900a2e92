import SchedulingModel
import Testing

@testable import PlanReport

/// The pod `ml/mine` waits, and every name of the other team contains `secret`.
@Suite("What a tenant reads about other teams' work")
struct AudienceTests {
    private static let mine: PodKey = PodKey(namespace: "ml", name: "mine")
    private static let other: PodKey = PodKey(namespace: "secret-team", name: "secret-0")
    private static let node: NodeName = NodeName("n1")

    private static func report(
        _ reason: ReasonCode = .insufficientGPUs, fix: Fix? = nil, change: (inout PodState) -> Void = { _ in },
        plan edit: (inout Plan) -> Void = { _ in }, pauses: [RefusalPause] = []
    ) -> PlanReport {
        var waiting: PodState = PodState(key: Self.mine)
        (waiting.priority, waiting.requests) = (10, ResourceAmounts([.nvidiaGPU: 8]))
        waiting.deviceRequests = [DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: 8)]
        var running: PodState = PodState(key: Self.other, schedulingPhase: .bound(Self.node))
        (running.requests, running.deviceRequests) = (waiting.requests, waiting.deviceRequests)
        change(&running)
        var plan: Plan = Plan(
            pending: [PendingPod(pod: Self.mine, reason: reason, evidence: Evidence(bestNode: Self.node), fix: fix)])
        edit(&plan)
        var node: NodeState = NodeState(name: Self.node, allocatable: waiting.requests)
        node.devicePools = [DevicePool(resource: .nvidiaGPU, kind: .exclusive, deviceCount: 8)]
        node.healthFacts.pauses = pauses
        let budget: DisruptionBudget = DisruptionBudget(
            namespace: "secret-team", name: "secret", selector: LabelSelector([]), disruptionsAllowed: 0)
        return PlanReport(
            plan: plan, snapshot: ClusterSnapshot(nodes: [node], pods: [waiting, running], budgets: [budget]))
    }

    private static func texts(_ report: PlanReport) -> String {
        report.conditionMessage(for: report.plan.pending[0]) + report.explanation(of: .pod(Self.mine))
            + report.queueTable(in: "ml") + report.queueJSON(in: "ml")
    }

    private static func expectHidden(in report: PlanReport, sourceLocation: SourceLocation = #_sourceLocation) {
        let (whole, own): (String, String) = (Self.texts(report), Self.texts(report.confined(to: "ml")))
        #expect(whole.contains("secret"), "\(whole)", sourceLocation: sourceLocation)
        #expect(!own.contains("secret"), "\(own)", sourceLocation: sourceLocation)
    }

    @Test(
        "a fix names no foreign pod or disruption budget",
        arguments: [
            Fix.preempt(pods: [Self.other], nodes: [Self.node]), .freePods(pods: [Self.other], nodes: [Self.node]),
            .waitForTermination(pods: [Self.other], nodes: [Self.node]),
            .movePods(pods: [Self.other], to: [Self.node]), .addNodes(count: 1, like: Self.node),
        ], [Int32(0), 20])
    func fix(fix: Fix, priority: Int32) { Self.expectHidden(in: Self.report(fix: fix) { $0.priority = priority }) }

    @Test("a fix still names the tenant's own pods, and counts the others")
    func mixedFix() {
        let own: PodKey = PodKey(namespace: "ml", name: "old")
        let report: PlanReport = Self.report(fix: .preempt(pods: [own, Self.other], nodes: [Self.node]))
        let text: String = report.confined(to: "ml").sentence(for: report.plan.pending[0])
        #expect(text.contains("evict a pod of another namespace and ml/old"), "\(text)")
    }

    @Test("a reason names no foreign pod that is protected, grows, is stuck or keeps a spare")
    func reasons() {
        Self.expectHidden(in: Self.report(change: { ($0.isProtected, $0.refusesDisruption) = (true, true) }))
        Self.expectHidden(in: Self.report(.insufficientCPU, change: { $0.origins.hasDeferredResize = true }))
        Self.expectHidden(
            in: Self.report(plan: { $0.pending.append(PendingPod(pod: Self.other, reason: .pinnedNodeUnavailable)) }))
        let spare: Reservation = Reservation(
            group: PodGroupKey(namespace: "secret-team", name: "secret"), cause: .spare,
            places: [Assignment(pod: Self.other, node: Self.node)], awaitedPods: [])
        Self.expectHidden(in: Self.report(plan: { $0.reservations = [spare] }))
    }

    @Test("a reason names no foreign pod whose anti-affinity keeps the pod away")
    func antiAffinity() {
        let term: PodAffinityTerm = PodAffinityTerm(selector: LabelSelector([]), namespaces: nil, topologyKey: "host")
        Self.expectHidden(
            in: Self.report(
                .podAntiAffinityViolated, change: { $0.constraints.requiredPodAntiAffinity = [term] },
                plan: {
                    $0.pending[0].evidence.bestNodeReasons = [
                        .podAntiAffinityViolated(topologyKey: "host", byExisting: true)
                    ]
                }))
    }

    @Test("idle GPUs are reported without their holder")
    func idleHolder() {
        var report: PlanReport = Self.report()
        let stall: Stall = Stall(.crashLoop(container: "secret"), sinceSeconds: 0)
        report.idleHolders = [
            IdleHolder(gang: nil, pod: Self.other, node: Self.node, stall: stall, idle: [report.snapshot.pods[1]])
        ]
        Self.expectHidden(in: report)
    }

    @Test("the event of a kubelet's refusal names no foreign workload")
    func refusal() {
        let refusal: KubeletRefusal = KubeletRefusal(
            uid: "u", controller: ControllerKey(namespace: "secret-team", name: "secret"), requests: ResourceAmounts(),
            node: Self.node, reason: "SysctlForbidden", message: "container secret", atSeconds: 0)
        let pause: RefusalPause = RefusalPause(
            scope: .controller, last: refusal, count: 1, endSeconds: 60, isActive: true)
        let text: String = PlanReport.message(for: pause, to: .tenant(of: "default"))
        #expect(text.contains("SysctlForbidden") && !text.contains("secret"), "\(text)")
    }

    @Test("a reason does not quote what a kubelet has said about a foreign pod")
    func quote() {
        let refusal: KubeletRefusal = KubeletRefusal(
            uid: "u", controller: ControllerKey(namespace: "secret-team", name: "secret"),
            requests: ResourceAmounts([.nvidiaGPU: 1]), node: Self.node, reason: "UnexpectedAdmissionError",
            message: "pod secret-0", atSeconds: 0)
        Self.expectHidden(
            in: Self.report(pauses: [
                RefusalPause(scope: .devices, last: refusal, count: 1, endSeconds: 60, isActive: true)
            ]))
    }

    @Test("the queue names neither the workloads ahead nor their owners")
    func queue() {
        var entries: [QueueEntry] = [Self.other, Self.mine].map {
            QueueEntry(
                group: nil, pods: [$0], owner: $0.namespace, priority: 0, deviceCount: 8, waitingSinceSeconds: 0,
                start: .latest(seconds: 600))
        }
        (entries[0].position, entries[1].position, entries[1].ahead) = (1, 2, [0])
        (entries[1].awaitedPod, entries[1].likelySeconds) = (Self.other, 300)
        Self.expectHidden(in: Self.report(plan: { $0.queue = entries }))
    }

    @Test("a team that waits for its guarantee does not learn who borrows")
    func blockedGuarantee() {
        let entry: QueueEntry = QueueEntry(
            group: nil, pods: [Self.mine], owner: "ml", priority: 10, deviceCount: 8, waitingSinceSeconds: 0,
            start: .unknown(.heldForGood))
        let shares: [GuaranteedShare] = [
            GuaranteedShare(owner: "ml", held: 0, guaranteed: 8000),
            GuaranteedShare(owner: "secret-team", held: 8000, guaranteed: 0),
        ]
        let report: PlanReport = Self.report(
            change: { $0.isProtected = true }, plan: { ($0.queue, $0.shares) = ([entry], shares) })
        #expect(Self.texts(report.confined(to: "ml")).contains("uses borrowed GPUs"))
        Self.expectHidden(in: report)
    }

    @Test("of the warnings about the cluster, a tenant gets only the pause")
    func warnings() {
        var report: PlanReport = Self.report()
        report.warnings = [PlanWarning(code: "ServiceWithoutProbe", message: "secret-team/secret has no probe")]
        report.notePause(to: [], hasPools: false)
        Self.expectHidden(in: report)
        #expect(report.confined(to: "ml").isPaused)
    }
}
