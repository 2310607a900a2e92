import KubernetesAPI

/// Validates the content of each kind, in addition to the rules for the types of its fields.
extension Validation {
    /// - Parameter old: The previous object; nil for a new one.
    static func content(
        _ kind: ResourceKind, _ object: JSONTree, old: JSONTree?, _ subresource: String? = nil
    ) -> [Cause] {
        guard let type = BuiltInType.of(kind) else { return [] }
        var content = object
        for field in ["metadata", "status"] { content[field] = nil }
        let causes = self.values(type, content, at: "")
        switch (subresource, old) {
        case ("resize", let old?): return causes + self.resized(object, old: old)
        case ("ephemeralcontainers", let old?): return causes + self.debugged(object, old: old)
        case ("finalize", _?): return causes + self.finalizers(of: object, isNumbered: true)
        default: return causes + self.kindCauses(kind, object, old: old)
        }
    }

    private static func kindCauses(_ kind: ResourceKind, _ object: JSONTree, old: JSONTree?) -> [Cause] {
        switch kind.builtInKind {
        case "Pod":
            let spec = self.podSpec(object["spec"] ?? [:], at: "spec", isPod: true)
            return spec + (old.map { self.podChange(object, old: $0) } ?? self.newPod(object))
        case "Node": return self.node(object, old: old)
        case "Namespace": return self.finalizers(of: object)
        case "Event": return self.event(object, old: old, isCore: kind == .coreEvents)
        case "Lease": return self.lease(object)
        case "CustomResourceDefinition": return self.definition(object, old: old)
        case "Deployment": return self.deployment(object, old: old)
        case "PodDisruptionBudget": return self.budget(object)
        case "PodGroup" where kind == .podGroups: return self.podGroup(object, old)
        case "Workload" where kind == .workloadKind: return self.workload(object, from: old)
        case "ConfigMap": return self.keys(object, ["data", "binaryData"]) + self.immutable(object, old)
        case "Secret": return self.keys(object, ["data"]) + self.immutable(object, old) + self.secretType(object, old)
        case "Service": return self.service(object, old)
        case "ReplicaSet", "DaemonSet", "StatefulSet": return self.workload(object, old)
        case "Job": return self.job(object, old)
        case "ResourceSlice": return self.resourceSlice(object)
        case "CronJob": return self.cronJob(object)
        case "Ingress": return self.ingress(object)
        case "HorizontalPodAutoscaler": return self.autoscaler(object)
        case "PersistentVolumeClaim": return self.claim(object, old)
        case "PersistentVolume": return self.volume(object, old)
        case "ResourceClaim": return self.deviceClaim(object, old)
        case "PriorityClass": return self.priorityClass(object, old)
        case "StorageClass": return self.storageClass(object, old)
        case "RoleBinding", "ClusterRoleBinding": return self.roleBinding(object, old)
        case "Role", "ClusterRole": return self.role(object)
        default: return []
        }
    }

    /// Validates a write to the status alone.
    static func status(_ kind: ResourceKind, _ object: JSONTree, old: JSONTree) -> [Cause] {
        switch kind.builtInKind {
        case "Pod": self.podStatus(object, old: old)
        case "Node": self.node(object, old: old, isStatus: true)
        case "Namespace": self.phase(of: object)
        case "Deployment": self.deployment(object, old: old)
        case "PodDisruptionBudget":
            self.budget(object) + self.conditions(object[path: ["status", "conditions"]], at: "status.conditions")
        case "PodGroup" where kind == .podGroups:
            self.podGroup(object, old)
                + self.conditions(object[path: ["status", "conditions"]], at: "status.conditions")
        case "ReplicaSet", "DaemonSet", "StatefulSet": self.workload(object, old)
        case "Job": self.job(object, old) + self.finishedJob(object["status"] ?? [:])
        case "Service": self.serviceStatus(object)
        case "ResourceClaim": self.deviceClaimStatus(object, old: old)
        default: []
        }
    }

    // MARK: Data

