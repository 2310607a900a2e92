import CommandIO
import GPUUsage
import PlanReport
import Primitives

/// The output of `berth usage`.
struct UsageReport {
    let usage: ClusterUsage
    /// The end of the period, in seconds since 1970.
    let endSeconds: Int64

    var warnings: String {
        var lines: [String] = []
        if !self.usage.otherClusters.isEmpty {
            lines.append("the GPUs of other clusters are left out: \(self.usage.otherClusters.joined(separator: ", "))")
        }
        if self.usage.foreignNodeCount > 0 {
            lines.append(
                "nodes that report GPUs are not in this cluster: \(self.usage.foreignNodeCount); if they are another "
                    + "cluster's, leave them out with --selector LABEL=VALUE")
        }
        if self.usage.lacksPodLabels {
            lines.append(
                "dcgm-exporter's series lack the labels pod and namespace of the workloads (or exported_pod and "
                    + "exported_namespace); run it with DCGM_EXPORTER_KUBERNETES=true")
        }
        return lines.isEmpty ? "" : SafeText.lines(lines.map { "warning: \($0)" })
    }

    private func idleSince(_ idler: ClusterUsage.Idler) -> String? {
        idler.idleHours.map { UTCCalendar.text(secondsSince1970: (self.endSeconds - Int64($0 * 3600)) / 60 * 60) }
    }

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
        let share = NumberText.percent(ClusterUsage.idleShare)
        lines += ["", "Workloads with idle GPUs (in use less than \(share) of the time, or not in the last hour)"]
        if self.usage.idlers.isEmpty { lines.append(self.usage.lacksPodLabels ? "  unknown" : "  none") }
        lines += self.usage.idlers.map { idler in
            let cost = idler.dollarsPerDay.map { ", $\(NumberText.number($0, 2)) a day" } ?? ""
            let memory = idler.row.memoryUse.map { ", \(NumberText.percent($0)) of the memory" } ?? ""
            let count = "\(Self.number(idler.gpuCount)) GPU\(idler.gpuCount == 1 ? "" : "s")"
            let since = self.idleSince(idler).map { ", idle at least since \($0)" } ?? ""
            return "  \(idler.row.name): \(count)\(since), in use \(NumberText.percent(idler.row.use)) of the time"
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
                                .init("idleSince", .optional(self.idleSince(idler))),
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
