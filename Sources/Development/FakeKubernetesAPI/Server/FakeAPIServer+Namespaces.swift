import KubernetesAPI

/// Namespaces are deleted in two steps. A delete request marks the namespace as `Terminating`. The namespace is removed
/// when its last finalizer is gone and it is empty.
extension FakeAPIServer {
    mutating func terminate(_ target: RequestTarget, _ name: String) throws(APIFailure) -> JSONTree {
        let namespace = try self.existing(target, name)
        if ["default", "kube-system", "kube-public"].contains(name) {
            throw .forbidden(target.kind, name, "this namespace may not be deleted")
        }
        if namespace["metadata"]?["deletionTimestamp"] != nil { return namespace }
        var marked = namespace
        marked[path: ["metadata", "deletionTimestamp"]] = self.timestamp
        marked[path: ["status", "phase"]] = "Terminating"
        if target.isDryRun { return marked }
        let written = self.store.write(marked, at: target.key(name)) ?? .null
        self.emptyNamespace(name)
        if !Self.isHeld(namespace), Self.finalizers(namespace).isEmpty { self.store.write(nil, at: target.key(name)) }
        return written
    }

    /// Whether `spec.finalizers` has a finalizer other than the namespace controller's own (`kubernetes`).
    static func isHeld(_ namespace: JSONTree) -> Bool {
        (namespace[path: ["spec", "finalizers"]]?.elements ?? []).contains { $0 != "kubernetes" }
    }

    /// Acts like the namespace controller, but deletes all objects of the namespace at once.
    private mutating func emptyNamespace(_ name: String) {
        for key in self.store.objects.keys.filter({ $0.namespace == name }).sorted() { self.store.write(nil, at: key) }
    }
}
