package import KubernetesAPI
package import KubernetesClient

/// The annotation of the controller's Lease that pauses Berth. Every replica reads the Lease before it leads and with each
/// renewal, and neither a restart nor an upgrade replaces it.
package enum PauseMark {
    /// Its value is the time at which the pause began.
    package static let key: String = "berth.dev/paused"
    /// Its value is the identity of the latest leader that reads the mark. Leaders of earlier releases do not.
    package static let readerKey: String = "berth.dev/reads-pause"

    package static func lease(in namespace: String) -> ResourcePath {
        ResourcePath(
            apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: namespace, name: "berth-controller")
    }

    /// Nil unless Berth is paused. Any text except `false` pauses it.
    package static func value(among annotations: JSONTree?) -> String? {
        annotations?[Self.key]?.string.flatMap { $0.lowercased() == "false" ? nil : $0 }
    }

    /// Nil unless the installation in this namespace is paused.
    package static func value(in namespace: String, _ client: KubernetesClient) async throws(KubernetesError) -> String?
    {
        try await Self.value(among: client.existing(Self.lease(in: namespace))?["metadata"]?["annotations"])
    }
}
