import CommandIO
import GPUUsage
import PlanReport
import Primitives
import SchedulingModel

/// The output of `berth usage`.
struct UsageReport {
    let usage: ClusterUsage
    let period: UsagePeriod
    /// Nil if Prometheus has no counters of the controller.
    var counted: CountedCosts?

    /// Whether dcgm-exporter has reported anything.
    private var isMeasured: Bool { self.usage.total.hours > 0 }

    var warnings: String {
        var lines: [String] = [self.coverageWarning].compactMap(\.self)
        if !self.isMeasured { lines.append("Prometheus has no metrics of dcgm-exporter, so utilization is unknown") }
        if self.period.month != nil, self.counted == nil, self.usage.hours < 0.98 * Double(self.period.hours) {
            lines.append("Prometheus has samples for \(Self.number(self.usage.hours)) of \(self.period.hours) hours")
        }
        if !self.usage.otherClusters.isEmpty {
            lines.append("the GPUs of other clusters are left out: \(self.usage.otherClusters.joined(separator: ", "))")
        }
        if self.usage.foreignNodeCount > 0, !self.period.isPast {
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
        idler.idleHours.map {
            UTCCalendar.text(secondsSince1970: (self.period.endSeconds - Int64($0 * 3600)) / 60 * 60)
        }
    }

    /// - Parameter hours: The part of the period that has samples.
    func periodText(hours: Double) -> String {
        guard let month = self.period.month else { return "in the last \(NumberText.duration(hours * 3600))" }
        let length: String = NumberText.duration(Double(self.period.hours) * 3600)
        return self.period.isPast ? "in \(month)" : "in the first \(length) of \(month)"
    }

    var table: String {
        let sections: [[String]] = [
            self.teamLines, self.isMeasured ? self.useLines : [],
            self.isMeasured && !self.period.isPast ? self.idleLines : [],
        ]
        return SafeText.lines(Array(sections.filter { !$0.isEmpty }.joined(separator: [""])))
    }

    private var useLines: [String] {
        let total = self.usage.total
        let hours = self.usage.hours
        var lines = [
            "GPUs: \(Self.number(total.hours / hours)) in total, \(Self.number(total.usedHours / hours)) in use "
                + "on average \(self.periodText(hours: hours)) (\(NumberText.percent(total.use)))"
        ]
        let replicas: Set<String> = Set(self.usage.services.flatMap(\.workloads))
        let ready: [String: String] = self.usage.services.reduce(into: [:]) { ready, service in
            ready[service.row.name] = service.state.map { "\($0.readyCount) of \($0.wantedCount)" } ?? "-"
        }
        for (title, rows) in [
            ("NAMESPACE", self.usage.namespaces), ("SERVICE", self.usage.services.map(\.row)),
            ("GANG OR POD", self.usage.workloads.filter { !replicas.contains($0.name) }), ("POOL", self.usage.pools),
        ] where !rows.isEmpty {
            let areServices: Bool = title == "SERVICE"
            lines += [""]
            lines += TextTable.lines(
                [title, "GPU-HOURS", "USED", "MEMORY", "$", "$/USED GPU-HOUR"] + (areServices ? ["READY NOW"] : []),
                rows.sorted { ($1.hours, $0.name) < ($0.hours, $1.name) }.map {
                    Self.cells($0) + (areServices ? [ready[$0.name] ?? "-"] : [])
                })
        }
        guard self.usage.goneHours > 0 else { return lines }
        let gone: String = "\(Self.number(self.usage.goneHours)) GPU-hours were on nodes that are gone. "
        return lines + [
            "",
            gone
                + (self.counted?.covers(hours: hours) == true
                    ? "Only the dollars of teams and namespaces include them."
                    : "To price them, let Prometheus scrape Berth's controller for the whole period."),
        ]
    }

    private var idleLines: [String] {
        let share = NumberText.percent(ClusterUsage.idleShare)
        var lines = ["Workloads with idle GPUs (in use less than \(share) of the time, or not in the last hour)"]
        if self.usage.idlers.isEmpty { lines.append(self.usage.lacksPodLabels ? "  unknown" : "  none") }
        lines += self.usage.idlers.map { idler in
            let cost = idler.dollarsPerDay.map { ", $\(NumberText.number($0, 2)) a day" } ?? ""
            let memory = idler.row.memoryUse.map { ", \(NumberText.percent($0)) of the memory" } ?? ""
            let count = "\(Self.number(idler.gpuCount)) GPU\(idler.gpuCount == 1 ? "" : "s")"
            let since = self.idleSince(idler).map { ", idle at least since \($0)" } ?? ""
            return "  \(idler.row.name): \(count)\(since), in use \(NumberText.percent(idler.row.use)) of the time"
                + memory + cost
        }
        return lines + ["A job that hangs in an all-reduce may keep its GPUs busy, and is then not listed."]
    }

    static func number(_ value: Double) -> String { NumberText.number(value, value < 10 ? 1 : 0) }

    static func dollars(_ exact: Double?, atLeast least: Double) -> String {
        guard exact != nil || least > 0 else { return "-" }
        return (exact == nil ? "at least " : "") + NumberText.number(least, 2)
    }

    private static func cells(_ row: ClusterUsage.Row) -> [String] {
        [
            row.name, self.number(row.hours), NumberText.percent(row.use),
            row.memoryUse.map(NumberText.percent) ?? "-", self.dollars(row.dollars, atLeast: row.dollarsAtLeast),
            row.dollarsPerUsedHour.map { NumberText.number($0, 2) } ?? "-",
        ]
    }

    // MARK: JSON

    var json: String {
        let members: [ReportValue.Member] = [
            .init("from", .string(UTCCalendar.text(secondsSince1970: self.period.startSeconds))),
            .init("to", .string(UTCCalendar.text(secondsSince1970: self.period.endSeconds))),
            .init("hours", .number(self.usage.hours)), .init("total", .object(Self.members(self.usage.total))),
            .init("namespaces", Self.rows(self.usage.namespaces)),
            .init("workloads", Self.rows(self.usage.workloads)), .init("pools", Self.rows(self.usage.pools)),
            .init("services", .array(self.usage.services.map(Self.value))),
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
        ]
        return ReportValue.object(members + self.teamMembers).text(lineDepth: 3) + "\n"
    }

    private static func value(of service: ClusterUsage.Service) -> ReportValue {
        let replicas: [ReportValue.Member] = [
            .init("name", .string(service.row.name)), .init("readyReplicas", .integer(service.state?.readyCount ?? 0)),
            .init("wantedReplicas", .integer(service.state?.wantedCount ?? 0)),
        ]
        return .object(replicas + self.members(service.row))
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
            // Nothing is estimated, but programs may read this key.
            .init("estimatedGPUHours", .number(0)),
            .init("dollarsPerUsedGPUHour", row.dollarsPerUsedHour.map(ReportValue.number) ?? .null),
        ]
    }
}
