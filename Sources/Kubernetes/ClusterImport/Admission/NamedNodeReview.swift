import KubernetesAPI
import SchedulingModel

/// Checks pods whose manifest sets `nodeName`. Such a pod bypasses the scheduler, so only the node's kubelet admits or
/// rejects it.
struct NamedNodeReview {
    private let nodes: [NodeName: NodeState]
    private var podsByNode: [NodeName: [PodState]] = [:]

    private init(_ snapshot: ClusterSnapshot) {
        self.nodes = Dictionary(snapshot.nodes.map { ($0.name, $0) }) { $1 }
    }

    /// Returns a copy of the snapshot in which each pod that its kubelet would reject is marked invalid, with the
    /// reason.
    ///
    /// - Parameter objects: The whole input. Pods in a `List` that also contains nodes come from an existing cluster
    ///   and are not checked.
    static func reviewed(_ snapshot: ClusterSnapshot, _ objects: [ManifestObject]) -> ClusterSnapshot {
        let manifests = self.manifests(in: objects).union(self.expanded(snapshot, objects))
        if manifests.isEmpty { return snapshot }
        var review = NamedNodeReview(snapshot)
        for pod in snapshot.pods where !manifests.contains(pod.key) {
            if let node = pod.node { review.podsByNode[node, default: []].append(pod) }
        }
        let pods = snapshot.pods.map { manifests.contains($0.key) ? review.judged($0) : $0 }
        return ClusterSnapshot(
            nodes: snapshot.nodes, pods: pods, groups: snapshot.groups, topology: snapshot.topology,
            budgets: snapshot.budgets)
    }

    /// New pods from manifests that name a node.
    private static func manifests(in objects: [ManifestObject]) -> Set<PodKey> {
        let named = objects.filter { object in
            ObjectKind.of(object) == .pod && object.uid.isEmpty && object.value["spec"]?["nodeName"]?.string != nil
                && object.value["metadata"]?["creationTimestamp"]?.string == nil && object.value["status"] == nil
        }
        guard !named.isEmpty else { return [] }
        let lists = Set(objects.filter { ObjectKind.of($0) == .node }.compactMap { Self.list(of: $0) })
        return Set(
            named.filter { pod in self.list(of: pod).map { !lists.contains($0) } ?? true }
                .map(\.planKey))
    }

    /// Pods that controllers would create from a template that names a node.
    private static func expanded(_ snapshot: ClusterSnapshot, _ objects: [ManifestObject]) -> Set<PodKey> {
        let hasTemplate = objects.contains { object in
            WorkloadObject(object) != nil && object.value["spec"]?["template"]?["spec"]?["nodeName"] != nil
        }
        guard hasTemplate else { return [] }
        let existing = Set(objects.filter { ObjectKind.of($0) == .pod }.map(\.planKey))
        return Set(snapshot.pods.filter { $0.node != nil && !existing.contains($0.key) }.map(\.key))
    }

    private static func list(of object: ManifestObject) -> ManifestOrigin? {
        object.origin.itemIndex.map { _ in
            ManifestOrigin(file: object.origin.file, documentIndex: object.origin.documentIndex)
        }
    }

    private mutating func judged(_ pod: PodState) -> PodState {
        guard let name = pod.node, let node = self.nodes[name] else { return pod }
        if let lack = self.lack(of: node, for: pod) {
            var refused = pod
            refused.markInvalid("spec.nodeName: found \(name), \(lack)", cause: .field("spec.nodeName"))
            return refused
        }
        self.podsByNode[name, default: []].append(pod)
        return pod
    }

    /// Why the kubelet would reject the pod; nil if it admits the pod. Checks the node selector, node affinity,
    /// `NoExecute` taints, host ports and free resources.
    private func lack(of node: NodeState, for pod: PodState) -> String? {
        let constraints = pod.constraints
        if !constraints.selects(node) { return "whose labels do not match the pod's node selector or affinity" }
        if let taint = node.taints.first(where: { $0.effect == .noExecute && constraints.refuses($0) }) {
            return "whose taint \(taint.key):NoExecute the pod does not tolerate"
        }
        let others = self.podsByNode[node.name] ?? []
        let ports = others.flatMap(\.constraints.hostPorts)
        if let port = constraints.hostPorts.first(where: { port in ports.contains { $0.conflicts(with: port) } }) {
            return "where another pod has the host port \(port.port)"
        }
        var held = ResourceAmounts()
        for other in others { held.add(other.requests) }
        held[.pods] = Int64(others.count)
        var asked = pod.requests
        asked[.pods] = 1
        for entry in asked.entries where node.allocatable[entry.name] > 0 || entry.name.isAccelerator {
            let free = node.allocatable[entry.name].subtractingSaturated(held[entry.name])
            if entry.amount > free { return "which has too little \(entry.name.rawValue) free for the pod" }
        }
        return nil
    }
}

extension ManifestObject {
    fileprivate var planKey: PodKey {
        let key = self.key
        return PodKey(namespace: key.namespace.isEmpty ? "default" : key.namespace, name: key.name)
    }
}
