import KubernetesAPI

/// An object that creates pods, before it is decoded.
struct WorkloadObject: Comparable {
    let kind: ObjectKind
    let rule: WorkloadRule
    let object: ManifestObject
    let namespace: String
    let name: String

    /// Nil for objects that create no pods or have no name.
    init?(_ object: ManifestObject) {
        let metadata = object.value["metadata"]
        guard let kind = ObjectKind.of(object), let rule = kind.workload, let name = metadata?["name"]?.string else {
            return nil
        }
        self.kind = kind
        self.rule = rule
        self.object = object
        self.name = name
        self.namespace = metadata?["namespace"]?.string.flatMap { $0.isEmpty ? nil : $0 } ?? "default"
    }

    /// Kinds that create pods, by their name without the API group: `Job` is Kubernetes' own or Volcano's.
    static let kindsByName = Dictionary(grouping: ObjectKind.allCases.filter { $0.workload != nil }, by: \.name)

    var id: WorkloadID { WorkloadID(namespace: self.namespace, kind: self.object.kind, name: self.name) }

    var controller: WorkloadID? { self.object.controller }

    static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.rule.order, lhs.namespace, lhs.name, lhs.object.kind, lhs.object.apiVersion, lhs.object.origin)
            < (rhs.rule.order, rhs.namespace, rhs.name, rhs.object.kind, rhs.object.apiVersion, rhs.object.origin)
    }

    static func == (lhs: Self, rhs: Self) -> Bool { !(lhs < rhs) && !(rhs < lhs) }
}

/// Identifies a workload by what an owner reference contains.
struct WorkloadID: Hashable {
    let namespace: String
    let kind: String
    let name: String
}
