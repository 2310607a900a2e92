import KubernetesAPI
import SchedulingModel

extension OwnedPod {
    /// Volcano replaces the pod, unless a policy of its task or job says otherwise. An evicted pod may also count as failed.
    var ofVolcanoJob: StopCost.Cause {
        guard let job = self.object(.volcanoJob), let spec = job["spec"] else { return self.unknown }
        let role = self.role(by: VolcanoKeys.task)
        let task = spec["tasks"]?.elements.first { $0["name"]?.string == role }
        let policies = [task, spec].flatMap { $0?["policies"]?.elements.map(\.self) ?? [] }
        let actions = ["PodEvicted", "PodFailed"].compactMap { event in
            policies.first { Self.events(of: $0).contains { $0 == event || $0 == "*" } }?["action"]?.string
        }
        if actions.contains(where: ["AbortJob", "TerminateJob", "CompleteJob"].contains) {
            return .ownerFails(kind: "Volcano Job", remedy: "action: RestartJob in its policies")
        }
        let (used, limit) = (job["status"]?["retryCount"]?.countValue ?? 0, spec["maxRetry"]?.countValue ?? 3)
        let isLastTry = actions.contains { $0.hasPrefix("Restart") } && used >= limit - 1
        return isLastTry ? .ownerFails(kind: "Volcano Job", remedy: "a higher maxRetry") : .noCheckpoints
    }

    private static func events(of policy: JSONValue) -> [String] {
        (policy["events"]?.elements.compactMap(\.string) ?? []) + [policy["event"]?.string].compactMap(\.self)
    }
}
