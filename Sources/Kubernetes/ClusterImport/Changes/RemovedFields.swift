import KubernetesAPI
import SchedulingModel

/// The fields of an exported workload that a manifest removes.
///
/// A manifest also lacks the fields that the API server fills in. So a field counts as removed only if it gets no
/// default, and matters for scheduling. A manifest without containers or resources is a patch, and removes nothing.
struct RemovedFields {
    /// The keys that lead to each field, starting below `spec`. The positions in lists are left out.
    private(set) var paths: [[String]] = []
    /// Whether Kueue writes its flavors into the pod templates.
    private let isQueued: Bool

    init(from exported: ManifestObject, by manifest: ManifestObject) {
        self.isQueued = exported.label(KueueKeys.queue) != nil
        guard let found = exported.value["spec"], let wanted = manifest.value["spec"],
            wanted.hasMember(where: { key, _ in key == "containers" || key == "resources" })
        else {
            return
        }
        let record = exported.value["metadata"]?["annotations"]?[Self.lastApplied]?.string
        let applied = record.flatMap { try? JSONDocument.parse($0) }?.root["spec"]
        self.compare(found, wanted, applied: applied, at: [])
    }

    /// What `kubectl apply` was last given. It removes no field that is missing there.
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
            if stated == nil, self.isRemovable(key, value, in: path.last ?? "") {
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
    private static let holdsRemovable: Set = ["metadata", "annotations", "resources", "limits", "requests"]

    private func isRemovable(_ key: String, _ value: JSONValue, in parent: String) -> Bool {
        if self.isQueued, Self.setByKueue.contains(key) || parent == "nodeSelector" { return false }
        switch parent {
        case "nodeSelector": return true
        // Webhooks add default amounts of CPU and memory.
        case "limits", "requests": return key.contains("/")
        case "annotations":
            return key.hasPrefix("berth.dev/") || DeclaredShare.kaiAnnotations.contains(key)
        case "" where key == "strategy": return value["type"]?.string == "Recreate"
        default: return (parent.hasSuffix("ReplicaSpecs") || Self.withoutDefault.contains(key)) && !Self.isEmpty(value)
        }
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
        // The merge replaces lists as a whole, so only the paths that lead through none are needed.
        for path in RemovedFields(from: self, by: manifest).paths where self.value["spec"]?[path: path] != nil {
            tree[path: ["spec"] + path] = nil
        }
        tree.merge(JSONTree(manifest.value))
        guard let document = try? JSONDocument.parse(tree.text) else { return nil }
        return ManifestObject(
            apiVersion: self.apiVersion, kind: self.kind, value: document.root, origin: manifest.origin)
    }
}
