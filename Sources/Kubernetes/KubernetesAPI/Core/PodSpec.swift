/// A pod's `spec`, with the fields that matter for scheduling.
public struct PodSpec: Hashable, Sendable, ObjectReadable {
    public enum PreemptionPolicy: String, Hashable, Sendable, CaseIterable {
        case never = "Never"
        case preemptLowerPriority = "PreemptLowerPriority"
    }

    public var containers: [Container]
    public var initContainers: [Container]
    /// Pod-level `spec.resources`. For CPU and memory it replaces the sum of the containers.
    public var resources: ResourceRequirements
    public var overhead: [String: Quantity]
    /// The pod's RuntimeClass. The API server copies its overhead to new pods.
    public var runtimeClassName: String?
    /// Nil until the pod is bound.
    public var nodeName: String?
    public var nodeSelector: [String: String]
    public var affinity: Affinity?
    public var tolerations: [Toleration]
    public var topologySpreadConstraints: [TopologySpreadConstraint]
    public var schedulerName: String?
    /// Whether `restartPolicy` is `Never`; nil if it is not set.
    package var neverRestarts: Bool?
    public var schedulingGates: [String]
    public var priority: Int64?
    public var priorityClassName: String?
    public var preemptionPolicy: PreemptionPolicy?
    public var volumes: [Volume]
    public var usesHostNetwork: Bool
    /// Whether `activeDeadlineSeconds` is set. Quotas can be restricted to such pods.
    public var hasActiveDeadline = false
    /// How long after its start the kubelet stops the pod.
    package var activeDeadlineSeconds: Int64?
    public var resourceClaims: [PodResourceClaim]
    /// `spec.schedulingGroup.podGroupName` of Kubernetes' gang scheduling API, since 1.36.
    public var schedulingGroupName: String?
    /// `spec.workloadRef` of Kubernetes' gang scheduling API in 1.35.
    public var workloadReference: WorkloadReference?
    /// Whether a field could not be read; a `Finding` names the field.
    public var hasErrors: Bool

    public init(containers: [Container] = []) {
        self.containers = containers
        self.initContainers = []
        self.resources = ResourceRequirements()
        self.overhead = [:]
        self.runtimeClassName = nil
        self.nodeName = nil
        self.nodeSelector = [:]
        self.affinity = nil
        self.tolerations = []
        self.topologySpreadConstraints = []
        self.schedulerName = nil
        self.schedulingGates = []
        self.priority = nil
        self.priorityClassName = nil
        self.preemptionPolicy = nil
        self.volumes = []
        self.usesHostNetwork = false
        self.resourceClaims = []
        self.schedulingGroupName = nil
        self.workloadReference = nil
        self.hasErrors = false
    }

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        self.init()
        self.readDemand(fields)
        self.readConstraints(fields)
        self.readScheduling(fields)
        self.hasErrors = fields.errorCount > errorsBefore
    }

    private mutating func readDemand(_ fields: ObjectReader) {
        self.containers = fields.objects("containers", as: Container.self)
        self.initContainers = fields.objects("initContainers", as: Container.self)
        self.resources = fields.object("resources", as: ResourceRequirements.self) ?? ResourceRequirements()
        self.overhead = fields.quantities("overhead")
        self.runtimeClassName = fields.string("runtimeClassName").flatMap { $0.isEmpty ? nil : $0 }
        self.volumes = fields.objects("volumes", as: Volume.self)
        self.usesHostNetwork = fields.boolean("hostNetwork") ?? false
        self.hasActiveDeadline = fields.has("activeDeadlineSeconds")
        self.activeDeadlineSeconds = fields.field("activeDeadlineSeconds")?.integer.flatMap { $0 > 0 ? $0 : nil }
        self.resourceClaims = fields.objects("resourceClaims", as: PodResourceClaim.self)
    }

    private mutating func readConstraints(_ fields: ObjectReader) {
        self.nodeName = fields.string("nodeName").flatMap { $0.isEmpty ? nil : $0 }
        self.nodeSelector = fields.stringMap("nodeSelector")
        self.affinity = fields.object("affinity", as: Affinity.self)
        self.tolerations = fields.objects("tolerations", as: Toleration.self)
        self.topologySpreadConstraints = fields.objects(
            "topologySpreadConstraints", as: TopologySpreadConstraint.self)
    }

    private mutating func readScheduling(_ fields: ObjectReader) {
        self.schedulerName = fields.string("schedulerName").flatMap { $0.isEmpty ? nil : $0 }
        self.neverRestarts = fields.string("restartPolicy").map { $0 == "Never" }
        self.schedulingGates = fields.objects("schedulingGates").compactMap { $0.requiredString("name") }
        self.priority = fields.integer("priority")
        self.priorityClassName = fields.string("priorityClassName").flatMap { $0.isEmpty ? nil : $0 }
        self.preemptionPolicy = fields.choice("preemptionPolicy", as: PreemptionPolicy.self)
        self.schedulingGroupName = fields.object("schedulingGroup")?.string("podGroupName")
        self.workloadReference = fields.object("workloadRef", as: WorkloadReference.self)
    }
}

/// Which group of a Kubernetes `Workload` the pod belongs to.
public struct WorkloadReference: Hashable, Sendable, ObjectReadable {
    public var name: String
    public var podGroup: String
    public var podGroupReplicaKey: String?

    public init?(reading fields: ObjectReader) {
        guard let name = fields.requiredString("name"), let podGroup = fields.requiredString("podGroup") else {
            return nil
        }
        self.name = name
        self.podGroup = podGroup
        self.podGroupReplicaKey = fields.string("podGroupReplicaKey")
    }
}
