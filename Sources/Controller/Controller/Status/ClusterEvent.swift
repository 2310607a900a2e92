import KubernetesAPI
import KubernetesClient
import Primitives
import SchedulingModel

/// An event about one object, in the format of `events.k8s.io/v1`.
struct ClusterEvent: Hashable {
    let apiVersion: String
    let kind: String
    /// Empty for an object without a namespace, such as a node.
    let namespace: String
    let name: String
    let uid: String
    let reason: String
    let note: String
    let isWarning: Bool
    /// What the controller was doing.
    var action = "Placing"

    /// The API server refuses a note of more than 1,024 bytes.
    static let noteLimitBytes = 1000

    static func path(_ namespace: String) -> ResourcePath {
        ResourcePath(apiVersion: "events.k8s.io/v1", plural: "events", namespace: namespace)
    }

    /// - Parameter instance: The name of the reporting process.
    func create(
        with client: KubernetesClient, at timestamp: String, by instance: String
    ) async throws(KubernetesError) {
        try await client.create(self.tree(at: timestamp, by: instance), in: Self.path(self.eventNamespace))
    }

    /// Events about objects without a namespace are stored in `default`.
    fileprivate static let fallbackNamespace: String = "default"

    private var eventNamespace: String { self.namespace.isEmpty ? Self.fallbackNamespace : self.namespace }

    private func tree(at timestamp: String, by instance: String) -> JSONTree {
        [
            "apiVersion": "events.k8s.io/v1", "kind": "Event",
            "metadata": ["generateName": "berth-", "namespace": .string(self.eventNamespace)],
            "eventTime": .string(timestamp), "reportingController": "berth.dev/controller",
            "reportingInstance": .string(String(instance.prefix(128))), "action": .string(self.action),
            "reason": .string(self.reason), "type": self.isWarning ? "Warning" : "Normal",
            "note": .string(SafeText.line(self.note, limitBytes: Self.noteLimitBytes)),
            "regarding": [
                "apiVersion": .string(self.apiVersion), "kind": .string(self.kind),
                "namespace": .string(self.namespace), "name": .string(self.name), "uid": .string(self.uid),
            ],
        ]
    }
}

extension Audience {
    /// The tenant of the namespace that has the events of all nodes.
    static let ofNodeEvents: Audience = .tenant(of: ClusterEvent.fallbackNamespace)
}
