import KubernetesAPI

/// Validates the content of the kinds that Berth writes.
extension Validation {
    /// - Parameter old: The previous object; nil for a new one.
    static func content(_ kind: ResourceKind, _ object: JSONTree, old: JSONTree?) -> [Cause] {
        switch kind.builtInKind {
        case "Pod": self.podSpec(object) + (old.map { self.podChange(object, old: $0) } ?? self.newPod(object))
        case "Node": self.node(object, old: old)
        case "Event": self.event(object, old: old, isCore: kind == .coreEvents)
        case "Lease": self.lease(object)
        case "PodGroup": self.podGroup(object, old)
        case "ConfigMap": self.keys(object, ["data", "binaryData"]) + self.immutable(object, old)
        case "Job": self.job(object, old)
        case "ResourceClaim": self.isFixed(object, old, ["spec"])
        default: []
        }
    }

    /// Validates a write to the status alone.
    static func status(_ kind: ResourceKind, _ object: JSONTree, old: JSONTree) -> [Cause] {
        switch kind.builtInKind {
        case "Pod": self.podStatus(object, old: old)
        case "Node": self.node(object, old: old, isStatus: true)
        case "PodGroup": self.conditions(object[path: ["status", "conditions"]], at: "status.conditions")
        case "ResourceClaim": self.deviceClaimStatus(object, old: old)
        default: []
        }
    }

    /// A Job's template can only change while the Job is suspended.
    private static func job(_ job: JSONTree, _ old: JSONTree?) -> [Cause] {
        let isSuspended: Bool = old?[path: ["spec", "suspend"]] == .boolean(true)
        let fixed: [String] = ["selector", "completionMode"] + (isSuspended ? [] : ["template"])
        return fixed.flatMap { self.isFixed(job, old, ["spec", $0]) }
    }

    // MARK: Data

    private static func keys(_ object: JSONTree, _ fields: [String]) -> [Cause] {
        var causes: [Cause] = []
        var size = 0
        for field in fields {
            for member in object[field]?.members ?? [] {
                size += member.value.string?.utf8.count ?? 0
                let place = "\(field)[\(member.key)]"
                if !NameRule.dataKey.allows(member.key) {
                    causes.append(
                        .invalid(
                            place,
                            "\"\(member.key)\": a valid config key must consist of alphanumeric characters, '-', '_' or '.'"
                        ))
                }
                if field == "data", object["binaryData"]?[member.key] != nil {
                    causes.append(.invalid(place, "\"\(member.key)\": duplicate of key present in binaryData"))
                }
            }
        }
        if size > 1 << 20 {
            causes.append(
                .init(
                    field: fields.count > 1 ? "[]" : "data", reason: "FieldValueTooLong",
                    message: "Too long: may not be more than 1048576 bytes"))
        }
        return causes
    }

    private static func immutable(_ object: JSONTree, _ old: JSONTree?) -> [Cause] {
        guard let old, old["immutable"] == .boolean(true) else { return [] }
        var causes: [Cause] = []
        if object["immutable"] != .boolean(true) {
            causes.append(.forbidden("immutable", "field is immutable when `immutable` is set"))
        }
        for field in ["data", "binaryData"] where !self.isSame(object[field], old[field]) {
            causes.append(.forbidden(field, "field is immutable when `immutable` is set"))
        }
        return causes
    }

    // MARK: Cluster

    /// The values of the priority classes that every cluster has.
    static let systemPriorities: [String: Int64] = [
        "system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000,
    ]
}
