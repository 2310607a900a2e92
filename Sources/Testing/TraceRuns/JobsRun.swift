import BerthSettings
import ClusterImport
package import CommandIO
import ControlLoop
package import TraceReplay

/// Runs `berth simulate jobs`: reads the job list, replays it, and returns the text to print.
package struct JobsRun {
    private let jobsFile: String
    private let cluster: JobCluster
    package var configurationFile: String?
    /// The file to which the jobs' starts and nodes are written.
    package var scheduleFile: String?
    package var declaresRunTimes = false
    /// With faults there are several replays, and no schedule.
    package var faults: FaultTrials?
    package var output = OutputFormat.table
    package var progress: (String) -> Void = { _ in }

    package init(jobsFile: String, cluster: JobCluster) {
        self.jobsFile = jobsFile
        self.cluster = cluster
    }

    package func respond() -> CommandResponse {
        do {
            var warnings = ""
            let settings = try BerthConfiguration.read(at: self.configurationFile) { warnings += $0 }
            if !settings.pools.isEmpty { warnings += "warning: the replay buys no nodes, and ignores the pools\n" }
            let list = try JobList(file: self.jobsFile, text: TraceFile.text(at: self.jobsFile))
            var setup = JobReplay.Setup(
                try self.runnableJobs(of: list, &warnings), on: self.cluster,
                configuration: ControlLoopConfiguration(settings))
            setup.declaresRunTimes = self.declaresRunTimes
            return CommandResponse(standardOutput: try self.text(of: setup), standardError: warnings, status: .success)
        } catch {
            return TraceFile.response(to: error)
        }
    }

    private func text(of setup: JobReplay.Setup) throws -> String {
        if let faults {
            let report = try faults.report(setup) { title, setup in
                try self.replay(setup, as: "\(title.lowercased()): ")
            }
            return self.output == .json ? report.json : report.table
        }
        if let scheduleFile {
            try TraceFile.checkOutput(scheduleFile, inputs: [self.jobsFile, self.configurationFile].compactMap(\.self))
        }
        let outcomes = try self.replay(setup)
        if let scheduleFile { try TraceFile.write(Self.schedule(of: outcomes).utf8, to: scheduleFile) }
        let report = JobsReport(outcomes, on: self.cluster)
        return self.output == .json ? report.json : report.table
    }

    private func runnableJobs(of list: JobList, _ warnings: inout String) throws(InputError) -> [Job] {
        let jobs = list.jobs.filter(self.cluster.canRun)
        guard !jobs.isEmpty else {
            throw InputError(
                path: self.jobsFile, found: "no job that the cluster can run",
                expected: "jobs with 1 to \(self.cluster.gpuCount) GPUs")
        }
        let leftOut = [
            (list.repeatedCount, "repeated rows"), (list.jobs.count { $0.gpus == 0 }, "jobs without GPUs"),
            (list.jobs.count { $0.gpus > self.cluster.gpuCount }, "jobs that are larger than the cluster"),
        ]
        for (count, what) in leftOut where count > 0 { warnings += "warning: \(what) are left out: \(count)\n" }
        let perNode = self.cluster.gpusPerNode
        let roundedCount = jobs.count { $0.gpus > perNode && !$0.gpus.isMultiple(of: perNode) }
        if roundedCount > 0 { warnings += "warning: gangs are rounded up to whole nodes: \(roundedCount)\n" }
        return jobs
    }

    private func replay(_ setup: JobReplay.Setup, as title: String = "") throws(JobReplayFault) -> [JobOutcome] {
        var replay = JobReplay(setup)
        var shownTenth = -1
        return try replay.run { ended in
            guard ended * 10 / setup.jobs.count > shownTenth else { return }
            shownTenth = ended * 10 / setup.jobs.count
            self.progress("\(title)\(ended) of \(setup.jobs.count) jobs have ended")
        }
    }

    /// A job that was started again is listed with its last start.
    private static func schedule(of outcomes: [JobOutcome]) -> String {
        let rows = outcomes.compactMap { outcome in
            outcome.runs.last.map { run in
                [outcome.job.name, String(run.startSeconds), run.nodes.map { String($0) }.joined(separator: " ")]
            }
        }
        return ([["job", "start", "nodes"]] + rows).map(CSVText.line).joined()
    }
}
