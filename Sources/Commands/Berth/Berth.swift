import ArgumentParser
import CBuildInfo
import CommandIO
import Controller

@main
struct Berth: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "berth",
        abstract: "Schedules GPU jobs on Kubernetes, buys spot nodes for them, and explains why pods wait.",
        discussion: """
            Start without a cluster, in the folder with Berth's README. Price a training job, and see a week's saving:

              berth plan examples/training-cost.yaml --config examples/pools-spot.yaml
              berth compare examples/made-up-week.json.gz

            Then ask about your own cluster. These commands only read, and need no installation:

              berth plan
              berth explain pod NAME -n NAMESPACE

            To install Berth, follow docs/guides/install.md. The Debian package has docs and examples in \
            /usr/share/doc/berth.
            """,
        version: "0.1.0-dev",
        subcommands: [
            PlanCommand.self, ExplainCommand.self, QueueCommand.self, PoolsCommand.self, ControllerCommand.self,
            SimulateCommand.self, AdviseCommand.self, UsageCommand.self, AuditCommand.self, CleanupCommand.self,
            CheckCommand.self, PauseCommand.self, ResumeCommand.self, DrainCommand.self, CompareCommand.self,
            SnapshotCommand.self,
            NamesCommand.self, ImportHistoryCommand.self,
            VersionCommand.self,
        ])

    /// From the environment variable `BERTH_COMMIT` of the build, or `unknown`.
    static let commit: String = String(cString: berth_commit())

    static func main() async {
        guard !CommandLine.arguments.isEmpty else {
            Terminal.writeError("berth: the arguments cannot be read; mount /proc\n")
            Terminal.exit(ExitStatus.unavailable.rawValue)
        }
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
