import CommandIO
import GPUUsage
import Primitives

extension UsageReport {
    /// One row for each team, so that a column adds up to the bill. Without counters, one for each namespace.
    var csv: String {
        func number(_ value: Double?) -> String { value.map { NumberText.number($0, 2).filter { $0 != "," } } ?? "" }
        let period: [String] = [self.period.startSeconds, self.period.endSeconds].map {
            UTCCalendar.text(secondsSince1970: $0)
        }
        // Counters that cover too few hours give a lower bound, and those that cover too many give none.
        let isExact: Bool = self.coverageWarning == nil
        let isBound: Bool = isExact || self.counted?.hours ?? 0 < Double(self.period.hours)
        var rows: [[String]] = self.teams.map { name, cost in
            let amounts: [Double?] = [
                cost.gpuHours, cost.spotGPUHours, isExact ? cost.dollars : nil, isBound ? cost.dollarsAtLeast : nil,
            ]
            return [name.isEmpty ? "(not allocated)" : CSVText.name(name)] + amounts.map(number)
                + [String(cost.evictions.values.reduce(0, +))]
        }
        if self.counted == nil {
            rows = self.usage.namespaces.map { row in
                let amounts: [Double?] = [row.hours, nil, row.dollars, row.dollarsAtLeast, nil]
                return [CSVText.name(row.name)] + amounts.map(number)
            }
        }
        let header: [String] = [
            "from", "to", "team", "gpu_hours", "spot_gpu_hours", "dollars", "dollars_at_least", "evicted_pods",
        ]
        return CSVText.line(header) + rows.map { CSVText.line(period + $0) }.joined()
    }
}
