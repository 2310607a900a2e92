import Foundation
import KubernetesAPI
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("What stops cost, in berth plan")
struct StopCostPlanTests {
    private static let spotNode = SmallPlan.node("s1", labels: "karpenter.sh/capacity-type: spot")

    private static func pools(_ more: String = "") -> String {
        "{apiVersion: berth.dev/v1alpha1, kind: BerthConfiguration, pools: [{name: p, instanceTypes: [p4d.24xlarge], zones: [a], provider: {nodeClaims: {nodeClass: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: c}}}, \(more)}]}"
    }

    private static func job(
        _ spec: String, annotations: String = "", podSpec: String = "", isExported: Bool = false
    ) -> String {
        SmallPlan.object(
            "batch/v1/Job", "train", isExported: isExported,
            "\(spec) template: {metadata: {annotations: {\(annotations)}}, spec: {\(podSpec) \(SmallPlan.containers(gpus: 8))}}"
        )
    }

    @Test("work that one interruption ends gets on demand, and the plan says what checkpoints would save")
    func onDemand() {
        let plan = SmallPlan([Self.job("backoffLimit: 0,")], configuration: Self.pools())
        #expect(plan.table.contains(" on-demand ") && plan.table.contains("Checkpoints and retries would save about"))
        #expect(!plan.warnings.contains("WorkEndsOnSpot"))
    }

    @Test(
        "it gets spot and a warning if it is short, selects spot, or has no choice",
        arguments: [
            ("berth.dev/run-time: 20m", "", ""), ("", "nodeSelector: {karpenter.sh/capacity-type: spot},", ""),
            ("", "", "capacityTypes: [spot]"),
        ])
    func spot(annotations: String, podSpec: String, pool: String) {
        let plan = SmallPlan(
            [Self.job("backoffLimit: 0,", annotations: annotations, podSpec: podSpec)], configuration: Self.pools(pool))
        #expect(plan.purchaseCount == 1 && !plan.table.contains(" on-demand "), "\(plan.table)")
        #expect(plan.warnings.contains("WorkEndsOnSpot"))
    }

    @Test(
        "it takes a free spot node only if no other can be bought",
        arguments: [(pools(), false), (pools("maxNodes: 0"), true), (nil, true)] as [(String?, Bool)])
    func freeSpotNode(configuration: String?, isPlaced: Bool) {
        let plan = SmallPlan([Self.spotNode, Self.job("backoffLimit: 0,")], configuration: configuration)
        #expect(plan.placed.count == (isPlaced ? 1 : 0) && plan.purchaseCount == (isPlaced ? 0 : 1), "\(plan.table)")
    }

    @Test("a Job gets on demand if one node holds more of its pods than it has retries", arguments: [6, 8])
    func sweep(retries: Int) {
        let job = Self.job("parallelism: 8, completions: 100, backoffLimit: \(retries),").replacing(
            "gpu: 8", with: "gpu: 1")
        let settings = Self.pools().replacing("pools:", with: "capacity: {trySpotOnce: true}, pools:")
        #expect(SmallPlan([job], configuration: settings).table.contains(" on-demand ") == (retries < 8))
    }

    @Test(
        "unsaved work takes the free node that lasts longest, and spot counts as four hours",
        arguments: [["a", "b", "c", "d"], ["a", "b", "c"], ["b", "a"]])
    func doomedNodes(names: [String]) {
        let claims = [("b", "1h"), ("c", "9h")].map { node, life in
            "{apiVersion: karpenter.sh/v1, kind: NodeClaim, metadata: {name: \(node), creationTimestamp: '2026-11-23T20:00:00Z'}, "
                + "spec: {expireAfter: \(life)}, status: {nodeName: \(node)}}"
        }
        let nodes = names.map { name in
            "{apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {karpenter.sh/capacity-type: \(name == "a" ? "spot" : "on-demand")}}, "
                + "status: {allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}}}"
        }
        let text = PlanRun(request: .init(output: .json, atSeconds: 1_795_464_000)).respond(to: [
            Manifest.file((nodes + claims + [Self.job("")]).joined(separator: "\n---\n"), name: "a.yaml")
        ]).standardOutput
        #expect(text.contains("\"node\":\"\(names[names.count - 1])\""), "\(text)")
    }

