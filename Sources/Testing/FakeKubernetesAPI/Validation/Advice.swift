import KubernetesAPI

/// Warnings about settings that are valid but probably not intended.
enum Advice {
    /// The warnings for a new object, or for a change if `old` is given.
    static func about(_ object: JSONTree, _ kind: ResourceKind, old: JSONTree? = nil) -> [String] {
        if kind.isCustom { return self.finalizers(object, old) }
        let isCounted = old?["metadata"]?["generation"] != object["metadata"]?["generation"]
        let name = object["metadata"]?["name"]?.string ?? ""
        let isLabel = old != nil || NameRule.label.allows(name)
        let advised = "which can result in surprising behavior; a DNS label is recommended"
        var found: [String] = []
        switch kind.builtInKind {
        case "Pod":
            guard old == nil else { return [] }
            if !isLabel {
                found.append("metadata.name: this is used in the Pod's hostname, \(advised): \(problems(name))")
            }
            return found + self.pods(object, at: "")
        case "Deployment", "ReplicaSet", "Job", "CronJob":
            if !isLabel {
                found.append("metadata.name: this is used in Pod names and hostnames, \(advised): \(problems(name))")
            }
        case "StatefulSet", "DaemonSet": break
        default: return []
        }
        guard isCounted else { return [] }
        let path = (kind.kind == "CronJob" ? ["spec", "jobTemplate"] : []) + ["spec", "template"]
        return found + self.pods(object[path: path] ?? [:], at: path.joined(separator: ".") + ".")
    }

    private static func problems(_ name: String) -> String {
        "[\(NameRule.label.problems(name).joined(separator: " "))]"
    }

    private static func finalizers(_ object: JSONTree, _ old: JSONTree?) -> [String] {
        let before = old.map(FakeAPIServer.finalizers) ?? []
        return FakeAPIServer.finalizers(object).filter { !before.contains($0) }.compactMap(\.string).sorted()
            .filter { !$0.contains("/") && !["orphan", "foregroundDeletion", "kubernetes"].contains($0) }
            .map { name in
                let path = name.contains(".") ? " including a path (/)" : ""
                return "metadata.finalizers: \"\(name)\": prefer a domain-qualified finalizer name\(path) "
                    + "to avoid accidental conflicts with other finalizer writers"
            }
    }

    // MARK: Pods

    private static let oldLabels: [String: String] = [
        "beta.kubernetes.io/arch": "deprecated since v1.14; use \"kubernetes.io/arch\" instead",
        "beta.kubernetes.io/os": "deprecated since v1.14; use \"kubernetes.io/os\" instead",
        "failure-domain.beta.kubernetes.io/region":
            "deprecated since v1.17; use \"topology.kubernetes.io/region\" instead",
        "failure-domain.beta.kubernetes.io/zone": "deprecated since v1.17; use \"topology.kubernetes.io/zone\" instead",
        "beta.kubernetes.io/instance-type":
            "deprecated since v1.17; use \"node.kubernetes.io/instance-type\" instead",
        "app.kubernetes.io/created-by": "deprecated since v1.9",
        "scheduler.alpha.kubernetes.io/preferAvoidPods": "deprecated since v1.22; use Taints and Tolerations instead",
        "node-role.kubernetes.io/master": "use \"node-role.kubernetes.io/control-plane\" instead",
    ]

    private static let oldVolumes: [(field: String, since: String)] = [
        ("photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"),
        ("gitRepo", "deprecated in v1.11, and disabled by default in v1.33+"),
        ("scaleIO", "deprecated in v1.16, non-functional in v1.22+"),
        ("flocker", "deprecated in v1.22, non-functional in v1.25+"),
        ("storageos", "deprecated in v1.22, non-functional in v1.25+"),
        ("quobyte", "deprecated in v1.22, non-functional in v1.25+"),
        ("glusterfs", "deprecated in v1.25, non-functional in v1.26+"),
        ("cephfs", "deprecated in v1.28, non-functional in v1.31+"),
        ("rbd", "deprecated in v1.28, non-functional in v1.31+"),
    ]

