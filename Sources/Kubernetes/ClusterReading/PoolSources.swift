public import KubernetesAPI
public import KubernetesClient

/// Reads the objects of a running cluster, besides its nodes, that describe which nodes can be bought.
public struct PoolSources: Sendable {
    public let client: KubernetesClient

    public init(_ client: KubernetesClient) { self.client = client }

    /// The Karpenter NodePools and the Cluster API MachineDeployments and MachinePools. A kind is left out if the
    /// cluster does not serve it, if listing it is forbidden, or if the request fails.
    public func objects() async -> [ManifestObject] { await self.read().objects }

    /// - Returns: The objects, and whether they are complete. They are incomplete if a request failed that may succeed
    ///   later.
    public func read() async -> (objects: [ManifestObject], isComplete: Bool) {
        var objects: [ManifestObject] = []
        var isComplete = true
        for (group, plurals) in [
            ("karpenter.sh", ["nodepools"]), ("cluster.x-k8s.io", ["machinedeployments", "machinepools"]),
        ] {
            do throws(KubernetesError) {
                let answer = try await self.client.send("GET", "/apis/\(group)").root
                guard let version = answer["preferredVersion"]?["groupVersion"]?.string else { continue }
                for plural in plurals {
                    objects += try await self.client.list(ResourcePath(apiVersion: version, plural: plural)).objects
                }
            } catch {
                if ![403, 404].contains(error.status?.code) { isComplete = false }
            }
        }
        return (objects, isComplete)
    }
}
