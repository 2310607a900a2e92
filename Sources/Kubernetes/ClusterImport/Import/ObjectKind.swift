import KubernetesAPI

/// A kind of object that plans need. Each kind is one constant, and kinds are compared by identity.
///
/// Workloads and the objects that declare gangs are defined by their `Integration`.
final class ObjectKind: Hashable, Sendable {
    enum Subject {
        /// Dynamic resource allocation (DRA). Such objects create no pods.
        case devices
        /// The topology of the nodes.
        case topology
        /// Kueue's quota. `KueueCluster` reads these objects; no node, pod or gang depends on them.
        case queues
    }

    /// Without the API group, as in owner references.
    let name: String
    /// Empty for the core group.
    let group: String
    let plural: String
    let isClusterWide: Bool
    /// Whether a running cluster is asked for the objects. If not, they are only read from files.
    let isWatched: Bool
    let subject: Subject?
    /// The type that each object is decoded as on arrival, to report its errors. Nil for workloads: their errors are
    /// reported when their pods are generated.
    let wireType: (any ObjectReadable.Type)?
    /// Nil if objects of this kind create no pods that Berth plans.
    let workload: WorkloadRule?

    /// - Parameter title: `Kind.group`, or only the kind for the core group.
    init(
        _ title: String, plural: String, isClusterWide: Bool = false, isWatched: Bool = true,
        about subject: Subject? = nil, readAs wireType: (any ObjectReadable.Type)? = nil, workload: WorkloadRule? = nil
    ) {
        self.name = String(title.prefix { $0 != "." })
        self.group = String(title.dropFirst(self.name.count + 1))
        self.plural = plural
        self.isClusterWide = isClusterWide
        self.isWatched = isWatched
        self.subject = subject
        self.wireType = wireType
        self.workload = workload
    }

    /// Kubernetes' own kinds come first. So a `Job` or `PodGroup` without an API group means the built-in kind.
    static let allCases: [ObjectKind] = {
        let kinds = Integration.all.flatMap(\.kinds)
        return ObjectKind.basic + kinds.filter(\.isBuiltIn) + kinds.filter { !$0.isBuiltIn }
    }()

    private static let byTitle = Dictionary(uniqueKeysWithValues: ObjectKind.allCases.map { ($0.title, $0) })

    /// Nil if plans do not need objects of this kind.
    static func of(_ object: ManifestObject) -> ObjectKind? {
        // A shortcut, because most objects are pods.
        object.kind == "Pod" && object.apiVersion == "v1" ? .pod : self.byTitle[self.title(object)]
    }

    /// A kind's name for users: `ConfigMap`, `NetworkPolicy.networking.k8s.io`.
    static func title(_ object: ManifestObject) -> String {
        object.group.isEmpty ? object.kind : "\(object.kind).\(object.group)"
    }

    var title: String { self.group.isEmpty ? self.name : "\(self.name).\(self.group)" }

    private var isBuiltIn: Bool { !self.group.contains(".") || self.group.hasSuffix(".k8s.io") }

    static func == (lhs: ObjectKind, rhs: ObjectKind) -> Bool { lhs === rhs }

    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

/// Identifies an object in a cluster.
struct ObjectKey: Hashable {
    let kind: ObjectKind
    let namespace: String
    let name: String

    init(_ kind: ObjectKind, _ namespace: String, _ name: String) {
        self.kind = kind
        self.namespace = namespace
        self.name = name
    }

    /// Nil if plans do not need objects of this kind.
    init?(_ object: ManifestObject) {
        guard let kind = ObjectKind.of(object) else { return nil }
        let key = object.key
        self.init(kind, kind.isClusterWide ? "" : key.namespace.isEmpty ? "default" : key.namespace, key.name)
    }
}
