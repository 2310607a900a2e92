import ClusterImport
import Foundation
import SchedulingModel
import Synchronization
import TestSupport
import Testing

@testable import Advising
@testable import CommandIO
@testable import ServingAdvisor

@Suite("berth advise", .longCalculation)
struct AdviseRunTests {
    /// Writes the files into a new folder, and runs `berth advise` on the first one.
    private func respond(
        _ traffic: String, workload: String? = nil, configuration: String? = nil, output: AdviceFormat = .json
    ) async throws -> CommandResponse {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("advise-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let write = { (name: String, text: String) throws -> String in
            let file = folder.appendingPathComponent(name)
            try Data(text.utf8).write(to: file)
            return file.path
        }
        return await AdviseRun(
            source: .file(try write("traffic.csv", traffic)),
            workloadFiles: try workload.map { [try write("workload.yaml", $0)] } ?? [],
            configurationFile: try configuration.map { try write("berth.yaml", $0) }, output: output
        ).respond()
    }

    private static let traffic =
        "time,requests\n" + (0..<40).map { "\(1_700_000_000 + $0 * 60),\($0 % 7 == 0 ? 900 : 60)\n" }.joined()

    @Test("an answer with an absurd number of tokens is left out")
    func absurdTokens() async throws {
        let rows = (0..<200).map { "\(1_700_000_000 + $0),\($0 == 7 ? "1e30" : "10")\n" }
        let response = try await self.respond("time,output_length\n" + rows.joined(), workload: Self.small)
        #expect((response.standardOutput + response.standardError).contains("at most ten million"))
    }

    private static let awsPool = """
        {apiVersion: berth.dev/v1alpha1, kind: BerthConfiguration, capacity: {restartHours: 100}, pools: [{name: a,
          instanceTypes: [p4d.24xlarge], zones: [us-east-1a]}]}
        """

    @Test("the cloud of the user's pools goes first, and a cheaper option in another cloud is named")
    func ownCloud() async throws {
        let anywhere = try await self.respond(Self.traffic, workload: Self.small, output: .table).standardOutput
        #expect(!anywhere.hasPrefix("Recommendation\n  AWS") && !anywhere.contains("another cloud"), "\(anywhere)")
        let own = try await self.respond(
            Self.traffic, workload: Self.small, configuration: Self.awsPool, output: .table
        )
        .standardOutput
        #expect(own.hasPrefix("Recommendation\n  AWS") && own.contains("In another cloud, "), "\(own)")
    }

