package import ControlLoop
package import SchedulingCycle
import SchedulingModel

/// A world in which time passes in whole seconds, and calls succeed at once.
package protocol LoopReplay: LoopWorld {
    var nextAnalysisSeconds: Int64 { get set }
    var now: Int64 { get }
    var needsAnalysis: Bool { get }
    /// The pause after an analysis that is made now.
    var analysisPauseSeconds: Int64 { get }
    var analysisDetail: PlanDetail { get }

}

extension LoopReplay {
    /// The time since 1970 at which the replay's second 0 lies. The loop takes a time of 0 as unknown.
    static var epochSeconds: Int64 { 86_400 }

    static func loop(_ settings: ControlLoopConfiguration) -> ControlLoop {
        var configuration = settings.ofController
        // A replay never restarts.
        configuration.storesHolds = false
        // The trace's faults are all true, however many there are at once.
        configuration.health.faultLimitPercent = 100
        configuration.epochMillis = Self.epochSeconds * 1000
        configuration.spendingIntervalMillis = 30_000
        // Fixes and bounds are only shown, and change no decision.
        (configuration.planner.searchesFixes, configuration.planner.provesBound) = (false, false)
        return ControlLoop(configuration: configuration)
    }

    var nextLoopSeconds: Int64? {
        let deadline = self.loop.nextDeadlineMillis.map { ($0 - 1) / 1000 + 1 }
        let next = [deadline, self.needsAnalysis ? self.nextAnalysisSeconds : nil].compactMap(\.self).min()
        return next.map { max($0, self.now + 1) }
    }

    package var analysisDetail: PlanDetail { .reasons }

    package var nowMillis: Int64 { self.now * 1000 }

    package mutating func analysis() -> Analysis? {
        guard self.needsAnalysis, self.nextAnalysisSeconds <= self.now else { return nil }
        self.nextAnalysisSeconds = self.now + self.analysisPauseSeconds
        let detail: PlanDetail = self.analysisDetail
        return self.loop.takeAnalysisRequest(atMillis: self.nowMillis)?.run(detail: detail)
    }
}
