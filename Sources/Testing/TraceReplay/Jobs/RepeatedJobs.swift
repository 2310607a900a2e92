/// A job list that is submitted again and again. Faults are so rare that the days of one list say little about them.
package struct RepeatedJobs: Sendable {
    /// No further round is added beyond this many jobs, so that a replay takes minutes.
    private static let jobLimit = 200_000
    /// Rounds follow each other no faster than this share of the cluster can serve. A backlog would otherwise grow
    /// from round to round.
    private static let highestLoad = 0.9

    /// In the order of submission, from second 0.
    package let jobs: [Job]
    package let roundCount: Int
    package let secondsPerRound: Int64

    /// - Parameter jobs: In the order of submission.
    package init(_ jobs: [Job], on cluster: JobCluster, lasting seconds: Int64) {
        let (first, last) = (jobs.first?.submitSeconds ?? 0, jobs.last?.submitSeconds ?? 0)
        let work = jobs.reduce(0.0) { $0 + Double($1.gpus) * Double($1.durationSeconds) }
        let period = max(last - first + 1, Int64(min(work / Double(cluster.gpuCount) / Self.highestLoad, 1e10)))
        self.secondsPerRound = period
        self.roundCount = max(1, min(Int((seconds + period / 2) / period), Self.jobLimit / max(1, jobs.count)))
        self.jobs = (0..<Int64(self.roundCount)).flatMap { round in
            jobs.map { job in
                var job = job
                job.submitSeconds += round * period - first
                return job
            }
        }
    }
}