    @Test("the total with training is a range without checkpoints, and restarts take as long as berth.yaml says")
    func totalWithTraining() async throws {
        let workload = Self.small.dropLast() + ", training: [{gpus: 8, hoursPerWeek: 40, checkpoints: false}]}"
        let text = try await self.respond(
            Self.traffic, workload: String(workload), configuration: Self.awsPool, output: .table
        ).standardOutput
        #expect(
            text.split(separator: "\n").contains { $0.hasPrefix("  Together $1,43") && $0.contains(" to $3,8") },
            "\(text)")
    }

    @Test("the advice is the same on one core and on all, and progress is reported")
    func cores() {
        let traffic = Traffic(startSeconds: 0, requests: (0..<(Sample.isEverything ? 600 : 120)).map { Double($0 % 7) })
        let settings = BerthConfiguration.read(DefaultPools.text(machine: nil, gpuCount: 0), file: "pools")
            .configuration
        let pools = NodePoolBuilder(configuration: settings, topology: Topology()).pools().pools
        let advisor = ServingAdvisor(traffic: traffic, workload: Workload(), pools: pools)
        let left = Mutex<[Int]>([])
        let advice = advisor.advice(
            using: ConcurrentTrialRunner { done, all in left.withLock { $0.append(all - done) } })
        #expect(left.withLock { $0.suffix(3) } == [2, 1, 0])
        #expect(advice.assumptions.count > 1)
        #expect(!advice.turningPoints.isEmpty)
        let serial = advisor.advice()
        #expect(advice.assumptions == serial.assumptions)
        #expect(advice.turningPoints == serial.turningPoints)
    }

    @Test("a small AWS machine with a GPU is offered on spot, at its average saving")
    func smallSpotMachine() {
        let offerings = DefaultPools.pools(DefaultPools.text(machine: "g5.xlarge", gpuCount: 1)).flatMap(\.offerings)
        let prices = Dictionary(uniqueKeysWithValues: offerings.map { ($0.key.capacityType, $0.pricePerHourMicroUSD) })
        #expect(prices == [.onDemand: 1_006_000, .spot: 412_460])
    }

    @Test("the answers use the latency target of a language model, and say when half of it is missed", .allSeedsOnly)
    func languageModel() async throws {
        let rows = (0..<300).map { "\(1_700_000_000 + $0 * 2),\($0 % 10 == 0 ? 2000 : 300)\n" }
        let text = try await self.respond("timestamp,GeneratedTokens\n" + rows.joined(), output: .wide).standardOutput
        #expect(text.contains("People to run it") && !text.contains("Kubernetes misses the latency target"))
        let line = try #require(text.split(separator: "\n").first { $0.hasPrefix("  latencySeconds") })
        #expect(line.contains("matters") && line.contains("(misses the latency target)"))
    }

    @Test(
        "with a machine type, only serverless platforms with its GPU model are compared",
        arguments: [("p4d.24xlarge", ["an A100"]), ("g6.xlarge", ["an L4"]), ("g5.xlarge", [])])
    func ownMachine(machine: String, cards: [String]) async throws {
        let workload = "{\(Self.given), gpuMemory: 8Gi, concurrency: 8, latencySeconds: 99, machine: \(machine)}"
        let text = try await self.respond(Self.traffic, workload: workload, output: .wide).standardOutput
        for card in ["a T4", "an L4", "an A100"] {
            let isRefused = text.contains("with \(card): not possible, its GPU is not that of \(machine)")
            #expect(isRefused != cards.contains(card), "\(card)")
        }
    }

    @Test("an assumption that changes the bill is worth setting, also if the same option stays the best")
    func costlyAssumption() async throws {
        let workload = "{\(Self.given), gpus: 1, concurrency: 8, latencySeconds: 99, customDrivers: true}"
        let text = try await self.respond(Self.traffic, workload: workload, output: .table).standardOutput
        #expect(text.contains("Assumed, and worth setting: gpuMemory"), "\(text)")
    }

    @Test("the short report names what zero replicas would save")
    func savingOfZeroReplicas() async throws {
        let traffic = "time,count\n" + (10...15).map { "2026-03-02T\($0):00:00Z,\($0 == 10 ? 20 : 0)\n" }.joined()
        let workload = """
            {gpus: 1, gpuMemory: 16Gi, cpu: 2, memory: 8Gi, secondsPerRequest: 1, startSeconds: 60, concurrency: 1,
             latencySeconds: 3600, customDrivers: true}
            """
        let response = try await self.respond(traffic, workload: workload, output: .table)
        #expect(response.standardOutput.contains("With minReplicas 0: Kubernetes"), "\(response)")
    }

    /// Values that need not be assumed, because each assumption is simulated twice more.
    private static let given = "secondsPerRequest: 0.1, cpu: 1, memory: 1Gi, startSeconds: 5, minReplicas: 1"
    private static let small = "{\(Self.given), concurrency: 8, latencySeconds: 99}"

    @Test("a few long answers do not make the assumed target impossible, and a given one that is impossible is named")
    func longAnswers() async throws {
        let rows = (0..<300).map { "\(1_700_000_000 + $0 * 2),\($0 % 10 == 0 ? 1000 : 10)\n" }
        let traffic = "timestamp,GeneratedTokens\n" + rows.joined()
        let model = "\(Self.given), secondsPerToken: 0.02, concurrency: 8, gpuMemory: 16Gi"
        let text = try await self.respond(traffic, workload: "{\(model)}", output: .table).standardOutput
        #expect(text.contains("the cheapest option that answers 99 %") && text.contains("is as fast as your GPU"))
        let tight = try await self.respond(traffic, workload: "{\(model), latencySeconds: 5}", output: .table)
            .standardOutput
        #expect(tight.contains("The target is below the work itself: long requests take 20"))
    }

    @Test("the table begins with the recommendation, and has three options, the recommended one first")
    func shortTable() async throws {
        let text = try await self.respond(Self.traffic, workload: "{\(Self.given)}", output: .table).standardOutput
        let sections = text.split(separator: "\n\n").map { $0.split(separator: "\n") }
        #expect(sections.prefix(2).map { $0[0] } == ["Recommendation", "Best options"] && sections[1].count == 5)
        #expect(sections[0][1].hasPrefix(sections[1][2].split(separator: "  ").prefix(1).map { "  \($0)," }.joined()))
        #expect(text.contains("Assumed") && !text.contains("Decision criteria"))
    }

    @Test("nodes are combined only with a serverless platform of their cloud")
    func oneCloud() async throws {
        let rows = (0..<40).map { "\(1_700_000_000 + $0 * 60),\($0 % 7 == 0 ? 9000 : 1800)\n" }
        let workload = "{\(Self.given), concurrency: 1, latencySeconds: 1}"
        let text = try await self.respond("time,requests\n" + rows.joined(), workload: workload, output: .wide)
            .standardOutput
        #expect(text.contains("Kubernetes and AWS Lambda") && !text.contains("Kubernetes and Azure"))
    }

    @Test("the simulated berth.yaml has no findings and gives the same answer within its cloud")
    func configuration() async throws {
        let workloads = ["{secondsPerRequest: 0.2, latencySeconds: 5}", "{gpuMemory: 12Gi, machine: g5.xlarge}"]
        for workload in Sample.first(1, of: workloads) {
            let first = try await self.respond(Self.traffic, workload: workload)
            #expect(first.status == .success && first.standardError.isEmpty)
            let answer = try #require(
                try JSONSerialization.jsonObject(with: Data(first.standardOutput.utf8)) as? [String: Any])
            let changes = (answer["assumptions"] as? [[String: Any]])?.first?["changes"] as? [[String: Any]]
            #expect(changes?.first?["meetsLatency"] is Bool)
            let yaml = try #require(answer["configuration"] as? String)
            #expect(BerthConfiguration.read(yaml, file: "berth.yaml").findings.isEmpty)
            let second = try await self.respond(Self.traffic, workload: workload, configuration: yaml)
            let again = try #require(
                try JSONSerialization.jsonObject(with: Data(second.standardOutput.utf8)) as? [String: Any])
            // The file's pools are in AWS, so that cloud is now preferred.
            let chosen = answer["recommended"] as? String
            #expect(again["recommended"] as? String == (chosen == "Azure Functions" ? "AWS Lambda on Arm" : chosen))
            #expect(again["configuration"] as? String == yaml)
        }
    }

    @Test("turning points just above and below the traffic are one sentence")
    func closeChoice() {
        func points(below: Double) -> [TurningPoint] {
            [(10.1, true), (below, false)].map {
                TurningPoint(requestsPerSecond: $0.0, isAbove: $0.1, option: "Lambda")
            }
        }
        #expect(AdviceReport.sentences(points(below: 9.9)).count == 1)
        #expect(AdviceReport.sentences(points(below: 5)).map { $0.hasPrefix("Below 5.00 or above 10.10") } == [true])
    }

    @Test("skipped rows are named, and the exit status reports them")
    func badRows() async throws {
        let response = try await self.respond(Self.traffic + "soon,3\n", workload: Self.small)
        #expect(response.status == .incompleteInput)
        #expect(response.standardError.contains("traffic.csv:42: found soon, expected a time stamp"))
    }

    @Test(
        "an unusable value is named",
        arguments: [
            ("cpu: many", "found cpu many, expected a number from 0.001"),
            ("speed: 3", "found speed: 3, expected one of seconds"),
            ("customDrivers: 7", "expected true or false"), ("[]", "found no YAML mapping"),
        ])
    func badWorkload(workload: String, message: String) async throws {
        let response = try await self.respond(Self.traffic, workload: workload)
        #expect(response.status == .badInput)
        #expect(response.standardError.contains(message))
    }

    @Test(
        "JSON documents are read like rows of a table",
        arguments: [
            #"{"status":"success","data":{"result":[{"metric":{},"values":[[1700000000,"3"],[1700000060,"4"]]}]}}"#,
            "[\n  [1700000000, 3],\n  [1700000060, 4]\n]",
            #"{"MetricDataResults": [{"Timestamps": [1700000000, 1700000060], "Values": [3, 4]}]}"#,
        ])
    func documents(text: String) throws {
        #expect(JSONTraffic.isDocument(Array(text.utf8)))
        #expect(JSONTraffic.lines(Array(text.utf8)) == "time,value\n1700000000,3\n1700000060,4\n")
        #expect(!JSONTraffic.isDocument(Array("[\n{\"ts\": 1},\n{\"ts\": 2}\n]\n".utf8)))
        #expect(!JSONTraffic.isDocument(Array("{\"ts\": 1}\n{\"ts\": 2}\n".utf8)))
    }

    @Test("traffic without requests, or of only a moment, is refused", arguments: ["0", "5"])
    func noTraffic(count: String) async throws {
        let times = count == "0" ? [0, 3600, 7200] : [0, 1]
        let text = "time,requests\n" + times.map { "\(1_700_000_000 + $0),\(count)\n" }.joined()
        let response = try await self.respond(text)
        #expect(
            response.status == .badInput && response.standardError.contains("expected at least a minute of requests"))
    }

    @Test("the wide table answers the seven questions")
    func table() async throws {
        let text = try await self.respond(Self.traffic, workload: Self.small, output: .wide).standardOutput
        for question in [
            "GPU:", "Latency and cold starts:", "Variation", "Custom drivers:", "People", "Several", "Tenancy:",
        ] {
            #expect(text.contains("  \(question)"))
        }
        #expect(text.contains("AWS Lambda") && text.contains("Kubernetes on demand"))
    }

    @Test("the simulated berth.yaml keeps the pool's minimum")
    func minimum() async throws {
        let pools = """
            apiVersion: berth.dev/v1alpha1
            kind: BerthConfiguration
            pools:
            - {name: mine, instanceTypes: [g5.xlarge], zones: [us-east-1a], capacityTypes: [on-demand], minNodes: 3}
            """
        let response = try await self.respond(
            Self.traffic, workload: "{\(Self.given), gpuMemory: 4Gi}", configuration: pools)
        #expect(response.standardOutput.contains("minNodes: 3"))
    }
}
