import ClusterImport
import KubernetesAPI
import LoopImport
import Primitives
import SchedulingModel

/// The JSON patch that releases a pod: it removes Berth's gate, pins the pod to its node, and records the pin and the
/// chosen devices in annotations.
///
/// The pin is a required node affinity on `matchFields: metadata.name`. It is added to every existing term: terms are
/// alternatives, so a term without the pin would allow other nodes. The patch tests UID and version, so it fails as a
/// whole if the pod was replaced or has changed.
struct ReleasePatch {
    let operations: JSONTree

    /// Nil if the pod does not have the gate, or if the node no longer has the chosen cards.
    ///
    /// - Parameter provisioned: What a node that was bought through a ProvisioningRequest requires of its pods; nil for
    ///   other nodes.
    init?(
        _ pod: ManifestObject, gate: String, assignment: Assignment, node: ManifestObject? = nil,
        provisioned: ProvisionedNode? = nil
    ) {
        guard var operations = Self.removal(of: gate, from: pod),
            let cards = CardPin.annotations(of: pod.value, on: node?.value, devices: assignment.devices)
        else { return nil }
        operations += Self.pin(pod.value, assignment.node)
        var annotations = [
            (PlacementMarks.pinnedNode, Optional(assignment.node.rawValue)),
            (DeviceAnnotation.key, DeviceAnnotation(assignment.devices)?.text),
        ]
        annotations += cards.map { ($0.key, $0.text) }
        annotations += assignment.marks.map { ($0.key, $0.text) }
        // Kueue's annotations stay, unless cluster-autoscaler needs the name of its own request.
        let used = ProvisioningClass.request(usedBy: pod.value)
        if provisioned?.request != nil || used == nil {
            let name = provisioned?.request == nil ? nil : provisioned?.provisioningClass.rawValue
            annotations += [
                (ProvisioningClass.requestAnnotation, provisioned?.request), (ProvisioningClass.classAnnotation, name),
                (ProvisioningClass.savedRequestAnnotation, used),
            ]
        }
        operations += Self.annotations(pod.value, annotations)
        if provisioned?.provisioningClass == .queued { operations += Self.admission(pod.value, provisioned) }
        self.operations = .array(operations)
    }

    /// The node selector and toleration that GKE requires for the nodes of a provisioning request.
    private static func admission(_ pod: JSONValue, _ provisioned: ProvisionedNode?) -> [JSONTree] {
        let spec = JSONTree(pod)["spec"] ?? [:]
        var operations: [JSONTree] = []
        if let resize = provisioned?.resizeRequest {
            var selector = spec["nodeSelector"] ?? [:]
            selector[ProvisionedNode.label] = .string(resize)
            operations.append(Self.operation("add", "/spec/nodeSelector", selector))
        }
        let toleration: JSONTree = [
            "key": .string(Taint.queued.key), "operator": "Exists", "effect": .string(Taint.queued.effect.rawValue),
        ]
        let known = spec["tolerations"]?.elements ?? []
        if !known.contains(toleration) {
            operations.append(Self.operation("add", "/spec/tolerations", .array(known + [toleration])))
        }
        return operations
    }

    /// A patch that only removes the gate, for a pod that Berth binds itself or leaves to kube-scheduler. Nil if the
    /// pod does not have the gate.
    init?(ungating pod: ManifestObject, gate: String) {
        guard let operations = Self.removal(of: gate, from: pod) else { return nil }
        self.operations = .array(operations)
    }

    private static func removal(of gate: String, from pod: ManifestObject) -> [JSONTree]? {
        guard let position = ObservedPodReader.gates(of: pod.value).firstIndex(of: gate) else { return nil }
        return [
            Self.operation("test", "/metadata/uid", .string(pod.uid)),
            Self.operation("test", "/metadata/resourceVersion", .string(pod.resourceVersion)),
            ["op": "remove", "path": .string("/spec/schedulingGates/\(position)")],
        ]
    }

    private static func operation(_ name: JSONTree, _ path: String, _ value: JSONTree) -> JSONTree {
        ["op": name, "path": .string(path), "value": value]
    }

    /// The operations that set the `wanted` annotations. A nil text removes the annotation, which an earlier decision
    /// may have left on the pod.
    private static func annotations(_ pod: JSONValue, _ wanted: [(key: String, text: String?)]) -> [JSONTree] {
        let known = pod["metadata"]?["annotations"]
        guard known?.isObject ?? false else {
            let members = wanted.compactMap { key, text in text.map { JSONTree.Member(key, .string($0)) } }
            return [Self.operation("add", "/metadata/annotations", .object(members))]
        }
        return wanted.compactMap { key, text in
            let path = "/metadata/annotations/\(key.replacing("/", with: "~1"))"
            if let text { return Self.operation("add", path, .string(text)) }
            return known?[key] == nil ? nil : ["op": "remove", "path": .string(path)]
        }
    }

    private static let affinity = ["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"]

    private static func pin(_ pod: JSONValue, _ node: NodeName) -> [JSONTree] {
        let field: JSONTree = ["key": "metadata.name", "operator": "In", "values": [.string(node.rawValue)]]
        let spec = JSONTree(pod)["spec"] ?? [:]
        let terms = spec[path: Self.affinity + ["nodeSelectorTerms"]]?.elements ?? []
        guard terms.isEmpty else {
            return terms.enumerated().map { index, term in
                let path = "/spec/\(Self.affinity.joined(separator: "/"))/nodeSelectorTerms/\(index)/matchFields"
                let fields = term["matchFields"]?.elements ?? []
                return Self.operation("add", path, .array(fields + [field]))
            }
        }
        var value: JSONTree = ["nodeSelectorTerms": [["matchFields": [field]]]]
        // Adds the missing part of the path as one value, below the longest part that already exists.
        var path = Self.affinity
        while path.count > 1, spec[path: Array(path.dropLast())] == nil {
            value = .object([.init(path.removeLast(), value)])
        }
        return [Self.operation("add", "/spec/" + path.joined(separator: "/"), value)]
    }
}

extension Assignment {
    /// The annotations that let Karpenter and a restarted process treat the pod as this one would.
    var marks: [(key: String, text: String)] {
        var marks = self.followsMove ? [(key: PlacementMarks.followsMove, text: "true")] : []
        if let until = self.borrowedUntilSeconds {
            marks.append((PlacementMarks.borrowedUntil, UTCCalendar.text(secondsSince1970: until)))
        }
        if self.needsProtection { marks += DisruptionMarks.ofOwnedPod.map { ($0, "true") } }
        return marks
    }
}
