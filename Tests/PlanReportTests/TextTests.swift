import SchedulingModel
import Testing

@testable import PlanReport

@Suite("text of a plan")
struct TextTests {
    @Test(
        "numbered names are shortened, whatever their order",
        arguments: [
            (["a-1", "a-0", "a-2"], ["a-{0..2}"]),
            (["a-0", "a-1"], ["a-0, a-1"]),
            (["a-8", "a-9", "a-10", "a-11"], ["a-{8..11}"]),
            (["a-08", "a-09", "a-10"], ["a-{08..10}"]),
            (["a-9", "a-010", "a-11"], ["a-9", "a-010", "a-11"]),
            (["a-0", "a-2", "b"], ["a-0", "a-2", "b"]),
            (["n-1.ec2.internal", "n-2.ec2.internal", "n-3.ec2.internal"], ["n-{1..3}.ec2.internal"]),
            (["a-99999999999999999999", "a-1"], ["a-1", "a-99999999999999999999"]),
            ([], []),
        ])
    func folding(names: [String], expected: [String]) {
        #expect(NameFolding.fold(names) == expected)
    }

    @Test(
        "amounts are written as Kubernetes writes them",
        arguments: [
            (ResourceName.cpu, 1500, "1500m"), (.cpu, 230_000, "230"), (.cpu, 0, "0"),
            (.memory, 300 << 30, "300Gi"), (.memory, 3 << 29, "1.5Gi"), (.memory, 1000, "1000"),
            (.memory, Int64.max, "8388607.9Ti"), (.nvidiaGPU, 8, "8"), (ResourceName("hugepages-2Mi"), 4 << 20, "4Mi"),
        ])
    func amounts(resource: ResourceName, amount: Int64, expected: String) {
        #expect(AmountText.amount(amount, of: resource) == expected)
    }

    @Test("different amounts in one sentence look different")
    func neighbours() {
        let amounts = [Int64(1990) << 30, Int64(1950) << 30, 2 << 40]
        #expect(AmountText.amounts(amounts, of: .memory) == ["1990Gi", "1950Gi", "2048Gi"])
        #expect(AmountText.amounts([2 << 40, 1 << 40, 2 << 40], of: .memory) == ["2Ti", "1Ti", "2Ti"])
        #expect(AmountText.amounts([(1 << 40) - 1, (1 << 40) - 2], of: .memory) == ["1099511627775", "1099511627774"])
        #expect(AmountText.amounts([8, 0], of: .nvidiaGPU) == ["8", "0"])
    }

    @Test(
        "times have three digits and a suitable unit",
        arguments: [
            (0.0089, "8.90 ms"), (1.25, "1.25 s"), (0.000412, "412 µs"), (99.96, "100 s"), (9.996, "10.0 s"),
            (0, "0.00 µs"), (.nan, "unknown"), (.infinity, "unknown"),
        ])
    func seconds(value: Double, expected: String) {
        #expect(AmountText.seconds(value) == expected)
    }

