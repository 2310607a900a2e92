/// `PodGroup` of the coscheduling plugin (`scheduling.x-k8s.io/v1alpha1`) or of Koordinator
/// (`scheduling.sigs.k8s.io/v1alpha1`).
public struct CoschedulingPodGroup: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// Nil if the field is absent or unreadable.
    public var minMember: Int?
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.minMember = fields.object("spec")?.count("minMember")
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// `scheduling.run.ai` `PodGroup` of KAI Scheduler.
public struct KAIPodGroup: Hashable, Sendable, ObjectReadable {
    public struct Subgroup: Hashable, Sendable, ObjectReadable {
        public var name: String
        public var parent: String?
        public var minMember: Int?
        /// The number of child subgroups that have to start; nil for all.
        public var minSubgroups: Int?
        public var topology: KAITopologyConstraint?

        public init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            self.name = name
            self.parent = fields.string("parent").flatMap { $0.isEmpty ? nil : $0 }
            self.minMember = fields.count("minMember")
            self.minSubgroups = fields.count("minSubGroup")
            self.topology = fields.object("topologyConstraint", as: KAITopologyConstraint.self)
        }
    }

    public var metadata: ObjectMeta
    public var minMember: Int?
    /// The number of top-level subgroups that have to start; nil for all.
    public var minSubgroups: Int?
    public var subgroups: [Subgroup]
    public var topology: KAITopologyConstraint?
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        let spec = fields.object("spec")
        self.metadata = metadata
        self.minMember = spec?.count("minMember")
        self.minSubgroups = spec?.count("minSubGroup")
        self.subgroups = spec?.objects("subGroups", as: Subgroup.self) ?? []
        self.topology = spec?.object("topologyConstraint", as: KAITopologyConstraint.self)
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// Refers to a `Topology` object and to its levels, by label key.
public struct KAITopologyConstraint: Hashable, Sendable, ObjectReadable {
    /// The name of the `Topology` object.
    public var topology: String?
    public var requiredLevel: String?
    public var preferredLevel: String?

    public init?(reading fields: ObjectReader) {
        self.topology = fields.string("topology").flatMap { $0.isEmpty ? nil : $0 }
        self.requiredLevel = fields.string("requiredTopologyLevel").flatMap { $0.isEmpty ? nil : $0 }
        self.preferredLevel = fields.string("preferredTopologyLevel").flatMap { $0.isEmpty ? nil : $0 }
    }
}
