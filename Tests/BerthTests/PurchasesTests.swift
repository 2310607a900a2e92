import Foundation
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("Purchases in berth plan")
struct PurchasesTests {
    private func plan(_ pools: String, _ output: PlanFormat) -> CommandResponse {
        let examples = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../examples")
            .standardized
        return PlanRun(request: .init(output: output)).respond(
            toFilesAt: [examples.appending(path: "training-cost.yaml").path],
            configurationFile: examples.appending(path: pools).path)
    }

    @Test("the example of docs/reference/pools.md: 40 hours a week of 8 x A100 on spot and on demand")
    func costModel() {
        let spot = self.plan("pools-spot.yaml", .json)
        #expect(spot.standardError == "")
        #expect(
            spot.standardOutput.contains(
                #""instanceType":"p4d.24xlarge","zone":"us-east-1a","capacityType":"spot","nodes":1"#))
        #expect(spot.standardOutput.contains(#""pricePerMonthUSD": 1386.68"#))
        #expect(spot.standardOutput.contains(#""onDemandPricePerMonthUSD": 3805.99"#))
        #expect(self.plan("pools-on-demand.yaml", .json).standardOutput.contains(#""pricePerMonthUSD": 3805.99"#))
    }

    @Test("the table has the nodes, their price and the monthly cost")
    func table() {
        let text = self.plan("pools-spot.yaml", .table).standardOutput
        #expect(text.contains("1      p4d.24xlarge   us-east-1a  spot           ~8.00     21.96      1 pod"))
        #expect(text.contains("~$1386.68 per month at 40.0 hours a week, on demand $3805.99"))
    }

    @Test("the explanation of a pod names the node that is bought for it, or why there is none")
    func story() throws {
        let pods = [Manifest.pod("a", gpus: "\"8\""), Manifest.pod("b", gpus: "\"9\"")]
        func story(_ pod: String) -> String {
            PlanRun(request: .init(explain: "ml/\(pod)"))
                .respond(to: [Manifest.file(Manifest.list(pods))], configuration: Self.pools()).standardOutput
        }
        #expect(story("a").contains("Planned on a new node: p4d.24xlarge"))
        #expect(story("b").contains("Purchase (NoOfferingFits)\n  No node is bought"))
        #expect(story("b").ranges(of: "No node is bought").count == 1)
        let table = PlanRun(request: .init())
            .respond(to: [Manifest.file(Manifest.list([pods[1]]))], configuration: Self.pools()).standardOutput
        #expect(table.contains("No node is bought") && !table.contains("To buy"))
    }

    // MARK: Same decisions as the controller

    private static func pools(_ more: String = "") -> InputFile {
        Manifest.file(
            """
            apiVersion: berth.dev/v1alpha1
            kind: BerthConfiguration
            capacity: {trySpotOnce: true}
            pools:
            - {name: gpus, instanceTypes: [p4d.24xlarge], zones: [x], maxNodes: 4\(more)}
            """, name: "berth.yaml")
    }

    /// The purchases as `nodes x type on terms for pods`, in order.
    private func bought(
        _ objects: [String], _ pools: InputFile = Self.pools(), at seconds: Int64 = 0
    ) throws -> [String] {
        var request = Manifest.json
        request.atSeconds = seconds
        let response = PlanRun(request: request).respond(
            to: [Manifest.file(Manifest.list(objects))], configuration: pools)
        #expect(response.standardError == "")
        let document = try JSONSerialization.jsonObject(with: Data(response.standardOutput.utf8)) as? [String: Any]
        let purchases = try #require(document?["purchases"] as? [[String: Any]])
        return purchases.map { purchase in
            "\(purchase["nodes"] ?? "?") \(purchase["capacityType"] ?? "?") for \(purchase["pods"] as? [String] ?? [])"
        }
    }

    @Test("for the time of the plan, workloads with time to spare get spot nodes, others on-demand nodes")
    func deadlines() throws {
        let annotations = #"{"berth.dev/finish-by":"2026-12-01T12:00:00Z","berth.dev/run-time":"2h"}"#
        let pod = Manifest.jobPod("a", gpus: "8", annotations: annotations)
        // The pods must start by 10:00.
        let latest: Int64 = 1_796_119_200
        #expect(try self.bought([pod], at: latest - 86_400) == ["1 spot for [\"ml/a\"]"])
        #expect(try self.bought([pod], at: latest - 60) == ["1 on-demand for [\"ml/a\"]"])
    }

    @Test("a pool's minimum is bought without any pods, and that of a schedule early enough to boot")
    func kept() throws {
        #expect(try self.bought([Manifest.node("gpu-1")], Self.pools(", minNodes: 2")) == ["2 spot for []"])
        let schedule = Self.pools(", schedules: [{from: \"08:00\", until: \"09:00\", minNodes: 3}], bootSeconds: 600")
        let opens: Int64 = 8 * 3600
        #expect(try self.bought([Manifest.node("gpu-1")], schedule, at: opens - 601) == [])
        #expect(try self.bought([Manifest.node("gpu-1")], schedule, at: opens - 600) == ["3 spot for []"])
    }

    @Test(
        "the monthly cost counts the hours in which a pool keeps its minimum",
        arguments: [
            ("minNodes: 1", 168.0), ("warmNodes: 1", 168),
            ("schedules: [{days: [mon, tue, wed, thu], from: \"07:00\", until: \"20:00\", minNodes: 1}]", 52),
            ("minNodes: 1, schedules: [{from: \"00:00\", until: \"12:00\", minNodes: 3}]", (168 + 84 + 84) / 3),
        ] as [(String, Double)])
    func keptHours(pool: String, hours: Double) throws {
        var request = Manifest.json
        request.atSeconds = 4 * 86_400 + 8 * 3600  // A Monday, 08:00.
        let response = PlanRun(request: request)
            .respond(to: [Manifest.file(Manifest.node("gpu-1"))], configuration: Self.pools(", \(pool)"))
        let document = try #require(
            try JSONSerialization.jsonObject(with: Data(response.standardOutput.utf8)) as? [String: Any])
        let bill = try #require(document["bill"] as? [String: Double])
        let month = try #require(bill["pricePerHourUSD"]) * hours * 52 / 12
        #expect(abs(try #require(bill["pricePerMonthUSD"]) - month) < 0.01)
    }

    @Test("what a launch in progress will provide is not bought again")
    func underWay() throws {
        let claim = """
            {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"t-1","namespace":"berth-system","resourceVersion":"7",\
            "labels":{"berth.dev/launch-claim":"true"}},"data":{"pool":"gpus","instanceType":"p4d.24xlarge","zone":"x",\
            "capacityType":"spot","count":"1","since":"0","phase":"launched","machines":"i-1=expected"}}
            """
        let pods = [Manifest.jobPod("a", gpus: "8"), Manifest.jobPod("b", gpus: "8")]
        #expect(try self.bought(pods) == ["2 spot for [\"ml/a\", \"ml/b\"]"])
        #expect(try self.bought(pods + [claim]) == ["1 spot for [\"ml/b\"]"])
    }

    @Test("without pools, a plan does not mention purchases")
    func withoutPools() {
        let response = Manifest.plan(Manifest.list([Manifest.node("gpu-1"), Manifest.pod("a", gpus: "\"9\"")]))
        #expect(!response.standardOutput.contains("purchases"))
    }
}
