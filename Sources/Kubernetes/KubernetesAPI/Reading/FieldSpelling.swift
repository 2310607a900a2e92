/// Finds fields in wrong letter case, such as `nodeselector`, which the API server ignores or refuses.
///
/// Only manifests written by hand can have them, so objects from a server are not checked.
enum FieldSpelling {
    /// The document with corrected field names, and a list of the corrections. Nil if there are none.
    static func correct(_ document: JSONDocument) -> (document: JSONDocument, fields: [(found: String, meant: String)])?
    {
        let metadata = document.root["metadata"]
        guard document.root["items"] == nil, metadata?["uid"] == nil, self.hasMisspelling(document.root) else {
            return nil
        }
        var fields: [(found: String, meant: String)] = []
        let tree = self.corrected(JSONTree(document.root), &fields)
        guard let corrected = tree.bytes.withUnsafeBytes({ try? JSONDocument(parsing: $0) }) else { return nil }
        return (corrected, fields)
    }

    /// The nesting limit, which is deeper than any Kubernetes field. A document that is nested deeper is not corrected,
    /// because `corrected` recurses once per level.
    private static let maximumDepth = 40

    private static func hasMisspelling(_ root: JSONValue) -> Bool {
        var isFound = false
        // Breadth-first instead of recursive, so that deep nesting cannot overflow the call stack.
        var level = [(value: root, isFreeForm: false)]
        for _ in 0..<self.maximumDepth where !level.isEmpty {
            var next: [(value: JSONValue, isFreeForm: Bool)] = []
            for (value, isFreeForm) in level {
                next += value.elements.map { (value: $0, isFreeForm: isFreeForm) }
                for (key, member) in value.members {
                    isFound = isFound || !isFreeForm && self.meant(key) != nil
                    next.append((value: member, isFreeForm: isFreeForm || self.freeForm.contains(key)))
                }
            }
            level = next
        }
        return isFound && level.isEmpty
    }

    private static func corrected(_ tree: JSONTree, _ fields: inout [(found: String, meant: String)]) -> JSONTree {
        switch tree {
        case .array(let elements): return .array(elements.map { self.corrected($0, &fields) })
        case .object(let members):
            let names = Set(members.map(\.key))
            return .object(
                members.map { member in
                    var key = member.key
                    // If the object also has the correctly spelled key, this key is left unchanged.
                    if let meant = self.meant(key), !names.contains(meant) {
                        fields.append((key, meant))
                        key = meant
                    }
                    let isFreeForm = self.freeForm.contains(key)
                    return JSONTree.Member(key, isFreeForm ? member.value : self.corrected(member.value, &fields))
                })
        default: return tree
        }
    }

    /// The field name in its correct letter case; nil if `key` is already correct or is unknown.
    private static func meant(_ key: String) -> String? {
        guard let known = self.known[key.lowercased()], known != key else { return nil }
        return known
    }

    /// Inside these fields, users choose the keys.
    private static let freeForm: Set<String> = [
        "labels", "annotations", "matchLabels", "nodeSelector", "limits", "requests", "allocatable", "capacity", "data",
        "stringData", "overhead", "env", "args", "command",
    ]

    /// Fields that decide where a pod can run, by their names in lower case.
    private static let known: [String: String] = {
        let fields = [
            "metadata", "spec", "status", "labels", "annotations", "namespace", "generateName", "template", "replicas",
            "containers", "initContainers", "resources", "limits", "requests", "nodeSelector", "nodeName", "affinity",
            "nodeAffinity", "podAffinity", "podAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution",
            "preferredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms", "matchExpressions", "matchLabels",
            "topologyKey", "labelSelector", "namespaceSelector", "tolerations", "taints", "tolerationSeconds",
            "topologySpreadConstraints", "maxSkew", "whenUnsatisfiable", "minDomains", "schedulerName",
            "schedulingGates", "priorityClassName", "preemptionPolicy", "runtimeClassName", "hostNetwork", "hostPort",
            "resourceClaims", "volumes", "persistentVolumeClaim", "claimName", "parallelism", "completions",
            "completionMode", "suspend", "allocatable", "capacity", "unschedulable", "minAvailable", "minMember",
            "replicatedJobs", "leaderWorkerTemplate", "workerTemplate", "leaderTemplate", "pytorchReplicaSpecs",
            "headGroupSpec", "workerGroupSpecs", "rayClusterSpec", "jobTemplate",
        ]
        return Dictionary(fields.map { ($0.lowercased(), $0) }) { first, _ in first }
    }()
}
