import ArgumentParser
import CommandIO

extension Terminal {
    /// - Returns: The command's own exit status, or an error if its output could not be written.
    static func write(_ response: CommandResponse) -> ExitCode {
        self.writeError(response.standardError)
        guard self.writeOutput(response.standardOutput) else {
            self.writeError("berth: standard output could not be written\n")
            return ExitCode(ExitStatus.internalError.rawValue)
        }
        return ExitCode(response.status.rawValue)
    }
}
