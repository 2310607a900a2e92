import Primitives

/// The output of a command.
package struct CommandResponse: Hashable, Sendable {
    package var standardOutput = ""
    /// Whole lines, each with its line break.
    package var standardError = ""
    package var status: ExitStatus

    package init(standardOutput: String = "", standardError: String = "", status: ExitStatus) {
        self.standardOutput = standardOutput
        self.standardError = standardError
        self.status = status
    }

    package static func failed(_ status: ExitStatus, _ lines: [String]) -> CommandResponse {
        CommandResponse(standardError: SafeText.lines(lines), status: status)
    }
}
