import CommandIO
import GPUUsage
import PlanReport
import Primitives

/// The output of `berth usage`.
struct UsageReport {
    let usage: ClusterUsage

    var table: String {
        let total = self.usage.total
        let hours = self.usage.hours
        var lines = [
            "GPUs: \(Self.number(total.hours / hours)) in total, \(Self.number(total.usedHours / hours)) in use "
                + "on average in the last \(NumberText.duration(hours * 3600)) (\(NumberText.percent(total.use)))"
        ]
        for (title, rows) in [
            ("NAMESPACE", self.usage.namespaces), ("GANG OR POD", self.usage.workloads), ("POOL", self.usage.pools),
        ] where !rows.isEmpty {
            lines += [""]
            lines += TextTable.lines(
                [title, "GPU-HOURS", "USED", "MEMORY", "$", "$/USED GPU-HOUR"],
                rows.sorted { ($1.hours, $0.name) < ($0.hours, $1.name) }.map(Self.cells))
        }
        if total.estimatedHours > 0 {
            lines += [
                "",
                "\(Self.number(total.estimatedHours)) GPU-hours were on nodes that are gone; they are priced by the GPU's model",
            ]
        }
        lines += [
            "",
            "Workloads with idle GPUs (in use less than \(NumberText.percent(ClusterUsage.idleShare)) of the time)",
        ]
        if self.usage.idlers.isEmpty { lines.append("  none") }
        lines += self.usage.idlers.map { idler in
            let cost = idler.dollarsPerDay.map { ", $\(NumberText.number($0, 2)) a day" } ?? ""
            let memory = idler.row.memoryUse.map { ", \(NumberText.percent($0)) of the memory" } ?? ""
            let count = "\(Self.number(idler.gpuCount)) GPU\(idler.gpuCount == 1 ? "" : "s")"
            return "  \(idler.row.name): \(count), in use \(NumberText.percent(idler.row.use)) of the time"
                + memory + cost
        }
        return SafeText.lines(lines)
    }

    private static func number(_ value: Double) -> String { NumberText.number(value, value < 10 ? 1 : 0) }

    private static func dollars(_ row: ClusterUsage.Row) -> String {
        guard row.dollars != nil || row.dollarsAtLeast > 0 else { return "-" }
        let prefix = row.dollars == nil ? "at least " : row.estimatedHours > 0 ? "about " : ""
        return prefix + NumberText.number(row.dollarsAtLeast, 2)
    }

    private static func cells(_ row: ClusterUsage.Row) -> [String] {
        [
            row.name, self.number(row.hours), NumberText.percent(row.use),
            row.memoryUse.map(NumberText.percent) ?? "-", self.dollars(row),
            row.dollarsPerUsedHour.map { NumberText.number($0, 2) } ?? "-",
        ]
    }

    // MARK: JSON

    var json: String {
        ReportValue.object([
            .init("hours", .number(self.usage.hours)), .init("total", .object(Self.members(self.usage.total))),
            .init("namespaces", Self.rows(self.usage.namespaces)),
            .init("workloads", Self.rows(self.usage.workloads)), .init("pools", Self.rows(self.usage.pools)),
            .init(
                "idle",
                .array(
                    self.usage.idlers.map { idler in
                        .object(
                            [
                                .init("name", .string(idler.row.name)), .init("gpus", .number(idler.gpuCount)),
                                .init("dollarsPerDay", idler.dollarsPerDay.map(ReportValue.number) ?? .null),
                            ] + Self.members(idler.row))
                    })),
        ]).text(lineDepth: 3) + "\n"
    }

    private static func rows(_ rows: [ClusterUsage.Row]) -> ReportValue {
        .array(rows.map { .object([.init("name", .string($0.name))] + self.members($0)) })
    }

    private static func members(_ row: ClusterUsage.Row) -> [ReportValue.Member] {
        [
            .init("gpuHours", .number(row.hours)), .init("usedGPUHours", .number(row.usedHours)),
            .init("memoryUse", row.memoryUse.map(ReportValue.number) ?? .null),
            .init("dollars", row.dollars.map(ReportValue.number) ?? .null),
            .init("dollarsAtLeast", .number(row.dollarsAtLeast)),
            .init("estimatedGPUHours", .number(row.estimatedHours)),
            .init("dollarsPerUsedGPUHour", row.dollarsPerUsedHour.map(ReportValue.number) ?? .null),
        ]
    }
}
