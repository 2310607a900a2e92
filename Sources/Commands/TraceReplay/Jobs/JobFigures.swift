/// The waits and losses of a set of jobs.
package struct JobFigures: Hashable, Sendable {
    package let jobCount: Int
    package let meanWaitHours: Double
    /// 95 % of the jobs waited no longer.
    package let p95WaitHours: Double
    package let longestWaitHours: Double
    package let meanSlowdown: Double
    package let interruptions: Int
    /// Repeated work, restarts, and the GPUs that stalled gangs held.
    package let lostGPUHours: Double

    /// Nil without jobs.
    package init?(_ outcomes: [JobOutcome]) {
        let waits = outcomes.map { Double($0.waitSeconds) / 3600 }.sorted()
        guard let longest = waits.last else { return nil }
        self.jobCount = waits.count
        self.meanWaitHours = waits.reduce(0, +) / Double(waits.count)
        self.p95WaitHours = waits[(waits.count * 95 + 99) / 100 - 1]
        self.longestWaitHours = longest
        self.meanSlowdown = outcomes.reduce(0) { $0 + $1.slowdown } / Double(waits.count)
        self.interruptions = outcomes.reduce(0) { $0 + $1.interruptions }
        self.lostGPUHours =
            outcomes.reduce(0) { $0 + Double($1.lostSeconds) * Double($1.job.gpus) + Double($1.idleGPUSeconds) } / 3600
    }

    /// The classes of size that have jobs, smallest first.
    package static func bySize(_ outcomes: [JobOutcome]) -> [(name: String, figures: JobFigures)] {
        let sizes = [("1", 1...1), ("2-8", 2...8), ("9-32", 9...32), ("33-64", 33...64), ("65+", 65...Int.max)]
        return sizes.compactMap { name, gpus in
            JobFigures(outcomes.filter { gpus.contains($0.job.gpus) }).map { (name, $0) }
        }
    }

    /// Longest mean wait first, then by name.
    package static func byOwner(_ outcomes: [JobOutcome]) -> [(name: String, figures: JobFigures)] {
        Dictionary(grouping: outcomes, by: \.job.owner)
            .compactMap { owner, outcomes in JobFigures(outcomes).map { (name: owner, figures: $0) } }
            .sorted { ($1.figures.meanWaitHours, $0.name) < ($0.figures.meanWaitHours, $1.name) }
    }
}

/// The share of a cluster's GPUs in use, from the first submission to the last. After that the cluster only drains.
package struct ClusterUse: Hashable, Sendable {
    /// Nil if all jobs were submitted at once.
    package private(set) var overall: Double?
    /// Nil if no job waited in that time.
    package private(set) var whileJobsWait: Double?
    /// The GPU time without a running job while any job waited. This also counts after the last submission.
    package private(set) var idleGPUHoursWhileJobsWait = 0.0

    package init(_ outcomes: [JobOutcome], gpuCount: Int) {
        var changes: [(seconds: Int64, gpus: Int, waiting: Int)] = []
        for outcome in outcomes {
            changes.append((outcome.job.submitSeconds, 0, 1))
            for (index, run) in outcome.runs.enumerated() {
                changes.append((run.startSeconds, outcome.job.gpus, -1))
                changes.append((run.endSeconds, -outcome.job.gpus, index == outcome.runs.count - 1 ? 0 : 1))
            }
        }
        changes.sort { $0.seconds < $1.seconds }
        let last = outcomes.map(\.job.submitSeconds).max() ?? 0
        var (gpus, waiting) = (0, 0)
        var (all, backlog) = ((seconds: 0.0, gpuSeconds: 0.0), (seconds: 0.0, gpuSeconds: 0.0))
        for (change, next) in zip(changes, changes.dropFirst()) {
            (gpus, waiting) = (gpus + change.gpus, waiting + change.waiting)
            if waiting > 0 {
                self.idleGPUHoursWhileJobsWait += Double(next.seconds - change.seconds) * Double(gpuCount - gpus) / 3600
            }
            let seconds = Double(max(0, min(next.seconds, last) - change.seconds))
            all = (all.seconds + seconds, all.gpuSeconds + seconds * Double(gpus))
            if waiting > 0 { backlog = (backlog.seconds + seconds, backlog.gpuSeconds + seconds * Double(gpus)) }
        }
        if all.seconds > 0 { self.overall = all.gpuSeconds / all.seconds / Double(gpuCount) }
        if backlog.seconds > 0 { self.whileJobsWait = backlog.gpuSeconds / backlog.seconds / Double(gpuCount) }
    }
}
