/// `ray.io/v1` `RayCluster`, or the cluster defined in a `RayJob` or `RayService`.
public struct RayCluster: Hashable, Sendable, ObjectReadable {
    public struct WorkerGroup: Hashable, Sendable {
        public var name: String
        /// The number of replicas, limited to the group's minimum and maximum.
        public var replicas: Int
        public var minReplicas: Int
        /// The number of pods in each replica. If there are several, they start together.
        public var hostCount: Int
        public var isSuspended: Bool
        public var template: PodTemplateSpec

        init?(reading fields: ObjectReader) {
            let errorsBefore = fields.errorCount
            guard let name = fields.requiredString("groupName") else { return nil }
            let (replicas, minimum) = (fields.count("replicas"), fields.count("minReplicas"))
            let (maximum, hosts) = (fields.count("maxReplicas"), fields.count("numOfHosts"))
            guard fields.errorCount == errorsBefore,
                let template = fields.requiredObject("template").flatMap(PodTemplateSpec.init(reading:))
            else { return nil }
            self.name = name
            self.minReplicas = minimum ?? 0
            self.replicas = max(self.minReplicas, min(replicas ?? self.minReplicas, maximum ?? .max))
            self.hostCount = max(1, hosts ?? 1)
            self.isSuspended = fields.boolean("suspend") ?? false
            self.template = template
        }
    }

    public var metadata: ObjectMeta
    public var headTemplate: PodTemplateSpec
    public var workerGroups: [WorkerGroup]
    public var isSuspended: Bool

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        self.init(metadata: metadata, spec: spec)
        self.isSuspended = spec.boolean("suspend") ?? false
    }

    init?(metadata: ObjectMeta, spec: ObjectReader) {
        guard
            let head = spec.requiredObject("headGroupSpec")?.requiredObject("template")
                .flatMap(PodTemplateSpec.init(reading:))
        else { return nil }
        self.metadata = metadata
        self.headTemplate = head
        if spec.boolean("enableInTreeAutoscaling") ?? false {
            self.headTemplate.spec.containers.append(Self.autoscaler(spec.object("autoscalerOptions")))
        }
        self.workerGroups = spec.objects("workerGroupSpecs").compactMap(WorkerGroup.init(reading:))
        self.isSuspended = false
    }
}

extension RayCluster {
    /// The sidecar that the Ray operator adds to the head pod for autoscaling.
    private static func autoscaler(_ options: ObjectReader?) -> Container {
        let amounts = ["cpu": "500m", "memory": "512Mi"].compactMapValues { try? Quantity(parsing: $0) }
        let resources = options?.object("resources", as: ResourceRequirements.self)
        return Container(
            name: "autoscaler", resources: resources ?? ResourceRequirements(requests: amounts, limits: amounts))
    }
}

extension RayClusterOwner {
    /// The sidecar that the Ray operator adds to the head pod to submit the job.
    private static var submitter: Container {
        let requests = ["cpu": "500m", "memory": "200Mi"].compactMapValues { try? Quantity(parsing: $0) }
        return Container(name: "ray-job-submitter", resources: ResourceRequirements(requests: requests, limits: [:]))
    }
}

/// `ray.io/v1` `RayJob` or `RayService`, which create a Ray cluster.
public struct RayClusterOwner: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// Nil if the job uses an existing cluster.
    public var cluster: RayCluster?
    public var isSuspended: Bool
    public var isFinished: Bool

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        self.metadata = metadata
        // With a `clusterSelector` the job uses an existing cluster, even if it also defines one.
        let clusterSpec =
            spec.stringMap("clusterSelector").isEmpty
            ? spec.object("rayClusterSpec") ?? spec.object("rayClusterConfig") : nil
        self.cluster = clusterSpec.flatMap { RayCluster(metadata: metadata, spec: $0) }
        if spec.string("submissionMode") == "SidecarMode" {
            self.cluster?.headTemplate.spec.containers.append(Self.submitter)
        }
        self.isSuspended = spec.boolean("suspend") ?? false
        let status = fields.object("status")
        // The operator appends random letters to the cluster's name.
        let made = status?.string("rayClusterName") ?? status?.object("activeServiceStatus")?.string("rayClusterName")
        if let made, !made.isEmpty { self.cluster?.metadata.name = made }
        let state = status?.string("jobDeploymentStatus")
        self.isFinished = state == "Complete" || state == "Failed"
    }
}
