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
            let jobs = try self.runnableJobs(of: list, &warnings)
            // A wrong path should not cost a whole replay.
            if let scheduleFile { try TraceFile.write([], to: scheduleFile) }
            let outcomes = try self.replay(jobs, ControlLoopConfiguration(settings))
            if let scheduleFile { try TraceFile.write(Self.schedule(of: outcomes).utf8, to: scheduleFile) }
            let report = JobsReport(outcomes, on: self.cluster)
            return CommandResponse(
                standardOutput: self.output == .json ? report.json : report.table, standardError: warnings,
                status: .success)
        } catch {
            return TraceFile.response(to: error)
        }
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
        return jobs
    }

    private func replay(_ jobs: [Job], _ configuration: ControlLoopConfiguration) throws(JobReplayFault) -> [JobOutcome]
    {
        var replay = JobReplay(
            jobs, on: self.cluster, configuration: configuration, declaresRunTimes: self.declaresRunTimes)
        var shownTenth = -1
        return try replay.run { ended in
            guard ended * 10 / jobs.count > shownTenth else { return }
            shownTenth = ended * 10 / jobs.count
            self.progress("\(ended) of \(jobs.count) jobs have ended")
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
