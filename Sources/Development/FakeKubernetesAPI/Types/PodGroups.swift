import KubernetesAPI

/// PodGroups and Workloads of `scheduling.k8s.io/v1alpha2`. They are disabled by default, as in a real API server,
/// where the feature gates `GenericWorkload` and `GangScheduling` enable them.
extension ResourceKind {
    static let podGroups = ResourceKind(
        "scheduling.k8s.io", "v1alpha2", "podgroups", "PodGroup", namespaced: true, .status)
    static let workloadKind = ResourceKind(
        "scheduling.k8s.io", "v1alpha2", "workloads", "Workload", namespaced: true, .plain)
}

extension FakeAPIServer {
    var servesPodGroups: Bool { self.kinds.contains(.podGroups) }

    /// Enables PodGroups and Workloads, and the pod field `spec.schedulingGroup`.
    public mutating func servePodGroups() {
        guard !self.servesPodGroups else { return }
        self.kinds += [.podGroups, .workloadKind]
    }
}

extension Defaults {
    static func setPodGroup(_ group: inout JSONTree) {
        self.setDefault(&group, ["spec", "podGroupTemplateRef"], .null)
        // Other modes need a separate feature gate.
        group[path: ["spec", "disruptionMode"]] = "Pod"
    }
}

extension Validation {
    static func podGroup(_ group: JSONTree, _ old: JSONTree?) -> [Cause] {
        let spec = group["spec"] ?? [:]
        if let old {
            let fixed = ["podGroupTemplateRef", "schedulingPolicy", "schedulingConstraints", "disruptionMode"]
            return fixed.flatMap { self.isFixed(group, old, ["spec", $0]) }
        }
        return self.policy(spec, "spec") + self.constraints(spec, "spec")
    }

    private static func policy(_ holder: JSONTree, _ path: String) -> [Cause] {
        let policy = holder["schedulingPolicy"] ?? [:]
        let field = "\(path).schedulingPolicy"
        let named = ["basic", "gang"].filter { policy[$0] ?? .null != .null }
        guard named.count == 1 else {
            return [
                .invalid(field, "\"\(named.joined(separator: ", "))\": must specify exactly one of: `basic`, `gang`")
            ]
        }
        guard named[0] == "gang" else { return [] }
        let count = policy[path: ["gang", "minCount"]]?.integer ?? 0
        if count == 0 { return [.required("\(field).gang.minCount", "")] }
        return count > 0
            ? [] : [.invalid("\(field).gang.minCount", "\(count): must be greater than or equal to 1")]
    }

    private static func constraints(_ holder: JSONTree, _ path: String) -> [Cause] {
        let topology = holder[path: ["schedulingConstraints", "topology"]]?.elements ?? []
        let field = "\(path).schedulingConstraints.topology"
        if topology.count > 1 {
            return [
                .init(
                    field: field, reason: "FieldValueTooMany",
                    message: "Too many: \(topology.count): must have at most 1 item")
            ]
        }
        return topology.enumerated().compactMap { index, constraint in
            let key = constraint["key"]?.string ?? ""
            if key.isEmpty { return .required("\(field)[\(index)].key", "") }
            return NameRule.qualified.allows(key)
                ? nil
                : .invalid("\(field)[\(index)].key", "\"\(key)\": name part must consist of alphanumeric characters")
        }
    }

    /// Checks the name of the pod's group. The group need not exist.
    static func group(_ spec: JSONTree) -> [Cause] {
        guard let group = spec["schedulingGroup"], group != .null else { return [] }
        let field = "spec.schedulingGroup.podGroupName"
        guard let name = group["podGroupName"]?.string else {
            return [.invalid(field, "null: must specify one of: `podGroupName`")]
        }
        return NameRule.subdomain.allows(name)
            ? [] : [.invalid(field, "\"\(name)\": a lowercase RFC 1123 subdomain is expected")]
    }
}
