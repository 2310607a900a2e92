import PrometheusClient
import SchedulingModel
import Testing

@testable import GPUUsage
@testable import Inspection

@Suite("Dollars from the controller's counters")
struct CountedCostsTests {
    /// 2026-03-15T12:30:00Z.
    private static let now: Int64 = 1_773_577_800

    /// The team has used a spot node for $80, and the node is gone.
    private static func report(team: String = "ml", countedHours: Double = 24) async throws -> UsageReport {
        let labels: [String: String] = ["team": team, "workload_namespace": "ml", "capacity_type": "spot"]
        let increases: [String: (labels: [String: String], value: Double)] = [
            "berth_team_counted_seconds_total": ([:], countedHours * 3600), "berth_team_usd_total": (labels, 80),
            "berth_team_gpu_seconds_total": (labels, 24 * 3600),
            "berth_evictions_total": (["team": team, "cause": "priority"], 2.03),
        ]
        let counted: CountedCosts? = try await CountedCosts { (name: String) async throws(PrometheusError) in
            guard let (labels, value) = increases[name] else { return [] }
            return [PrometheusClient.Series(labels: labels, samples: [.init(seconds: 0, value: value)])]
        }
        let use: UsageReader.Use = UsageReader.Use(
            labels: ["UUID": "a", "Hostname": "gone", "pod": "p", "namespace": "ml"], percent: 90, sampleCount: 10)
        var usage: ClusterUsage = ClusterUsage(
            UsageReader.devices([use], memoryUsed: [:], memoryFree: [:], hours: 24),
            in: ClusterSnapshot(nodes: [], pods: []), hours: 24, poolName: { _ in nil }, dollarsPerHour: { _ in 21 })
        usage.use(try #require(counted))
        return UsageReport(usage: usage, period: UsagePeriod(hours: 24, until: Self.now), counted: counted)
    }

    @Test("they price a node that is gone")
    func goneNode() async throws {
        let report: UsageReport = try await Self.report()
        #expect(report.usage.namespaces.map(\.dollars) == [80] && report.warnings.isEmpty)
        #expect(report.table.contains("80.00  2 priority"), "\(report.table)")
    }

    @Test("those of a part of the period are not taken for the whole")
    func partial() async throws {
        let report: UsageReport = try await Self.report(countedHours: 2)
        #expect(report.usage.namespaces.map(\.dollars) == [nil] && report.warnings.contains("cover 2 of 24 hours"))
    }

    @Test("a spreadsheet gets no exact dollars for a part of the period", arguments: [(2.0, ",80.00"), (48, ",")])
    func partialCSV(countedHours: Double, dollars: String) async throws {
        let csv: String = try await Self.report(countedHours: countedHours).csv
        #expect(csv.hasSuffix(",ml,24.00,24.00,\(dollars),2\n"), "\(csv)")
    }

    @Test(
        "a name stays text in a spreadsheet",
        arguments: [("ml", "ml"), ("=A1", "'=A1"), ("007", "'007"), ("1e5", "'1e5"), ("dec-1", "'dec-1"), ("3d", "3d")])
    func csv(team: String, cell: String) async throws {
        let csv: String = try await Self.report(team: team).csv
        #expect(csv.hasSuffix("2026-03-15T12:30:00Z,\(cell),24.00,24.00,80.00,80.00,2\n"), "\(csv)")
    }

    @Test(
        "a month is one of the calendar",
        arguments: [
            ("last", 28 * 24), ("2024-02", 29 * 24), ("this", 14 * 24 + 12), ("2026-04", nil), ("2025-13", nil),
        ]
            as [(String, Int?)])
    func month(text: String, hours: Int?) { #expect(UsagePeriod(month: text, atSeconds: Self.now)?.hours == hours) }
}
