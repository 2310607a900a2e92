package import BerthSettings
import CapacityPlanner
package import ControlLoop
import SchedulingCycle

extension ControlLoopConfiguration {
    /// The loop's settings from `berth.yaml`, for a dry run and for the controller.
    package init(_ settings: BerthConfiguration) {
        self.init()
        self.planner.allReduce = settings.allReduce
        if let steps = settings.limits.searchSteps { self.planner.gangStepLimit = steps }
        self.health = settings.health.policy
        self.planner.preempts = settings.preemption == .enabled
        self.planner.queue = settings.queue
        self.nominatesReleases = settings.nominations != .preemptors
        self.nominatesPlannedPods = settings.nominations == .planned
        self.joinMillis = max(self.joinMillis, settings.joinSeconds * 1000)
        self.interruptions.lostWorkHours = settings.capacity.lostWorkHours
        self.interruptions.restartHours = settings.capacity.restartHours
        self.interruptions.triesSpotOnce =
            settings.capacity.triesSpotOnce ?? (settings.findsPools || settings.pools.isEmpty)
        self.planner.stopPrices = self.interruptions.stopPrices
    }

    /// For a replay, which also needs the delays that the controller takes from its options.
    package init(replaying settings: BerthConfiguration) {
        self.init(settings)
        self.idleMillis = Int64(settings.capacity.emptyDelaySeconds * 1000)
        self.consolidateMillis = Int64(settings.capacity.consolidateAfterSeconds * 1000)
    }
}
