import ArgumentParser
import CommandIO
import Controller

@main
struct Berth: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "berth",
        abstract: "Places GPU pods and gangs in a Kubernetes cluster, and explains why pods stay pending.",
        version: "0.1.0-dev",
        subcommands: [
            PlanCommand.self, ExplainCommand.self, PoolsCommand.self, ControllerCommand.self, SimulateCommand.self,
            AdviseCommand.self, UsageCommand.self, AuditCommand.self, CleanupCommand.self, NamesCommand.self,
        ])

    static func main() async {
        ProcessMemory.prepareForLargeClusters()
        await self.main(nil)
    }
}

extension OutputFormat: ExpressibleByArgument {}
