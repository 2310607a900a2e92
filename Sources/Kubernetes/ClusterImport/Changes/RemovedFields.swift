import KubernetesAPI
import SchedulingModel

/// The fields of an exported workload that a manifest removes.
///
/// A manifest also lacks the fields that the API server fills in. The record of `kubectl apply` says which fields
/// the last manifest had. Without that record, a field counts as removed only if it gets no default and matters for
/// scheduling. A manifest without containers or resources is a patch, and removes nothing.
struct RemovedFields {
    /// The keys that lead to each field, starting below `spec`. The positions in lists are left out.
    private(set) var paths: [[String]] = []
    /// The workload's own annotations that are removed.
    private(set) var annotations: [String] = []
    /// Whether Kueue writes its flavors into the pod templates.
    private let isQueued: Bool

    init(from exported: ManifestObject, by manifest: ManifestObject) {
        self.isQueued = exported.label(KueueKeys.queue) != nil
        guard let found = exported.value["spec"], let wanted = manifest.value["spec"],
            wanted.hasMember(where: { key, _ in key == "containers" || key == "resources" })
        else {
            return
        }
        let path = ["metadata", "annotations"]
        let present = exported.value[path: path]
        let applied = (present?[Self.lastApplied]?.string).flatMap { try? JSONDocument.parse($0) }?.root
        self.compare(found, wanted, applied: applied?["spec"], at: [])
        self.annotations = (present?.members.map(\.key) ?? []).filter { key in
            manifest.value[path: path + [key]] == nil
                && applied.map { $0[path: path + [key]] != nil } ?? Self.isRead(annotation: key)
        }
    }

    private static let lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

    private static let setByKueue: Set = ["nodeSelector", "tolerations", "schedulingGates"]
    private static let withoutDefault = Self.setByKueue.union([
        "affinity", "nodeAffinity", "podAffinity", "podAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution",
        "topologySpreadConstraints", "nodeName", "runtimeClassName", "priorityClassName", "hostNetwork",
        "initContainers", "volumes", "resourceClaims", "claims", "command", "args",
        // Optional roles.
        "leaderTemplate", "workerGroupSpecs", "workerSpec", "worker", "prefill", "transformer", "explainer",
    ])

    /// - Parameter applied: The same part of the last applied manifest; nil if that is unknown.
    private mutating func compare(_ found: JSONValue, _ wanted: JSONValue?, applied: JSONValue?, at path: [String]) {
        for (key, value) in found.members where applied == nil || applied?[key] != nil {
            let stated = wanted?[key].flatMap { $0.isNull ? nil : $0 }
            if stated == nil, self.isRemovable(key, value, at: path, wasApplied: applied != nil) {
                self.paths.append(path + [key])
            } else if stated != nil || Self.holdsRemovable.contains(key) {
                self.compare(value, stated, applied: applied?[key], at: path + [key])
            }
        }
        for element in found.elements {
            guard let name = Self.name(of: element),
                let stated = wanted?.elements.first(where: { Self.name(of: $0) == name })
            else { continue }
            self.compare(element, stated, applied: applied?.elements.first { Self.name(of: $0) == name }, at: path)
        }
    }

    /// Objects that a manifest may lack as a whole, and of which only some members count.
    private static let holdsRemovable: Set = Self.strategies.union([
        "metadata", "annotations", "resources", "limits", "requests", "rollingUpdate", "rollingUpdateConfiguration",
    ])
    private static let strategies: Set = ["strategy", "updateStrategy", "rolloutStrategy"]

    private func isRemovable(_ key: String, _ value: JSONValue, at path: [String], wasApplied: Bool) -> Bool {
        let parent = path.last ?? ""
        if self.isQueued, Self.setByKueue.contains(key) || key == "suspend" || parent == "nodeSelector" { return false }
        // People remove `replicas` to leave the number to an autoscaler.
        if wasApplied { return key != "replicas" && !Self.holdsRemovable.contains(key) && !Self.isEmpty(value) }
        if let strategy = path.first, Self.strategies.contains(strategy) {
            return Self.differsFromDefault(key, value, of: strategy)
        }
        switch parent {
        case "nodeSelector": return true
        // Webhooks add default amounts of CPU and memory.
        case "limits", "requests": return key.contains("/")
        case "annotations": return Self.isRead(annotation: key)
        default: return (parent.hasSuffix("ReplicaSpecs") || Self.withoutDefault.contains(key)) && !Self.isEmpty(value)
        }
    }

    private static func differsFromDefault(_ key: String, _ value: JSONValue, of strategy: String) -> Bool {
        switch key {
        case "type": value.string != "RollingUpdate"
        case "partition": value.integer != 0
        case "maxSurge": strategy == "strategy" ? value.string != "25%" : value.integer != 0
        case "maxUnavailable": strategy == "strategy" ? value.string != "25%" : value.integer != 1
        default: false
        }
    }

    private static func isRead(annotation key: String) -> Bool {
        key.hasPrefix("berth.dev/") || DeclaredShare.kaiAnnotations.contains(key)
    }

    private static func name(of element: JSONValue) -> String? { (element["name"] ?? element["groupName"])?.string }

    private static func isEmpty(_ value: JSONValue) -> Bool {
        if value.isObject { return value.members.allSatisfy { self.isEmpty($0.value) } }
        if value.kind == .array { return value.elements.allSatisfy(self.isEmpty) }
        return value.isNull || value.string == "" || value.boolean == false
    }
}

extension ManifestObject {
    /// The exported object after the manifest is applied. Other fields than the `RemovedFields` keep their value if the
    /// manifest lacks them.
    func applying(_ manifest: ManifestObject) -> ManifestObject? {
        var tree = JSONTree(self.value)
        let removed = RemovedFields(from: self, by: manifest)
        for key in removed.annotations { tree[path: ["metadata", "annotations", key]] = nil }
        // The merge replaces lists as a whole, so only the paths that lead through none are needed.
        for path in removed.paths where self.value["spec"]?[path: path] != nil {
            tree[path: ["spec"] + path] = nil
        }
        tree.merge(JSONTree(manifest.value))
        guard let document = try? JSONDocument.parse(tree.text) else { return nil }
        return ManifestObject(
            apiVersion: self.apiVersion, kind: self.kind, value: document.root, origin: manifest.origin)
    }
}
