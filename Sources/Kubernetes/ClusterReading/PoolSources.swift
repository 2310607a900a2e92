public import KubernetesAPI
public import KubernetesClient

/// Reads the objects of a running cluster, besides its nodes, that describe which nodes can be bought.
public struct PoolSources: Sendable {
    public let client: KubernetesClient

    public init(_ client: KubernetesClient) { self.client = client }

    /// Karpenter's NodePools, node classes and NodeOverlays, and the Cluster API MachineDeployments and MachinePools. A
    /// kind is left out if the cluster does not serve it, if listing it is forbidden, or if the request fails.
    public func objects() async -> [ManifestObject] { await self.read().objects }

    /// - Returns: The objects, and whether they are complete. They are incomplete if a request failed that may succeed
    ///   later.
    public func read() async -> (objects: [ManifestObject], isComplete: Bool) {
        var objects: [ManifestObject] = []
        var isComplete = true
        func note(_ error: KubernetesError) { if ![403, 404].contains(error.status?.code) { isComplete = false } }
        for (group, plurals) in Self.plurals {
            do throws(KubernetesError) {
                let answer = try await self.client.send("GET", "/apis/\(group)").root
                let preferred = answer["preferredVersion"]?["groupVersion"]?.string
                for plural in plurals {
                    // The group's preferred version does not have NodeOverlays.
                    guard let version = plural == "nodeoverlays" ? "\(group)/v1alpha1" : preferred else { continue }
                    do throws(KubernetesError) {
                        objects += try await self.client.list(ResourcePath(apiVersion: version, plural: plural)).objects
                    } catch { note(error) }
                }
            } catch { note(error) }
        }
        return (objects, isComplete)
    }

    private static let plurals = [
        ("karpenter.sh", ["nodepools", "nodeoverlays"]), ("karpenter.k8s.aws", ["ec2nodeclasses"]),
        ("eks.amazonaws.com", ["nodeclasses"]), ("karpenter.azure.com", ["aksnodeclasses"]),
        ("cluster.x-k8s.io", ["machinedeployments", "machinepools"]),
    ]
}
