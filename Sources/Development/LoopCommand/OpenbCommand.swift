#if !WITHOUT_OPENB
import ArgumentParser
import CommandIO
import OpenbReplay

/// `berth-loop openb`: parses the arguments. `OpenbRun` does the work.
struct OpenbCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "openb",
        abstract: "Places the pods of the openb GPU trace one by one, and reports how many GPUs stay unallocated.",
        discussion: """
            Follows the benchmark of Weng et al. (ATC 2023): every pod that fits is placed, and no pod ends or moves.
            With --load, pods come and go, and the report compares the GPUs that each policy occupies and refuses.

              berth-loop openb --nodes nodes.csv --pods pods.csv --seed 42
              berth-loop openb --nodes nodes.csv --pods pods.csv --load 60
              berth-loop openb --nodes nodes.csv --pods pods.csv --arrivals pods.csv.gz --noderank rank.csv.gz -o json

            Exit codes: 0 done, 64 usage, 65 bad input, 70 internal.
            """)

    @Option(help: "The cluster: a table with sn, cpu_milli, memory_mib, gpu and model. Plain or gzip.")
    var nodes: String

    @Option(help: "The pods: a table with name, cpu_milli, memory_mib, num_gpu, gpu_milli and gpu_spec. Plain or gzip.")
    var pods: String

    @Option(
        help:
            "Order of arrival: rows of the pod table from 0, one per line or in a column seedN. Default: random."
    )
    var arrivals: String?

    @Option(help: "Rank of each node; the lowest wins a tie. One per line or in a column seedN. Default: random.")
    var noderank: String?

    @Option(help: "Random seed. It also selects a column: 42 reads seed42.")
    var seed: UInt64 = 42

    @Option(
        help: ArgumentHelp(
            "Let GPU pods come and go, so that they request this share of the GPUs on average: 1 to 200. Lifetimes are drawn from creation_time and deletion_time, and cut to between ten minutes and four hours.",
            valueName: "percent"))
    var load: Int?

    @Option(help: "The placement policy.")
    var policy: OpenbRun.Policy = .berth

    @Option(help: "How the policy berth gets pods to their nodes: it binds them, or releases them from its gate.")
    var mechanism: OpenbRun.Mechanism = .binding

    @Option(
        help:
            "Write one line per arriving pod to this file: its number, its row in --pods, its row in --nodes (-1 if it was not placed), and its GPUs."
    )
    var placements: String?

    @Flag(
        help:
            "Also prove a lower bound for the unallocated GPUs of any policy when the requested GPUs reach the cluster's total. Takes under a second."
    )
    var bound = false

    @Option(name: .shortAndLong, help: "What to print.")
    var output: OutputFormat = .table

    func validate() throws {
        guard let load else { return }
        guard (1...200).contains(load) else { throw ValidationError("--load must be a percentage from 1 to 200.") }
        guard self.arrivals == nil, self.noderank == nil, self.placements == nil, !self.bound, self.policy == .berth
        else {
            throw ValidationError(
                "--load draws its own arrivals and runs every policy. Leave out --arrivals, --noderank, --placements, --bound and --policy."
            )
        }
    }

    func run() throws {
        if let load {
            let run = ChurnRun(
                nodes: self.nodes, pods: self.pods, loadPercent: load, seed: self.seed, mechanism: self.mechanism,
                output: self.output)
            throw Self.write(run.respond())
        }
        let run = OpenbRun(
            nodes: self.nodes, pods: self.pods, arrivals: self.arrivals, nodeRanks: self.noderank, seed: self.seed,
            policy: self.policy, placements: self.placements, provesBound: self.bound, mechanism: self.mechanism,
            output: self.output)
        throw Self.write(run.respond())
    }

    private static func write(_ response: CommandResponse) -> ExitCode {
        Terminal.writeError(response.standardError)
        return ExitCode((Terminal.writeOutput(response.standardOutput) ? response.status : .internalError).rawValue)
    }
}

extension OpenbRun.Policy: ExpressibleByArgument {}

extension OpenbRun.Mechanism: ExpressibleByArgument {}

extension OutputFormat: ExpressibleByArgument {}
#endif
