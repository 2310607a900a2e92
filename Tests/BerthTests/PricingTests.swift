import Testing

@testable import CommandIO
@testable import Inspection

@Suite("What berth plan says about new nodes")
struct PricingTests {
    private static let type: String = "node.kubernetes.io/instance-type: p4d.24xlarge"

    private static func job(pods: Int = 1, selecting selector: String = "", annotations: String = "") -> String {
        """
        {apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: ml}, spec: {parallelism: \(pods), completions: \(pods),
          completionMode: Indexed, template: {metadata: {annotations: {\(annotations)}}, spec: {restartPolicy: Never,
          nodeSelector: {\(selector)}, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}
        """
    }

    private static func node(_ name: String) -> String {
        """
        {apiVersion: v1, kind: Node, spec: {providerID: 'aws:///us-east-1a/\(name)'}, metadata: {name: \(name), labels: {
          \(Self.type), berth.dev/pool: gpus, topology.kubernetes.io/zone: us-east-1a}}, status: {conditions: [{type: Ready,
          status: 'True'}], allocatable: {cpu: 96, memory: 1100Gi, pods: 110, nvidia.com/gpu: 8}}}
        """
    }

    private func plan(_ objects: [String], capacity: String? = nil) -> CommandResponse {
        let settings: String? = capacity.map {
            """
            {apiVersion: berth.dev/v1alpha1, kind: BerthConfiguration, capacity: {\($0)}, pools: [{name: gpus,
              instanceTypes: [p4d.24xlarge], zones: [us-east-1a], capacityTypes: [on-demand]}]}
            """
        }
        return PlanRun(request: .init(atSeconds: 1060)).respond(
            to: [InputFile(name: "input.yaml", bytes: Array(objects.joined(separator: "\n---\n").utf8))],
            configuration: settings.map { InputFile(name: "berth.yaml", bytes: Array($0.utf8)) })
    }

    @Test(
        "a manifest that names its machine or GPU is priced without settings",
        arguments: [
            (Self.type, "p4d.24xlarge"), ("cloud.google.com/gke-accelerator: nvidia-tesla-a100", "a2-highgpu-8g"),
            ("nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3", "USD per hour"),
            ("karpenter.k8s.aws/instance-gpu-name: h100", "p5.48xlarge"),
            ("eks.amazonaws.com/instance-family: p4d, karpenter.sh/capacity-type: on-demand", "21.96 USD per hour"),
        ])
    func withoutPools(selector: String, expected: String) {
        let response: CommandResponse = self.plan([Self.job(selecting: selector)])
        #expect(response.standardOutput.contains(expected), "\(response.standardOutput)")
        #expect(response.standardOutput.contains("list prices in us-"))
        #expect(response.status == .somethingPending && response.standardError.isEmpty)
    }

    @Test(
        "a manifest that gets no price is told how to get one",
        arguments: [
            ("", "the input has no nodes; for a price, select a machine type"),
            ("karpenter.k8s.aws/instance-gpu-name: z9", "no priced machine for karpenter.k8s.aws/instance-gpu-name=z9"),
            ("example.com/gpu: h100", "no priced machine for example.com/gpu=h100"),
        ])
    func hint(selector: String, expected: String) {
        let table: String = self.plan([Self.job(selecting: selector)]).standardOutput
        #expect(table.contains(expected), "\(table)")
        #expect(table.prefix { $0 != "\n" }.contains("no machine could be priced"), "\(table)")
    }

    @Test("no pool is made up beside nodes, or for a manifest that names no known machine")
    func noGuess() {
        let inputs: [[String]] = [
            [Self.job()], [Self.job(selecting: "node.kubernetes.io/instance-type: p9.huge")],
            [Self.job(pods: 2, selecting: Self.type), Self.node("n1")],
        ]
        for input in inputs { #expect(!self.plan(input).standardOutput.contains("USD")) }
    }

    @Test(
        "the first line has the total of a stated run time, as a range on spot without checkpoints",
        arguments: [
            ("", "The pod needs 1 new node for ~8.00 USD per hour."),
            ("berth.dev/run-time: 10h, berth.dev/checkpoint-every: 30m", "per hour, ~80.00 USD for 10.0 hours."),
            ("berth.dev/run-time: 4h", "per hour, ~32.00 to 87.83 USD for 4.0 hours."),
            ("berth.dev/run-time: 10h", "per hour, 219.58 USD for 10.0 hours."),
            ("berth.dev/run-time: 10h, berth.dev/checkpoint-every: 5h", "~80.00 to 219.58 USD for 10.0 hours."),
        ])
    func total(annotations: String, end: String) {
        let table: String = self.plan([Self.job(selecting: Self.type, annotations: annotations)]).standardOutput
        #expect(table.prefix { !$0.isNewline }.hasSuffix(end), "\(table)")
    }

    @Test(
        "a job without checkpoints that may be long gets a range for the month too, and no saving from a calm market",
        arguments: ["berth.dev/run-time: 4h", ""])
    func monthlyRange(annotations: String) {
        let table = self.plan([Self.job(selecting: Self.type, annotations: annotations)]).standardOutput
        #expect(table.contains("~$5824.07 to $15985.16 per month"), "\(table)")
        #expect(table.contains("next step: ") && !table.contains("would save about"), "\(table)")
    }

    @Test("a short job gets no warning about long runs")
    func shortRun() {
        let table = self.plan([Self.job(selecting: Self.type, annotations: "berth.dev/run-time: 30m")]).standardOutput
        #expect(table.contains("spot") && !table.contains("a long run saves little"), "\(table)")
    }

    @Test("a limit's message prices only the nodes that a gang lacks")
    func limit() {
        let table: String = self.plan(
            [Self.job(pods: 4), Self.node("i-0"), Self.node("i-1")], capacity: "maxUSDPerHour: 30"
        ).standardOutput
        #expect(table.contains("43.92 USD per hour more would exceed"), "\(table)")
    }

    @Test("a gang whose launch has joined in part gets one answer", arguments: [1000, -1_000_000])
    func joinedInPart(launchSeconds: Int) {
        let claim: String = """
            {apiVersion: v1, kind: ConfigMap, metadata: {name: t, labels: {berth.dev/launch-claim: 'true'}}, data: {pool: gpus,
              instanceType: p4d.24xlarge, zone: us-east-1a, capacityType: on-demand, count: '2', phase: launched, group: ml/j,
              since: '1000000', machines: 'i-2=expected,i-3=expected'}}
            """
        let joined: String = claim.replacing("name: t,", with: "name: s,")
            .replacing("i-2=expected,i-3=expected", with: "i-0=joined,i-1=joined")
            .replacing("'1000000'", with: "'\(launchSeconds)000'")
        let table: String = self.plan(
            [Self.job(pods: 4), Self.node("i-0"), Self.node("i-1"), claim, joined], capacity: ""
        ).standardOutput
        #expect(table.ranges(of: "fix:").count == 1, "\(table)")
        #expect(table.contains("the machines for 2 of 4 members have not joined yet"), "\(table)")
        #expect(table.contains("nodes i-0 and i-1 are still starting") == (launchSeconds > 0), "\(table)")
    }
}
