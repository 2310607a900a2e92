package import KubernetesClient
package import LoopImport

extension LaunchClaimObject {
    /// - Parameter namespace: Nil for the claims of all namespaces.
    package static func collection(_ namespace: String?) -> ResourcePath {
        ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: namespace)
    }
}
