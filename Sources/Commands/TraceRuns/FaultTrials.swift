import CapacityPlanner
import CommandIO
import ControlLoop
import SchedulingModel
import TraceReplay

/// Replays the same jobs under the same faults, once for each way of handling faults.
package struct FaultTrials {
    /// The trace lasts a year, in which analyses at the usual pace would take half of the replay's time.
    private static let calmSecondsBetweenAnalyses: Int64 = 6 * 3600

    private let file: String
    private let serverCount: Int?
    private let seed: UInt64

    /// - Parameter serverCount: The number of servers that the trace covers, if it is known.
    package init(file: String, serverCount: Int?, seed: UInt64) {
        self.file = file
        self.serverCount = serverCount
        self.seed = seed
    }

    /// - Parameter replay: Gets the title and the setup of the first trial. The others run beside it.
    func report(
        _ plain: JobReplay.Setup, replay: (String, JobReplay.Setup) throws -> [JobOutcome]
    ) throws -> FaultsReport {
        let trace = try FaultTrace(readingFrom: self.file)
        let least = max(trace.namedServerCount, plain.cluster.nodeCount)
        let servers = self.serverCount ?? least
        guard servers >= least else {
            throw InputError(
                path: self.file, found: "\(trace.namedServerCount) servers for \(plain.cluster.nodeCount) nodes",
                expected: "--servers \(least) or more")
        }
        let rounds = RepeatedJobs(plain.jobs, on: plain.cluster, lasting: trace.endSeconds)
        var remembering = plain
        remembering.jobs = rounds.jobs
        remembering.calmSecondsBetweenAnalyses = Self.calmSecondsBetweenAnalyses
        remembering.outages = trace.outages(ofNodes: plain.cluster.nodeCount, among: servers, seed: self.seed)
        var forgetting = remembering
        remembering.configuration.health.remembersFaults = true
        forgetting.configuration.health.remembersFaults = false
        var sparing = remembering
        sparing.asksForSpares = true
        let trials = [
            ("Without memory", "withoutMemory", forgetting), ("With memory", "withMemory", remembering),
            ("With memory and spares", "withSpares", sparing),
        ]
        let others: [BackgroundReplay<[JobOutcome], JobReplayFault>] = trials.dropFirst().map { _, _, setup in
            BackgroundReplay { () throws(JobReplayFault) in
                var other: JobReplay = JobReplay(setup)
                return try other.run()
            }
        }
        let outcomes: [[JobOutcome]] = try [replay(trials[0].0, trials[0].2)] + others.map { try $0.wait() }
        return FaultsReport(
            trials: zip(trials, outcomes).map { FaultsReport.Trial(title: $0.0, key: $0.1, $1) },
            assumptions: self.assumptions(trace, servers: servers, rounds, remembering))
    }

    private func assumptions(
        _ trace: FaultTrace, servers: Int, _ rounds: RepeatedJobs, _ setup: JobReplay.Setup
    ) -> [String] {
        let seconds = rounds.secondsPerRound * Int64(rounds.roundCount)
        let outageCount = setup.outages.count { $0.seconds.lowerBound < seconds }
        let costs = setup.configuration.interruptions
        let hint = self.serverCount == nil ? " If more never failed, give their total as --servers." : ""
        let leftOut =
            "The \(rounds.leftOutCount) smallest jobs are left out. They have at most "
            + "\(NumberText.number(RepeatedJobs.leftOutShare * 100, 0)) % of the GPU time."
        return (rounds.leftOutCount > 0 ? [leftOut] : []) + [
            "Each node fails like a random one of \(servers) servers (seed \(self.seed)). "
                + "The trace names \(trace.namedServerCount).\(hint)",
            "The list is submitted \(rounds.roundCount == 1 ? "once" : "\(rounds.roundCount) times") in "
                + "\(NumberText.duration(Double(seconds))), in which the nodes have \(outageCount) outages.",
            "Every fault is reported at once, and ends the pods on its node. It depends on neither the load nor the rack.",
            "All reports are true, so the limit for a broken agent is turned off.",
            "With spares, each gang of more than \(Job.largeGangGPUs) GPUs asks for one node. "
                + "All jobs have one priority, so none borrows it.",
            "A job waits for the successor of a lost pod. It repeats up to \(NumberText.duration(costs.lostWorkHours * 3600)) of work, "
                + "and needs \(NumberText.duration(costs.restartHours * 3600)) to restart.",
            "Lost GPU-hours are that time, and the time for which a gang's other members wait on their GPUs.",
        ]
    }
}
