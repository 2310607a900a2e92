import KubernetesAPI

/// Validates combinations of fields in one value, by its type.
extension Validation {
    static func combinations(_ type: String, _ value: JSONTree, at path: String) -> [Cause] {
        switch type {
        case "v1.Container", "v1.EphemeralContainer":
            return self.portNames(value, at: path)
                + self.repeated(value["resizePolicy"], "resourceName", at: "\(path).resizePolicy", isKeyTold: false)
                + PodResources.causes(value["resources"] ?? [:], at: "\(path).resources")
        case "v1.ContainerResizePolicy":
            // The real server reports the error at the path of the list, without the element's index.
            let list = String(path.prefix(upTo: path.lastIndex(of: "[") ?? path.endIndex))
            let rules = [("resourceName", ["cpu", "memory"]), ("restartPolicy", ["NotRequired", "RestartContainer"])]
            return rules.compactMap { field, choices in
                let text = value[field]?.string ?? ""
                return choices.contains(text) ? nil : .notSupported(list, text, choices)
            }
        case "resource.k8s.io/v1.CELDeviceSelector": return self.deviceSelector(value, at: path)
        case "v1.PodOS":
            let (name, known) = (value["name"]?.string ?? "", ["linux", "windows"])
            return name.isEmpty || known.contains(name) ? [] : [.notSupported(path, name, known)]
        case "v1.EnvVar": return self.variable(value, at: path)
        case "v1.EnvFromSource":
            let count = ["configMapRef", "secretRef"].count { value[$0] != nil }
            // The real server does not report the element's position here.
            let list = String(path.prefix(upTo: path.lastIndex(of: "[") ?? path.endIndex))
            return count == 1 ? [] : [.invalid(list, "must specify one of: `configMapRef` or `secretRef`")]
        case "v1.Probe", "v1.LifecycleHandler":
            return self.oneOf(["exec", "httpGet", "tcpSocket", "grpc", "sleep"], value, at: path, "handler type")
        case "v1.Volume":
            let sources = value.members.map(\.key).filter { $0 != "name" && $0 != "emptyDir" }
            return self.oneOf(["emptyDir"] + sources, value, at: path, "volume type")
        case "v1.EmptyDirVolumeSource":
            let isNegative = PodResources.thousandths(value["sizeLimit"] ?? 0) < 0
            return isNegative ? [.forbidden("\(path).sizeLimit", "must be a valid resource quantity")] : []
        case "v1.Toleration": return self.toleration(value, at: path)
        case "v1.NodeSelector":
            let isEmpty = (value["nodeSelectorTerms"]?.elements ?? []).isEmpty
            return isEmpty ? [.required("\(path).nodeSelectorTerms", "must have at least one node selector term")] : []
        case "v1.NodeSelectorRequirement": return self.nodeRequirement(value, at: path)
        case "meta.k8s.io/v1.LabelSelector":
            return self.labels(value["matchLabels"], at: "\(path).matchLabels")
        case "meta.k8s.io/v1.LabelSelectorRequirement":
            return self.requirement(value, ["DoesNotExist", "Exists", "In", "NotIn"], at: path)
                + self.name(.qualified, value["key"]?.string ?? "", at: "\(path).key")
                + self.labelValues(value, at: path)
        case "v1.PodAffinityTerm": return self.affinityTerm(value, at: path)
        case "v1.SecurityContext": return self.privileges(value, at: path)
        case "v1.SeccompProfile": return self.profile(value, at: path)
        case "v1.AppArmorProfile" where ["Localhost", "RuntimeDefault", "Unconfined"].contains(value["type"]):
            return self.profile(value, at: path)
        case "v1.PodSecurityContext": return self.repeated(value["sysctls"], "name", at: "\(path).sysctls")
        case "v1.Sysctl":
            let name = value["name"]?.string ?? ""
            if name.isEmpty { return [.required("\(path).name", "")] }
            let isGood = name.utf8.allSatisfy { $0 > 32 } && name == name.lowercased()
            return isGood ? [] : [.invalid("\(path).name", "\"\(name)\": must be the name of a sysctl")]
        case "v1.PodTemplateSpec":
            return self.podSpec(value["spec"] ?? [:], at: "\(path).spec", isPod: false)
                + self.labels(value[path: ["metadata", "labels"]], at: "\(path).labels")
        default: return []
        }
    }

