import ArgumentParser
import ChaosBatches
import Foundation
import LoopTranscripts

/// `berth-loop`: tests the control loop. It imports few modules, so that it builds quickly after an edit of the loop.
@main
struct LoopCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "berth-loop", abstract: "Tests the control loop with simulated clusters and transcripts.",
        discussion: "Exit codes: 0 all passed, 3 a seed or transcript failed, 64 usage.",
        subcommands: [Seeds.self, Transcripts.self])

    private static let failed: ExitCode = ExitCode(3)

    /// Unbuffered, so that a trap loses no earlier result.
    private static func write(_ text: String) { try? FileHandle.standardOutput.write(contentsOf: Data(text.utf8)) }

    struct Seeds: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Runs simulated clusters with faults, as `berth simulate chaos` does.")

        @OptionGroup var batch: ChaosBatch

        @Flag(help: "Also fail if a kind of eviction, move or purchase never occurs.")
        var requireAllKinds: Bool = false

        func run() throws {
            let program: String = CommandLine.arguments.first ?? "berth-loop"
            let hasPassed: Bool = self.batch.run(
                as: "\(program) seeds", requiresAllKinds: self.requireAllKinds, write: LoopCommand.write)
            if !hasPassed { throw LoopCommand.failed }
        }
    }

    struct Transcripts: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Runs scenarios of the loop, and prints the blocks whose actions are not the expected ones.",
            discussion: "BERTH_REWRITE_SCENARIOS=1 writes the actual actions into the files.")

        @Argument(help: "Files such as those in Tests/ControlLoopTests/Scenarios.")
        var files: [String]

        func run() throws {
            var failureCount: Int = 0
            for file in self.files {
                let problems: [String] = Self.problems(in: file)
                for problem in problems { LoopCommand.write(problem + "\n") }
                if !problems.isEmpty { failureCount += 1 }
            }
            LoopCommand.write("transcripts: \(self.files.count - failureCount) passed, \(failureCount) failed\n")
            if failureCount > 0 { throw LoopCommand.failed }
        }

        private static func problems(in file: String) -> [String] {
            do {
                let transcript: Transcript = try Transcript.run(URL(filePath: file))
                return transcript.differences.map(\.description)
                    + (transcript.isRewritten ? ["\(file) now has the actual actions"] : [])
            } catch let error as CocoaError {
                return ["\(file): \(error.localizedDescription)"]
            } catch {
                return ["\(error)"]
            }
        }
    }
}
