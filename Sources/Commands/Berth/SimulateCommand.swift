import ArgumentParser

/// `berth simulate`: simulations that need no cluster.
struct SimulateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "simulate",
        abstract: "Replays recorded workloads on a simulated cluster.",
        subcommands: [SimulateJobsCommand.self, SimulateServicesCommand.self])
}