    private static func oneOf(_ fields: [String], _ value: JSONTree, at path: String, _ what: String) -> [Cause] {
        let found = fields.filter { value[$0] != nil }
        if found.isEmpty { return [.required(path, "must specify a \(what)")] }
        return found.dropFirst().map { .forbidden("\(path).\($0)", "may not specify more than 1 \(what)") }
    }

    // MARK: Containers

    private static func portNames(_ container: JSONTree, at path: String) -> [Cause] {
        var seen: Set<String> = []
        return (container["ports"]?.elements ?? []).enumerated().compactMap { index, port in
            guard let name = port["name"]?.string, NameRule.portName.allows(name), !seen.insert(name).inserted else {
                return nil
            }
            return .duplicate("\(path).ports[\(index)].name", "\"\(name)\"")
        }
    }

    private static let podFields: Set<String> = [
        "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.serviceAccountName",
        "status.hostIP",
        "status.hostIPs", "status.podIP", "status.podIPs",
    ]
    private static let resourceFields = ["cpu", "memory", "ephemeral-storage"].flatMap {
        ["limits.\($0)", "requests.\($0)"]
    }

    private static func variable(_ variable: JSONTree, at path: String) -> [Cause] {
        guard let source = variable["valueFrom"] else { return [] }
        var causes: [Cause] = []
        let place = "\(path).valueFrom"
        if let field = source[path: ["fieldRef", "fieldPath"]]?.string {
            let start = ["metadata.labels['", "metadata.annotations['"].first(where: field.hasPrefix)
            if let start, field.hasSuffix("']") {
                let key = String(field.dropFirst(start.count).dropLast(2))
                let name = start.contains("annotations") ? key.lowercased() : key
                causes += self.name(.qualified, name, at: "\(place).fieldRef")
            } else if !Self.podFields.contains(field) {
                // A field that pods have but the downward API does not offer is "not supported". An unknown field is
                // "invalid".
                let isKnown = field.hasPrefix("metadata.") || field == "spec.restartPolicy" || field == "status.phase"
                let text = "\"\(field)\": error converting fieldPath"
                causes.append(
                    isKnown
                        ? .notSupported("\(place).fieldRef.fieldPath", field, Self.podFields.sorted())
                        : .invalid("\(place).fieldRef.fieldPath", text))
            }
        }
        if let reference = source["resourceFieldRef"] {
            let resource = reference["resource"]?.string ?? ""
            if resource.isEmpty {
                causes.append(.required("\(place).resourceFieldRef.resource", ""))
            } else if !Self.resourceFields.contains(resource), !resource.contains(".hugepages-") {
                causes.append(
                    .notSupported("\(place).resourceFieldRef.resource", resource, Self.resourceFields.sorted()))
            }
        }
        if source.members.isEmpty {
            causes.append(
                .invalid(
                    place, "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef` or `secretKeyRef`"))
        } else if variable["value"]?.string ?? "" != "" {
            causes.append(.invalid(place, "may not be specified when `value` is not empty"))
        } else if source.members.count > 1 {
            causes.append(.invalid(place, "may not have more than one field specified at a time"))
        }
        return causes
    }

    /// Validates a seccomp or AppArmor profile: `localhostProfile` is required for the type `Localhost`, and forbidden
    /// otherwise.
    private static func profile(_ profile: JSONTree, at path: String) -> [Cause] {
        let (name, place) = (profile["localhostProfile"]?.string, "\(path).localhostProfile")
        if profile["type"] == "Localhost" { return name == nil ? [.required(place, "must be set for Localhost")] : [] }
        return name.map { [.invalid(place, "\"\($0)\": can only be set for Localhost")] } ?? []
    }

    private static func privileges(_ context: JSONTree, at path: String) -> [Cause] {
        guard context["allowPrivilegeEscalation"] == .boolean(false) else { return [] }
        let isPrivileged = context["privileged"] == .boolean(true)
        let isAdministrator = context[path: ["capabilities", "add"]]?.elements.contains("CAP_SYS_ADMIN") ?? false
        return [isPrivileged, isAdministrator].filter(\.self).map { _ in
            .invalid(path, "cannot set `allowPrivilegeEscalation` to false together with higher privileges")
        }
    }

    // MARK: Where pods may run

