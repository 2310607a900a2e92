import KubernetesAPI
import SchedulingModel

/// The failed pods of one Job that its `status.failed` does not include yet. That can be ten minutes late.
///
/// The Job controller first lists such a pod in `status.uncountedTerminatedPods`, then removes the pod's finalizer, and
/// then counts it. Pods and Jobs have separate watches, so a pod without the finalizer still counts until a later version
/// of its Job has arrived. If the pod watch lags, a failure briefly counts twice.
struct UncountedFailures {
    private struct Failure {
        /// The UID of the pod's Job.
        let job: String
        /// Nil while the pod is terminating. Until then `JobLosses` counts it.
        var ending: JobFailurePolicy.Ending?
        /// The first version of the pod without the finalizer.
        var releaseRevision: UInt64?
    }

    /// By the pod's UID.
    private var failures: [String: Failure] = [:]

    var isEmpty: Bool { self.failures.isEmpty }

    /// The Job of a pod that has failed, is being deleted or is gone; nil for any other pod.
    static func job(ofStopped pod: ManifestObject, isGone: Bool) -> PodGroupKey? {
        guard isGone || pod.phase == "Failed" || pod.value["metadata"]?["deletionTimestamp"] != nil,
            let name = pod.controllingJob?["name"]?.string
        else { return nil }
        return PodGroupKey(namespace: pod.key.namespace, name: name)
    }

    /// - Parameter wasTracked: Whether the pod's last version had the finalizer.
    mutating func note(_ pod: ManifestObject, isGone: Bool, wasTracked: Bool) {
        guard pod.phase != "Succeeded" else { return self.failures[pod.uid] = nil }
        guard pod.isTrackedByJob || wasTracked || self.failures[pod.uid] != nil else { return }
        var failure: Failure = self.failures[pod.uid] ?? Failure(job: pod.controllingJob?["uid"]?.string ?? "")
        if isGone || pod.phase == "Failed" { failure.ending = pod.ending }
        if isGone || !pod.isTrackedByJob { failure.releaseRevision = failure.releaseRevision ?? pod.revision }
        self.failures[pod.uid] = failure
    }

    /// - Parameter job: Nil if it does not exist.
    mutating func dropCounted(by job: ManifestObject?) {
        self.failures = self.failures.filter { _, failure in
            guard let released = failure.releaseRevision else { return true }
            return job.map { $0.uid == failure.job && $0.revision < released } ?? false
        }
    }

    /// The retries that the Job has used beyond its `status.failed`.
    func count(of job: ManifestObject, _ policy: JobFailurePolicy) -> Int {
        let listed: [String] =
            job.value["status"]?["uncountedTerminatedPods"]?["failed"]?.elements.compactMap(\.string) ?? []
        let seen: [String] = self.failures.compactMap { uid, failure in
            failure.job == job.uid && failure.ending.map(policy.outcome) ?? .isIgnored != .isIgnored ? uid : nil
        }
        return Set(listed + seen).count
    }
}

extension ManifestObject {
    /// Whether the Job controller has yet to note the end of this pod.
    var isTrackedByJob: Bool {
        self.value["metadata"]?["finalizers"]?.elements.contains { $0.string == "batch.kubernetes.io/job-tracking" }
            ?? false
    }

    fileprivate var phase: String? { self.value["status"]?["phase"]?.string }

    fileprivate var controllingJob: JSONValue? {
        self.value["metadata"]?["ownerReferences"]?.elements.first {
            $0["controller"]?.boolean == true && $0["kind"]?.string == "Job" && $0["apiVersion"]?.string == "batch/v1"
        }
    }

    fileprivate var ending: JobFailurePolicy.Ending {
        let status: JSONValue? = self.value["status"]
        let containers: [JSONValue] = ["initContainerStatuses", "containerStatuses"].compactMap { status?[$0] }.flatMap(
            \.elements)
        return JobFailurePolicy.Ending(
            exitCodes: containers.compactMap { $0["state"]?["terminated"]?["exitCode"]?.integer },
            isDisrupted: status?["conditions"]?.elements.contains {
                $0["type"]?.string == "DisruptionTarget" && $0["status"]?.string == "True"
            } ?? false)
    }
}
