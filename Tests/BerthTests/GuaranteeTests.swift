import Testing

@testable import CommandIO
@testable import Inspection

@Suite("Plans with guarantees")
struct GuaranteeTests {
    private static let nodes = ["n1", "n2"].map { SmallPlan.node($0) }

    private static func pod(
        _ name: String, in team: String, on node: String? = nil, consent: String = "false", priority: Int = 0
    ) -> String {
        SmallPlan.object(
            "v1/Pod", name, isExported: node != nil || priority != 0,
            metadata: "namespace: \(team), annotations: {berth.dev/may-be-stopped: '\(consent)'}",
            "schedulerName: berth, priority: \(priority), \(node.map { "nodeName: \($0)," } ?? "") \(SmallPlan.containers(gpus: 8))"
        )
    }

    private static func plan(_ objects: [String], _ queue: String = "guarantees: {a: 8, b: 8}") -> SmallPlan {
        SmallPlan(Self.nodes + objects, configuration: "queue: {\(queue)}", atSeconds: 1000)
    }

    @Test("a bare pod borrows only with its consent, and is told the line")
    func consent() {
        let own = Self.pod("own", in: "a", on: "n1")
        #expect(Self.plan([own, Self.pod("more", in: "a")]).table.contains("berth.dev/may-be-stopped: \"true\""))
        #expect(Self.plan([own, Self.pod("more", in: "a", consent: "True")]).table.contains("may be stopped: a/more"))
    }

    @Test("the plan shows the shares, and the borrower that gives way")
    func reclaims() {
        let table = Self.plan([
            Self.pod("own", in: "a", on: "n1"), Self.pod("more", in: "a", on: "n2", consent: "true"),
            Self.pod("new", in: "b"),
        ]).table
        #expect(table.contains("a holds 16 of 8, 8 borrowed") && table.contains("evicts a/more"))
        #expect(table.contains("evict a/more from n2, to take back borrowed GPUs"), "\(table)")
    }

    @Test("a preview names the victims of a take-back that is not due yet")
    func laterTakeBack() {
        let waiting = SmallPlan.object(
            "v1/Pod", "new", isExported: true, metadata: "namespace: b, creationTimestamp: '1970-01-01T00:16:30Z'",
            "schedulerName: berth, \(SmallPlan.containers(gpus: 8))")
        let table = Self.plan([
            Self.pod("own", in: "a", on: "n1"), Self.pod("more", in: "a", on: "n2", consent: "true"), waiting,
        ]).table
        #expect(table.contains("takes back 8 GPUs for guarantees from a/more"), "\(table)")
    }

    /// What `berth explain b/new` says, or `berth queue` in this format. The pod has waited for ten seconds, so it evicts no borrower yet.
    private static func explanation(beside objects: [String], queue: PlanFormat? = nil) -> String {
        let waiting = SmallPlan.object(
            "v1/Pod", "new", isExported: true, metadata: "namespace: b, creationTimestamp: '1970-01-01T00:16:30Z'",
            "schedulerName: berth, \(SmallPlan.containers(gpus: 8))")
        var request = Manifest.table
        (request.explain, request.atSeconds) = ("b/new", 1000)
        if let queue {
            request.listQueue(in: nil)
            request.output = queue
        }
        return PlanRun(request: request).respond(
            to: [Manifest.file((Self.nodes + objects + [waiting]).joined(separator: "\n---\n"), name: "input.yaml")],
            configuration: Manifest.file("queue: {guarantees: {a: 8, b: 8}}", name: "berth.yaml")
        ).standardOutput
    }

    @Test(
        "a team within its guarantee is told which work keeps its GPUs, and what would help",
        arguments: [
            ("false", 0, false, "a stop would end it", "berth.dev/may-be-stopped"),
            ("true", 5, false, "it has a higher priority", "ask a to end that work"),
            ("true", 0, true, "a PodDisruptionBudget covers it", "out of their PodDisruptionBudget"),
        ])
    func blockedGuarantee(consent: String, priority: Int, hasBudget: Bool, cause: String, remedy: String) {
        let budget = SmallPlan.object(
            "policy/v1/PodDisruptionBudget", "all", metadata: "namespace: a", "maxUnavailable: 0, selector: {}")
        // Only a priority that kube-scheduler would enforce protects a job.
        let running = [1, 2].map {
            Self.pod("r\($0)", in: "a", on: "n\($0)", consent: consent, priority: priority)
                .replacing("schedulerName: berth,", with: priority > 0 ? "" : "schedulerName: berth,")
        }
        let text = Self.explanation(beside: running + (hasBudget ? [budget] : []))
        #expect(!text.contains("Nothing to do"), "\(text)")
        #expect(["a holds 16 of 8", "a/r1", cause, remedy].allSatisfy { text.contains($0) }, "\(text)")
    }

