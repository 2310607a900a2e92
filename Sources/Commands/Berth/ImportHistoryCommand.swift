import ArgumentParser
import CommandIO
import ControllerServices

/// `berth import-history`: parses the arguments. `ImportHistoryRun` does the work.
struct ImportHistoryCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "import-history",
        abstract: "Adds a folder's history to the one in the cluster.",
        discussion: "The chart runs it for a history volume. It waits until the folder's controller has stopped.")

    @Option(help: "The folder with history.json.", completion: .directory)
    var historyDir: String

    @Option(name: .shortAndLong, help: "The namespace that Berth was installed in.")
    var namespace: String = "berth-system"

    @Option(help: "The kubeconfig; without it the pod's service account, $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    func run() async throws {
        let run: ImportHistoryRun = ImportHistoryRun(folder: self.historyDir, namespace: self.namespace)
        try await self.serve {
            throw Terminal.write(try await run.run(kubeconfig: self.kubeconfig, context: self.context))
        }
    }
}
