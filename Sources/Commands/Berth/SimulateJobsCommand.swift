import ArgumentParser
import ClusterImport
import CommandIO
import SchedulingModel
import TraceRuns

/// `berth simulate jobs`: parses the arguments. `JobsRun` does the work.
struct SimulateJobsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "jobs",
        abstract: "Replays a list of jobs through the controller's loop, and reports the waits and the bill.",
        discussion: """
            The nodes are equal, and eight make a rack. A job that is larger than a node is a gang of whole nodes. \
            Each user, or else each team, has a namespace of its own. If berth.yaml has pools, the loop buys \
            nodes from them. Otherwise a model of kube-scheduler replays the jobs too.

              berth simulate jobs --jobs examples/made-up-jobs.csv --nodes 6
              berth audit -f berth.log -o jobs > jobs.csv
              berth simulate jobs --jobs jobs.csv --nodes 40
              berth simulate jobs --jobs jobs.csv --nodes 48 --config berth.yaml --schedule starts.csv
              berth simulate jobs --jobs jobs.csv --config berth.yaml --spot traces

            Exit codes: 0 done, 64 usage, 65 bad input, 70 internal.
            """)

    @Option(
        help:
            "The jobs: a table with submit_s, duration_s and gpus, or another format of docs/reference/job-replay.md.",
        completion: .file())
    var jobs: String

    @Option(help: "The number of nodes, up to 20000. Optional with pools.")
    var nodes: Int?

    @Option(help: "The nodes with their racks or cliques: a table with node, domain and gpus.", completion: .file())
    var nodeList: String?

    @Option(
        help: "A gang in more racks than it needs runs longer by this share. Default: 0.1 with --node-list, or else 0.")
    var spreadSlowdown: Double?

    @Option(help: "The number of GPUs in each node, up to 64. Default: 8, or without --nodes the most of any pool.")
    var gpusPerNode: Int?

    @Option(help: "The controller's settings (berth.yaml).", completion: .file())
    var config: String?

    @Option(
        help: "A folder with each zone's spot capacity over time, as ZONE.json. Without it, spot never runs out.",
        completion: .directory)
    var spot: String?

    @Option(help: "Write every bought machine and every run of a job to this CSV file.", completion: .file())
    var ledger: String?

    @Flag(help: "Let each job declare its true run time. Without this, the loop does not know when a job will end.")
    var declaredRunTimes = false

    @Option(help: ArgumentHelp("How long guaranteed work waits before it evicts borrowers.", visibility: .private))
    var takeBackSeconds: UInt16?

    @Option(
        help: """
            Let each gang wait for one rack, or for one block if it is larger. Give seconds, a duration such as 30m, \
            or a share of the declared run time such as 10%.
            """)
    var topologyWait = "0"

    @Option(help: "Write each job's start in seconds and its nodes to this CSV file.", completion: .file())
    var schedule: String?

    @Option(
        help: "Let nodes fail as in this trace (JSON), and compare the ways of handling that. Takes minutes.",
        completion: .file())
    var faults: String?

    @Option(help: "How many servers the trace of --faults covers, with those that never failed.")
    var servers: Int?

    @Option(help: "Random seed. It breaks kube-scheduler's ties, and selects each node's server in --faults.")
    var seed: UInt64 = 42

    @Option(name: .shortAndLong, help: "What to print.")
    var output: OutputFormat = .table

    func validate() throws {
        guard (1...20_000).contains(self.nodes ?? 1) else { throw ValidationError("--nodes must be from 1 to 20000.") }
        guard (1...64).contains(self.gpusPerNode ?? 1) else {
            throw ValidationError("--gpus-per-node must be from 1 to 64.")
        }
        guard (1...1_000_000).contains(self.servers ?? 1) else {
            throw ValidationError("--servers must be from 1 to 1000000.")
        }
        guard (0...1).contains(self.spreadSlowdown ?? 0) else {
            throw ValidationError("--spread-slowdown must be from 0 to 1, such as 0.1 for 10 %.")
        }
        if self.nodeList != nil,
            try self.nodes != nil || self.gpusPerNode != nil || self.faults != nil || self.wait() != .none
        {
            throw ValidationError("With --node-list, leave out --nodes, --gpus-per-node, --faults and --topology-wait.")
        }
        if try self.wait().percent > 0, !self.declaredRunTimes {
            throw ValidationError("--topology-wait with a percentage needs --declared-run-times.")
        }
        if self.faults != nil, self.nodes == nil || self.spot != nil || self.ledger != nil {
            throw ValidationError("--faults buys no nodes. Give --nodes, and leave out --spot and --ledger.")
        }
        if self.faults == nil, self.servers != nil { throw ValidationError("--servers needs --faults.") }
        if self.faults != nil, self.schedule != nil {
            throw ValidationError("--faults makes several replays, so there is no one schedule. Leave out --schedule.")
        }
    }

    private func wait() throws -> TopologyWait {
        let wait = Int64(self.topologyWait).map { TopologyWait(seconds: $0) } ?? TopologyWait(text: self.topologyWait)
        guard let wait, (0...604_800).contains(wait.seconds) else {
            throw ValidationError("--topology-wait must be a duration from 0 to 7d, or a whole percentage up to 100%.")
        }
        return wait
    }

    func run() throws {
        let progress = ProgressLine()
        var run = JobsRun(jobsFile: self.jobs, nodeCount: self.nodes)
        (run.gpusPerNode, run.spotFolder, run.ledgerFile) = (self.gpusPerNode, self.spot, self.ledger)
        (run.nodeListFile, run.spreadSlowdown) = (self.nodeList, self.spreadSlowdown)
        run.configurationFile = self.config
        run.scheduleFile = self.schedule
        run.declaresRunTimes = self.declaredRunTimes
        run.takeBackSeconds = self.takeBackSeconds.map(Int64.init)
        run.topologyWait = try self.wait()
        run.faults = self.faults.map { FaultTrials(file: $0, serverCount: self.servers, seed: self.seed) }
        run.seed = self.seed
        run.output = self.output
        run.progress = { progress.show($0) }
        let response = run.respond()
        progress.finish()
        throw Terminal.write(response)
    }
}
