/// `scheduling.volcano.sh/v1beta1` `PodGroup`.
public struct VolcanoPodGroup: Hashable, Sendable, ObjectReadable {
    /// Selects some pods of the group and divides them into subgroups.
    public struct SubgroupPolicy: Hashable, Sendable, ObjectReadable {
        public var name: String
        /// The number of pods in a subgroup.
        public var size: Int?
        public var minSubgroups: Int?
        /// Nil selects every pod of the group.
        public var selector: WireLabelSelector?
        /// Pods with the same values of these labels are in the same subgroup.
        public var matchLabelKeys: [String]
        public var networkTopology: VolcanoNetworkTopology?

        public init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            self.name = name
            self.size = fields.count("subGroupSize")
            self.minSubgroups = fields.count("minSubGroups")
            self.selector = fields.object("labelSelector", as: WireLabelSelector.self)
            self.matchLabelKeys = fields.strings("matchLabelKeys")
            self.networkTopology = fields.object("networkTopology", as: VolcanoNetworkTopology.self)
        }
    }

    public var metadata: ObjectMeta
    /// 1 by default.
    public var minMember: Int
    /// The minimum number of pods for each task, by task name. A pod names its task in the label
    /// `volcano.sh/task-spec`.
    public var minTaskMember: [String: Int]
    public var networkTopology: VolcanoNetworkTopology?
    public var subgroupPolicies: [SubgroupPolicy]
    /// Whether a field could not be read; a `Finding` names the field.
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        let spec = fields.object("spec")
        self.metadata = metadata
        self.minMember = spec?.count("minMember") ?? 1
        self.minTaskMember = [:]
        if let byTask = spec?.object("minTaskMember") {
            for (task, _) in byTask.value.members { self.minTaskMember[task] = byTask.count(task) }
        }
        self.networkTopology = spec?.object("networkTopology", as: VolcanoNetworkTopology.self)
        self.subgroupPolicies = spec?.objects("subGroupPolicy", as: SubgroupPolicy.self) ?? []
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// How close to each other Volcano has to place the pods. A lower tier is a smaller network domain.
public struct VolcanoNetworkTopology: Hashable, Sendable, ObjectReadable {
    /// Whether `mode` is `hard` (the default) rather than `soft`.
    public var isHard: Bool
    public var highestTierAllowed: Int?
    public var highestTierName: String?

    public init?(reading fields: ObjectReader) {
        self.isHard = fields.string("mode") != "soft"
        self.highestTierAllowed = fields.count("highestTierAllowed")
        self.highestTierName = fields.string("highestTierName").flatMap { $0.isEmpty ? nil : $0 }
    }
}