    /// - Parameter place: The path of the pod or template, with a trailing dot.
    private static func pods(_ pod: JSONTree, at place: String) -> [String] {
        let (spec, path) = (pod["spec"] ?? [:], "\(place)spec")
        var found = (spec["nodeSelector"]?.members ?? []).compactMap { label in
            self.oldLabels[label.key].map { "\(path).nodeSelector[\(label.key)]: \($0)" }
        }
        found += self.affinity(spec["affinity"] ?? [:], at: "\(path).affinity")
        for (index, spread) in (spec["topologySpreadConstraints"]?.elements ?? []).enumerated() {
            let place = "\(path).topologySpreadConstraints[\(index)]"
            if let key = spread["topologyKey"]?.string, let text = self.oldLabels[key] {
                found.append("\(place).topologyKey: \(key) is \(text)")
            }
            found += self.selector(spread, at: place)
        }
        for (index, volume) in (spec["volumes"]?.elements ?? []).enumerated() {
            found += self.oldVolumes.filter { volume[$0.field] != nil }
                .map { "\(path).volumes[\(index)].\($0.field): \($0.since)" }
        }
        found += self.repeated(spec["hostAliases"], "ip", at: "\(path).hostAliases")
        found += self.repeated(spec["imagePullSecrets"], "name", at: "\(path).imagePullSecrets")
        for (index, secret) in (spec["imagePullSecrets"]?.elements ?? []).enumerated() {
            guard secret["name"]?.string ?? "" == "" else { continue }
            found.append("\(path).imagePullSecrets[\(index)].name: invalid empty name \"\"")
        }
        for list in ["initContainers", "containers"] {
            for (index, container) in (spec[list]?.elements ?? []).enumerated() {
                found += self.container(container, at: "\(path).\(list)[\(index)]")
            }
        }
        if let grace = spec["terminationGracePeriodSeconds"]?.integer, grace < 0 {
            let text = "must be >= 0; negative values are invalid and will be treated as 1"
            found.append("\(path).terminationGracePeriodSeconds: \(text)")
        }
        return found
    }

    private static func affinity(_ affinity: JSONTree, at path: String) -> [String] {
        let (required, preferred) = (
            "requiredDuringSchedulingIgnoredDuringExecution", "preferredDuringSchedulingIgnoredDuringExecution"
        )
        var found: [String] = []
        func judge(_ term: JSONTree, _ place: String) {
            for (index, expression) in (term["matchExpressions"]?.elements ?? []).enumerated() {
                guard let key = expression["key"]?.string, let text = self.oldLabels[key] else { continue }
                found.append("\(place).matchExpressions[\(index)].key: \(key) is \(text)")
            }
        }
        let nodes = affinity["nodeAffinity"]
        for (index, term) in (nodes?[path: [required, "nodeSelectorTerms"]]?.elements ?? []).enumerated() {
            judge(term, "\(path).nodeAffinity.\(required).nodeSelectorTerms[\(index)]")
        }
        for (index, term) in (nodes?[preferred]?.elements ?? []).enumerated() {
            judge(term["preference"] ?? [:], "\(path).nodeAffinity.\(preferred)[\(index)].preference")
        }
        for kind in ["podAffinity", "podAntiAffinity"] {
            for (index, term) in (affinity[kind]?[required]?.elements ?? []).enumerated() {
                found += self.selector(term, at: "\(path).\(kind).\(required)[\(index)]")
            }
            for (index, term) in (affinity[kind]?[preferred]?.elements ?? []).enumerated() {
                let place = "\(path).\(kind).\(preferred)[\(index)].podAffinityTerm"
                found += self.selector(term["podAffinityTerm"] ?? [:], at: place)
            }
        }
        return found
    }

    private static func selector(_ holder: JSONTree, at path: String) -> [String] {
        guard holder["labelSelector"] ?? .null == .null else { return [] }
        return ["\(path).labelSelector: a null labelSelector results in matching no pod"]
    }

    private static func repeated(_ list: JSONTree?, _ field: String, at path: String) -> [String] {
        var seen: Set<String> = []
        return (list?.elements ?? []).enumerated().compactMap { index, element in
            let value = element[field]?.string ?? ""
            return seen.insert(value).inserted ? nil : "\(path)[\(index)].\(field): duplicate \(field) \"\(value)\""
        }
    }

    private static func container(_ container: JSONTree, at path: String) -> [String] {
        var found: [String] = []
        for list in ["limits", "requests"] {
            for resource in ["memory", "ephemeral-storage"] {
                guard let amount = container[path: ["resources", list, resource]],
                    PodResources.thousandths(amount) % 1_000 != 0
                else { continue }
                let text = "fractional byte value \(amount.text) is invalid, must be an integer"
                found.append("\(path).resources.\(list)[\(resource)]: \(text)")
            }
        }
        var seen: Set<String> = []
        for (index, variable) in (container["env"]?.elements ?? []).enumerated() {
            let name = variable["name"]?.string ?? ""
            guard !seen.insert(name).inserted else { continue }
            let (value, own) = (variable["value"]?.string ?? "", "$(\(name))")
            guard variable["valueFrom"] != nil || value == own || !value.contains(own) else { continue }
            let text = "hides previous definition of \"\(name)\", which may be dropped when using apply"
            found.append("\(path).env[\(index)]: \(text)")
        }
        return found
    }
}