    @Test("the queue says that too", arguments: [PlanFormat.table, .json])
    func blockedInQueue(format: PlanFormat) {
        let text = Self.explanation(beside: [1, 2].map { Self.pod("r\($0)", in: "a", on: "n\($0)") }, queue: format)
        #expect(
            ["a/r1", "a stop would end it", "berth.dev/may-be-stopped"].allSatisfy { text.contains($0) }, "\(text)")
    }

    @Test("it has nothing to do if Berth can stop one of the borrowers")
    func openGuarantee() {
        let text = Self.explanation(beside: [
            Self.pod("r1", in: "a", on: "n1"), Self.pod("r2", in: "a", on: "n2", consent: "true"),
        ])
        #expect(text.contains("Nothing to do") && !text.contains("may not stop"), "\(text)")
    }

    @Test("nothing is preempted for work that may not borrow")
    func noVainPreemption() {
        let running = [1, 2, 3].map { Self.pod("r\($0)", in: "a", on: "n\($0)", consent: "true") }
        let urgent = [1, 2, 3].map { Self.pod("u\($0)", in: "c", priority: 100) }
        let table = Self.plan([SmallPlan.node("n3")] + running + urgent).table
        #expect(table.ranges(of: "evicts a/").count == 1)
    }

    /// A replica of the Deployment `name`.
    ///
    /// - Parameter terms: What its status has recorded.
    private static func replica(
        _ name: String, in team: String, on node: String? = nil, priority: Int = 0, terms: String? = nil,
        marks: String = ""
    ) -> String {
        let record: String = terms.map { ", {type: berth.dev/Stoppable, status: 'True', reason: \($0)}" } ?? ""
        return """
            {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: \(team), uid: \(name), labels: {app: \(name)},
              creationTimestamp: '1970-01-01T00:16:39Z', annotations: {\(marks)},
              ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: \(name), uid: set, controller: true}]},
              spec: {schedulerName: berth, priority: \(priority), \(node.map { "nodeName: \($0)," } ?? "")
                \(SmallPlan.containers(gpus: 8))},
              status: {conditions: [{type: Ready, status: '\(node == nil ? "False" : "True")'}\(record)]}}
            """
    }

    @Test("only kube-system evicts guaranteed work", arguments: [("c", false), ("kube-system", true)])
    func outsideGuarantees(namespace: String, evicts: Bool) {
        let running = [Self.pod("x", in: "a", on: "n1"), Self.pod("z", in: "b", on: "n2")]
        let table = Self.plan(running + [Self.replica("demo", in: namespace, priority: 2_000_000_000)]).table
        #expect(table.contains("evicts ") == evicts, "\(table)")
    }

    @Test("an urgent replica is taken back at once, unless it started before the guarantees", arguments: [true, false])
    func urgentBorrower(isRecorded: Bool) {
        let table = Self.plan([
            Self.pod("x", in: "a", on: "n1"),
            Self.replica("demo", in: "c", on: "n2", priority: 9, terms: isRecorded ? "Stoppable" : nil),
            Self.replica("chat", in: "b"),
        ]).table
        #expect(table.contains("evicts c/demo") == isRecorded, "\(table)")
    }

    @Test("priority decides what fills a guarantee, and then services", arguments: [(-1, "a/chat"), (0, "a/job")])
    func fillOrder(priority: Int, victim: String) {
        let plan = Self.plan([
            Self.pod("job", in: "a", on: "n1", consent: "true"),
            Self.replica("chat", in: "a", on: "n2", priority: priority), Self.pod("new", in: "b"),
        ])
        #expect(plan.table.contains("evicts \(victim)"), "\(plan.table)")
        #expect(plan.warnings.contains("ServiceOutsideGuarantee") == (priority < 0))
    }

    @Test(
        "a mark protects a borrower only if it had the mark at its start", arguments: [nil, "Protected", "Stoppable"])
    func lateMark(terms: String?) {
        let marked = Self.replica("x", in: "c", on: "n2", terms: terms, marks: "karpenter.sh/do-not-disrupt: 'true'")
        let table = Self.plan([Self.pod("own", in: "a", on: "n1"), marked, Self.pod("new", in: "b")]).table
        #expect(table.contains("evicts c/x") == (terms == "Stoppable"), "\(table)")
    }

    @Test("a late mark holds within the guarantee")
    func lateMarkWithinGuarantee() {
        let table = Self.plan([
            Self.replica(
                "x", in: "a", on: "n1", priority: -1, terms: "Stoppable", marks: "karpenter.sh/do-not-disrupt: 'true'"),
            Self.replica("z", in: "a", on: "n2", terms: "Stoppable"), Self.pod("new", in: "b"),
        ]).table
        #expect(table.contains("evicts a/z"), "\(table)")
    }

    @Test("work that started protected keeps filling the guarantee", arguments: ["Protected", "Stoppable"])
    func removedMark(terms: String) {
        let plan = Self.plan([
            Self.replica("x", in: "a", on: "n1", priority: -1, terms: terms), Self.pod("bare", in: "a"),
        ])
        #expect(plan.pending == (terms == "Protected" ? ["bare"] : []), "\(plan.table)")
    }

    @Test("a borrower gives way before a lower priority within its guarantee")
    func borrowersFirst() {
        let running = [1, 2].map { Self.pod("b\($0)", in: "b", on: "n\($0)", consent: "true") }
        let others = [SmallPlan.node("n3"), Self.pod("low", in: "c", on: "n3", priority: -1), Self.pod("new", in: "a")]
        #expect(Self.plan(running + others, "guarantees: {a: 8, b: 8, c: 8}").table.contains("evicts b/"))
    }

    @Test("a service with a budget borrows, and its budget is passed last, and only for another team's guarantee")
    func serviceWithBudget() {
        let budget = SmallPlan.object(
            "policy/v1/PodDisruptionBudget", "all", metadata: "namespace: c", "maxUnavailable: 0, selector: {}")
        #expect(Self.plan([budget, Self.replica("chat", in: "c")]).placed.keys.contains("chat"))
        let running = [budget, Self.replica("chat", in: "c", on: "n1", priority: -1, terms: "Stoppable")]
        let own = running + [Self.pod("own", in: "a", on: "n2")]
        #expect(Self.plan(own + [Self.pod("new", in: "b")]).table.contains("evicts c/chat"))
        #expect(!Self.plan(own + [Self.replica("urgent", in: "d", priority: 9)]).table.contains("evicts "))
        let other = Self.pod("job", in: "d", on: "n2", consent: "true")
        #expect(Self.plan(running + [other, Self.pod("new", in: "b")]).table.contains("evicts d/job"))
    }

    @Test("consent does not let a pod under a disruption budget borrow")
    func budget() {
        let budget = SmallPlan.object(
            "policy/v1/PodDisruptionBudget", "all", metadata: "namespace: a", "maxUnavailable: 0, selector: {}")
        let pods = [Self.pod("own", in: "a", on: "n1"), Self.pod("more", in: "a", consent: "true")]
        #expect(Self.plan(pods + [budget]).table.contains("out of their PodDisruptionBudget"))
    }

    /// A gang whose launcher runs under a budget, and has no GPU.
    ///
    /// - Parameter nodes: Those of its workers.
    private static func guardedGang(minimum: Int, on nodes: [String?]) -> [String] {
        let marks = "berth.dev/pod-group: g, berth.dev/min-member: '\(minimum)', berth.dev/may-be-stopped: 'true'"
        func member(_ name: String, gpus: Int, on node: String?) -> String {
            SmallPlan.object(
                "v1/Pod", name, isExported: true,
                metadata: "namespace: a, labels: {role: \(name)}, annotations: {\(marks)}",
                "schedulerName: berth, \(node.map { "nodeName: \($0)," } ?? "") \(SmallPlan.containers(gpus: gpus))")
        }
        let budget = SmallPlan.object(
            "policy/v1/PodDisruptionBudget", "launcher", metadata: "namespace: a",
            "maxUnavailable: 0, selector: {matchLabels: {role: launcher}}")
        return [budget, member("launcher", gpus: 0, on: "n1")]
            + nodes.enumerated().map { member("w\($0)", gpus: 8, on: $1) }
    }

    @Test("a budget on one member makes the gang's minimum fill the guarantee", arguments: [1, 2])
    func budgetOnLauncher(minimum: Int) {
        let plan = Self.plan(Self.guardedGang(minimum: minimum, on: ["n1"]) + [Self.pod("more", in: "a")])
        #expect(plan.pending == (minimum == 2 ? ["more"] : []), "\(plan.table)")
    }

    @Test("a running launcher does not let its gang borrow, but a lost worker is replaced")
    func launcherFirst() {
        #expect(Self.plan(Self.guardedGang(minimum: 3, on: [nil, nil])).table.contains("AboveGuarantee"))
        #expect(Self.plan(Self.guardedGang(minimum: 2, on: [nil])).placed.count == 1)
        #expect(Self.plan(Self.guardedGang(minimum: 3, on: ["n1", nil])).placed == ["w1": "n2"])
    }

    @Test("the member that protects a borrowing gang is named")
    func protectingMember() {
        let text = Self.explanation(beside: Self.guardedGang(minimum: 3, on: ["n1", "n2"]))
        #expect(text.contains("a PodDisruptionBudget covers it") && text.contains("a/launcher"), "\(text)")
    }

    @Test("under a protected head, only optional workers borrow", arguments: [0, 1])
    func protectedHead(minimum: Int) {
        func template(_ role: String, gpus: Int) -> String {
            "template: {metadata: {labels: {role: \(role)}, annotations: {berth.dev/may-be-stopped: 'true'}}, "
                + "spec: {schedulerName: berth, \(SmallPlan.containers(gpus: gpus))}}"
        }
        let cluster = SmallPlan.object(
            "ray.io/v1/RayCluster", "r", metadata: "namespace: c",
            "enableInTreeAutoscaling: true, headGroupSpec: {\(template("head", gpus: 0))}, workerGroupSpecs: [{groupName: w, "
                + "replicas: 1, minReplicas: \(minimum), maxReplicas: 2, \(template("worker", gpus: 8))}]")
        let budget = SmallPlan.object(
            "policy/v1/PodDisruptionBudget", "head", metadata: "namespace: c",
            "maxUnavailable: 0, selector: {matchLabels: {role: head}}")
        let table = Self.plan([cluster, budget]).table
        #expect(table.contains("AboveGuarantee") == (minimum > 0), "\(table)")
    }

    @Test("a Job borrows only with a retry for each pod, and one for a crash", arguments: [1, 2, 3])
    func retries(limit: Int) {
        let job = SmallPlan.object(
            "batch/v1/Job", "j", metadata: "namespace: a",
            "parallelism: 2, completions: 9, backoffLimit: \(limit), template: {spec: {restartPolicy: Never, "
                + "\(SmallPlan.containers(gpus: 8))}}")
        #expect(Self.plan([job]).table.contains("AboveGuarantee") == (limit < 3))
    }

    /// A gang of two nodes, whose team is guaranteed one. Evictions would leave it too few retries for a crash.
    private static func gangJob(metadata: String = "", spec: String = "backoffLimit: 3") -> String {
        SmallPlan.object(
            "batch/v1/Job", "j", metadata: "namespace: a, \(metadata)",
            "completionMode: Indexed, parallelism: 2, completions: 2, \(spec), template: {spec: {restartPolicy: Never, "
                + "schedulerName: berth, \(SmallPlan.containers(gpus: 8))}}")
    }

    @Test(
        "a gang with too few retries borrows if Berth may suspend its Job",
        arguments: [
            ("", "backoffLimit: 3", true), ("", "backoffLimit: 1", true), ("", "backoffLimit: 0", false),
            ("", "backoffLimit: 3, activeDeadlineSeconds: 7200", false),
            (
                "ownerReferences: [{apiVersion: batch/v1, kind: CronJob, name: c, uid: c, controller: true}]",
                "backoffLimit: 3", true
            ),
            (
                "ownerReferences: [{apiVersion: a.io/v1, kind: Flow, name: f, uid: f, controller: true}]",
                "backoffLimit: 3", false
            ),
        ])
    func suspendableJob(metadata: String, spec: String, borrows: Bool) {
        let plan = Self.plan([Self.gangJob(metadata: metadata, spec: spec)])
        #expect(plan.placed.count == (borrows ? 2 : 0), "\(plan.table)")
        #expect(plan.table.contains("AboveGuarantee") == !borrows, "\(plan.table)")
    }

    private static func planWithModels(_ pods: [String], _ guarantees: String) -> SmallPlan {
        let nodes: [String] = [("h", "NVIDIA-H100-80GB-HBM3"), ("l", "NVIDIA-L4"), ("s", "NVIDIA-L40S")].map {
            SmallPlan.node($0, labels: "nvidia.com/gpu.product: \($1)")
        }
        return SmallPlan(nodes + pods, configuration: "queue: {guarantees: {\(guarantees)}}", atSeconds: 1000)
    }

    @Test("work counts for the model on which it runs, and a take-back frees the guaranteed model")
    func models() {
        let running = ["h", "l", "s"].map { (node: String) in Self.pod("on-\(node)", in: "a", on: node, consent: "true")
        }
        let table = Self.planWithModels(running + [Self.pod("new", in: "b")], "a: {h100: 8}, b: {L4: 8}").table
        let lines = [
            "a holds 8 of 8 H100\n", "a holds 8 of 0 L4, 8 borrowed", "8 of 0 NVIDIA-L40S", "b holds 0 of 8 L4",
        ]
        #expect((lines + ["evicts a/on-l"]).allSatisfy { table.contains($0) }, "\(table)")
        #expect(!table.contains("GuaranteesMixModels"))
    }

    @Test("work that cannot be stopped takes its own model, then one that is guaranteed to no team, and then waits")
    func firmWorkByModel() {
        let plan = Self.planWithModels([1, 2, 3].map { Self.pod("p\($0)", in: "a") }, "a: {L4: 8}, b: {H100: 8}")
        #expect(plan.placed == ["p1": "l", "p2": "s"], "\(plan.table)")
        #expect(plan.table.contains("AboveGuarantee"), "\(plan.table)")
    }

    @Test("an unknown model gets a warning that lists the cluster's, and mixed forms get an error")
    func wrongModels() {
        let table = Self.planWithModels([Self.pod("p", in: "a")], "a: {A100: 8, L4: 9}").table
        #expect(table.contains("A100, but the nodes have NVIDIA-H100-80GB-HBM3, NVIDIA-L4, NVIDIA-L40S"), "\(table)")
        #expect(table.contains("add up to 9 L4, but the cluster has 8"), "\(table)")
        let error = Self.planWithModels([], "a: {L4: 8}, b: 8").standardError
        #expect(error.contains("guarantees.b") && error.contains("a number for each GPU model"), "\(error)")
    }

    @Test("beside a pool, a node is bought for a bare pod of a team without a guarantee")
    func pools() {
        let plan = SmallPlan(
            Self.nodes + [1, 2].map { Self.pod("r\($0)", in: "a", on: "n\($0)") } + [Self.pod("new", in: "c")],
            configuration:
                "{queue: {guarantees: {a: 16}}, pools: [{name: p, instanceTypes: [p4d.24xlarge], zones: [us-east-1a]}]}",
            atSeconds: 1000)
        #expect(plan.table.contains("To buy") && plan.table.contains("more than 0.0 without new nodes"))
    }

    @Test(
        "doubtful settings get a warning",
        arguments: [
            ("guarantees: {a: 17}", "GuaranteesExceedCluster"), ("guarantees: {z: 1}", "UnknownGuaranteeOwner"),
            ("guarantees: {a: 8}, ownerLabel: team", "UnusedSettings"),
        ])
    func warnings(queue: String, code: String) {
        #expect(Self.plan([Self.pod("own", in: "a", on: "n1")], queue).warnings.contains(code))
    }

    @Test("the queues of Volcano and KAI become guarantees")
    func otherQueues() {
        let queues = [
            SmallPlan.object("scheduling.volcano.sh/v1beta1/Queue", "a", "deserved: {cpu: 99, nvidia.com/gpu: '8'}"),
            SmallPlan.object("scheduling.run.ai/v2/Queue", "b", "resources: {gpu: {quota: 4}}"),
        ]
        #expect(Self.plan(queues, "").table.contains("queue: {guarantees: {a: 8, b: 4}}"))
    }
}
