import ArgumentParser

/// `berth simulate`: simulations that need no cluster.
struct SimulateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "simulate",
        abstract: "Runs the planner on recorded workloads, or the control loop in simulated clusters.",
        subcommands: [
            SimulateJobsCommand.self, SimulateOpenbCommand.self, SimulateSpotCommand.self, SimulateChaosCommand.self,
        ])
}
