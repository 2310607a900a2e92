import KubernetesAPI

/// Validates the values that say where a pod may run, by their type.
extension Validation {
    static func placement(_ type: String, _ value: JSONTree, at path: String) -> [Cause] {
        switch type {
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
        case "v1.PreferredSchedulingTerm", "v1.WeightedPodAffinityTerm":
            let weight: Int64 = value["weight"]?.integer ?? 0
            return (1...100).contains(weight) ? [] : [.invalid("\(path).weight", "must be in the range 1-100")]
        default: return []
        }
    }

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
        let key: String = term["topologyKey"]?.string ?? ""
        if key.isEmpty { causes.append(.required("\(path).topologyKey", "")) }
        causes += self.name(.qualified, key, at: "\(path).topologyKey")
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