    private static func keys(_ object: JSONTree, _ fields: [String]) -> [Cause] {
        var causes: [Cause] = []
        var size = 0
        for field in fields {
            for member in object[field]?.members ?? [] {
                size += member.value.string?.utf8.count ?? 0
                let isPlain = member.key.utf8.allSatisfy { byte in
                    UInt8(ascii: "a")...UInt8(ascii: "z") ~= byte || UInt8(ascii: "A")...UInt8(ascii: "Z") ~= byte
                        || UInt8(ascii: "0")...UInt8(ascii: "9") ~= byte || "-_.".utf8.contains(byte)
                }
                let isGood =
                    isPlain && !member.key.isEmpty && member.key.utf8.count <= 253
                    && member.key != "." && !member.key.hasPrefix("..")
                let place = "\(field)[\(member.key)]"
                if !isGood {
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

    private static func secretType(_ secret: JSONTree, _ old: JSONTree?) -> [Cause] {
        if let old, old["type"] != secret["type"] { return [.invalid("type", "field is immutable")] }
        let type = (secret["type"]?.string ?? "").trimmingPrefix("kubernetes.io/")
        let needed: [String: [String]] = [
            "tls": ["tls.crt", "tls.key"], "dockerconfigjson": [".dockerconfigjson"], "dockercfg": [".dockercfg"],
            "ssh-auth": ["ssh-privatekey"], "basic-auth": ["username", "password"],
        ]
        let keys = needed[String(type)] ?? []
        let missing = keys.filter { secret["data"]?[$0] == nil }
        // A `basic-auth` Secret needs only one of `username` and `password`.
        if type == "basic-auth", missing.count < 2 { return [] }
        let account = "kubernetes.io/service-account.name"
        if type == "service-account-token", secret[path: ["metadata", "annotations", account]] == nil {
            return [.required("metadata.annotations[\(account)]", "")]
        }
        guard missing.isEmpty, type.hasPrefix("docker"), let text = secret["data"]?[keys[0]]?.string else {
            return missing.map { .required("data[\($0)]", "") }
        }
        let json = Base64.bytes(text).flatMap { JSONTree(parsing: String(decoding: $0, as: UTF8.self)) }
        return json == nil ? [.invalid("data[\(keys[0])]", "\"<secret contents redacted>\": no JSON")] : []
    }

    // MARK: Cluster

    /// The values of the priority classes that every cluster has.
    static let systemPriorities: [String: Int64] = [
        "system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000,
    ]

    private static func priorityClass(_ object: JSONTree, _ old: JSONTree?) -> [Cause] {
        var causes: [Cause] = []
        let (name, value) = (object["metadata"]?["name"]?.string ?? "", object["value"]?.integer ?? 0)
        if let old {
            if !self.isSame(object["value"], old["value"]) {
                causes.append(.forbidden("value", "may not be changed in an update."))
            }
            if !self.isSame(object["preemptionPolicy"], old["preemptionPolicy"]) {
                causes.append(.invalid("preemptionPolicy", "field is immutable"))
            }
            return causes
        }
        if name.hasPrefix("system-") {
            if self.systemPriorities[name] != value {
                causes.append(
                    .forbidden(
                        "metadata.name", "priority class names with 'system-' prefix are reserved for system use only"))
            }
        } else if value > 1_000_000_000 {
            causes.append(.forbidden("value", "maximum allowed value of a user defined priority is 1000000000"))
        }
        let (policy, known) = (object["preemptionPolicy"]?.string ?? "", ["Never", "PreemptLowerPriority"])
        if !known.contains(policy) { causes.append(.notSupported("preemptionPolicy", policy, known)) }
        return causes
    }

    private static func roleBinding(_ binding: JSONTree, _ old: JSONTree?) -> [Cause] {
        if let old, !self.isSame(binding["roleRef"], old["roleRef"]) {
            return [.invalid("roleRef", "cannot change roleRef")]
        }
        let (kind, known) = (
            binding[path: ["roleRef", "kind"]]?.string ?? "",
            binding["kind"] == "ClusterRoleBinding" ? ["ClusterRole"] : ["ClusterRole", "Role"]
        )
        let isNamed = binding[path: ["roleRef", "name"]]?.string ?? "" != ""
        return (known.contains(kind) ? [] : [.notSupported("roleRef.kind", kind, known)])
            + (isNamed ? [] : [.required("roleRef.name", "")])
    }

    private static func role(_ role: JSONTree) -> [Cause] {
        (role["rules"]?.elements ?? []).enumerated().flatMap { index, rule -> [Cause] in
            let isPath = !(rule["nonResourceURLs"]?.elements ?? []).isEmpty
            if isPath, role["kind"] == "Role" {
                let text = "namespaced rules cannot apply to non-resource URLs"
                return [.invalid("rules[\(index)].nonResourceURLs", text)]
            }
            let needed = isPath ? ["verbs"] : ["verbs", "apiGroups", "resources"]
            return needed.filter { (rule[$0]?.elements ?? []).isEmpty }.map { .required("rules[\(index)].\($0)", "") }
        }
    }
}
