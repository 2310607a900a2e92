import ClusterImport
import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel

/// The changes of one pod, node, NodeClaim or Job. Most remove what Berth has left there.
struct CleanupStep {
    struct Patch {
        let path: ResourcePath
        let kind: KubernetesClient.PatchKind
        let body: JSONTree
    }

    /// For example `pod ml/trainer-0`.
    let title: String
    let path: ResourcePath
    /// For example `gate` and `nomination`.
    private(set) var parts: [String] = []
    private(set) var patches: [Patch] = []
    private var addsParts: Bool = false
    private(set) var deletes: Bool = false

    static let nodeClaims: ResourcePath = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodeclaims")

    /// The keys of the taints that this release or an earlier one puts on nodes.
    private static let taintKeys = Set(Taint.renamedKeys.keys).union([
        Taint.scaleDown.key, Taint.interruptionKey, Taint.kept.key, Taint.drainedKey,
    ])

    /// Nil if there is nothing to remove. A pod that has a node keeps its pin, which does no harm.
    init?(pod: ManifestObject, gate: String) {
        guard pod.isWaitingForNode else { return nil }
        self.title = "pod \(pod.key.namespace)/\(pod.key.name)"
        self.path = .pod(pod.key.namespace, pod.key.name)
        let metadata: JSONTree = ["uid": .string(pod.uid)]
        let isGated = ObservedPodReader.gates(of: pod.value).contains(gate)
        let known = pod.value["status"]

        var status: JSONTree = [:]
        // The nomination of any other pod may be kube-scheduler's, which also corrects it.
        let isOurs = isGated || pod.ownPin != nil || ObservedPodReader.namesUs(pod.value)
        if isOurs, known?["nominatedNodeName"]?.string?.isEmpty == false {
            self.parts.append("nomination")
            status["nominatedNodeName"] = .null
        }
        let types = known?["conditions"].map { $0.elements.compactMap { $0["type"]?.string } } ?? []
        let conditions = types.filter { $0.hasPrefix("berth.dev/") }
        if !conditions.isEmpty {
            self.parts.append("condition")
            status["conditions"] = .array(conditions.map { ["type": .string($0), "$patch": "delete"] })
        }
        if !self.parts.isEmpty {
            self.patches.append(
                Patch(
                    path: self.path.subresource("status"), kind: .strategic,
                    body: ["metadata": metadata, "status": status]))
        }
        // The gate comes last, so that kube-scheduler never acts on the nomination.
        if isGated {
            self.parts.insert("gate", at: 0)
            let spec: JSONTree = ["schedulingGates": [["name": .string(gate), "$patch": "delete"]]]
            self.patches.append(Patch(path: self.path, kind: .strategic, body: ["metadata": metadata, "spec": spec]))
        }
        if self.patches.isEmpty { return nil }
    }

    /// Nil if there is nothing to remove. The patch replaces all taints, so it fails if the node has changed.
    ///
    /// - Parameter busy: The nodes that keep their protection, because Karpenter would evict their pods to save cost.
    init?(node: ManifestObject, busy: Set<String>) {
        self.title = "node \(node.key.name)"
        self.path = .node(node.key.name)
        var body: JSONTree = ["metadata": ["resourceVersion": .string(node.resourceVersion)]]
        let taints = node.value["spec"]?["taints"].map { JSONTree($0).elements } ?? []
        self.parts = taints.compactMap { $0["key"]?.string }.filter(Self.taintKeys.contains).map { "taint \($0)" }
        if !self.parts.isEmpty {
            body["spec"] = ["taints": .array(taints.filter { !Self.taintKeys.contains($0["key"]?.string ?? "") })]
        }
        if node.isProtectedByUs, !busy.contains(node.key.name) {
            self.parts.append("protection from other autoscalers")
            let metadata = node.value["metadata"]
            let marks = DisruptionMarks.ofOwnedNode(hasNodePool: metadata?["labels"]?["karpenter.sh/nodepool"] != nil) {
                metadata?["annotations"]?[$0] != nil
            }
            body[path: ["metadata", "annotations"]] = .object(marks.map { .init($0, .null) })
        }
        if self.parts.isEmpty { return nil }
        self.patches = [Patch(path: self.path, kind: .merge, body: body)]
    }

    /// Nil unless the NodeClaim has Berth's protection, and names none of these nodes. Karpenter names a node once it has registered.
    init?(nodeClaim: ManifestObject, nodes: Set<String>) {
        let node: String = nodeClaim.value["status"]?["nodeName"]?.string ?? ""
        guard nodeClaim.isProtectedByUs, !nodes.contains(node) else { return nil }
        var path: ResourcePath = Self.nodeClaims
        path.name = nodeClaim.key.name
        self.init(unprotecting: nodeClaim, title: "nodeclaim \(nodeClaim.key.name)", path: path)
    }

