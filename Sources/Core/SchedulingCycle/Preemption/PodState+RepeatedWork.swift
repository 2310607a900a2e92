import SchedulingModel

/// Among victims, work whose checkpoints are more than an hour apart competes with work that has none.
extension PodState {
    var hasRareCheckpoints: Bool { self.stopCost.checkpointSeconds ?? 0 > 3600 }

    var victimKind: StopCost.Kind { self.hasRareCheckpoints ? max(.repeats, self.stopCost.kind) : self.stopCost.kind }

    /// The most device seconds that the pod's successor would repeat. Work without devices counts as work on one.
    func repeatedWork(atSeconds now: Int64) -> Int64 {
        guard self.victimKind == .repeats else { return 0 }
        let seconds = min(self.secondsRun(atSeconds: now) ?? 0, self.stopCost.checkpointSeconds ?? .max)
        return seconds.multipliedSaturated(by: Int64(max(1, self.deviceCount)))
    }
}
