import ArgumentParser
import CommandIO
import FoundationEssentials
import Inspection

/// `berth check`: parses the arguments. `CheckRun` does the work.
struct CheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Tests an installation, and prints each problem with its remedy.",
        discussion: """
            Checks rights, leader, gate, device plugins, topology labels, pools and Prometheus. The gate's trial pod is a \
            server-side dry run, so nothing is written.

            Exit codes: 0 no problems, 1 problems, 64 usage, 65 bad input, 69 the cluster cannot be read.
            """)

    @Option(name: .shortAndLong, help: "The namespace that Berth was installed in.")
    var namespace = "berth-system"

    @Option(help: "The trial pod's namespace. Default: the first of packNamespaces, or default.")
    var trialNamespace: String?

    @Option(name: .customLong("config"), help: "A berth.yaml, in place of the installed one.")
    var configurationFile: String?

    @Option(help: "The kubeconfig; without it the pod's service account, $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    @Option(name: .shortAndLong, help: "What to print.")
    var output: OutputFormat = .table

    func run() async throws {
        let run = CheckRun(
            namespace: self.namespace, trialNamespace: self.trialNamespace, configurationFile: self.configurationFile,
            output: self.output, atSeconds: Int64(Date().timeIntervalSince1970))
        throw Terminal.write(await run.respond(kubeconfig: self.kubeconfig, context: self.context))
    }
}
