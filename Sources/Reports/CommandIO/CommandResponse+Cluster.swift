package import KubernetesClient

extension CommandResponse {
    /// Connects to the cluster of a kubeconfig, and runs a command there.
    ///
    /// - Returns: The command's response, or the status `unavailable` if the connection or the command fails.
    package static func fromCluster(
        kubeconfig: String?, context: String?,
        _ command: (KubernetesClient) async throws(KubernetesError) -> CommandResponse
    ) async -> CommandResponse {
        do throws(KubernetesError) {
            return try await command(try ClusterAccess.find(kubeconfig: kubeconfig, context: context).client())
        } catch {
            return .failed(.unavailable, ["error: the cluster cannot be read: \(error)"])
        }
    }
}
