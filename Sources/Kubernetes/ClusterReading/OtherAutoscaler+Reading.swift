import ClusterImport
import KubernetesAPI
package import KubernetesClient
package import SchedulingModel

extension OtherAutoscaler {
    /// Nil if the cluster has none, or if the client may not list its objects.
    package static func find(with client: KubernetesClient) async throws(KubernetesError) -> OtherAutoscaler? {
        let sources: [(path: ResourcePath, selection: ListSelection)] = [
            (ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodepools"), ListSelection()),
            (
                ResourcePath(apiVersion: "v1", plural: "configmaps"),
                ListSelection(fieldSelector: "metadata.name=\(Self.statusName)")
            ),
        ]
        var objects: [ManifestObject] = []
        for (path, selection) in sources {
            do throws(KubernetesError) { objects += try await client.list(path, selection).objects } catch {
                guard error.status?.isFinal == true else { throw error }
            }
        }
        return OtherAutoscaler(among: objects)
    }
}
