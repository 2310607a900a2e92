package import BerthSettings
package import ClusterHistory
import ClusterImport
package import CommandIO
import ControlLoop
import LoopImport

/// Compares a history with Berth's replay, for `berth compare` and for the controller's pages.
package enum CompareRun {
    package static func texts(
        of history: History, settings: BerthConfiguration, progress: (String) -> Void
    ) throws -> [ComparisonFormat: String] {
        let comparison = try Comparison(
            history, configuration: ControlLoopConfiguration(replaying: settings), settings: settings,
            progress: progress)
        return Dictionary(uniqueKeysWithValues: ComparisonFormat.allCases.map { ($0, comparison.text(as: $0)) })
    }

    package static func respond(
        toFileAt path: String, configurationFile: String?, as format: ComparisonFormat, progress: (String) -> Void
    ) -> CommandResponse {
        do {
            var warnings = ""
            let settings = try BerthConfiguration.read(at: configurationFile) { warnings += $0 }
            let file = try InputFile(readingFrom: path)
            let history = try History(bytes: file.bytes, path: file.name)
            let comparison = try Comparison(
                history, configuration: ControlLoopConfiguration(replaying: settings), settings: settings,
                isParallel: true, progress: progress)
            return CommandResponse(
                standardOutput: comparison.text(as: format), standardError: warnings, status: .success)
        } catch {
            return .failed(.badInput, ["error: \(error)"])
        }
    }
}
