import Controller
import PlanReport
import Primitives
import SchedulingModel

/// The waiting workloads of one namespace, from the conditions of their pods.
struct ReportedQueue {
    private struct Row {
        let name: String
        var group: PodGroupKey?
        /// Nil for a suspended Job.
        var deviceCount: Int?
        var turn: TurnText?
        let start: String
    }

    private let status: ReportedStatus
    /// By position, then by name. Workloads without a position are last.
    private let rows: [Row]
    /// Nil if the controller has published none, or the user may not read them.
    private let freeGPUs: FreeGPUsObject?

    init(_ status: ReportedStatus, freeGPUs: FreeGPUsObject?) {
        let snapshot = status.report.snapshot
        let hierarchy = GroupHierarchy(snapshot.groups)
        let waiting = snapshot.pods.filter { status.node(of: $0.key) == nil && !$0.isTerminating }
        // Without its object, a Job is not always known to be a gang.
        let workloads = Dictionary(grouping: waiting) {
            hierarchy.gang(of: $0)?.name ?? $0.controllerName ?? $0.key.name
        }
        var rows = workloads.compactMap { name, pods -> Row? in
            let reports = pods.compactMap { status.reported(on: $0.key) }
            let turn = reports.compactMap(\.turn).min { $0.position ?? 0 < $1.position ?? 0 }
            guard turn != nil || pods.contains(where: { $0.deviceCount > 0 || $0.claimsDevices }) else { return nil }
            let reason = reports.first?.sentences.first.map { "\($0.prefix { $0 != ":" }), see berth explain" }
            return Row(
                name: "\(status.namespace)/\(name)", group: hierarchy.gang(of: pods[0]),
                deviceCount: pods.reduce(0) { $0 + $1.deviceCount }, turn: turn,
                start: turn?.start ?? "unknown: \(reason ?? "no report from Berth")")
        }
        rows += status.suspendedJobs.filter { $0.requestsDevices && workloads[$0.name] == nil }.map {
            Row(name: "\(status.namespace)/\($0.name)", start: $0.text)
        }
        (self.status, self.freeGPUs) = (status, freeGPUs)
        self.rows = rows.sorted { ($0.turn?.position ?? .max, $0.name) < ($1.turn?.position ?? .max, $1.name) }
    }

    var table: String {
        var columns = AlignedColumns()
        columns.add("POSITION", "WORKLOAD", "WAITED", "START")
        for row in self.rows {
            columns.add(
                row.turn?.position.map(String.init) ?? "-", row.name,
                row.turn?.waited(atSeconds: self.status.atSeconds) ?? "-", row.start)
            if let ahead = row.turn?.ahead { columns.add("", "", "", "behind \(ahead)") }
        }
        let nothing = "No workload waits for GPUs in namespace \(self.status.namespace)"
        let lines = self.rows.isEmpty ? [nothing] : columns.lines(indentation: 0)
        let pause: [String] = self.freeGPUs?.isPaused == true ? [PlanReport.pauseMessage, ""] : []
        return SafeText.lines(pause + lines + [""] + self.freeLines + [""] + self.status.sourceLines)
    }

    private var freeLines: [String] {
        guard let free = self.freeGPUs?.free, let seconds = self.freeGPUs?.atSeconds else {
            return ["Free GPUs are unknown: the controller has not published them, or you may not read them."]
        }
        guard !free.models.isEmpty else { return ["The cluster has no GPUs now."] }
        let isOutdated: Bool = self.status.atSeconds > seconds + 2 * FreeGPUsObject.renewalSeconds
        return free.section(countedAt: seconds) + (isOutdated ? ["  The controller has stopped renewing this."] : [])
    }

    /// The document of a plan's queue. What conditions do not say is null, and `behind` has who is ahead as text.
    var json: String {
        func warning(_ code: String, _ message: String) -> ReportValue {
            .object([.init("code", .string(code)), .init("message", .string(message)), .init("objects", .array([]))])
        }
        var warnings: [ReportValue] = [warning("ReportedStatus", self.status.sourceLines.joined(separator: " "))]
        if self.freeGPUs?.isPaused == true { warnings.append(warning(PlanReport.pauseCode, PlanReport.pauseMessage)) }
        return ReportValue.object([
            .init("apiVersion", .string("berth.dev/v1alpha1")), .init("kind", .string("Queue")),
            .init("warnings", .array(warnings)), .init("queue", .array(self.rows.map(self.value(of:)))),
            .init("freeGPUs", self.freeGPUs?.free.value ?? .null),
            .init("freeGPUsAt", .optional(self.freeGPUs.map { UTCCalendar.text(secondsSince1970: $0.atSeconds) })),
        ]).text(lineDepth: 2) + "\n"
    }

    private func value(of row: Row) -> ReportValue {
        let kind = row.turn?.startKind ?? "Unknown"
        let since = row.turn?.waitingSinceSeconds.map { UTCCalendar.text(secondsSince1970: $0) }
        return .object([
            .init("name", .string(row.name)), .init("group", .optional(row.group?.description)), .init("owner", .null),
            .init("priority", .null), .init("gpus", .optional(row.deviceCount.map(Int64.init))),
            .init("waitingSince", .optional(since)),
            .init("waitedSeconds", .optional(row.turn?.waitedSeconds(atSeconds: self.status.atSeconds))),
            .init("position", .optional(row.turn?.position.map(Int64.init))), .init("ahead", .null),
            .init("behind", .optional(row.turn?.ahead)), .init("reservedNodes", .null),
            .init("start", .object([.init("kind", .string(kind)), .init("message", .string(row.start))])),
        ])
    }
}
