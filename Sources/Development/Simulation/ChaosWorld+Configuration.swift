import ControlLoop
import SchedulingCycle
import SchedulingModel

/// The settings of the simulated Berth: the controller's defaults with shorter waits, and the options of the world.
extension ChaosWorld {
    /// The first and the longest backoff before a refused offering is tried again.
    static let backoffSeconds: (first: Int64, longest: Int64) = (5, 120)

    var reserveAfterSeconds: Int64 { self.hasStreams || self.options.isCrowded ? 15 : 120 }

    func configuration(of index: Int) -> ControlLoopConfiguration {
        var configuration = ControlLoopConfiguration.controllerDefaults
        configuration.seed = self.replicas[index].seed
        configuration.tokenPrefix = "r\(index)g\(self.replicas[index].generation)"
        self.shortenWaits(of: &configuration)
        configuration.planner.searchesFixes = self.searchesFixes
        configuration.planner.provesBound = self.searchesFixes
        if self.repeatsReasons { configuration.explainedPairLimit = 0 }
        if self.hasStreams { configuration.planner.queue.ownerLabel = "app" }
        if self.hasTeams {
            configuration.planner.queue.ownerLabel = SimulatedWorkload.teamLabel
            let areKnown: Bool = self.hasBooted || self.options.brokenRule != .buysWithoutGuarantees
            if areKnown { self.addGuarantees(to: &configuration.planner.queue) }
        }
        if self.options.hasEverything || self.options.isCrowded { configuration.planner.queue.moves = .enabled }
        configuration.health.repairs = self.health.repairs
        configuration.health.startTimeoutSeconds = self.kubelets.startTimeoutSeconds
        configuration.nominatesReleases = self.nominatesReleases
        configuration.servesExtender = self.hasExtender && self.has(.followers)
        configuration.hidesKeptNodes = true
        configuration.spendingIntervalMillis = SimulatedMonth.intervalMillis
        self.options.brokenRule?.apply(to: &configuration)
        return configuration
    }

    /// Most faults occur within three minutes, and should meet every step of a machine's life.
    private func shortenWaits(of configuration: inout ControlLoopConfiguration) {
        configuration.planner.queue.reserveAfterSeconds = self.reserveAfterSeconds
        (configuration.firstBackoffSeconds, configuration.longestBackoffSeconds) = Self.backoffSeconds
        guard !self.has(.longFaults) else { return }
        configuration.health.probationSeconds = 30
        configuration.purchaseDelayMillis = 500
        configuration.joinMillis = 60_000
        configuration.idleMillis = 20_000
        configuration.settleMillis = 5000
        configuration.consolidateMillis = 20_000
        configuration.returnMillis = 30_000
        configuration.restMillis = 300_000
        configuration.unreadyMillis = 60_000
    }
}
