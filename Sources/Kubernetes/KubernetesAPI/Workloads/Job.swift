/// `batch/v1` `Job`.
public struct Job: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    public var spec: JobSpec
    public var status: JobStatus

    public init(metadata: ObjectMeta, spec: JobSpec, status: JobStatus = JobStatus()) {
        self.metadata = metadata
        self.spec = spec
        self.status = status
    }

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(),
            let spec = fields.requiredObject("spec").flatMap(JobSpec.init(reading:))
        else { return nil }
        self.metadata = metadata
        self.spec = spec
        self.status = JobStatus(reading: fields)
    }

    /// The number of pods that run at the same time. Never more than there are completions left.
    public var activeCount: Int {
        guard !self.status.isFinished else { return 0 }
        // A Job without `completions` (a work queue) starts no new pods after the first has succeeded.
        guard let completions = self.spec.completions else {
            return self.status.succeededCount > 0 ? 0 : self.spec.parallelism
        }
        return max(0, min(self.spec.parallelism, completions - self.status.doneCount))
    }
}

public struct JobSpec: Hashable, Sendable {
    /// 1 by default.
    public var parallelism: Int
    /// Nil for a work queue, which starts no new pods after the first success. 1 if the spec sets neither `completions`
    /// nor `parallelism`.
    public var completions: Int?
    /// Nil means `NonIndexed`, or `Indexed` inside a `JobSet`.
    public var completionMode: String?
    public var isSuspended: Bool
    public var failurePolicy: JobFailurePolicy
    /// `spec.scheduling`, since Kubernetes 1.37.
    package var scheduling: GroupScheduling?
    public var template: PodTemplateSpec

    /// Whether each pod has a completion index.
    public var isIndexed: Bool { self.completionMode == "Indexed" }

    init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        let parallelism = fields.count("parallelism")
        let completions = fields.count("completions")
        // If one of the numbers is unreadable, the Job's size is unknown.
        guard fields.errorCount == errorsBefore,
            let template = fields.requiredObject("template").flatMap(PodTemplateSpec.init(reading:))
        else { return nil }
        self.parallelism = parallelism ?? 1
        self.completions = completions ?? (parallelism == nil ? 1 : nil)
        self.completionMode = fields.string("completionMode").flatMap { $0.isEmpty ? nil : $0 }
        self.isSuspended = fields.boolean("suspend") ?? false
        self.failurePolicy = JobFailurePolicy(reading: fields)
        self.scheduling = fields.object("scheduling").map(GroupScheduling.init(reading:))
        self.template = template
    }
}

/// The template for the Jobs of a `JobSet`.
public struct JobTemplateSpec: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    public var spec: JobSpec

    public init?(reading fields: ObjectReader) {
        guard let spec = fields.requiredObject("spec").flatMap(JobSpec.init(reading:)) else { return nil }
        self.metadata = fields.object("metadata", as: ObjectMeta.self) ?? ObjectMeta()
        self.spec = spec
    }
}

/// The progress of a Job.
public struct JobStatus: Hashable, Sendable {
    public var succeededCount: Int
    /// The number of failed pods that count towards `backoffLimit`.
    public var failedCount: Int
    /// For example `0-2,5`. Only for indexed Jobs.
    public var completedIndexes: IndexRanges
    /// Indexes that have failed and are not retried.
    public var failedIndexes: IndexRanges
    /// The Job is complete or failed, and gets no more pods.
    public var isFinished: Bool

    public init() {
        self.succeededCount = 0
        self.failedCount = 0
        self.completedIndexes = IndexRanges()
        self.failedIndexes = IndexRanges()
        self.isFinished = false
    }

    init(reading job: ObjectReader) {
        let status = job.object("status")
        self.succeededCount = status?.count("succeeded") ?? 0
        self.failedCount = status?.count("failed") ?? 0
        self.completedIndexes = IndexRanges(parsing: status?.string("completedIndexes") ?? "")
        self.failedIndexes = IndexRanges(parsing: status?.string("failedIndexes") ?? "")
        self.isFinished = job.hasTrueCondition(["Complete", "Failed", "SuccessCriteriaMet", "FailureTarget"])
    }

    /// The number of completions that need no further pod.
    public var doneCount: Int { max(self.succeededCount, self.completedIndexes.count) + self.failedIndexes.count }
}
