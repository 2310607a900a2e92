/// `jobset.x-k8s.io/v1alpha2` `JobSet`: a set of Jobs that belong together.
public struct JobSet: Hashable, Sendable, ObjectReadable {
    public struct ReplicatedJob: Hashable, Sendable, ObjectReadable {
        public var name: String
        public var groupName: String
        /// 1 by default.
        public var replicas: Int
        public var template: JobTemplateSpec
        /// The replicated Jobs that must be ready, and those that must be complete, before this one is created.
        package let awaitedReady: [String]
        package let awaitedComplete: [String]

        public init?(reading fields: ObjectReader) {
            let errorsBefore = fields.errorCount
            guard let name = fields.requiredString("name") else { return nil }
            let replicas = fields.count("replicas")
            guard fields.errorCount == errorsBefore,
                let template = fields.requiredObject("template").flatMap(JobTemplateSpec.init(reading:))
            else { return nil }
            self.name = name
            self.groupName = fields.string("groupName").flatMap { $0.isEmpty ? nil : $0 } ?? "default"
            self.replicas = replicas ?? 1
            self.template = template
            func awaited(_ status: String) -> [String] {
                fields.value["dependsOn"]?.elements.compactMap {
                    $0["status"]?.string == status ? $0["name"]?.string : nil
                }
                    ?? []
            }
            self.awaitedReady = awaited("Ready")
            self.awaitedComplete = awaited("Complete")
        }
    }

    /// A PodGroup that `spec.scheduling` asks for.
    package struct Scheduling: Hashable, Sendable {
        /// The names of the replicated Jobs; empty for all.
        package let jobs: [String]
        /// Whether each Job has a group of its own.
        package let isForEachJob: Bool
        package let rules: GroupScheduling

        fileprivate init(reading fields: ObjectReader) {
            self.jobs = fields.strings("targetReplicatedJobs")
            self.isForEachJob = fields.has("job")
            self.rules = GroupScheduling(ofJobs: fields.object("job") ?? fields)
        }
    }

    package let scheduling: [Scheduling]
    public var metadata: ObjectMeta
    public var replicatedJobs: [ReplicatedJob]
    public var isSuspended: Bool
    public var isFinished: Bool
    /// Nil: the JobSet fails as soon as one Job fails.
    public var failurePolicy: JobSetFailurePolicy?
    /// The number of restarts that count towards `maxRestarts`.
    public var restartCount: Int
    /// Whether each replicated Job is created only when the one before it is ready.
    package let startsInOrder: Bool

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        self.metadata = metadata
        self.replicatedJobs = spec.objects("replicatedJobs", as: ReplicatedJob.self)
        let scheduling: ObjectReader? = spec.object("scheduling")
        let ofJobs: [ObjectReader] = scheduling?.objects("replicatedJobs") ?? []
        self.scheduling = (ofJobs.isEmpty ? [scheduling].compactMap(\.self) : ofJobs).map(Scheduling.init)
        Self.checkDependencies(in: spec)
        self.startsInOrder = spec.value["startupPolicy"]?["startupPolicyOrder"]?.string == "InOrder"
        self.isSuspended = spec.boolean("suspend") ?? false
        self.isFinished = fields.hasTrueCondition(["Completed", "Complete", "Failed"])
        self.failurePolicy = spec.object("failurePolicy", as: JobSetFailurePolicy.self)
        let status = fields.object("status")
        self.restartCount = status?.count("restartsCountTowardsMax") ?? status?.count("restarts") ?? 0
    }

    private static func checkDependencies(in spec: ObjectReader) {
        guard spec.value["replicatedJobs"]?.elements.contains(where: { $0["dependsOn"] != nil }) == true else { return }
        var earlier: Set<String?> = []
        for job in spec.objects("replicatedJobs") {
            for dependency in job.objects("dependsOn") {
                if !earlier.contains(dependency.value["name"]?.string) {
                    dependency.report("name", severity: .warning, expected: "the name of an earlier replicated Job")
                }
                if !["Ready", "Complete"].contains(dependency.value["status"]?.string) {
                    dependency.report("status", severity: .warning, expected: "Ready or Complete")
                }
            }
            earlier.insert(job.value["name"]?.string)
        }
    }
}
