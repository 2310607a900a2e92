/// How objects of one kind create pods.
struct WorkloadRule: Sendable {
    /// Workloads are expanded in ascending order. The order matters only when two workloads compete for a pod name or
    /// for quota. New kinds can keep the default.
    var order = Int.max
    /// The field of `spec` that scales the workload. A plan warns if it is 0.
    var scaleField: String?
    /// The pod label with the workload's name, if pods may belong to the workload without being controlled by it.
    var podLabel: String?
    /// The kinds of workloads that this one creates, and whose pods `expand` includes. They are not expanded again.
    var plansPodsOf: [ObjectKind] = []
    /// The names of the workloads that a pod with these labels may belong to, if `podLabel` cannot say so.
    var podOwners: (@Sendable (_ labels: [String: String]) -> [String?])?
    /// What the controller does with the running pods when a manifest is applied. Nil, or a result of nil, if Berth does
    /// not know: the plan then says that the change is not planned.
    var change: (@Sendable (WorkloadChange) -> ChangeEffect?)?
    /// Adds the pods that the workload still lacks.
    let expand: @Sendable (inout WorkloadExpander, WorkloadObject) -> Void

    /// The kinds that have a `podLabel`, in order of expansion.
    static let podLabels: [(kind: ObjectKind, label: String)] = ObjectKind.allCases
        .sorted { $0.workload?.order ?? .max < $1.workload?.order ?? .max }
        .compactMap { kind in kind.workload?.podLabel.map { (kind, $0) } }

    private static let ownerRules = ObjectKind.allCases.compactMap { kind in
        kind.workload?.podOwners.map { (kind: kind.name, names: $0) }
    }

    /// The workloads that a pod belongs to according to `podOwners`.
    static func owners(ofPodWith labels: [String: String], in namespace: String) -> [WorkloadID] {
        self.ownerRules.flatMap { rule in
            rule.names(labels).compactMap(\.self).map { WorkloadID(namespace: namespace, kind: rule.kind, name: $0) }
        }
    }
}
