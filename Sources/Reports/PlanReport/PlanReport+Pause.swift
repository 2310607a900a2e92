package import SchedulingModel

extension PlanReport {
    package static let pauseCode: String = "Paused"
    package static let pauseMessage: String =
        "Berth is paused: it places work on free GPUs, but evicts, moves, buys and deletes nothing, and does not "
        + "replace reclaimed nodes. An administrator ends that with berth resume"

    package var isPaused: Bool { self.warnings.contains { $0.code == Self.pauseCode } }

    /// Says that Berth is paused: as the first warning, and in the reasons of these pods.
    package mutating func notePause(to pods: [PodKey], hasPools: Bool) {
        self.warnings.insert(PlanWarning(code: Self.pauseCode, message: Self.pauseMessage), at: 0)
        (self.reasons.isPaused, self.reasons.isBuyingPaused) = (true, hasPools)
        for pod in pods {
            self.hiddenPods[pod] = "Berth is paused, so it evicts and buys nothing for the pod"
        }
    }
}
