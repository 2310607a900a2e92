import CommandIO
import Foundation
import TestSupport
import Testing
import TraceRuns

@Suite("berth simulate services", .longCalculation)
struct ServicesRunTests {
    private static let header = "service,gpus,pull_s,load_s,end_s\n"

    private struct Replay {
        let response: CommandResponse
        var machines: [(end: Int, isSpot: Bool)] = []
        var replicaCount = 0
        var isNeverDark: Bool { self.response.standardOutput.contains("no ready replica for 0 minutes") }

        /// - Parameter capacity: The spot machines of the only zone in each hour.
        init(_ services: String, demand: String, capacity: [Int] = [9], pool: String = "") throws {
            let folder = FileManager.default.temporaryDirectory.appendingPathComponent("services-\(UUID())").path
            try FileManager.default.createDirectory(atPath: "\(folder)/spot", withIntermediateDirectories: true)
            defer { try? FileManager.default.removeItem(atPath: folder) }
            let files = [
                "berth.yaml": BillRunTests.settings(pool: pool), "services.csv": services,
                "demand.csv": "from_s,service,wanted\n" + demand,
                "spot/z0.json": #"{"metadata": {"gap_seconds": 3600}, "data": \#(capacity)}"#,
            ]
            for (name, text) in files { try text.write(toFile: "\(folder)/\(name)", atomically: true, encoding: .utf8) }
            var run = ServicesRun(
                servicesFile: "\(folder)/services.csv", demandFile: "\(folder)/demand.csv",
                configurationFile: "\(folder)/berth.yaml")
            (run.spotFolder, run.ledgerFile) = ("\(folder)/spot", "\(folder)/ledger.csv")
            self.response = run.respond()
            let ledger = (try? String(contentsOfFile: "\(folder)/ledger.csv", encoding: .utf8)) ?? ""
            for row in ledger.split(whereSeparator: \.isNewline).dropFirst().map({ $0.split(separator: ",") }) {
                if row[0] == "machine" {
                    self.machines.append((Int(row[3]) ?? 0, row[4].hasSuffix("spot")))
                } else {
                    self.replicaCount += 1
                }
            }
        }
    }

    @Test("in a calm market all replicas run on spot, and scaling in empties machines without a move")
    func calm() throws {
        let replay = try Replay(Self.header + "chat,2,180,300,14400", demand: "0,chat,12\n7200,chat,4")
        #expect(replay.isNeverDark && replay.machines.allSatisfy(\.isSpot) && replay.replicaCount == 12)
        #expect(replay.machines.map { $0.end < 7800 }.sorted { $0 && !$1 } == [true, true, false])
    }

    @Test("after another service's machine is reclaimed, one replica moves to on demand and survives the end of spot")
    func anchor() throws {
        let replay = try Replay(
            Self.header + "chat,4,180,300,21600\nother,8,180,300,7260", demand: "0,chat,2\n900,other,2",
            capacity: [3, 3, 2, 3, 0, 3, 3])
        #expect(replay.isNeverDark, "\(replay.response.standardOutput)")
        #expect(replay.machines.count { !$0.isSpot && $0.end == 21600 } == 1)
    }

    @Test("a day after the last reclaim, the service returns to spot in turns")
    func calmAgain() throws {
        let replay = try Replay(
            Self.header + "chat,8,180,300,108000", demand: "0,chat,2",
            capacity: [2, 2, 1] + Array(repeating: 3, count: 30))
        #expect(replay.isNeverDark)
        #expect(
            replay.machines.filter { !$0.isSpot }.map { (90_000..<108_000).contains($0.end) } == [true],
            "\(replay.machines)")
    }

    @Test("a pool with only spot gets no anchor")
    func onlySpot() throws {
        let replay = try Replay(
            Self.header + "chat,8,180,300,18000", demand: "0,chat,2", capacity: [2, 2, 1, 2, 2, 2],
            pool: "capacityTypes: [spot]")
        #expect(replay.machines.map(\.isSpot) == [true, true, true] && replay.replicaCount == 3)
    }

    @Test("joined files with other separators and letter case give the same answer")
    func variants() throws {
        let clean = try Replay(Self.header + "a,1,0,60,900\nb,2,0,60,900", demand: "0,a,1\n0,b,1")
        let joined = try Replay(
            Self.header + "a,1,0,60,900\r\nGPUs;Service;Pull_s;Load_s;End_s\n2,0;b;0;60;900",
            demand: "0,B,1\n0,a,1\n0,a,1")
        #expect(clean.response.status == .success && joined.response.standardOutput == clean.response.standardOutput)
    }

    @Test(
        "bad input is named by row and column",
        arguments: [
            ("a,9,0,0,9", "0,a,1", "services.csv, line 2, gpus"),
            ("a,1,0,0,9\na,2,0,0,9", "0,a,1", "services.csv, line 3, service"),
            ("a,1,0,0,9", "0,b,1", "demand.csv, line 2, service"),
            ("a,1,0,0,9", "0,a,1\n0,a,2", "demand.csv, line 3, from_s"),
            ("a,1,0,0,9", "0,a,1\n5,a,abc", "demand.csv, line 3, wanted"),
            ("a,1,0,0,9", "0,a,99999", "demand.csv, line 2, wanted"),
            ("a,1,0,0,1800000000", "0,a,1", "services.csv, line 2, end_s"),
        ])
    func badInput(services: String, demand: String, place: String) throws {
        let response = try Replay(Self.header + services, demand: demand).response
        #expect(response.status == .badInput && response.standardError.contains(place), "\(response.standardError)")
    }

    @Test("the comparison says if a limit keeps the bill without spot low", arguments: ["", "maxUSDPerHour: 30"])
    func limit(pool: String) throws {
        let output = try Replay(Self.header + "chat,8,0,60,3600", demand: "0,chat,3", pool: pool).response
            .standardOutput
        #expect(output.contains("serve different loads") != pool.isEmpty, "\(output)")
    }
}
