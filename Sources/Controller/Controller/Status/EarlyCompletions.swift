import ClusterImport
import ControlLoop
import KubernetesAPI
import LoopImport
import Primitives
import SchedulingModel

/// Finds the jobs that count as complete because a pod has answered a checkpoint notice or an eviction with exit code 0.
struct EarlyCompletions {
    /// By the UID of the job.
    private var suspects: [String: (event: ClusterEvent, endSeconds: Int64)] = [:]

    /// When this process gave the notices that name no time, in seconds since 1970.
    private var openNotices: [PodKey: (uid: String, seconds: Int64)] = [:]

    /// How long after the time in a notice an exit may still be its result, and how long a job may take to count the exit.
    private static let patienceSeconds: Int64 = 300

    /// - Parameter exists: False for the pods whose notices can be forgotten.
    mutating func noteOpenNotices(to pods: [PodTarget], atSeconds now: Int64, exists: (PodKey) -> Bool) {
        self.openNotices = self.openNotices.filter { exists($0.key) }
        for pod in pods { self.openNotices[pod.key] = (pod.uid, now) }
    }

    /// - Parameters:
    ///   - now: Seconds since 1970.
    ///   - wasRunning: False for a pod whose end has been seen before.
    /// - Returns: One warning for each such job.
    mutating func take(_ changes: OwnerChanges, atSeconds now: Int64, wasRunning: (PodKey) -> Bool) -> [ClusterEvent] {
        if !self.suspects.isEmpty { self.suspects = self.suspects.filter { now < $0.value.endSeconds } }
        for (pod, job) in changes.succeededPods
        where wasRunning(PodKey(namespace: pod.key.namespace, name: pod.key.name)) {
            guard let cause = self.cause(ofExitOf: pod, atSeconds: now) else { continue }
            let event: ClusterEvent = ClusterEvent(
                apiVersion: job.apiVersion, kind: job.kind, namespace: job.key.namespace, name: job.key.name,
                uid: job.uid, reason: "MayBeUnfinished",
                note:
                    "the job counts as complete, but its work may be unfinished: pod \(pod.key.name) exited with 0 after "
                    + "\(cause). A program that stops early must exit with another code to get a new pod",
                isWarning: true, action: "Evicting")
            self.suspects[job.uid] = (event, now + Self.patienceSeconds)
        }
        return changes.completedOwners.sorted().compactMap { self.suspects.removeValue(forKey: $0)?.event }
    }

    private func cause(ofExitOf pod: ManifestObject, atSeconds now: Int64) -> String? {
        if pod.hasEvictionCondition { return "its eviction" }
        guard let notice = pod.value["metadata"]?["annotations"]?[PoolActionPerformer.checkpointAnnotation]?.string
        else { return nil }
        // The annotation stays if the eviction is called off.
        let open = self.openNotices[PodKey(namespace: pod.key.namespace, name: pod.key.name)]
        let time: Int64? = RFC3339.seconds(notice) ?? (open?.uid == pod.uid ? open?.seconds : nil)
        return time ?? now > now - Self.patienceSeconds ? "a checkpoint notice" : nil
    }
}
