package import ControlLoop

extension ControlLoopConfiguration {
    /// The controller's settings for a test that answers the actions itself. A `LoopWorld` answers the other calls too.
    package static var controller: ControlLoopConfiguration {
        var configuration = Self.controllerDefaults
        (configuration.storesHolds, configuration.triesEvictions) = (false, false)
        configuration.epochMillis = 1_000_000_000
        return configuration
    }
}
