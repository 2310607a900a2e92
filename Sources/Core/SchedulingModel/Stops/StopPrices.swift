/// The price of a stop: the work that is repeated, and the time until it runs again, for all GPUs that stop together.
///
/// Preemptions, take-backs, moves, fixes and explanations use this one figure.
package struct StopPrices: Hashable, Sendable {
    /// What a job repeats if it resumes, but states no time between its checkpoints.
    package var usualLossSeconds: Int64 = 900
    /// From a stop until the work runs again. For a replica, that is its cold start.
    package var restartSeconds: Int64 = 720

    /// The time for a checkpoint. It is what a spot interruption leaves.
    package static let noticeSeconds: Int64 = 90
    /// A job that would repeat more than this is spared like one that would end.
    private static let dearSeconds: Int64 = 3600

    package init() {}

    /// The work that one pod repeats. It never falls while the pod runs.
    ///
    /// - Parameter secondsRun: Nil if unknown.
    package func lostSeconds(by cause: StopCost.Cause, secondsRun: Int64?, withNotice: Bool) -> Int64 {
        let run: Int64 = secondsRun ?? self.usualLossSeconds
        guard cause.kind == .resumes else { return cause.kind == .serves ? 0 : run }
        let isSaved: Bool = withNotice && cause.usesNotice
        guard case .checkpoints(let interval) = cause else { return isSaved ? 0 : min(run, self.usualLossSeconds) }
        // A job that saves seldom may need longer for it than a notice lasts.
        return isSaved && interval <= Self.dearSeconds ? 0 : min(secondsRun ?? .max, Int64(interval) / 2)
    }

    /// The work that pods repeat if they stop together: that of the pod which loses most.
    package func lostSeconds(of pods: [PodState], withNotice: Bool, atSeconds now: Int64) -> Int64 {
        pods.reduce(0) { most, pod in
            let run: Int64? = pod.secondsRun(atSeconds: now)
            return max(most, self.lostSeconds(by: pod.stopCost.ownCause, secondsRun: run, withNotice: withNotice))
        }
    }

    /// In device seconds. Work without devices counts as work on one.
    package func price(losing seconds: Int64, onDevices count: Int) -> Int64 {
        seconds.addingSaturated(self.restartSeconds).multipliedSaturated(by: Int64(max(1, count)))
    }

    /// In device seconds, for one pod or the members of a gang.
    package func price(of pods: [PodState], withNotice: Bool, atSeconds now: Int64) -> Int64 {
        self.price(
            losing: self.lostSeconds(of: pods, withNotice: withNotice, atSeconds: now),
            onDevices: pods.reduce(0) { $0 + $1.deviceCount })
    }

    /// Whether a stop without a notice ends the work, or has more than an hour of it repeated, against its will.
    package func isDear(_ pods: [PodState], atSeconds now: Int64) -> Bool {
        let unwilling: [PodState] = pods.filter { !$0.stopCost.hasConsent }
        return unwilling.contains(where: \.endsIfStopped)
            || self.lostSeconds(of: unwilling, withNotice: false, atSeconds: now) > Self.dearSeconds
    }
}

extension StopCost.Cause {
    /// Whether the job is known to write checkpoints, so that a notice saves its work.
    package var usesNotice: Bool { self.kind == .resumes && self != .unstated }
}

extension PodState {
    /// Whether a preemption ends the pod's work without its consent. A Job that is suspended keeps its retries.
    package var endsIfStopped: Bool {
        let cost: StopCost = self.stopCost
        let isSaved: Bool = cost.sharedCause == .noRetries && self.isSuspendedForPreemptor
        return (isSaved ? cost.ownCause : cost.cause).kind == .ends && !cost.hasConsent
    }

    /// Whether the pod's victims get time for a checkpoint. Users and the cluster itself do not wait for that.
    package var waitsForCheckpoints: Bool { !self.servesUsers && !self.isOutsideGuarantees }
}
