/// Runs calculations that do not depend on each other. The advisor has no threads of its own, so its caller provides
/// them.
public protocol TrialRunner {
    /// - Returns: The results in the order of the trials.
    func results<Result: Sendable>(of trials: [@Sendable () -> Result]) -> [Result]
}

/// Runs one trial after the other.
public struct SerialTrialRunner: TrialRunner {
    public init() {}

    public func results<Result: Sendable>(of trials: [@Sendable () -> Result]) -> [Result] { trials.map { $0() } }
}
