import KubernetesAPI
import SchedulingModel

/// Finds the running pods that are replaced or removed if a changed Deployment or StatefulSet is applied.
///
/// A plan shows the state after the rollout. If no pod may be unavailable, a new pod has to start before an old one
/// stops, so one old pod is kept.
struct RollingUpdate {
    /// All objects except the pods that are removed.
    private(set) var objects: [ManifestObject]
    private(set) var doubts: [InputDoubt] = []

    init(_ objects: [ManifestObject], changed: Set<ObjectKey>) {
        self.objects = objects
        guard !changed.isEmpty else { return }
        var podsByOwner: [ObjectKey: [ManifestObject]] = [:]
        for pod in objects where ObjectKind.of(pod) == .pod && !pod.uid.isEmpty {
            if let owner = Self.owner(of: pod), changed.contains(owner) { podsByOwner[owner, default: []].append(pod) }
        }
        guard !podsByOwner.isEmpty else { return }
        var gone: Set<String> = []
        var freed: [String: ManifestObject] = [:]
        for workload in objects {
            guard let key = ObjectKey(workload), let pods = podsByOwner[key] else { continue }
            // The API server refuses a negative number of replicas, so the pods keep running.
            guard workload.value["spec"]?["replicas"]?.integer ?? 1 >= 0 else { continue }
            let leaving = Self.leaving(pods, of: workload)
            guard !leaving.isEmpty else { continue }
            gone.formUnion(leaving.map(\.uid))
            let last = Self.keepsAll(workload) ? leaving.first { !Self.isMade($0, by: workload) } : nil
            if let last { freed[last.uid] = Self.withoutOwner(last) }
            self.doubts.append(Self.doubt(leaving, workload, keepsOne: last != nil))
        }
        self.objects = objects.compactMap { freed[$0.uid] ?? (gone.contains($0.uid) ? nil : $0) }
    }

    private static func doubt(_ pods: [ManifestObject], _ workload: ManifestObject, keepsOne: Bool) -> InputDoubt {
        let names = pods.map(\.title).sorted()
        let rest =
            keepsOne
            ? "; one of them runs until a new pod is ready, because maxUnavailable is 0 or rounds down to 0" : ""
        return InputDoubt(
            .replacedPods,
            "\(InputDoubt.list(names)) \(names.count == 1 ? "is" : "are") not counted, because the changed \(workload.title) replaces or removes \(names.count == 1 ? "it" : "them")\(rest)",
            objects: names)
    }

    // MARK: Pods to remove

    /// The workload's pods that the rollout replaces or scales down, sorted by name.
    private static func leaving(_ pods: [ManifestObject], of workload: ManifestObject) -> [ManifestObject] {
        let running = pods.filter { !["Succeeded", "Failed"].contains($0.value["status"]?["phase"]?.string) }
            .sorted { $0.key < $1.key }
        let spec = workload.value["spec"]
        let replicas = Int(clamping: spec?["replicas"]?.integer ?? 1)
        guard workload.kind == "StatefulSet" else {
            let current = running.filter { self.isMade($0, by: workload) }
            // Pods without a node are removed first.
            let kept = current.sorted { self.hasNode($0) && !self.hasNode($1) }.prefix(replicas).map(\.uid)
            return running.filter { !kept.contains($0.uid) }
        }
        let first = Int(clamping: spec?["ordinals"]?["start"]?.integer ?? 0)
        let strategy = spec?["updateStrategy"]
        let partition = Int(clamping: strategy?["rollingUpdate"]?["partition"]?.integer ?? 0)
        return running.filter { pod in
            let ordinal = pod.key.name.split(separator: "-").last.flatMap { Int($0) } ?? 0
            if ordinal >= first.addingSaturated(replicas) { return true }
            return strategy?["type"]?.string != "OnDelete" && ordinal >= partition && !self.isMade(pod, by: workload)
        }
    }

    private static func isMade(_ pod: ManifestObject, by workload: ManifestObject) -> Bool {
        workload.value["spec"]?["template"].map { TemplateComparison.isMade(pod, from: $0) } ?? true
    }

    private static func hasNode(_ pod: ManifestObject) -> Bool { pod.value["spec"]?["nodeName"]?.string != nil }

    /// Whether a Deployment has to keep all its replicas available. Percentages are rounded down; the default is 25 %.
    private static func keepsAll(_ workload: ManifestObject) -> Bool {
        let (spec, strategy) = (workload.value["spec"], workload.value["spec"]?["strategy"])
        guard workload.kind == "Deployment", strategy?["type"]?.string != "Recreate" else { return false }
        let replicas = spec?["replicas"]?.integer ?? 1
        let unavailable = strategy?["rollingUpdate"]?["maxUnavailable"]
        let surge = strategy?["rollingUpdate"]?["maxSurge"]
        if replicas == 0 || self.isZero(surge) { return false }
        if let count = unavailable?.integer { return count == 0 }
        let share = unavailable?.string.flatMap { Int64($0.prefix { $0 != "%" }) } ?? 25
        return Double(replicas) * Double(min(share, 100)) < 100
    }

    private static func isZero(_ count: JSONValue?) -> Bool {
        count?.integer == 0 || ["0", "0%"].contains(count?.string)
    }

    // MARK: Owners

    /// The Deployment or StatefulSet that owns the pod. Relies on ReplicaSets being named `<deployment>-<hash>`.
    private static func owner(of pod: ManifestObject) -> ObjectKey? {
        let metadata = pod.value["metadata"]
        let namespace = pod.key.namespace.isEmpty ? "default" : pod.key.namespace
        guard let owner = metadata?["ownerReferences"]?.elements.first(where: { $0["controller"]?.boolean == true }),
            let name = owner["name"]?.string
        else { return nil }
        switch owner["kind"]?.string {
        case "StatefulSet": return ObjectKey(.statefulSet, namespace, name)
        case "ReplicaSet":
            guard let hash = metadata?["labels"]?["pod-template-hash"]?.string, name.hasSuffix("-\(hash)") else {
                return nil
            }
            return ObjectKey(.deployment, namespace, String(name.dropLast(hash.count + 1)))
        default: return nil
        }
    }

    /// The pod without owner references, so that it does not count as a replica.
    private static func withoutOwner(_ pod: ManifestObject) -> ManifestObject {
        var tree = JSONTree(pod.value)
        tree[path: ["metadata", "ownerReferences"]] = nil
        guard let document = try? JSONDocument.parse(tree.text) else { return pod }
        return ManifestObject(apiVersion: pod.apiVersion, kind: pod.kind, value: document.root, origin: pod.origin)
    }
}