    init(unprotecting pod: ManifestObject) {
        self.init(
            unprotecting: pod, title: "pod \(pod.key.namespace)/\(pod.key.name)",
            path: .pod(pod.key.namespace, pod.key.name))
    }

    private init(unprotecting object: ManifestObject, title: String, path: ResourcePath) {
        (self.title, self.path, self.parts) = (title, path, [DisruptionMarks.doNotDisrupt])
        let marks: JSONTree = .object(DisruptionMarks.ofOwnedPod.map { .init($0, .null) })
        let body: JSONTree = ["metadata": ["uid": .string(object.uid), "annotations": marks]]
        self.patches = [Patch(path: path, kind: .merge, body: body)]
    }

    /// Nil unless the Job has Berth's mark of a suspension.
    init?(job: ManifestObject) {
        guard JobSuspension.isMarked(job) else { return nil }
        self.title = "job \(job.key.namespace)/\(job.key.name)"
        self.path = JobSuspension.path(job.key.namespace, job.key.name)
        self.parts = [JobSuspension.isSuspendedByBerth(job) ? "suspension" : JobSuspension.annotation]
        self.patches = [Patch(path: self.path, kind: .merge, body: JobSuspension.ending(job))]
    }

    init(deletingPlaceholder pod: ManifestObject) {
        self.title = "pod \(pod.key.namespace)/\(pod.key.name)"
        self.path = .pod(pod.key.namespace, pod.key.name)
        (self.parts, self.deletes) = (["this placeholder"], true)
    }

    init(protecting pod: ManifestObject) {
        self.title = "pod \(pod.key.namespace)/\(pod.key.name)"
        self.path = .pod(pod.key.namespace, pod.key.name)
        (self.parts, self.addsParts) = ([DisruptionMarks.doNotDisrupt], true)
        let marks: JSONTree = .object(DisruptionMarks.ofOwnedPod.map { .init($0, "true") })
        let body: JSONTree = ["metadata": ["uid": .string(pod.uid), "annotations": marks]]
        self.patches = [Patch(path: self.path, kind: .merge, body: body)]
    }

    func line(isDryRun: Bool) -> String {
        let verb: String = self.addsParts ? (isDryRun ? "would add" : "added") : (isDryRun ? "would remove" : "removed")
        return "\(self.title): \(verb) \(self.parts.joined(separator: ", "))"
    }
}

extension ManifestObject {
    /// Whether the pod has no node, and has neither ended nor been deleted.
    var isWaitingForNode: Bool {
        (self.value["spec"]?["nodeName"]?.string ?? "").isEmpty && self.value["metadata"]?["deletionTimestamp"] == nil
            && !self.hasEnded
    }

    /// Whether Berth keeps Karpenter and cluster-autoscaler from removing this node, or the node of this pod or NodeClaim.
    var isProtectedByUs: Bool { self.value["metadata"]?["annotations"]?[DisruptionOwner.annotation]?.string == "true" }

    /// The pod's node, if the pod has not ended, and belongs to neither a DaemonSet nor the node itself.
    var nodeOfWork: String? {
        self.hasEnded || self.isOwned(by: "DaemonSet") || self.isOwned(by: "Node")
            ? nil : self.value["spec"]?["nodeName"]?.string
    }

    /// `nodeOfWork`, if the pod requests or claims devices. Any extended resource counts, because it may be a pool's
    /// `deviceResource`.
    var nodeOfGPUWork: String? {
        let spec = self.value["spec"].map(JSONTree.init) ?? [:]
        let containers = (spec["containers"]?.elements ?? []) + (spec["initContainers"]?.elements ?? [])
        let limits = containers.flatMap { $0[path: ["resources", "limits"]]?.members ?? [] }
        return spec["resourceClaims"] != nil || limits.contains(where: { ResourceName($0.key).isExtended })
            ? self.nodeOfWork : nil
    }

    func isOwned(by kind: String) -> Bool {
        self.value["metadata"]?["ownerReferences"]?.elements.contains { $0["kind"]?.string == kind } ?? false
    }

    var hasEnded: Bool { ["Succeeded", "Failed"].contains(self.value["status"]?["phase"]?.string) }

    /// The node that Berth pinned the pod to.
    var ownPin: NodeName? {
        let pin = ObservedPodReader.pinnedNode(self.value)
        return self.value["metadata"]?["annotations"]?[PlacementMarks.pinnedNode]?.string == pin?.rawValue
            ? pin : nil
    }
}
