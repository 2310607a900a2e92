import SchedulingModel

/// The part of a job's controller that counts lost pods.
extension JobOutcome {
    /// A job without checkpoints may never finish on spot.
    private static let mostLostSeconds: Int64 = 30 * 86_400

    /// Gives the job's next pods what the import would find for them.
    ///
    /// - Parameter jobsResume: Whether the operator has set `jobsResume`.
    func setStopCost(of pods: inout [PodState], named name: String, jobsResume: Bool) {
        let left = self.job.retries.map { $0 - self.lostPodCount }
        var cost = StopCost(self.job.checkpointSeconds == 0 && !jobsResume ? .noCheckpoints : .jobsResume)
        let usual = self.job.isRestartable == true ? JobReplay.Checkpoints().intervalSeconds : nil
        if let seconds = self.job.checkpointSeconds ?? usual, seconds > 0 {
            cost.ownCause = .checkpoints(seconds: Int32(clamping: seconds))
        }
        if left == 0 { cost.ownCause = .noRetries } else if left ?? .max < pods.count { cost.sharedCause = .noRetries }
        let retries = left.map { JobRetries(job: name, evictionsLeft: $0, lossCount: self.lostPodCount) }
        for rank in pods.indices { (pods[rank].stopCost, pods[rank].jobRetries) = (cost, retries) }
        for rank in pods.indices where self.job.isRestartable == false { pods[rank].refusesDisruption = true }
    }

    /// - Returns: Whether the job goes on.
    mutating func survives(losing podCount: Int, because cause: Failure) -> Bool {
        self.lostPodCount += podCount
        if self.lostPodCount > self.job.retries ?? .max {
            self.failure = cause
        } else if self.job.checkpointSeconds != nil, self.lostSeconds > Self.mostLostSeconds {
            self.failure = .unfinished
        }
        return self.failure == nil
    }
}
