/// The exit codes of `berth`. `docs/reference/plan-output.md` documents them, so they must not change.
package enum ExitStatus: Int32, Sendable {
    case success = 0
    /// `berth check` found a problem.
    case problemsFound = 1
    case somethingPending = 3
    /// A plan was printed, but something requested is missing, or the input is incomplete.
    case incompleteInput = 4
    case usage = 64
    case badInput = 65
    /// The cluster cannot be reached or read.
    case unavailable = 69
    case internalError = 70
}
