/// What waiting, spread gangs and restarts cost together. A job's delay is its end minus its submission and its duration.
package struct DelayFigures: Hashable, Sendable {
    package static let largeGangNodeCount: Int = 16

    /// The mean, weighted by GPUs.
    package let perGPUHours: Double
    /// Nil without such gangs.
    package let ofLargeGangsHours: Double?
    /// The share of the gangs' GPU time in the fewest racks, or within their segments. Nil without such time.
    package let closeShare: Double?
    package let restartsPer100Jobs: Double

    package init(_ outcomes: [JobOutcome], on cluster: JobCluster) {
        func hours(_ outcome: JobOutcome) -> Double { Double(outcome.waitSeconds + outcome.lostSeconds) / 3600 }
        self.perGPUHours =
            outcomes.reduce(0) { $0 + hours($1) * Double($1.job.gpus) }
            / Double(max(1, outcomes.reduce(0) { $0 + $1.job.gpus }))
        let large = outcomes.filter { cluster.podCount(of: $0.job) >= Self.largeGangNodeCount }.map(hours)
        self.ofLargeGangsHours = large.isEmpty ? nil : large.reduce(0, +) / Double(large.count)
        var (all, close) = (0.0, 0.0)
        for outcome in outcomes {
            for run in outcome.runs where run.nodes.count > 1 {
                let time = Double(run.endSeconds - run.startSeconds) * Double(outcome.job.gpus)
                all += time
                if !cluster.isSpread(outcome.job, on: run.nodes) { close += time }
            }
        }
        self.closeShare = all > 0 ? close / all : nil
        self.restartsPer100Jobs =
            100 * Double(outcomes.reduce(0) { $0 + max(0, $1.runs.count - 1) }) / Double(max(1, outcomes.count))
    }
}