    @Test(
        "a replica preempts beside a pod that may terminate for minutes",
        arguments: [("20:00:20", false), ("20:10:00", true)])
    func slowPod(end: String, preempts: Bool) {
        let objects = [
            SmallPlan.node("a"), SmallPlan.node("b"), SmallPlan.pod("batch", on: "b", gpus: 8, owner: "Job/batch"),
            SmallPlan.pod("old", on: "a", gpus: 8).replacing(
                "labels: {}", with: "deletionTimestamp: '2026-11-23T\(end)Z'"),
            SmallPlan.pod("chat", on: nil, gpus: 8, owner: "ReplicaSet/chat", spec: "priority: 9,"),
        ]
        let text = PlanRun(request: .init(atSeconds: 1_795_464_000)).respond(to: [
            Manifest.file(objects.joined(separator: "\n---\n"), name: "a.yaml")
        ]).standardOutput
        #expect(text.contains("evicts default/batch") == preempts, "\(text)")
    }

    @Test("a snapshot with lostWorkHours alone opens, and its jobs resume")
    func earlierSnapshot() {
        let snapshot = """
            {apiVersion: berth.dev/v1alpha1, kind: Snapshot, metadata: {name: berth}, time: "2026-11-02T10:00:00Z",
             configuration: {apiVersion: berth.dev/v1alpha1, kind: BerthConfiguration, capacity: {lostWorkHours: 0.25}}}
            """
        let objects = [snapshot, SmallPlan.node("a"), SmallPlan.pod("p", on: "a", gpus: 8, owner: "Job/j")]
        let response = PlanRun(request: .init(explain: "default/p")).respond(to: [
            Manifest.file(objects.joined(separator: "\n---\n"), name: "a.yaml")
        ])
        #expect(response.standardOutput.contains("capacity.jobsResume is set"), "\(response.standardOutput)")
        #expect(!response.standardError.contains("jobsResume"))
    }

    @Test("of equal victims, an unsaved preemptor takes the one off spot", arguments: ["a", "b"])
    func lastingVictim(spot: String) {
        let running = ["a", "b"].flatMap { (name: String) -> [String] in
            [
                "{apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {karpenter.sh/capacity-type: \(name == spot ? "spot" : "on-demand")}}, "
                    + "status: {allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}}}",
                SmallPlan.pod("on-\(name)", on: name, gpus: 8, owner: "Job/\(name)"),
            ]
        }
        let objects = running + [SmallPlan.pod("urgent", on: nil, gpus: 8, spec: "priority: 9,")]
        let text = PlanRun(request: .init()).respond(to: [
            Manifest.file(objects.joined(separator: "\n---\n"), name: "a.yaml")
        ]).standardOutput
        #expect(text.contains("evicts default/on-\(spot == "a" ? "b" : "a")"), "\(text)")
    }

    @Test("a job that has just begun is a cheaper victim than one that saves once a day")
    func rareCheckpoints() {
        let running = [("daily", "berth.dev/checkpoint-every: 24h", "00:00"), ("fresh", "", "19:58")].flatMap {
            name, annotation, time in
            [
                SmallPlan.node("for-\(name)"),
                SmallPlan.pod(name, on: "for-\(name)", gpus: 8, owner: "Job/\(name)")
                    .replacing(
                        "labels: {}", with: "annotations: {\(annotation)}, creationTimestamp: '2026-11-23T\(time):00Z'"),
            ]
        }
        let objects = running + [SmallPlan.pod("urgent", on: nil, gpus: 8, spec: "priority: 9,")]
        let text = PlanRun(request: .init(atSeconds: 1_795_464_000)).respond(to: [
            Manifest.file(objects.joined(separator: "\n---\n"), name: "a.yaml")
        ]).standardOutput
        #expect(text.contains("default/fresh") && !text.contains("default/daily"))
    }

