import CommandIO
import GPUUsage
import PlanReport

/// The part of `berth usage` that comes from the controller's counters.
extension UsageReport {
    /// The most expensive first. What no pod held is last.
    var teams: [(name: String, cost: CountedCosts.Cost)] {
        let all: [String: CountedCosts.Cost] = self.counted?.teams ?? [:]
        let named = all.filter { !$0.key.isEmpty }.sorted {
            ($1.value.dollarsAtLeast, $0.key) < ($0.value.dollarsAtLeast, $1.key)
        }
        return named.map { (name: $0.key, cost: $0.value) } + (all[""].map { [(name: "", cost: $0)] } ?? [])
    }

    var coverageWarning: String? {
        guard let counted, !counted.covers(hours: Double(self.period.hours)) else { return nil }
        let text: String =
            "Berth's counters cover \(NumberText.number(counted.hours, 1)) of \(self.period.hours) hours"
        return counted.hours > Double(self.period.hours)
            ? "\(text), so they count several clusters, or are scraped twice; choose with --selector LABEL=VALUE"
            : "\(text), so the teams' figures are too low; Berth did not run, or Prometheus lacks the samples"
    }

    var teamLines: [String] {
        guard let counted else { return [] }
        let rows: [[String]] = self.teams.map { name, cost in
            let causes: [String] = cost.evictions.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map {
                "\($0.value) \($0.key)"
            }
            return [
                name.isEmpty ? "(not allocated)" : name, Self.number(cost.gpuHours),
                cost.gpuHours > 0 ? NumberText.percent(cost.spotGPUHours / cost.gpuHours) : "-",
                Self.dollars(cost.dollars, atLeast: cost.dollarsAtLeast),
                causes.isEmpty ? "-" : causes.joined(separator: ", "),
            ]
        }
        let total: String = Self.dollars(counted.total.dollars, atLeast: counted.total.dollarsAtLeast)
        return ["Dollars \(self.periodText(hours: counted.hours)), as Berth counted them: \(total)", ""]
            + TextTable.lines(["TEAM", "GPU-HOURS", "ON SPOT", "$", "EVICTED PODS"], rows, lastIsText: true)
    }

    var teamMembers: [ReportValue.Member] {
        let values: [ReportValue] = self.teams.map { name, cost in
            let evictions: [ReportValue.Member] = cost.evictions.sorted { $0.key < $1.key }.map {
                ReportValue.Member($0.key, .integer($0.value))
            }
            let members: [ReportValue.Member] = [
                .init("name", .string(name)), .init("gpuHours", .number(cost.gpuHours)),
                .init("spotGPUHours", .number(cost.spotGPUHours)),
                .init("dollars", cost.dollars.map(ReportValue.number) ?? .null),
                .init("dollarsAtLeast", .number(cost.dollarsAtLeast)), .init("evictions", .object(evictions)),
            ]
            return .object(members)
        }
        return [.init("countedHours", .number(self.counted?.hours ?? 0)), .init("teams", .array(values))]
    }
}
