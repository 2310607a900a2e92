import HTTPTransport
import KubernetesAPI

extension FakeAPIServer {
    /// Starts the deletion of a pod, unless a disruption budget forbids it.
    mutating func evict(_ target: RequestTarget, _ name: String, _ request: HTTPRequest) throws(APIFailure) -> JSONTree
    {
        let eviction = try self.readAction("policy/v1.Eviction", target, name, request)
        let pod = try self.existing(target, name)
        let isDryRun = target.isDryRun || eviction["deleteOptions"]?["dryRun"]?.elements.contains("All") ?? false
        let isRunning =
            pod[path: ["spec", "nodeName"]]?.string ?? "" != ""
            && !["Succeeded", "Failed"].contains(pod[path: ["status", "phase"]]?.string ?? "")
            && pod["metadata"]?["deletionTimestamp"] == nil
        if isRunning { try self.spendBudget(of: pod, name, in: target.namespace ?? "", isDryRun: isDryRun) }
        var deletion = HTTPRequest(method: "DELETE", target: request.target)
        deletion.body = (eviction["deleteOptions"] ?? [:]).bytes
        if isRunning, !isDryRun { self.markDisruption(target, name, pod, eviction) }
        var goal = target
        if isDryRun { goal.options["dryRun"] = "All" }
        _ = try self.delete(goal, name, deletion)
        return ["kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Success", "code": 201]
    }

    /// Records the reason for the eviction in the pod's status before the pod is deleted.
    private mutating func markDisruption(
        _ target: RequestTarget, _ name: String, _ pod: JSONTree, _ eviction: JSONTree
    ) {
        let wanted = eviction["deleteOptions"]?["preconditions"]?["uid"]
        guard wanted == nil || wanted == pod["metadata"]?["uid"] else { return }
        var marked = pod
        let others = (pod[path: ["status", "conditions"]]?.elements ?? []).filter { $0["type"] != "DisruptionTarget" }
        let condition: JSONTree = [
            "type": "DisruptionTarget", "status": "True", "lastProbeTime": .null, "lastTransitionTime": self.timestamp,
            "reason": "EvictionByEvictionAPI", "message": "Eviction API: evicting",
        ]
        marked[path: ["status", "conditions"]] = .array(others + [condition])
        self.store.write(marked, at: target.key(name))
    }

    private mutating func spendBudget(
        of pod: JSONTree, _ name: String, in namespace: String, isDryRun: Bool
    ) throws(APIFailure) {
        let matching = self.store.objects.filter { key, budget in
            key.kind.kind == "PodDisruptionBudget" && key.namespace == namespace
                && budget[path: ["spec", "selector"]].map { ObjectSelector(selector: $0).matches(pod) } ?? false
        }
        guard matching.count <= 1 else {
            throw .failed(
                "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.")
        }
        guard let (key, budget) = matching.first else { return }
        let status = budget["status"] ?? [:]
        let isReady = (pod[path: ["status", "conditions"]]?.elements ?? []).contains {
            $0["type"] == "Ready" && $0["status"] == "True"
        }
        let policy = budget[path: ["spec", "unhealthyPodEvictionPolicy"]]?.string
        if !isReady, policy == "AlwaysAllow" { return }
        let isLagging =
            status["observedGeneration"]?.integer ?? 0 < budget["metadata"]?["generation"]?.integer ?? 0
        let isHealthy =
            status["currentHealthy"]?.integer ?? 0 >= status["desiredHealthy"]?.integer ?? 0
            && status["desiredHealthy"]?.integer ?? 0 > 0
        if !isReady, isHealthy, !isLagging { return }
        if isLagging {
            throw Self.overBudget(
                "The disruption budget \(key.name) is still being processed by the server.", retry: 10)
        }
        let allowed = status["disruptionsAllowed"]?.integer ?? 0
        guard allowed > 0 else {
            throw Self.overBudget(
                "The disruption budget \(key.name) does not allow evicting pods currently", retry: nil)
        }
        if isDryRun { return }
        var spent = budget
        spent[path: ["status", "disruptionsAllowed"]] = .integer(allowed - 1)
        spent[path: ["status", "disruptedPods", name]] = self.timestamp
        if allowed == 1 {
            let others = (status["conditions"]?.elements ?? []).filter { $0["type"] != "DisruptionAllowed" }
            let condition: JSONTree = [
                "type": "DisruptionAllowed", "status": "False",
                "observedGeneration": status["observedGeneration"] ?? 0, "lastTransitionTime": self.timestamp,
                "reason": "InsufficientPods", "message": "",
            ]
            spent[path: ["status", "conditions"]] = .array(others + [condition])
        }
        self.noteServerOwnership(key.kind, old: budget, &spent)
        self.store.write(spent, at: key)
    }

    private static func overBudget(_ why: String, retry: Int64?) -> APIFailure {
        var details: JSONTree = ["causes": [["reason": "DisruptionBudget", "message": .string(why)]]]
        if let retry { details["retryAfterSeconds"] = .integer(retry) }
        return APIFailure(
            code: 429, reason: "TooManyRequests",
            message: "Cannot evict pod as it would violate the pod's disruption budget.", details: details)
    }
}
