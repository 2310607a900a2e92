/// The output of a command.
struct CommandResponse: Hashable, Sendable {
    var standardOutput = ""
    /// Whole lines, each with its line break.
    var standardError = ""
    var status: ExitStatus

    static func failed(_ status: ExitStatus, _ lines: [String]) -> CommandResponse {
        CommandResponse(standardError: lines.map { $0 + "\n" }.joined(), status: status)
    }
}
