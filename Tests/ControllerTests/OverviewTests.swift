import ControlLoop
import PlanReport
import SchedulingModel
import Testing

@testable import Controller

@Suite("What the page says about machines and actions")
struct OverviewTests {
    private let name = NodeName("a")

    private var claim: LaunchClaim {
        var claim = LaunchClaim(
            token: "t", pool: "gpus", offering: OfferingKey(instanceType: "box", zone: "north", capacityType: .spot),
            count: 2, group: PodGroupKey(namespace: "ml", name: "llm"), sinceMillis: 0, phase: .launched,
            machines: [.init(id: MachineID("i-1"), phase: .joined), .init(id: MachineID("i-2"))])
        claim.pricePerHourMicroUSD = 8_000_000
        return claim
    }

    private func report(taints: [Taint]) -> PlanReport {
        let node = NodeState(name: self.name, taints: taints, providerID: "aws:///north/i-1")
        var report = PlanReport(plan: Plan(), snapshot: ClusterSnapshot(nodes: [node], pods: []))
        report.fleet = KnownFleet(pools: [], claims: [self.claim])
        return report
    }

    @Test(
        "the explanation of a node says that it is spot, and why it leaves",
        arguments: [
            (Taint.interruptionKey, "60", "takes the machine back; pods must end by 1970-01-01T00:01:00Z"),
            (Taint.interruptionKey, "9223372036854775807", "being reclaimed: the cloud takes the machine back\n"),
            (Taint.interruptionKey, "replaced-60", "being emptied: a new node"),
            (Taint.interruptionKey, "fault-60", "being emptied: the node reports a fault"),
            ("aws-node-termination-handler/spot-itn", "", "being reclaimed"),
            (Taint.emptying.key, "emptying", "being emptied: its pods fit"), ("other", "", "being removed"),
        ] as [(String, String, String)])
    func explanation(key: String, value: String, words: String) throws {
        let report = self.report(taints: [Taint(key: key, value: value, effect: .noSchedule), .scaleDown])
        let text = try #require(report.explanation(ofNode: self.name))
        #expect(text.contains("box, spot, $8.00 an hour, bought by Berth") && text.contains(words), "\(text)")
    }

    @Test("a machine that still boots is listed as starting, and is on the bill")
    func booting() {
        let text = self.report(taints: []).pageDocument(atSeconds: 0).text
        #expect(text.contains(#""orders":[{"offering":"box spot in north","nodes":1,"#))
        #expect(text.contains(#""isBought":true,"nodes":2,"capacityType":"spot","usdPerHour":8.0"#))
    }

    @Test("an interruption is logged with its replacement, and a gang's evictions are one entry")
    func interruption() {
        var recorder = ActivityRecorder()
        var notice = NoticeRecord(
            atMillis: 0, node: self.name, source: "cloud", gangs: [PodGroupKey(namespace: "ml", name: "llm")],
            kind: .noticed(takenMillis: 120_000, evictMillis: 90_000))
        recorder.take(notice)
        let launch = PoolAction(id: ActionID(rawValue: 1), kind: .launch(self.claim))
        let results: [PoolResult] = [
            .launched([MachineID("i-0")]), .underWay, .launched(self.claim.machines.map(\.id)),
        ]
        for result in results { recorder.finished(launch, result, atSeconds: 1) }
        for rank in 0..<500 {
            let pod = PodState(
                key: PodKey(namespace: "ml", name: "llm-\(rank)"), schedulingPhase: .bound(self.name),
                group: notice.gangs[0])
            recorder.stopped(PodStop(of: pod, .interrupted(self.name), fault: nil), atSeconds: 90)
        }
        let lines: [String] = recorder.log.entries.map { "\($0.text): \($0.reason)" }
        let expected: [String] = [
            "Began to empty a: the cloud takes the machine back",
            "Could not buy 2 × box spot in north: the provider has too few of these machines",
            "Bought 2 × box spot in north for $16.00 an hour: gang ml/llm loses node a",
            "Evicted ml/llm-{0..499}: the cloud reclaims node a",
        ]
        #expect(lines == expected)
        notice.kind = .gone
        recorder.take(notice)
        #expect(recorder.notices.isEmpty)
    }

    @Test("the log keeps the newest hundred entries")
    func limit() {
        var log = ActivityLog()
        for step: Int64 in 0..<150 { log.add(.deleted, "n\(step)", because: "empty", atSeconds: step * 10) }
        #expect(log.entries.count == 100 && log.entries.first?.text == "Deleted n50")
    }
}
