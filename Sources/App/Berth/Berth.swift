import ArgumentParser
import CBuildInfo
import CommandIO
import Controller

@main
struct Berth: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "berth",
        abstract: "Places GPU pods and gangs in a Kubernetes cluster, and explains why pods stay pending.",
        version: "0.1.0-dev",
        subcommands: [
            PlanCommand.self, ExplainCommand.self, QueueCommand.self, PoolsCommand.self, ControllerCommand.self,
            SimulateCommand.self, AdviseCommand.self, UsageCommand.self, AuditCommand.self, CleanupCommand.self,
            CheckCommand.self, CompareCommand.self, SnapshotCommand.self, NamesCommand.self, WebhookCommand.self,
        ])

    /// From the environment variable `BERTH_COMMIT` of the build, or `unknown`.
    static let commit: String = String(cString: berth_commit())

    static func main() async {
        ProcessMemory.prepareForLargeClusters()
        do {
            var command = try await self.asyncParseAsRoot()
            if var command = command as? any AsyncParsableCommand { try await command.run() } else { try command.run() }
            Terminal.exit(ExitStatus.success.rawValue)
        } catch {
            let (text, code) = (self.fullMessage(for: error), self.exitCode(for: error))
            if !text.isEmpty {
                if code.isSuccess { _ = Terminal.writeOutput(text + "\n") } else { Terminal.writeError(text + "\n") }
            }
            Terminal.exit(code.rawValue)
        }
    }
}

extension OutputFormat: ExpressibleByArgument {}
