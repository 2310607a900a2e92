import ArgumentParser
import CommandIO
import FoundationEssentials
import Inspection

/// `berth snapshot`: parses the arguments. `SnapshotRun` does the work.
struct SnapshotCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "snapshot",
        abstract: "Prints what the controller decides from, for a bug report.",
        discussion: """
            The file has the cluster's objects, and Berth's holds, records, settings and version. It keeps names, labels and \
            images, but no environment values, commands or secrets.

              berth snapshot > snapshot.json
              berth plan -f snapshot.json

            Exit codes: 0 printed, 64 usage, 65 bad input, 69 the cluster cannot be read.
            """)

    @Option(name: .shortAndLong, help: "The namespace that Berth was installed in.")
    var namespace: String = "berth-system"

    @Option(name: .customLong("config"), help: "A berth.yaml, in place of the installed one.")
    var configurationFile: String?

    @Option(help: "The kubeconfig, in place of $KUBECONFIG and ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    func run() async throws {
        var run = SnapshotRun(
            namespace: self.namespace, configurationFile: self.configurationFile,
            version: "\(Berth.configuration.version) (\(Berth.commit))", atSeconds: Int64(Date().timeIntervalSince1970))
        throw Terminal.write(
            await ProgressLine.showing { progress in
                run.progress = progress
                return await run.respond(kubeconfig: self.kubeconfig, context: self.context)
            })
    }
}
