import AdmissionWebhook
package import CommandIO
import Controller
import KubernetesClient
import Services

/// Runs `berth webhook`: serves only the admission webhook, until a signal arrives.
package struct WebhookRun {
    /// The Service through which the API server calls.
    private static let service: String = "berth-webhook"

    private let address: ListenAddress
    private let namespace: String
    private let gate: String

    package init(address: ListenAddress, namespace: String, gate: String) {
        (self.address, self.namespace, self.gate) = (address, namespace, gate)
    }

    package func run(kubeconfig: String?, context: String?) async throws {
        let client: KubernetesClient = try ClusterAccess.find(kubeconfig: kubeconfig, context: context).client()
        let journal: Journal = Journal { Terminal.writeLog($0) }
        let services: [any Service] = try AdmissionWebhook(gate: self.gate, service: Self.service).services(
            host: self.address.host, port: self.address.port, namespace: self.namespace, client: client,
            onProblem: journal.warnOfUnpublishedCertificate)
        try await ServiceGroup(services).runUntilSignal()
    }
}

extension Journal {
    @Sendable func warnOfUnpublishedCertificate(_ cause: String) {
        self.log(.warning, "webhook certificate not published; new pods may get no gate", [("error", cause)])
    }
}
