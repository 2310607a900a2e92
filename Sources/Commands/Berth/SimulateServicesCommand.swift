import ArgumentParser
import CommandIO
import TraceRuns

/// `berth simulate services`: parses the arguments. `ServicesRun` does the work.
struct SimulateServicesCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "services",
        abstract: "Replays inference services through the controller's loop, and reports their outages and the bill.",
        discussion: """
            Each service is a Deployment without a disruption budget. The loop buys its nodes from the pools.

              berth simulate services --services services.csv --demand demand.csv --config berth.yaml --spot traces

            Exit codes: 0 done, 64 usage, 65 bad input, 70 internal.
            """)

    @Option(help: "The services: a table with service, gpus, pull_s, load_s and end_s.", completion: .file())
    var services: String

    @Option(
        help: "Their replica counts over time: a table with from_s, service, wanted and, if known, needed.",
        completion: .file())
    var demand: String

    @Option(help: "The controller's settings (berth.yaml), with pools.", completion: .file())
    var config: String

    @Option(
        help: "A folder with each zone's spot capacity over time, as ZONE.json. Without it, spot never runs out.",
        completion: .directory)
    var spot: String?

    @Option(help: "Write every bought machine and every replica to this CSV file.", completion: .file())
    var ledger: String?

    @Option(name: .shortAndLong, help: "What to print.")
    var output: OutputFormat = .table

    func run() throws {
        let progress = ProgressLine()
        var run = ServicesRun(servicesFile: self.services, demandFile: self.demand, configurationFile: self.config)
        (run.spotFolder, run.ledgerFile, run.output) = (self.spot, self.ledger, self.output)
        run.progress = { progress.show($0) }
        let response = run.respond()
        progress.finish()
        throw Terminal.write(response)
    }
}
