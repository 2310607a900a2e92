/// `v1` `Namespace`. Pod affinity terms select namespaces by their labels.
public struct Namespace: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
    }
}

/// `scheduling.k8s.io/v1` `PriorityClass`.
public struct PriorityClass: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    public var value: Int64
    public var isGlobalDefault: Bool
    public var preemptionPolicy: PodSpec.PreemptionPolicy?

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let value = fields.requiredInteger("value") else { return nil }
        self.metadata = metadata
        self.value = value
        self.isGlobalDefault = fields.boolean("globalDefault") ?? false
        self.preemptionPolicy = fields.choice("preemptionPolicy", as: PodSpec.PreemptionPolicy.self)
    }
}

/// `policy/v1` `PodDisruptionBudget`, with the fields that say which pods may be evicted now.
public struct PodDisruptionBudget: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// Nil selects no pod; an empty selector selects every pod of the namespace.
    public var selector: WireLabelSelector?
    public var disruptionsAllowed: Int64
    /// Whether the status belongs to the current version of the spec.
    public var isStatusCurrent: Bool

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.selector = fields.object("spec")?.object("selector").flatMap(WireLabelSelector.init(reading:))
        let status = fields.object("status")
        self.disruptionsAllowed = max(0, status?.integer("disruptionsAllowed") ?? 0)
        let generation = fields.object("metadata")?.integer("generation") ?? 0
        self.isStatusCurrent = (status?.integer("observedGeneration") ?? 0) >= generation
    }
}

/// `node.k8s.io/v1` `RuntimeClass`: what the API server adds to new pods that name it.
public struct RuntimeClass: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// The resources that the sandbox needs in addition to the containers.
    public var overhead: [String: Quantity]
    public var nodeSelector: [String: String]
    public var tolerations: [PodSpec.Toleration]

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.overhead = fields.object("overhead")?.quantities("podFixed") ?? [:]
        let scheduling = fields.object("scheduling")
        self.nodeSelector = scheduling?.stringMap("nodeSelector") ?? [:]
        self.tolerations = scheduling?.objects("tolerations", as: PodSpec.Toleration.self) ?? []
    }
}