    @Test(
        "JSON strings escape what the standard requires, and what would act on a terminal",
        arguments: [
            ("a\"b\\c", #""a\"b\\c""#), ("tab\tline\nend\r", #""tab\tline\nend\r""#),
            ("\u{0}\u{1F}\u{8}\u{C}", #""\u0000\u001f\b\f""#),
            ("é/\u{7F}\u{2028}\u{1F600}", #""é/\u007f\u2028😀""#),
        ])
    func escaping(text: String, expected: String) {
        #expect(ReportValue.string(text).text(lineDepth: 0) == expected)
    }

    @Test(
        "numbers are written as short as possible, and always as valid JSON",
        arguments: [
            (0.1, "0.1"), (1e-7, "1e-07"), (2, "2.0"), (.infinity, "null"), (.nan, "null"),
            (1.0 / 3, "0.3333333333333333"),
        ])
    func numbers(value: Double, expected: String) {
        #expect(ReportValue.number(value).text(lineDepth: 0) == expected)
    }

    @Test("every reason has words of its own")
    func words() {
        let words = ReasonCode.allCases.map(ReasonText.words(for:))
        #expect(Set(words).count == ReasonCode.allCases.count)
    }

    @Test("every reason gives a sentence, also without any evidence", arguments: ReasonCode.allCases)
    func sentenceWithoutEvidence(reason: ReasonCode) {
        let text = ReasonText(snapshot: SamplePlan.snapshot)
        let pending = PendingPod(pod: PodKey(namespace: "x", name: "y"), reason: reason)
        let sentence = text.message(for: pending, in: nil)
        #expect(!sentence.isEmpty && !sentence.hasSuffix("."))
    }

    @Test("devices are shown as ranges, with what is shared and what is assumed")
    func devices() {
        let slot = DeviceAssignment(resource: .nvidiaGPU, index: 3, kind: .slot, memoryMiB: 7000, isAssumed: false)
        let part = DeviceAssignment(
            resource: .nvidiaGPU, index: 1, kind: .fraction, memoryMiB: 8000, thousandths: 500)
        #expect(DeviceText.full(SamplePlan.whole(0..<3)) == "3 nvidia.com/gpu: 0-2 (assumed)")
        #expect(DeviceText.full([slot]) == "nvidia.com/gpu slot, 7000 MiB: 3 (known)")
        #expect(DeviceText.summary([part]) == "nvidia.com/gpu part, 8000 MiB, 50.0 %")
        #expect(DeviceText.ranges([7, 1, 0, 2]) == "0-2,7")
        #expect(DeviceText.full([]) == "none")
    }

    @Test("for a required level that is too small, the best domain and its shortage are named")
    func domainTooSmall() {
        let fit = Evidence.DomainFit(
            domain: TopologyDomain(axis: .level(1), path: ["b1", "r7"]), fittingMembers: 3, neededMembers: 4,
            freeAccelerators: 26, neededAccelerators: 32)
        let pending = PendingPod(
            pod: PodKey(namespace: "ml", name: "t-0"), reason: .topologyDomainTooSmall,
            evidence: Evidence(domains: [fit]), fix: .widenTopology(to: .level(0)))
        let text = ReasonText(snapshot: SamplePlan.snapshot)
        #expect(
            text.message(for: pending, in: nil)
                == "no single rack fits the gang: the best, r7, fits 3 of 4 members, 26 GPUs free, 32 needed")
        #expect(
            text.message(for: .widenTopology(to: .level(0)))
                == "relax the required topology to block: the gang fits at that level")
    }

    @Test("in a pause, a fix by hand names the pause as its cause")
    func fixInPause() {
        var text = ReasonText(snapshot: SamplePlan.snapshot)
        text.isPaused = true
        let fix: Fix = .freePods(pods: [PodKey(namespace: "ml", name: "low")], nodes: [NodeName("a")])
        #expect(text.message(for: fix) == "evict ml/low from a by hand: Berth preempts nothing until berth resume")
    }

    @Test("a fix by eviction names the budget that currently forbids it", arguments: [(0, true), (1, false)])
    func budget(disruptionsAllowed: Int, isNamed: Bool) {
        let victim = PodState(key: PodKey(namespace: "ml", name: "low"), schedulingPhase: .bound(NodeName("a")))
        let budget = DisruptionBudget(
            namespace: "ml", name: "keep", selector: LabelSelector([]),
            disruptionsAllowed: disruptionsAllowed)
        let pending = PendingPod(
            pod: PodKey(namespace: "ml", name: "high"), reason: .insufficientGPUs,
            fix: .preempt(pods: [victim.key], nodes: [NodeName("a")]))
        let text = ReasonText(snapshot: ClusterSnapshot(nodes: [], pods: [victim], budgets: [budget]))
        let objection = "; disruption budget ml/keep currently forbids this"
        #expect(
            text.fixMessage(pending) == "evict ml/low of lower priority from a" + (isNamed ? objection : ""))
    }
}
