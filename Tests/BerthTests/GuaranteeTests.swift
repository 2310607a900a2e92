import Testing

@Suite("Plans with guarantees")
struct GuaranteeTests {
    private static let nodes = ["n1", "n2"].map { SmallPlan.node($0) }

    private static func pod(
        _ name: String, in team: String, on node: String? = nil, consent: String = "false"
    ) -> String {
        SmallPlan.object(
            "v1/Pod", name, isExported: node != nil,
            metadata: "namespace: \(team), annotations: {berth.dev/may-be-stopped: '\(consent)'}",
            "schedulerName: berth, \(node.map { "nodeName: \($0)," } ?? "") \(SmallPlan.containers(gpus: 8))")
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
