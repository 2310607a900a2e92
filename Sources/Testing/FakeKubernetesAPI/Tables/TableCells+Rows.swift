import KubernetesAPI

/// Rows with a special format, and the cells of custom kinds.
extension TableCells {
    private var age: JSONTree {
        .string(Self.age(self.object["metadata"]?["creationTimestamp"], now: self.now))
    }

    /// The cell of a custom kind's printer column. Null if the value is missing or does not have the column's type.
    func customCell(_ column: TableColumns.Column) -> JSONTree {
        guard let value = PrinterPath.value(column.recipe, in: self.object), value != .null else { return .null }
        return switch (column.type, value) {
        case ("date", .string): .string(Self.age(value, now: self.now))
        case ("string", .string), ("boolean", .boolean), ("integer", .integer), ("number", .integer),
            ("number", .number):
            value
        case ("integer", .number(let number)):
            Int64(exactly: number.rounded(.towardZero)).map(JSONTree.integer) ?? .null
        case ("string", _): .string(value.text)
        default: .null
        }
    }

    // MARK: Pods

    /// The progress of a pod's containers.
    private struct PodProgress {
        var ready = 0
        var restarts: Int64 = 0
        /// The time of the last restart, as an RFC 3339 timestamp; empty if there was none.
        var lastEnd = ""
        /// The most specific reason for the pod's state.
        var reason = ""

        mutating func count(_ status: JSONTree) {
            self.restarts += status["restartCount"]?.integer ?? 0
            let end = status[path: ["lastState", "terminated", "finishedAt"]]?.string ?? ""
            self.lastEnd = max(self.lastEnd, end)
        }
    }

    var pod: [JSONTree] {
        let (spec, status) = (self.object["spec"] ?? [:], self.object["status"] ?? [:])
        let sidecars = (spec["initContainers"]?.elements ?? []).filter { $0["restartPolicy"] == "Always" }
            .compactMap { $0["name"] }
        var progress = PodProgress()
        progress.reason = status["reason"]?.string ?? status["phase"]?.string ?? ""
        let conditions = status["conditions"]?.elements ?? []
        if conditions.contains(where: { $0["type"] == "PodScheduled" && $0["reason"] == "SchedulingGated" }) {
            progress.reason = "SchedulingGated"
        }
        let isInitialized = conditions.contains { $0["type"] == "Initialized" && $0["status"] == "True" }
        if !self.initialize(&progress, sidecars) || isInitialized { self.run(&progress, sidecars, conditions) }
        if self.object["metadata"]?["deletionTimestamp"] != nil {
            let isOver = ["Succeeded", "Failed"].contains(status["phase"]?.string)
            if status["reason"] == "NodeLost" {
                progress.reason = "Unknown"
            } else if !isOver {
                progress.reason = "Terminating"
            }
        }
        let ago = progress.lastEnd.isEmpty ? "" : " (\(Self.age(.string(progress.lastEnd), now: self.now)) ago)"
        let gates = spec["readinessGates"]?.elements ?? []
        let open = gates.count { gate in
            conditions.contains { $0["type"] == gate["conditionType"] && $0["status"] == "True" }
        }
        let count = (spec["containers"]?.elements.count ?? 0) + sidecars.count
        return [
            .string("\(progress.ready)/\(count)"), .string(progress.reason),
            .string(progress.restarts > 0 ? "\(progress.restarts)\(ago)" : "0"), self.age,
            status["podIPs"]?.elements.first?["ip"] ?? Self.none, spec["nodeName"] ?? Self.none,
            status["nominatedNodeName"] ?? Self.none, gates.isEmpty ? Self.none : .string("\(open)/\(gates.count)"),
        ]
    }

    /// Adds the init containers to `progress`, and returns whether one has not finished yet. The first such container
    /// sets `progress.reason`.
    private func initialize(_ progress: inout PodProgress, _ sidecars: [JSONTree]) -> Bool {
        let statuses = self.object[path: ["status", "initContainerStatuses"]]?.elements ?? []
        for (index, status) in statuses.enumerated() {
            progress.count(status)
            let (ended, waiting) = (
                status[path: ["state", "terminated"]], status[path: ["state", "waiting", "reason"]]
            )
            if let ended, ended["exitCode"]?.integer ?? 0 == 0 { continue }
            if sidecars.contains(status["name"] ?? ""), status["started"] == .boolean(true) {
                if status["ready"] == .boolean(true) { progress.ready += 1 }
                continue
            }
            if let ended {
                progress.reason = "Init:" + Self.end(ended)
            } else if let reason = waiting?.string, reason != "PodInitializing" {
                progress.reason = "Init:\(reason)"
            } else {
                let count = self.object[path: ["spec", "initContainers"]]?.elements.count ?? 0
                progress.reason = "Init:\(index)/\(count)"
            }
            return true
        }
        return false
    }

