import Testing

private typealias Plan = SmallPlan

@Suite("Plans for the pools of Karpenter")
struct KarpenterPlanTests {
    private static let gpu: String = "nvidia.com/gpu: 1"

    private func pool(_ family: String = "g5", _ requirement: String = "", template: String = "") -> String {
        """
        {apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: gpu}, spec: {template: {spec: {\(template)
          nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: c}, requirements: [
          {key: karpenter.k8s.aws/instance-family, operator: In, values: [\(family)]},
          {key: topology.kubernetes.io/zone, operator: In, values: [us-east-1a]}, \(requirement)]}}}}
        """
    }

    @Test(
        "a pod gets a node with any value of a label that the NodePool allows",
        arguments: [
            ("Exists", "a", true), ("NotIn, values: [a]", "b", true), ("NotIn, values: [a]", "a", false),
            ("Gte, values: ['3']", "3", true), ("Gte, values: ['3']", "2", false), ("DoesNotExist", "a", false),
            ("In, values: [a, b, c, d, e, f, g, h, i]", "i", true), ("Exists", "a,b", false),
        ])
    func openLabel(rule: String, value: String, buys: Bool) {
        let pod = Plan.consumer("p", Self.gpu, spec: "nodeSelector: {team: '\(value)'}")
        let plan = Plan([Plan.machine(""), self.pool("g5", "{key: team, operator: \(rule)}"), pod])
        #expect(plan.purchaseCount == (buys ? 1 : 0), "\(plan.table)")
    }

    @Test("a pod with a security group gets the pool's first node")
    func securityGroup() {
        let pod = Plan.consumer("p", "\(Self.gpu), vpc.amazonaws.com/pod-eni: 1")
        #expect(Plan([Plan.machine(""), self.pool(), pod]).purchaseCount == 1)
    }

    @Test("the plan says why it buys no fraction of a GPU", arguments: ["g6f", "g6f, g5"])
    func fraction(families: String) {
        let pod = Plan.consumer("p", Self.gpu, spec: "nodeSelector: {karpenter.k8s.aws/instance-family: g6f}")
        let plan = Plan([Plan.machine(""), self.pool(families), pod])
        #expect(plan.purchaseCount == 0 && plan.table.contains("a fraction of a GPU"), "\(plan.table)")
    }

    private func member(_ name: String, _ limits: String, spec: String = "") -> String {
        Plan.consumer(name, limits, metadata: "annotations: {berth.dev/pod-group: g}", spec: spec)
    }

    @Test("the plan names the member for which no pool has a machine")
    func blockingMember() {
        let plan = Plan([
            Plan.machine(""), self.pool(template: "taints: [{key: gpu, effect: NoSchedule}],"),
            self.member("head", "cpu: 100"), self.member("worker", Self.gpu, spec: "tolerations: [{operator: Exists}]"),
        ])
        #expect(plan.table.contains("member head fits no node"), "\(plan.table)")
    }

    @Test("a gang on an old and a new node starts whole")
    func oldAndNew() {
        let plan = Plan([Plan.machine(Self.gpu), self.pool(), self.member("a", Self.gpu), self.member("b", Self.gpu)])
        #expect(plan.table.contains("2 pods need 1 new node") && !plan.table.contains("fix: add"), "\(plan.table)")
    }

    @Test(
        "the plan warns of a limit that rests on estimates, and of spot without a price",
        arguments: [
            ("p4d.24xlarge], zones: [us-east-1a], maxUSDPerHour: 99", ["EstimatedPrices"]),
            ("p4d.24xlarge], zones: [us-east-1a], maxUSDPerHour: 1", ["EstimatedPrices"]),
            ("p4d.24xlarge], zones: [us-east-1a], maxUSDPerHour: 99, capacityTypes: [on-demand]", []),
            ("a3-highgpu-8g], zones: [us-central1-a]", ["NoSpotPrice"]),
            ("a3-highgpu-8g], zones: [us-central1-a], capacityTypes: [on-demand]", []),
        ] as [(String, [String])])
    func warnings(pool: String, codes: [String]) {
        let pod = Plan.consumer("p", Self.gpu, metadata: Plan.ownedBy("Job/j"))
        let plan = Plan(
            [Plan.machine(""), pod],
            configuration: "capacity: {jobsResume: true}\npools: [{name: p, instanceTypes: [\(pool)}]")
        #expect(plan.warnings.filter { $0.contains("Price") } == codes, "\(plan.table)")
    }
}
