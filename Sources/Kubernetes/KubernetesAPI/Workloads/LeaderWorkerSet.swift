/// `leaderworkerset.x-k8s.io/v1` `LeaderWorkerSet`: replicated groups of a leader and its workers.
public struct LeaderWorkerSet: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// The number of groups; 1 by default.
    public var replicas: Int
    /// The number of pods in a group, including the leader; 1 by default.
    public var size: Int
    /// Nil if the leader uses the workers' template.
    public var leaderTemplate: PodTemplateSpec?
    public var workerTemplate: PodTemplateSpec
    /// The number of pods in a subgroup; nil if there are no subgroups.
    public var subgroupSize: Int?
    /// Whether the leader is in no subgroup. Otherwise it is in the first one.
    public var excludesLeader: Bool
    /// Whether the workers are created only when their leader is ready.
    package var awaitsReadyLeader: Bool

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec"),
            let group = spec.requiredObject("leaderWorkerTemplate")
        else { return nil }
        let errorsBefore = fields.errorCount
        let replicas = spec.count("replicas")
        let size = group.count("size")
        let policy = group.object("subGroupPolicy")
        let subgroupSize = policy?.count("subGroupSize")
        let excludesLeader = policy?.string("subGroupPolicyType") == "LeaderExcluded"
        guard fields.errorCount == errorsBefore,
            let worker = group.requiredObject("workerTemplate").flatMap(PodTemplateSpec.init(reading:))
        else { return nil }
        self.metadata = metadata
        self.replicas = replicas ?? 1
        self.size = max(1, size ?? 1)
        self.leaderTemplate = group.object("leaderTemplate", as: PodTemplateSpec.self)
        self.workerTemplate = worker
        self.subgroupSize = subgroupSize.flatMap { $0 > 0 ? $0 : nil }
        self.excludesLeader = excludesLeader && self.subgroupSize != nil
        self.awaitsReadyLeader = spec.value["startupPolicy"]?.string == "LeaderReady"
    }
}
