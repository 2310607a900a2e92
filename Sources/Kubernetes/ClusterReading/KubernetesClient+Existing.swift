package import KubernetesAPI
package import KubernetesClient

extension KubernetesClient {
    /// Nil if the object does not exist.
    package func existing(_ path: ResourcePath) async throws(KubernetesError) -> JSONTree? {
        do { return JSONTree(try await self.get(path).root) } catch {
            guard error.status?.code == 404 else { throw error }
            return nil
        }
    }
}