    private func run(_ progress: inout PodProgress, _ sidecars: [JSONTree], _ conditions: [JSONTree]) {
        // Restarts during initialization no longer count, except for those of sidecars.
        (progress.restarts, progress.lastEnd) = (0, "")
        for status in self.object[path: ["status", "initContainerStatuses"]]?.elements ?? []
        where sidecars.contains(status["name"] ?? "") {
            progress.count(status)
        }
        var (isRunning, failure) = (false, "")
        for status in (self.object[path: ["status", "containerStatuses"]]?.elements ?? []).reversed() {
            progress.count(status)
            if let waiting = status[path: ["state", "waiting", "reason"]]?.string, !waiting.isEmpty {
                progress.reason = waiting
            } else if let ended = status[path: ["state", "terminated"]] {
                progress.reason = Self.end(ended)
                if ended["exitCode"]?.integer ?? 0 != 0 { failure = progress.reason }
            } else if status["ready"] == .boolean(true), status[path: ["state", "running"]] != nil {
                isRunning = true
                progress.ready += 1
            }
        }
        guard progress.reason == "Completed" else { return }
        let isReady = conditions.contains { $0["type"] == "Ready" && $0["status"] == "True" }
        if isRunning, isReady {
            progress.reason = "Running"
        } else if !failure.isEmpty {
            progress.reason = failure
        } else if isRunning {
            progress.reason = "NotReady"
        }
    }

    private static func end(_ ended: JSONTree) -> String {
        if let reason = ended["reason"]?.string, !reason.isEmpty { return reason }
        if let signal = ended["signal"]?.integer, signal != 0 { return "Signal:\(signal)" }
        return "ExitCode:\(ended["exitCode"]?.integer ?? 0)"
    }

    // MARK: Nodes and events

    var node: [JSONTree] {
        let info = self.object[path: ["status", "nodeInfo"]] ?? [:]
        let conditions = self.object[path: ["status", "conditions"]]?.elements ?? []
        let ready = conditions.first { $0["type"] == "Ready" }
        var state = ready.map { $0["status"] == "True" ? "Ready" : "NotReady" } ?? "Unknown"
        if self.object[path: ["spec", "unschedulable"]] == .boolean(true) { state += ",SchedulingDisabled" }
        let prefix = "node-role.kubernetes.io/"
        let roles = (self.object[path: ["metadata", "labels"]]?.members ?? []).compactMap { label -> String? in
            if label.key.hasPrefix(prefix) { return String(label.key.dropFirst(prefix.count)) }
            return label.key == "kubernetes.io/role" ? label.value.string : nil
        }.sorted()
        let addresses = self.object[path: ["status", "addresses"]]?.elements ?? []
        func address(_ type: JSONTree) -> JSONTree { addresses.first { $0["type"] == type }?["address"] ?? Self.none }
        func fact(_ field: String) -> String {
            let text = info[field]?.string ?? ""
            return text.isEmpty ? "<unknown>" : text
        }
        let architecture = info["architecture"]?.string ?? ""
        return [
            .string(state), roles.isEmpty ? Self.none : .string(roles.joined(separator: ",")), self.age,
            info["kubeletVersion"] ?? "", address("InternalIP"), address("ExternalIP"), .string(fact("osImage")),
            .string(fact("kernelVersion") + (architecture.isEmpty ? "" : " (\(architecture))")),
            .string(fact("containerRuntimeVersion")),
        ]
    }

    /// The cells of an event's row, except the name, which comes last. Events are stored with the field names of
    /// `events.k8s.io/v1`.
    var event: [JSONTree] {
        // Drop null fields, so that a time that is not set counts as missing.
        let event = JSONTree.object(self.object.members.filter { $0.value != .null })
        func age(_ time: JSONTree?) -> String {
            Self.age(time?.string.map { .string($0.prefix(19) + "Z") }, now: self.now)
        }
        let first = age(event["deprecatedFirstTimestamp"] ?? event["eventTime"])
        let last = event[path: ["series", "lastObservedTime"]] ?? event["deprecatedLastTimestamp"]
        let about = event["regarding"] ?? [:]
        let name = about["name"]?.string.map { "/\($0)" } ?? ""
        let source = [
            event[path: ["deprecatedSource", "component"]]?.string ?? event["reportingController"]?.string,
            event[path: ["deprecatedSource", "host"]]?.string ?? event["reportingInstance"]?.string,
        ].compactMap(\.self).filter { !$0.isEmpty }.joined(separator: ", ")
        return [
            .string(last.map(age) ?? first), event["type"] ?? "", event["reason"] ?? "",
            .string((about["kind"]?.string?.lowercased() ?? "") + name), about["fieldPath"] ?? "", .string(source),
            event["note"] ?? "", .string(first),
            event[path: ["series", "count"]] ?? event["deprecatedCount"] ?? 1,
        ]
    }
}
