import Testing

@testable import CommandIO
@testable import Inspection

@Suite("Fixes and reasons obey the planner's rules")
struct FixRuleTests {
    @Test(
        "no fix evicts or moves a pod within its minimum run time",
        arguments: ["", "annotations: {berth.dev/pod-group: g}"], [0, 4])
    func youngPod(gang: String, otherGPUs: Int) {
        func plan(minRunSeconds: Int) -> String {
            let objects = [
                SmallPlan.machine("nvidia.com/gpu: 8"), SmallPlan.machine("nvidia.com/gpu: \(otherGPUs)", name: "b"),
                SmallPlan.consumer(
                    "young", "nvidia.com/gpu: 4", metadata: "uid: y, creationTimestamp: '2026-01-02T23:00:00Z'",
                    spec: "nodeName: a"),
                SmallPlan.consumer("p", "nvidia.com/gpu: 8", metadata: gang, spec: "priorityClassName: high"),
                "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}",
            ]
            return PlanRun(request: PlanRun.Request(atSeconds: 1_767_398_400)).respond(
                to: [Manifest.file(objects.joined(separator: "\n---\n"), name: "c.yaml")],
                configuration: Manifest.file("queue: {minRunSeconds: \(minRunSeconds)}", name: "berth.yaml")
            ).standardOutput
        }
        #expect(plan(minRunSeconds: 60).contains("default/young"))
        let fixes = plan(minRunSeconds: 86_400).split(separator: "\n").filter { $0.contains("fix") }
        #expect(!fixes.isEmpty)
        #expect(!fixes.contains { $0.contains("young") })
    }

    @Test("the reason names the selector that keeps a leader out of its group's exclusive domain")
    func leaderSelector() {
        let plan = SmallPlan([
            SmallPlan.machine("nvidia.com/gpu: 8", metadata: "labels: {rack: r1}"),
            SmallPlan.machine("", name: "b", metadata: "labels: {pool: cpu}"),
            """
            apiVersion: leaderworkerset.x-k8s.io/v1
            kind: LeaderWorkerSet
            metadata: {name: s, annotations: {leaderworkerset.sigs.k8s.io/exclusive-topology: rack}}
            spec:
              leaderWorkerTemplate:
                size: 2
                leaderTemplate: {spec: {nodeSelector: {pool: cpu}, containers: [{name: c, image: x}]}}
                workerTemplate: {spec: {containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: 8}}}]}}
            """,
        ])
        #expect(plan.table.contains("member s-0 cannot run in rack r1: the pod requires a node with pool=cpu"))
    }

    @Test("an equal gang of another team is told about its own member")
    func equalGang() {
        let sets: [String] = ["one", "two"].map { team in
            """
            apiVersion: leaderworkerset.x-k8s.io/v1
            kind: LeaderWorkerSet
            metadata: {name: \(team), namespace: \(team), annotations: {berth.dev/topology-required: rack}}
            spec:
              leaderWorkerTemplate:
                size: 2
                leaderTemplate: {spec: {nodeSelector: {pool: cpu}, containers: [{name: c, image: x}]}}
                workerTemplate: {spec: {containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: 8}}}]}}
            """
        }
        let nodes: [String] = [
            SmallPlan.machine("nvidia.com/gpu: 8", metadata: "labels: {rack: r1}"),
            SmallPlan.machine("", name: "b", metadata: "labels: {pool: cpu}"),
        ]
        let table: String = SmallPlan(nodes + sets).table
        #expect(table.contains("member one-0 cannot run") && table.contains("member two-0 cannot run"), "\(table)")
    }
}
