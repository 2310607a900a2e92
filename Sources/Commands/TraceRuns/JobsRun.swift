import BerthSettings
import ClusterImport
package import CommandIO
import ControlLoop
import LoopImport
import Primitives
import SchedulingCycle
package import SchedulingModel
import TraceReplay

/// Runs `berth simulate jobs`: reads the job list, replays it, and returns the text to print.
package struct JobsRun {
    private let jobsFile: String
    /// The nodes that need not be bought.
    private let nodeCount: Int?
    /// Nil: those of the pools' largest machine, or else 8.
    package var gpusPerNode: Int?
    /// The table of the nodes, in place of their number.
    package var nodeListFile: String?
    /// See `JobReplay.Setup`. Nil: a tenth with a list of nodes, and otherwise none.
    package var spreadSlowdown: Double?
    /// The folder with the spot capacity of each zone.
    package var spotFolder: String?
    /// The file to which the bought machines and the jobs' runs are written.
    package var ledgerFile: String?
    package var configurationFile: String?
    /// The file to which the jobs' starts and nodes are written.
    package var scheduleFile: String?
    package var declaresRunTimes = false
    /// Replaces `QueuePolicy.takeBackSeconds`.
    package var takeBackSeconds: Int64?
    package var topologyWait = TopologyWait.none
    /// With faults there are several replays, and no schedule.
    package var faults: FaultTrials?
    /// Selects among equal nodes in the model of kube-scheduler.
    package var seed: UInt64 = 42
    package var output = OutputFormat.table
    package var progress: (String) -> Void = { _ in }

    package init(jobsFile: String, nodeCount: Int?) {
        self.jobsFile = jobsFile
        self.nodeCount = nodeCount
    }

    package func respond() -> CommandResponse {
        do {
            var warnings = ""
            let settings = try BerthConfiguration.read(at: self.configurationFile) { warnings += $0 }
            var cluster = try self.cluster(settings, &warnings)
            if let problem = self.usageProblem(cluster) { return .failed(.usage, ["error: \(problem)"]) }
            let text = try TraceFile.text(at: self.jobsFile)
            let list = try JobList(file: self.jobsFile, text: PhillyLog.table(text, of: self.jobsFile) ?? text)
            let hasSegments = list.jobs.contains { $0.segmentSize > 0 }
            if let nodeListFile {
                var nodes = try NodeList(file: nodeListFile, text: TraceFile.text(at: nodeListFile))
                nodes.areCliques = hasSegments
                cluster = JobCluster(nodes)
            } else if hasSegments {
                warnings += "warning: segments need --node-list, and are ignored\n"
            }
            var jobs = try self.runnableJobs(of: list, on: cluster, &warnings)
            let guaranteed = Set(settings.queue.guarantees.keys)
            for index in jobs.indices where !guaranteed.contains(jobs[index].user) {
                jobs[index].belongsToTeam = guaranteed.contains(jobs[index].team)
            }
            for name in guaranteed.subtracting(jobs.map(\.owner)).sorted() {
                warnings += "warning: queue.guarantees names \(name), but no job has that team or user\n"
            }
            var setup = JobReplay.Setup(
                jobs, on: cluster,
                configuration: ControlLoopConfiguration(replaying: settings))
            if let takeBackSeconds { setup.configuration.planner.queue.takeBackSeconds = takeBackSeconds }
            setup.declaresRunTimes = self.declaresRunTimes
            setup.jobsResume = settings.capacity.jobsResume
            setup.topologyWait = self.topologyWait
            setup.spreadSlowdown = self.spreadSlowdown ?? (self.nodeListFile == nil ? 0 : 0.1)
            if let spotFolder {
                setup.spotCapacities = try SpotTraceFolder(path: spotFolder).capacities(of: cluster.spotZones)
            }
            return CommandResponse(standardOutput: try self.text(of: setup), standardError: warnings, status: .success)
        } catch {
            return TraceFile.response(to: error)
        }
    }

    private func cluster(_ settings: BerthConfiguration, _ warnings: inout String) throws(InputError) -> JobCluster {
        var (pools, findings) = NodePoolBuilder(configuration: settings, topology: JobCluster.zoneTopology).pools()
        if self.faults != nil, !pools.isEmpty {
            warnings += "warning: a replay of faults buys no nodes, and ignores the pools\n"
            (pools, findings) = ([], [])
        }
        for finding in findings { warnings += "\(finding)\n" }
        let largest = JobCluster.largestMachine(of: pools)?.deviceCount
        if largest == nil, !pools.isEmpty, self.nodeCount == nil {
            throw .noAccelerators(in: self.configurationFile ?? "")
        }
        return JobCluster(
            nodeCount: self.nodeCount ?? 0,
            gpusPerNode: self.gpusPerNode ?? (self.nodeCount == nil ? largest : nil) ?? 8,
            pools: largest == nil ? [] : pools)
    }

    private func usageProblem(_ cluster: JobCluster) -> String? {
        guard cluster.pools.isEmpty else {
            if self.nodeListFile != nil || self.spreadSlowdown != nil {
                return "--node-list and --spread-slowdown need a --config without pools"
            }
            return self.topologyWait != .none ? "--topology-wait needs racks, and a replay with pools has none" : nil
        }
        if self.nodeCount == nil, self.nodeListFile == nil { return "give --nodes, or a --config with pools" }
        return self.spotFolder == nil && self.ledgerFile == nil ? nil : "--spot and --ledger need a --config with pools"
    }

    private func text(of setup: JobReplay.Setup) throws -> String {
        if let faults {
            let report = try faults.report(setup) { title, setup in
                try self.replay(setup, as: "\(title.lowercased()): ").outcomes
            }
            return self.output == .json ? report.json : report.table
        }
        var inputs = [self.jobsFile, self.nodeListFile, self.configurationFile].compactMap(\.self)
        inputs += try self.spotFolder.map(InputFile.paths) ?? []
        for file in [self.scheduleFile, self.ledgerFile].compactMap(\.self) {
            try TraceFile.checkOutput(file, inputs: inputs)
            inputs.append(file)
        }
        let onDemand = Self.startBillWithoutSpot(setup)
        let (outcomes, machines) = try self.replay(setup)
        let showsRuns =
            self.nodeListFile != nil || self.spreadSlowdown != nil
            || !setup.configuration.planner.queue.guarantees.isEmpty || setup.jobs.contains { $0.isRestartable == true }
        if let scheduleFile {
            try TraceFile.write(
                Self.schedule(of: outcomes, on: setup.cluster, hasAllRuns: showsRuns).utf8, to: scheduleFile)
        }
        if let ledgerFile { try TraceFile.write(BillReport.ledger(of: outcomes, machines).utf8, to: ledgerFile) }
        let bill =
            setup.cluster.pools.isEmpty
            ? nil
            : BillReport(
                bill: Bill(outcomes, machines: machines, on: setup.cluster), onDemand: try? onDemand?.wait())
        var report = JobsReport(outcomes, on: setup.cluster, bill: bill, seed: self.seed)
        if showsRuns { report.delays = DelayFigures(outcomes, on: setup.cluster) }
        return self.output == .json ? report.json : report.table
    }

    private func runnableJobs(
        of list: JobList, on cluster: JobCluster, _ warnings: inout String
    ) throws(InputError) -> [Job] {
        let most = cluster.largestJobGPUs
        let jobs = list.jobs.filter { $0.gpus > 0 && $0.gpus <= most && cluster.hasDomains(for: $0) }
        let limit = cluster.pools.isEmpty ? "the cluster" : "the pools' maxNodes allow"
        let leftOut = [
            (list.textLineCount, "lines of text below a table"), (list.repeatedCount, "repeated rows"),
            (list.neverStartedCount, "jobs that never started"), (list.withoutEndCount, "jobs without an end"),
            (list.jobs.count { $0.gpus == 0 }, "jobs without GPUs"),
            (list.jobs.count { $0.gpus > most }, "jobs that are larger than \(limit)"),
            (
                list.jobs.count { $0.gpus > 0 && $0.gpus <= most && !cluster.hasDomains(for: $0) },
                "jobs whose segments do not fit in the cliques"
            ),
        ].filter { $0.0 > 0 }
        guard !jobs.isEmpty else {
            let reasons = leftOut.map { "; \($1): \($0)" }.joined()
            throw InputError(
                path: self.jobsFile, found: "no job that the cluster can run\(reasons)",
                expected: "jobs with 1 to \(most) GPUs")
        }
        for (count, what) in leftOut { warnings += "warning: \(what) are left out: \(count)\n" }
        for (found, meant) in list.misspelledColumns.sorted(by: <) {
            warnings += SafeText.lines(["warning: the column \(found) is ignored; did you mean \(meant)?"])
        }
        if list.countsProcessors {
            warnings += "warning: the Standard Workload Format has no GPUs, so each processor counts as one\n"
        }
        let perNode = cluster.gpusPerNode
        let roundedCount = jobs.count { $0.gpus > perNode && !$0.gpus.isMultiple(of: perNode) }
        if roundedCount > 0 { warnings += "warning: gangs are rounded up to whole nodes: \(roundedCount)\n" }
        return jobs
    }

    private func replay(
        _ setup: JobReplay.Setup, as title: String = ""
    ) throws -> (outcomes: [JobOutcome], machines: [BoughtMachine]) {
        var replay = JobReplay(setup)
        var shownTenth = -1
        do {
            let outcomes = try replay.run { ended in
                guard ended * 10 / setup.jobs.count > shownTenth else { return }
                shownTenth = ended * 10 / setup.jobs.count
                self.progress("\(title)\(ended) of \(setup.jobs.count) jobs have ended")
            }
            return (outcomes, replay.machines)
        } catch {
            if case .neverStarts(let job) = error, !setup.configuration.planner.queue.guarantees.isEmpty {
                throw InputError(
                    path: self.configurationFile ?? "", found: "that job \(job) never starts",
                    expected: "a guarantee that holds each job that cannot be stopped")
            }
            guard case .neverStarts(let job) = error, !setup.cluster.pools.isEmpty else { throw error }
            throw InputError(
                path: self.configurationFile ?? "", found: "no nodes for job \(job) within 30 days",
                expected:
                    "pools whose spot capacity and limits, in nodes and in dollars, allow all its nodes in one zone")
        }
    }

    /// - Parameter hasAllRuns: If false, a job is listed with its last start, and without an end.
    private static func schedule(of outcomes: [JobOutcome], on cluster: JobCluster, hasAllRuns: Bool) -> String {
        let rows = outcomes.flatMap { outcome in
            outcome.runs.suffix(hasAllRuns ? .max : 1).map { run in
                let nodes = run.nodes.map { cluster.nodeList?.names[$0] ?? String($0) }
                return [
                    outcome.job.name, String(run.startSeconds), nodes.joined(separator: " "), String(run.endSeconds),
                ]
            }
        }
        return ([["job", "start", "nodes", "end"]] + rows).map { CSVText.line($0.dropLast(hasAllRuns ? 0 : 1)) }
            .joined()
    }

    /// Nil if the pools have no spot offering. The replay fails if a job would never start without one.
    private static func startBillWithoutSpot(_ original: JobReplay.Setup) -> BackgroundReplay<Bill, JobReplayFault>? {
        guard let cluster = original.cluster.withoutSpot else { return nil }
        return BackgroundReplay { () throws(JobReplayFault) in
            var setup: JobReplay.Setup = original
            setup.cluster = cluster
            var replay: JobReplay = JobReplay(setup)
            let outcomes: [JobOutcome] = try replay.run()
            return Bill(outcomes, machines: replay.machines, on: cluster)
        }
    }
}
