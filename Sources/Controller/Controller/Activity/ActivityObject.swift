package import KubernetesAPI
package import PlanReport

/// Converts an `ActivityLog` to and from a ConfigMap, whose key `entries` is a JSON array.
///
/// The record is beside the Lease. Each namespace with stops has a copy of its own entries without other teams' names,
/// because its users may not read the record. The controller never reads a copy, so a user who edits one deceives only
/// that namespace.
package enum ActivityObject {
    package static let copyName: String = "berth-stops"

    package static func name(lease: String) -> String { "\(lease)-activity" }

    package static func data(of entries: [ActivityLog.Entry]) -> JSONTree {
        ["entries": .string(JSONTree.array(entries.map(Self.json(of:))).text)]
    }

    /// Unreadable entries are skipped.
    package static func log(_ object: JSONValue) -> ActivityLog {
        let entries: [JSONTree] = object["data"]?["entries"]?.string.flatMap(JSONTree.init(parsing:))?.elements ?? []
        return ActivityLog(entries.compactMap(Self.entry))
    }

    private static func json(of entry: ActivityLog.Entry) -> JSONTree {
        func names(_ all: Set<String>) -> JSONTree? { all.isEmpty ? nil : .array(all.sorted().map(JSONTree.string)) }
        var json: JSONTree = ["time": .integer(entry.atSeconds), "kind": .string(entry.kind.rawValue)]
        json["subjects"] = names(entry.subjects)
        json["reason"] = .string(entry.reason)
        guard let stop = entry.stop else { return json }
        json["namespace"] = .string(stop.namespace)
        json["workload"] = .string(stop.workload)
        json["aliases"] = names(stop.aliases)
        json["nodes"] = names(stop.nodes)
        json["gpus"] = .integer(Int64(stop.gpuCount))
        json["receiver"] = stop.receiver.map(JSONTree.string)
        json["tenantReason"] = stop.tenantReason.map(JSONTree.string)
        json["outcome"] = stop.outcome.map(JSONTree.string)
        return json
    }

    private static func entry(_ json: JSONTree) -> ActivityLog.Entry? {
        func names(_ key: String) -> Set<String> { Set(json[key]?.elements.compactMap(\.string) ?? []) }
        guard let time = json["time"]?.integer, (0..<1 << 37).contains(time), let reason = json["reason"]?.string,
            let kind = json["kind"]?.string.flatMap(ActivityLog.Kind.init), !names("subjects").isEmpty
        else { return nil }
        var stop: ActivityLog.Stop?
        if let namespace = json["namespace"]?.string, let workload = json["workload"]?.string {
            var read: ActivityLog.Stop = ActivityLog.Stop(namespace: namespace, workload: workload)
            (read.aliases, read.nodes) = (names("aliases"), names("nodes"))
            (read.receiver, read.outcome) = (json["receiver"]?.string, json["outcome"]?.string)
            read.tenantReason = json["tenantReason"]?.string
            read.gpuCount = Int(UInt32(clamping: json["gpus"]?.integer ?? 0))
            stop = read
        }
        return ActivityLog.Entry(kind, names("subjects"), because: reason, atSeconds: time, stop: stop)
    }
}
