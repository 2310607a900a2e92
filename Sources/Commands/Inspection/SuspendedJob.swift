import KubernetesAPI
import SchedulingModel

/// A suspended Job. It has no pods on which the controller could report.
struct SuspendedJob {
    let name: String
    let requestsDevices: Bool
    /// What the Job waits for.
    let text: String

    /// Nil if the Job is not suspended, or has ended.
    init?(_ object: ManifestObject) {
        let job = JSONTree(object.value)
        let hasEnded = job[path: ["status", "conditions"]]?.elements.contains {
            ["Complete", "Failed"].contains($0["type"]?.string) && $0["status"]?.string == "True"
        }
        guard job[path: ["spec", "suspend"]] == .boolean(true), hasEnded != true else { return nil }
        self.name = object.key.name
        let pod = job[path: ["spec", "template", "spec"]]
        let limits = (pod?["containers"]?.elements ?? []).flatMap { $0[path: ["resources", "limits"]]?.members ?? [] }
        self.requestsDevices = pod?["resourceClaims"] != nil || limits.contains { ResourceName($0.key).isAccelerator }
        let queue = job[path: ["metadata", "labels", "kueue.x-k8s.io/queue-name"]]?.string
        self.text =
            queue.map { "suspended until Kueue admits it from the queue \($0)" }
            ?? "suspended: it starts after spec.suspend is set to false"
    }
}
