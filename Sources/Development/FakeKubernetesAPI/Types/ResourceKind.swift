import KubernetesAPI

/// A resource that this server stores: its URL, and the general rules that apply to it.
struct ResourceKind: Sendable, Hashable {
    /// Empty for the core group.
    let group: String
    let version: String
    let plural: String
    let kind: String
    let isNamespaced: Bool
    /// Whether the status can only be changed through `/status`.
    let hasStatus: Bool
    /// Whether `metadata.generation` counts changes of the spec.
    let hasGeneration: Bool
    /// Whether the resource has a scale subresource.
    let isScalable: Bool
    /// Whether the kind comes from a CustomResourceDefinition, and not from Kubernetes itself.
    let isCustom: Bool

    /// Ignores the version of a custom kind, because all its versions serve the same objects.
    static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.plural == rhs.plural && lhs.group == rhs.group && (lhs.isCustom || lhs.version == rhs.version)
    }

    func hash(into hasher: inout Hasher) {
        hasher.combine(self.plural)
        hasher.combine(self.group)
    }

    var apiVersion: String { self.group.isEmpty ? self.version : "\(self.group)/\(self.version)" }
    /// The name in error messages, such as `deployments.apps`.
    var qualifiedPlural: String { self.group.isEmpty ? self.plural : "\(self.plural).\(self.group)" }

    /// The object with this kind's `apiVersion`. The versions of a custom kind differ only in that field.
    func inItsVersion(_ object: JSONTree) -> JSONTree {
        guard self.isCustom else { return object }
        var object = object
        object["apiVersion"] = .string(self.apiVersion)
        return object
    }

    func isServed(as plural: String, _ group: String, _ version: String) -> Bool {
        self.plural == plural && self.group == group && self.version == version
    }

    /// The supported subresources.
    var subresources: [String] {
        (self.hasStatus ? ["status"] : []) + (self.isScalable ? ["scale"] : [])
            + (self.builtInKind == "Pod" ? ["binding", "eviction"] : [])
            + (self.builtInKind == "Namespace" ? ["finalize"] : [])
            + (self.builtInKind == "ServiceAccount" ? ["token"] : [])
    }

    /// Whether the response to a deletion is the object, and not just a success status.
    var returnsDeleted: Bool {
        let kinds = [
            "CSIDriver", "CSINode", "DeviceClass", "Namespace", "PersistentVolume", "PersistentVolumeClaim", "Pod",
            "PodTemplate", "ResourceClaim", "ResourceClaimTemplate", "ResourceQuota", "ResourceSlice", "Service",
            "ServiceAccount",
            "StorageClass", "VolumeAttachment", "VolumeAttributesClass",
        ]
        return kinds.contains(self.builtInKind)
    }

    /// Whether a write without a resource version replaces the object unconditionally.
    var allowsUnconditionalUpdate: Bool {
        let careful = ["CSIDriver", "CustomResourceDefinition", "Lease", "PodDisruptionBudget", "VolumeAttachment"]
        return !self.isCustom && !careful.contains(self.kind)
    }

    /// Whether a PUT creates a missing object.
    var isCreatedByUpdate: Bool {
        let kinds = [
            "ClusterRole", "ClusterRoleBinding", "Endpoints", "Event", "Lease", "Role", "RoleBinding", "Service",
        ]
        return kinds.contains(self.builtInKind)
    }

    /// The rule for the names of its objects.
    var nameRule: NameRule {
        switch self.builtInKind {
        case "Namespace": .label
        case "Service": .label
        case "Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding": .pathSegment
        // Events that are written through the core group have this weaker rule.
        case "Event" where self.group.isEmpty: .pathSegment
        default: .subdomain
        }
    }

    /// Whether a deletion without a propagation policy orphans the dependents, as in the first API versions.
    var orphansByDefault: Bool { self.builtInKind == "Job" || self.builtInKind == "ReplicationController" }

    /// The kind if it is one of Kubernetes' own, otherwise empty. For example, Volcano's jobs do not count as Jobs.
    var builtInKind: String {
        let isOwn = !self.isCustom && (!self.group.contains(".") || self.group.hasSuffix(".k8s.io"))
        return isOwn ? self.kind : ""
    }

    enum Traits { case plain, status, generation, statusAndGeneration }

    init(
        _ group: String, _ version: String, _ plural: String, _ kind: String, namespaced: Bool, _ traits: Traits
    ) {
        self.group = group
        self.version = version
        self.plural = plural
        self.kind = kind
        self.isNamespaced = namespaced
        self.hasStatus = traits == .status || traits == .statusAndGeneration
        self.isScalable = ["Deployment", "ReplicaSet", "StatefulSet", "ReplicationController"].contains(kind)
        self.isCustom = false
        self.hasGeneration = traits == .statusAndGeneration || traits == .generation
    }

    init(
        custom group: String, _ version: String, _ plural: String, _ kind: String, namespaced: Bool, hasStatus: Bool,
        isScalable: Bool
    ) {
        self.group = group
        self.version = version
        self.plural = plural
        self.kind = kind
        self.isNamespaced = namespaced
        self.hasStatus = hasStatus
        self.hasGeneration = true
        self.isScalable = isScalable
        self.isCustom = true
    }

    static let definitions = ResourceKind(
        "apiextensions.k8s.io", "v1", "customresourcedefinitions", "CustomResourceDefinition", namespaced: false,
        .statusAndGeneration)
    static let pods = ResourceKind("", "v1", "pods", "Pod", namespaced: true, .statusAndGeneration)

    /// The type of the scale subresource.
    static let scales = ResourceKind("autoscaling", "v1", "scales", "Scale", namespaced: true, .plain)
    static let namespaces = ResourceKind("", "v1", "namespaces", "Namespace", namespaced: false, .status)
    static let nodes = ResourceKind("", "v1", "nodes", "Node", namespaced: false, .status)
    static let priorityClasses = ResourceKind(
        "scheduling.k8s.io", "v1", "priorityclasses", "PriorityClass", namespaced: false, .generation)

    static let events = ResourceKind("events.k8s.io", "v1", "events", "Event", namespaced: true, .plain)
    static let coreEvents = ResourceKind("", "v1", "events", "Event", namespaced: true, .plain)

    static let serviceAccounts = ResourceKind(
        "", "v1", "serviceaccounts", "ServiceAccount", namespaced: true, .plain)
}