    private static func toleration(_ toleration: JSONTree, at path: String) -> [Cause] {
        let (key, value) = (toleration["key"]?.string ?? "", toleration["value"]?.string ?? "")
        let (sign, effect) = (toleration["operator"]?.string ?? "", toleration["effect"]?.string ?? "")
        var causes = key.isEmpty ? [] : self.name(.qualified, key, at: "\(path).key")
        if key.isEmpty, sign != "Exists" {
            causes.append(.invalid("\(path).operator", "operator must be Exists when `key` is empty"))
        }
        if toleration["tolerationSeconds"] != nil, effect != "NoExecute" {
            causes.append(.invalid("\(path).effect", "effect must be 'NoExecute' when `tolerationSeconds` is set"))
        }
        switch sign {
        case "", "Equal":
            causes += NameRule.labelValue.allows(value) ? [] : [.invalid("\(path).operator", "\"\(value)\"")]
        case "Exists":
            causes +=
                value.isEmpty ? [] : [.invalid("\(path).operator", "value must be empty when `operator` is 'Exists'")]
        default: causes.append(.notSupported("\(path).operator", sign, ["Equal", "Exists"]))
        }
        return causes + (effect.isEmpty ? [] : self.effect(effect, at: path))
    }

    static func effect(_ effect: String, at path: String) -> [Cause] {
        let effects = ["NoSchedule", "PreferNoSchedule", "NoExecute"]
        if effect.isEmpty { return [.required("\(path).effect", "")] }
        return effects.contains(effect) ? [] : [.notSupported("\(path).effect", effect, effects)]
    }

    private static func affinityTerm(_ term: JSONTree, at path: String) -> [Cause] {
        let lists = ["matchLabelKeys", "mismatchLabelKeys"]
        let keys = lists.map { term[$0]?.elements ?? [] }
        // As in the real server, the error's path says `namespace` instead of `namespaces`, and has no index.
        var causes = (term["namespaces"]?.elements ?? []).flatMap {
            self.name(.label, $0.string ?? "", at: "\(path).namespace")
        }
        for (list, keys) in zip(lists, keys) where !keys.isEmpty {
            causes +=
                term["labelSelector"] == nil
                ? [.forbidden("\(path).\(list)", "must not be specified when labelSelector is not set")]
                : keys.enumerated().flatMap { self.name(.qualified, $1.string ?? "", at: "\(path).\(list)[\($0)]") }
        }
        return causes
            + keys[0].enumerated().filter { keys[1].contains($1) }.map {
                .invalid("\(path).matchLabelKeys[\($0)]", "\($1.text): exists in both lists of keys")
            }
    }

    private static func requirement(_ requirement: JSONTree, _ known: [String], at path: String) -> [Cause] {
        let (sign, count) = (requirement["operator"]?.string ?? "", requirement["values"]?.elements.count ?? 0)
        guard known.contains(sign) else {
            return [.invalid("\(path).operator", "\"\(sign)\": not a valid selector operator")]
        }
        switch sign {
        case "In", "NotIn":
            return count > 0
                ? [] : [.required("\(path).values", "must be specified when `operator` is 'In' or 'NotIn'")]
        case "Gt", "Lt":
            return count == 1
                ? [] : [.required("\(path).values", "must be specified single value when `operator` is 'Lt' or 'Gt'")]
        default:
            let text = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"
            return count == 0 ? [] : [.forbidden("\(path).values", text)]
        }
    }

    private static func labelValues(_ requirement: JSONTree, at path: String) -> [Cause] {
        (requirement["values"]?.elements ?? []).enumerated().flatMap { index, value in
            self.name(.labelValue, value.string ?? "", at: "\(path).values[\(index)]")
        }
    }

    private static func nodeRequirement(_ requirement: JSONTree, at path: String) -> [Cause] {
        let key = requirement["key"]?.string ?? ""
        guard path.contains("matchFields[") else {
            let signs = ["DoesNotExist", "Exists", "Gt", "In", "Lt", "NotIn"]
            let isPreferred = path.contains("preferredDuringScheduling")
            return self.requirement(requirement, signs, at: path) + self.name(.qualified, key, at: "\(path).key")
                + (isPreferred ? [] : self.labelValues(requirement, at: path))
        }
        var causes: [Cause] = []
        let values = requirement["values"]?.elements ?? []
        if !["In", "NotIn"].contains(requirement["operator"]) {
            causes.append(.invalid("\(path).operator", "not a valid selector operator"))
        } else if values.count != 1 {
            causes.append(.required("\(path).values", "must be only one value when `operator` is 'In' or 'NotIn'"))
        }
        guard key == "metadata.name" else {
            return causes + [.invalid("\(path).key", "\"\(key)\": not a valid field selector key")]
        }
        return causes
            + values.enumerated().flatMap { self.name(.subdomain, $1.string ?? "", at: "\(path).values[\($0)]") }
    }
}
