import KubernetesAPI

extension KubernetesClient {
    /// Binds a pod to a node.
    ///
    /// - Parameter annotations: Annotations that are added to the pod.
    /// - Throws: `refused` with 409 if the pod was replaced, or is already bound, gated or being deleted.
    public func bind(
        _ namespace: String, _ name: String, uid: String, to node: String, annotations: [(String, String)] = []
    ) async throws(KubernetesError) {
        var binding: JSONTree = [
            "apiVersion": "v1", "kind": "Binding",
            "metadata": ["name": .string(name), "namespace": .string(namespace), "uid": .string(uid)],
            "target": ["apiVersion": "v1", "kind": "Node", "name": .string(node)],
        ]
        for (key, value) in annotations { binding[path: ["metadata", "annotations", key]] = .string(value) }
        try await self.create(binding, in: ResourcePath.pod(namespace, name).subresource("binding"))
    }

    /// Requests the eviction of a pod. Disruption budgets apply.
    ///
    /// - Throws: `refused` with 429 and the cause `DisruptionBudget` if a budget currently forbids it. This call does
    ///   not wait and retry.
    public func evict(
        _ namespace: String, _ name: String, uid: String, graceSeconds: Int64? = nil
    ) async throws(KubernetesError) {
        try await self.evict(namespace, name, uid: uid, graceSeconds: graceSeconds, isDryRun: false)
    }

    /// - Parameter isDryRun: The server checks the budgets and its admission policies, but evicts nothing.
    package func evict(
        _ namespace: String, _ name: String, uid: String, graceSeconds: Int64? = nil, isDryRun: Bool
    ) async throws(KubernetesError) {
        var options: JSONTree = ["preconditions": ["uid": .string(uid)]]
        options["gracePeriodSeconds"] = graceSeconds.map(JSONTree.integer)
        if isDryRun { options["dryRun"] = ["All"] }
        let eviction: JSONTree = [
            "apiVersion": "policy/v1", "kind": "Eviction",
            "metadata": ["name": .string(name), "namespace": .string(namespace)], "deleteOptions": options,
        ]
        let target = ResourcePath.pod(namespace, name).subresource("eviction").target + (isDryRun ? "?dryRun=All" : "")
        _ = try await self.send("POST", target, body: eviction)
    }

    /// Sets `spec.replicas` through the scale subresource.
    public func scale(_ path: ResourcePath, to replicas: Int) async throws(KubernetesError) {
        try await self.patch(
            path.subresource("scale"), .merge, ["spec": ["replicas": .integer(Int64(replicas))]])
    }
}
