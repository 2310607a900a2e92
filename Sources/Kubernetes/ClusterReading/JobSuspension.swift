package import KubernetesAPI
package import KubernetesClient

/// The patches with which Berth suspends a Job for a take-back, and resumes it.
///
/// One patch suspends the Job and marks it, so any later process can resume it. The mark has the Job's UID and the
/// generation after that patch. So it does not hold for a copy of the manifest, or for a later suspension by a user.
package enum JobSuspension {
    package static let annotation: String = "berth.dev/suspended"

    package static let jobs: ResourcePath = ResourcePath(apiVersion: "batch/v1", plural: "jobs")

    package static func path(_ namespace: String, _ name: String) -> ResourcePath {
        ResourcePath(apiVersion: "batch/v1", plural: "jobs", namespace: namespace, name: name)
    }

    package static func isSuspended(_ job: ManifestObject) -> Bool { job.value["spec"]?["suspend"]?.boolean == true }

    package static func isMarked(_ job: ManifestObject) -> Bool { self.mark(of: job) != nil }

    /// A merge patch that fails if the Job has changed.
    package static func suspending(_ job: ManifestObject) -> JSONTree {
        var patch: JSONTree = self.patch(of: job, mark: .string("\(job.uid)/\(self.generation(of: job) + 1)"))
        patch["spec"] = ["suspend": .boolean(true)]
        return patch
    }

    /// A merge patch that removes the mark, and resumes the Job if Berth has suspended it. It fails if the Job has changed.
    package static func ending(_ job: ManifestObject) -> JSONTree {
        var patch: JSONTree = self.patch(of: job, mark: .null)
        if self.isSuspendedByBerth(job) { patch["spec"] = ["suspend": .boolean(false)] }
        return patch
    }

    /// Whether the mark can go. The Job controller must first have deleted the pods, or it might miss the suspension.
    package static func isOver(_ job: ManifestObject) -> Bool {
        !self.isSuspendedByBerth(job) || job.value["status"]?["active"]?.integer ?? 0 == 0
    }

    /// A user needs two changes to resume and suspend a Job, so one further change leaves the suspension Berth's.
    package static func isSuspendedByBerth(_ job: ManifestObject) -> Bool {
        let generation: Int64 = self.generation(of: job)
        return self.isSuspended(job)
            && [generation, generation - 1].contains { self.mark(of: job) == "\(job.uid)/\($0)" }
    }

    private static func mark(of job: ManifestObject) -> String? {
        job.value["metadata"]?["annotations"]?[self.annotation]?.string
    }

    private static func generation(of job: ManifestObject) -> Int64 {
        min(max(0, job.value["metadata"]?["generation"]?.integer ?? 0), .max - 1)
    }

    private static func patch(of job: ManifestObject, mark: JSONTree) -> JSONTree {
        var patch: JSONTree = ["metadata": ["resourceVersion": .string(job.resourceVersion)]]
        patch[path: ["metadata", "annotations"]] = .object([.init(self.annotation, mark)])
        return patch
    }
}