    @Test("a gang gets spot if one member selects it")
    func mixedGang() {
        let pods = [("a", ""), ("b", "nodeSelector: {karpenter.sh/capacity-type: spot},")].map {
            SmallPlan.pod($0, on: nil, gpus: 8, labels: "scheduling.x-k8s.io/pod-group: g", spec: $1)
        }
        let gang = SmallPlan.object("scheduling.x-k8s.io/v1alpha1/PodGroup", "g", "minMember: 2")
        #expect(SmallPlan(pods + [gang], configuration: Self.pools()).purchaseCount == 1)
    }

    @Test(
        "the victim is the cheapest stop, and an only replica comes just before work that ends",
        arguments: [["ReplicaSet", "Workflow"], ["Job", "Workflow"], ["Job", "ReplicaSet"]], [0, 1])
    func victim(owners: [String], position: Int) {
        let pods = [
            SmallPlan.pod("cheap", on: "n\(position)", gpus: 8, owner: "\(owners[0])/a"),
            SmallPlan.pod("dear", on: "n\(1 - position)", gpus: 8, owner: "\(owners[1])/b"),
            SmallPlan.pod("urgent", on: nil, gpus: 8, spec: "priority: 9,"),
        ]
        let table = SmallPlan([SmallPlan.node("n0"), SmallPlan.node("n1")] + pods).table
        #expect(table.contains("default/cheap") && !table.contains("default/dear"), "\(table)")
    }

    @Test("the plan says when a victim's Job will fail")
    func failingVictim() {
        let plan = SmallPlan([
            SmallPlan.node("n1"), Self.job("backoffLimit: 0,", isExported: true),
            SmallPlan.pod("train-0", on: "n1", gpus: 8, owner: "Job/train"),
            SmallPlan.pod("urgent", on: nil, gpus: 8, spec: "priority: 9,"),
        ])
        #expect(plan.table.contains("train will fail"), "\(plan.table)")
    }

    @Test("an explanation has the cost, its cause, and the line that would change it")
    func explanation() {
        let objects = SmallPlan.node("n1") + "\n---\n" + SmallPlan.pod("step", on: "n1", gpus: 8, owner: "Workflow/w")
        let text = PlanRun(request: .init(explain: "default/step")).respond(to: [Manifest.file(objects, name: "a.yaml")]
        ).standardOutput
        for part in ["ends its work", "whether its Workflow replaces the pod", "berth.dev/checkpoint-every: 30m"] {
            #expect(text.contains(part))
        }
    }

    private static let every: String = "annotations: {berth.dev/checkpoint-every: 30m}"
    private static let template: String = "template: {spec: {\(SmallPlan.containers(gpus: 8))}}"

    @Test(
        "the planned pods of a RayJob, and of a JobSet's Job template, resume if it says so",
        arguments: [
            SmallPlan.object(
                "ray.io/v1/RayJob", "r", metadata: every,
                "backoffLimit: 1, rayClusterSpec: {headGroupSpec: {\(template)}, "
                    + "workerGroupSpecs: [{groupName: w, replicas: 1, \(template)}]}"),
            SmallPlan.object(
                "jobset.x-k8s.io/v1alpha2/JobSet", "s",
                "failurePolicy: {maxRestarts: 9}, "
                    + "replicatedJobs: [{name: w, replicas: 2, template: {metadata: {\(every)}, spec: {\(template)}}}]"),
        ])
    func plannedPods(workload: String) {
        let table = SmallPlan([workload], configuration: Self.pools()).table
        #expect(table.contains("To buy") && !table.contains("would save"), "\(table)")
        #expect(Self.stops(of: [workload], under: "pending") == ["resumes", "resumes"])
    }

    private static func stops(of objects: [String], under key: String) -> [String?] {
        let file = Manifest.file(objects.joined(separator: "\n---\n"), name: "input.yaml")
        let plan = JSONTree(parsing: PlanRun(request: Manifest.json).respond(to: [file]).standardOutput)
        return plan?[key]?.elements.map { $0["stop"]?.string } ?? []
    }

    @Test("the JSON says what the stop of each placed and pending pod costs")
    func json() {
        let objects = [SmallPlan.node("a"), Self.job(""), SmallPlan.pod("bare", on: nil, gpus: 9)]
        #expect(Self.stops(of: objects, under: "placements") == ["repeats"])
        #expect(Self.stops(of: objects, under: "pending") == ["ends"])
    }
}
