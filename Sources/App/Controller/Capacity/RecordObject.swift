import KubernetesAPI
import KubernetesClient

/// A ConfigMap beside the launch claims, in which the leader keeps a record. It needs only the rights that the claims need.
struct RecordObject {
    let namespace: String
    let name: String
    let label: String

    private var collection: ResourcePath {
        ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: self.namespace)
    }

    /// Nil if the object does not exist.
    func read(with client: KubernetesClient) async throws(KubernetesError) -> ManifestObject? {
        try await client.list(self.collection, ListSelection(fieldSelector: "metadata.name=\(self.name)")).objects.first
    }

    /// - Parameter old: What `read` has returned.
    func write(
        _ data: JSONTree, replacing old: ManifestObject?, with client: KubernetesClient
    ) async throws(KubernetesError) {
        var metadata: JSONTree = [
            "name": .string(self.name), "namespace": .string(self.namespace),
            "labels": .object([.init(self.label, "true")]),
        ]
        metadata["resourceVersion"] = (old?.resourceVersion).map(JSONTree.string)
        let object: JSONTree = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data]
        guard old != nil else {
            try await client.create(object, in: self.collection)
            return
        }
        var path = self.collection
        path.name = self.name
        _ = try await client.replace(path, by: object)
    }
}
