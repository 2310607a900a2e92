import CommandIO
import Foundation
import TestSupport
import Testing
import TraceRuns

@Suite("berth simulate jobs with pools", .longCalculation)
struct BillRunTests {
    /// - Parameter pool: One more line for the pool.
    static func settings(pool: String) -> String {
        """
        apiVersion: berth.dev/v1alpha1
        kind: BerthConfiguration
        pools:
          - name: gpus
            instanceTypes: [box]
            zones: [z0]
            bootSeconds: 300
            machineTypes: [{name: box, cpu: 96, memoryMiB: 1048576, deviceCount: 8}]
            prices:
              - {instanceType: box, capacityType: spot, usdPerHour: 8}
              - {instanceType: box, capacityType: on-demand, usdPerHour: 22}
            \(pool)
        """
    }

    /// - Parameter capacity: The spot machines of the only zone in each hour. Nil: no traces.
    private func replay(
        _ jobs: String, capacity: [Int]?, trace: String = "Z0.json", pool: String = "", mark: String = "",
        columns: String = "", settings: String = ""
    ) throws -> (response: CommandResponse, machines: [[String]], runs: [[String]]) {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("bill-\(UUID())").path
        try FileManager.default.createDirectory(atPath: "\(folder)/spot", withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let files = [
            "berth.yaml": Self.settings(pool: pool) + "\n" + settings,
            "jobs.csv": "submit_s,duration_s,gpus\(columns)\n" + jobs,
            "spot/\(trace)": mark + #"{"metadata": {"gap_seconds": 3600}, "data": \#(capacity ?? [])}"#,
        ]
        for (name, text) in files { try text.write(toFile: "\(folder)/\(name)", atomically: true, encoding: .utf8) }
        var run = JobsRun(jobsFile: "\(folder)/jobs.csv", nodeCount: nil)
        (run.configurationFile, run.ledgerFile) = ("\(folder)/berth.yaml", "\(folder)/ledger.csv")
        run.spotFolder = capacity.map { _ in "\(folder)/spot" }
        let response = run.respond()
        let ledger = (try? String(contentsOfFile: "\(folder)/ledger.csv", encoding: .utf8)) ?? ""
        let rows = ledger.split(whereSeparator: \.isNewline).map { $0.split(separator: ",").map(String.init) }
        return (response, rows.filter { $0[0] == "machine" }, rows.filter { $0[0] == "run" })
    }

    @Test("without traces spot never runs out, and the bill stands beside the one without spot")
    func calm() throws {
        let (response, machines, runs) = try self.replay("0,36000,16\n", capacity: nil)
        #expect(machines.map(\.last) == ["z0 spot", "z0 spot"])
        #expect(runs.count == 1)
        #expect(
            response.standardOutput.contains("cost 163 USD, 63.64 % less than without spot"),
            "\(response.standardOutput)")
    }

    @Test("a job without checkpoints stays off spot, or leaves it after its one try", arguments: [false, true])
    func noCheckpoints(hasTry: Bool) throws {
        let (response, machines, runs) = try self.replay(
            "0,43200,8,0\n", capacity: [1, 1, 1, 0], columns: ",checkpoint_s",
            settings: "capacity: {trySpotOnce: \(hasTry)}")
        #expect(machines.map(\.last) == (hasTry ? ["z0 spot"] : []) + ["z0 on-demand"])
        #expect(runs.last.map { Int($0[3])! - Int($0[2])! } ?? 0 >= 43200)
        #expect(response.standardOutput.contains("All jobs finished."))
    }

    @Test(
        "a job without retries fails only if its pool has nothing but spot",
        arguments: [("", "All jobs finished."), ("capacityTypes: [spot]", "1 failed by an interruption, 0 by")])
    func noRetries(pool: String, line: String) throws {
        let response = try self.replay("0,7200,8,0\n", capacity: [1, 0], pool: pool, columns: ",retries").response
        #expect(response.standardOutput.contains(line))
    }

    @Test("a trace may begin with a byte order mark")
    func byteOrderMark() throws {
        #expect(try self.replay("0,600,8\n", capacity: [1], mark: "\u{FEFF}").runs.count == 1)
    }

    @Test("the output says why a comparison or a job is missing")
    func omissions() throws {
        let spotOnly = try self.replay("0,600,8\n", capacity: nil, pool: "capacityTypes: [spot]").response
        #expect(spotOnly.standardOutput.contains("The pools cannot run these jobs without spot"))
        let small = try self.replay("0,600,16\n", capacity: nil, pool: "maxNodes: 1").response
        #expect(small.standardError.contains("maxNodes"))
    }

    @Test("a gang falls back to on demand, moves once when spot returns, and the old machines go")
    func returns() throws {
        let (_, machines, runs) = try self.replay("0,21600,16\n", capacity: [0] + Array(repeating: 2, count: 9))
        #expect(machines.map(\.last) == ["z0 on-demand", "z0 on-demand", "z0 spot", "z0 spot"])
        #expect(runs.map(\.last) == ["0 1", "2 3"])
        let (end, start, gone) = try #require(
            runs.count == 2 ? (Int(runs[0][3])!, Int(runs[1][2])!, Int(machines[1][3])!) : nil)
        #expect(start - end < 5)
        #expect(gone - end < 60)
    }

    @Test("a gang gets as many spot machines as its zone has")
    func part() throws {
        let (_, machines, runs) = try self.replay("0,28800,32\n", capacity: [3])
        #expect(machines.count { $0.last == "z0 spot" } == 3)
        #expect(machines.count == 7)
        #expect(runs.count == 2)
    }

    @Test("a job that loses its machine goes on from its last checkpoint")
    func interrupted() throws {
        let (_, _, runs) = try self.replay("0,5400,8\n", capacity: [1, 0, 0, 0])
        #expect(runs.map { Int($0[3])! - Int($0[2])! }.last == 5400 - 1800 + 300)
    }

    @Test("purchases stop when the month's money is spent, and go on in the next month")
    func month() throws {
        // A second replay, on demand, could never afford a machine, and would take minutes to give up.
        let limit = "capacityTypes: [spot]\ncapacity: {maxUSDPerMonth: 20}"
        let (_, _, runs) = try self.replay("2570000,7200,8\n2584400,600,8\n", capacity: nil, pool: limit)
        // The replay begins on 2 January.
        #expect(runs.map { Int($0[2])! / 86_400 } == [29, 30])
    }

    @Test("a gang soon stops returning to spot that goes every hour")
    func flapping() throws {
        let runs = try self.replay("0,57600,16\n", capacity: [0, 2]).runs
        #expect((2...9).contains(runs.count))
    }

    @Test("a missing trace, and pools that can never run a job, are named")
    func refusals() throws {
        let missing = try self.replay("0,60,1\n", capacity: [1], trace: "other.json").response
        #expect(missing.status == .badInput && missing.standardError.contains("no file z0.json"))
        let poor = try self.replay("0,60,1\n", capacity: nil, pool: "maxUSDPerHour: 1").response
        #expect(poor.status == .badInput && poor.standardError.contains("no nodes for job 0"))
    }
}
