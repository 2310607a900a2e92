/// A job list that is submitted again and again. Faults are so rare that the days of one list say little about them.
package struct RepeatedJobs: Sendable {
    /// No further round is added beyond this many jobs, so that a replay takes minutes at most.
    private static let jobLimit = 50_000
    /// A list with more jobs loses its smallest ones. They take most of a replay's time, and faults seldom hit them.
    private static let wholeListLimit = 1000
    /// The share of the GPU time that the jobs which are left out may have.
    package static let leftOutShare = 0.05
    /// Rounds follow each other no faster than this share of the cluster can serve. A backlog would otherwise grow
    /// from round to round, because gangs do not fill a cluster, and some nodes are down.
    private static let highestLoad = 0.8

    /// In the order of submission, from second 0.
    package let jobs: [Job]
    package let roundCount: Int
    package let secondsPerRound: Int64
    /// The number of jobs of the list that are left out.
    package let leftOutCount: Int

    /// - Parameter list: In the order of submission.
    package init(_ list: [Job], on cluster: JobCluster, lasting seconds: Int64) {
        let jobs = list.count > Self.wholeListLimit ? Self.largest(of: list) : list
        let (first, last) = (list.first?.submitSeconds ?? 0, list.last?.submitSeconds ?? 0)
        // Jobs that need more than half of the cluster run one after the other.
        let serial = jobs.filter { 2 * $0.gpus > cluster.gpuCount }.reduce(0.0) { $0 + Double($1.durationSeconds) }
        let busy = max(serial, jobs.reduce(0) { $0 + $1.gpuSeconds } / Double(cluster.gpuCount))
        let period = max(last - first + 1, Int64(min(busy / Self.highestLoad, 1e10)))
        self.secondsPerRound = period
        self.leftOutCount = list.count - jobs.count
        self.roundCount = max(1, min(Int((seconds + period / 2) / period), Self.jobLimit / max(1, jobs.count)))
        self.jobs = (0..<Int64(self.roundCount)).flatMap { round in
            jobs.map { job in
                var job = job
                job.submitSeconds += round * period - first
                return job
            }
        }
    }

    /// The jobs without those that have the least GPU time, in their order. Of equal jobs, all or none stay.
    private static func largest(of jobs: [Job]) -> [Job] {
        let sizes = jobs.map(\.gpuSeconds).sorted()
        var allowance = sizes.reduce(0, +) * Self.leftOutShare
        let least = sizes.first { size in
            allowance -= size
            return allowance < 0
        }
        return jobs.filter { $0.gpuSeconds >= least ?? 0 }
    }
}

extension Job {
    fileprivate var gpuSeconds: Double { Double(self.gpus) * Double(self.durationSeconds) }
}
