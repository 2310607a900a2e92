import KubernetesAPI
import SchedulingModel

/// A manifest for a workload that already runs.
struct WorkloadChange {
    /// The workload after the manifest is applied.
    let workload: ManifestObject
    /// The workload as it was exported; nil if the input only has its pods.
    let before: ManifestObject?
    /// The workloads that it has created, at any depth.
    let children: [ManifestObject]
    /// Its pods that have not finished, sorted by name.
    let pods: [ManifestObject]
    /// The paths of the fields below `spec` that the manifest removes from `before`.
    let removedFields: [[String]]
    /// The `minReplicas` of its HorizontalPodAutoscaler; 0 without one.
    let minReplicas: Int

    var spec: JSONValue? { self.workload.value["spec"] }

    /// Whether the export shows that the manifest leaves this part of the spec as it is.
    func keeps(_ path: String...) -> Bool {
        guard let before = self.before, !self.removedFields.contains(where: { $0.starts(with: path) }) else {
            return false
        }
        return TemplateComparison.isSame(self.spec?[path: path], as: before.value["spec"]?[path: path])
    }

    /// Whether the export shows that the manifest changes this part of the spec. Unlike a comparison with the pods, this
    /// also notices a removed argument or toleration.
    func changes(_ key: String) -> Bool { self.before != nil && !self.keeps(key) }

    /// Whether the manifest removes a field from any pod template.
    var removesFromTemplate: Bool { self.removedFields.contains { $0.contains("template") } }

    /// The number in `spec.replicas`; nil if the API server refuses it. Without the field, applying the manifest leaves
    /// the `running` replicas as they are. An autoscaler raises any number but 0 to its minimum.
    func replicas(running: Int) -> Int? {
        let stated = self.spec?["replicas"].flatMap { $0.isNull ? nil : $0 }
        guard let count = stated == nil ? running : stated?.countValue else { return nil }
        return count > 0 ? max(count, self.minReplicas) : 0
    }

    /// The pods that a controller stops to keep only `count`: first those without a node, then the last by name.
    static func surplus(_ pods: [ManifestObject], over count: Int) -> [ManifestObject] {
        let living = pods.filter { !$0.isBeingDeleted }
        return Array((living.filter(\.hasNode) + living.filter { !$0.hasNode }).dropFirst(count))
    }
}

/// What a controller does with a workload's objects after a change.
struct ChangeEffect {
    /// Pods and workloads that are deleted at once.
    var removed: [ManifestObject] = []
    /// Pods that `rollout` replaces, in the order in which it stops them.
    var replaced: [ManifestObject] = []
    var rollout: Rollout?
    /// The workload to plan, if it is not the changed one as it is.
    var workload: ManifestObject?
    /// The kind of the controller of the new pods.
    var podOwnerKind = ""
}

extension Rollout {
    /// Reads `maxSurge` and `maxUnavailable`, each a number or a percentage of the replicas. The first is rounded up and
    /// the second down. If both are 0, one replica may be unavailable.
    ///
    /// - Parameters:
    ///   - path: Where the two are, below `spec`.
    ///   - defaults: Their values if they are missing.
    init(
        of workload: ManifestObject, replicas: Int, at path: [String], defaults: (surge: String, unavailable: String)
    ) {
        func count(_ key: String, or standard: String, rounding: Int) -> Int {
            let value = workload.value["spec"]?[path: path + [key]]
            let text = value?.countValue.map(String.init) ?? value?.string ?? standard
            guard text.hasSuffix("%") else { return Int(index: text) ?? 0 }
            return (replicas * (Int(index: String(text.dropLast())) ?? 0) + rounding) / 100
        }
        let surge = count("maxSurge", or: defaults.surge, rounding: 99)
        let unavailable = count("maxUnavailable", or: defaults.unavailable, rounding: 0)
        self.init(
            workload: workload.planTitle, replicas: replicas, maxSurge: surge,
            maxUnavailable: surge == 0 ? max(1, unavailable) : unavailable,
            strategyField: (["spec"] + path + ["maxUnavailable"]).joined(separator: "."))
    }
}

extension ManifestObject {
    /// `title` with the namespace, also if the manifest names none.
    var planTitle: String { "\(self.kind) \(self.planNamespace)/\(self.key.name)" }
}
