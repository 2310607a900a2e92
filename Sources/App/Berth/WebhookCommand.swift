import ArgumentParser
import ClusterImport
import CommandIO
import ControllerServices

/// `berth webhook`: parses the arguments. `WebhookRun` does the work.
struct WebhookCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "webhook",
        abstract: "Serves only the webhook that gates new pods, behind the Service berth-webhook.",
        discussion: "The chart runs it beside a controller with a history volume, which is down while it restarts.")

    @Option(help: "HOST:PORT for the API server's calls.")
    var listen: String = "127.0.0.1:10250"

    @Option(name: .shortAndLong, help: "The namespace that Berth was installed in.")
    var namespace: String = "berth-system"

    @Option(help: "The scheduling gate to add: placementGate of the configuration.")
    var gate: String = BerthConfiguration().placementGate

    @Option(help: "The kubeconfig; without it the pod's service account, $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    func run() async throws {
        guard let address = ListenAddress(self.listen) else {
            throw ValidationError("--listen: found \(self.listen), expected HOST:PORT")
        }
        let run: WebhookRun = WebhookRun(address: address, namespace: self.namespace, gate: self.gate)
        try await self.serve { try await run.run(kubeconfig: self.kubeconfig, context: self.context) }
    }
}
