/// `PodGroup` or `CompositePodGroup` of `scheduling.k8s.io`, in any version.
public struct KubernetesPodGroup: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    public var policy: GangPolicy
    /// Label keys in `schedulingConstraints.topology`.
    public var topologyKeys: [String]
    public var parentName: String?
    /// Whether the `disruptionMode` permits only the eviction of the whole group.
    package var isEvictedWhole: Bool
    /// These take precedence over the values of the group's pods.
    package var priority: Int64?
    package var priorityClassName: String?
    package var preemptionPolicy: PodSpec.PreemptionPolicy?
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        let spec = fields.object("spec")
        self.metadata = metadata
        let scheduling = GroupScheduling(reading: spec)
        self.policy = scheduling.policy
        self.topologyKeys = scheduling.topologyKeys
        self.isEvictedWhole = scheduling.isEvictedWhole
        self.priority = spec?.integer("priority")
        self.priorityClassName = spec?.string("priorityClassName").flatMap { $0.isEmpty ? nil : $0 }
        self.preemptionPolicy = spec?.choice("preemptionPolicy", as: PodSpec.PreemptionPolicy.self)
        self.parentName = spec?.string("parentCompositePodGroupName").flatMap { $0.isEmpty ? nil : $0 }
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// How a group of pods is scheduled: the fields that a PodGroup's `spec` and a workload's `spec.scheduling` share.
package struct GroupScheduling: Hashable, Sendable {
    package private(set) var policy: GangPolicy
    /// Label keys in `schedulingConstraints.topology`.
    package let topologyKeys: [String]
    package let isEvictedWhole: Bool

    init(reading fields: ObjectReader?) {
        self.policy = GangPolicy(reading: fields?.object("schedulingPolicy"))
        self.topologyKeys =
            fields?.object("schedulingConstraints")?.objects("topology").compactMap { $0.requiredString("key") } ?? []
        // Kubernetes 1.36 writes the mode as a word.
        let mode = fields?.field("disruptionMode")
        self.isEvictedWhole = mode?.string == "PodGroup" || mode?["all"]?.isObject == true
    }

    /// For a JobSet, whose default is a gang. A minimum of Jobs is taken to need all pods.
    init(ofJobs fields: ObjectReader) {
        self.init(reading: fields)
        let policy: ObjectReader? = fields.object("schedulingPolicy")
        self.policy = policy?.has("basic") == true ? .basic : .gang(minCount: policy?.object("gang")?.count("minCount"))
    }
}

/// Whether a group's members have to start together, and how many of them.
public enum GangPolicy: Hashable, Sendable {
    /// Members start independently.
    case basic
    /// The minimum number of pods, or of groups for a composite group. Nil if it is absent or unreadable.
    case gang(minCount: Int?)

    init(reading policy: ObjectReader?) {
        guard let gang = policy?.object("gang") else {
            self = .basic
            return
        }
        self = .gang(minCount: gang.has("minGroupCount") ? gang.count("minGroupCount") : gang.count("minCount"))
    }
}

/// `scheduling.k8s.io` `Workload`. In Kubernetes 1.35 it contains groups; in later versions, templates of groups.
public struct KubernetesWorkload: Hashable, Sendable, ObjectReadable {
    public struct Group: Hashable, Sendable, ObjectReadable {
        public var name: String
        public var policy: GangPolicy
        public var topologyKeys: [String]

        public init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            self.name = name
            self.policy = GangPolicy(reading: fields.object("policy") ?? fields.object("schedulingPolicy"))
            self.topologyKeys =
                fields.object("schedulingConstraints")?.objects("topology").compactMap { $0.requiredString("key") }
                ?? []
        }
    }

    public var metadata: ObjectMeta
    public var groups: [Group]

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        self.metadata = metadata
        let field = spec.has("podGroups") ? "podGroups" : "podGroupTemplates"
        self.groups = spec.objects(field, as: Group.self)
    }
}
