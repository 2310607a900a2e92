/// `leaderworkerset.x-k8s.io/v1` `LeaderWorkerSet`: replicated groups of a leader and its workers.
public struct LeaderWorkerSet: Sendable, ObjectReadable {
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
    /// Whether a group is known by a random key, and not by an ordinal.
    package let hasHashedGroups: Bool
    /// The label keys of the exclusive domains in `placementPolicy`.
    package let exclusiveTopology: (group: String?, subgroup: String?)
    /// How often a group is created again after the loss of a worker. Nil: any number of times.
    package let restartLimit: Int?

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
        self.hasHashedGroups = spec.string("groupIdentity") == "Hash"
        let placement: ObjectReader? = spec.object("placementPolicy")
        func topology(of policy: ObjectReader?) -> String? {
            policy?.string("type") == "ExclusiveTopology" ? policy?.string("topology") : nil
        }
        self.exclusiveTopology = (topology(of: placement), topology(of: placement?.object("subGroup")))
        let restartsGroups: Bool = self.size > 1 && !["None", "Default"].contains(group.string("restartPolicy"))
        self.restartLimit = restartsGroups ? group.count("maxGroupRestarts") : nil
    }
}
