import KubernetesAPI
import KubernetesClient

/// Names an object in a running cluster, as in kubectl: `deployment/recommender`.
package struct ServiceObject {
    let path: ResourcePath
    let kind: String
    package var kubeconfig: String?
    package var context: String?

    private static let kinds: [(names: [String], kind: String, apiVersion: String, plural: String)] = [
        (["deployment", "deployments", "deploy"], "Deployment", "apps/v1", "deployments"),
        (["statefulset", "statefulsets", "sts"], "StatefulSet", "apps/v1", "statefulsets"),
        (
            ["inferenceservice", "inferenceservices", "isvc"], "InferenceService", "serving.kserve.io/v1beta1",
            "inferenceservices"
        ),
        (["ksvc", "kservice", "kservices"], "Service", "serving.knative.dev/v1", "services"),
    ]

    /// Nil unless the text is `KIND/NAME` with one of the supported kinds.
    package init?(_ text: String, namespace: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[1].isEmpty,
            let kind = Self.kinds.first(where: { $0.names.contains(parts[0].lowercased()) })
        else { return nil }
        self.kind = kind.kind
        self.path = ResourcePath(
            apiVersion: kind.apiVersion, plural: kind.plural, namespace: namespace, name: String(parts[1]))
    }

    func manifest() async throws(KubernetesError) -> ServiceManifest {
        let client = try ClusterAccess.find(kubeconfig: self.kubeconfig, context: self.context).client()
        let object = ManifestObject(
            apiVersion: self.path.apiVersion, kind: self.kind, value: try await client.get(self.path).root,
            origin: ManifestOrigin(file: self.path.target))
        let scalers = ResourcePath(
            apiVersion: "autoscaling/v2", plural: "horizontalpodautoscalers", namespace: self.path.namespace)
        // If the autoscalers cannot be listed, the advice assumes the minimum number of replicas and says so.
        let others = try? await client.list(scalers).objects
        return ServiceManifest(object, besides: others ?? [])
    }
}
