import KubernetesAPI
import KubernetesClient

/// A ConfigMap in which the leader keeps a record.
struct RecordObject: Sendable {
    enum Access: Sendable {
        /// Needs only rights for this name, which every installation has.
        case apply
        /// Needs the rights for launch claims.
        case replace
        /// Like `replace`, but a write fails if the object has changed since it was read. Operators correct such a record.
        case replaceAsRead
    }

    let namespace: String
    let name: String
    let label: String?
    var access: Access = .replace
    /// An owner reference.
    var owner: JSONTree?

    private var collection: ResourcePath {
        ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: self.namespace)
    }

    var path: ResourcePath {
        ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: self.namespace, name: self.name)
    }

    /// Nil if the object does not exist.
    func read(with client: KubernetesClient) async throws(KubernetesError) -> (value: JSONValue, version: String)? {
        guard self.access == .apply else {
            let list = try await client.list(
                self.collection, ListSelection(fieldSelector: "metadata.name=\(self.name)"))
            return list.objects.first.map { ($0.value, $0.resourceVersion) }
        }
        do {
            let value = try await client.get(self.path).root
            return (value, value["metadata"]?["resourceVersion"]?.string ?? "")
        } catch {
            guard error.status?.code == 404 else { throw error }
            return nil
        }
    }

    /// - Parameter known: The version that was last read; nil if there was no object.
    func write(_ data: JSONTree, replacing known: String?, with client: KubernetesClient) async throws(KubernetesError)
    {
        var metadata: JSONTree = ["name": .string(self.name), "namespace": .string(self.namespace)]
        metadata["labels"] = self.label.map { .object([.init($0, "true")]) }
        metadata["ownerReferences"] = self.owner.map { .array([$0]) }
        var version = self.access == .replaceAsRead ? known : nil
        if self.access == .replace { version = try await self.read(with: client)?.version }
        metadata["resourceVersion"] = version.map(JSONTree.string)
        let object: JSONTree = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data]
        if self.access == .apply {
            _ = try await client.patch(self.path, .apply, object, isForced: true)
        } else if version == nil {
            _ = try await client.create(object, in: self.collection)
        } else {
            _ = try await client.replace(self.path, by: object)
        }
    }
}
