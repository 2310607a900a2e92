import ArgumentParser
import ChaosBatches
import Foundation
import LoopTranscripts

/// `berth-loop`: tests the control loop. Without `openb` it imports few modules, and builds quickly after an edit of the loop.
@main
struct LoopCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "berth-loop", abstract: "Tests the control loop with simulated clusters, transcripts and traces.",
        discussion: """
            `make seeds` and `make transcripts` build this program without the subcommand openb, which is quicker.

            Exit codes: 0 all passed, 3 a seed or transcript failed, 64 usage.
            """, subcommands: Self.subcommands)

    #if WITHOUT_OPENB
    private static let subcommands: [any ParsableCommand.Type] = [Seeds.self, Transcripts.self]
    #else
    private static let subcommands: [any ParsableCommand.Type] = [Seeds.self, Transcripts.self, OpenbCommand.self]
    #endif

    private static let failed: ExitCode = ExitCode(3)

    /// Unbuffered, so that a trap loses no earlier result.
    private static func write(_ text: String) { try? FileHandle.standardOutput.write(contentsOf: Data(text.utf8)) }

    struct Seeds: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Runs the control loop in small simulated clusters with faults, and checks its guarantees.",
            discussion: """
                Each seed is a separate cluster with a virtual clock. For a seed that breaks a rule, the command that
                replays it is printed. docs/designs/simulation.md lists the faults and the rules.
                """)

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

        private enum Verdict { case passed, rewritten, differs, unreadable }

        func run() throws {
            let verdicts: [Verdict] = self.files.map(Self.check)
            let (passed, rewritten) = (verdicts.count { $0 == .passed }, verdicts.count { $0 == .rewritten })
            let failed: Int = verdicts.count - passed - rewritten
            if verdicts.contains(.differs) {
                LoopCommand.write(
                    "If the actual actions are right, BERTH_REWRITE_SCENARIOS=1 writes them into the files.\n")
            }
            LoopCommand.write(
                "transcripts: \(passed) passed, \(failed) failed\(rewritten > 0 ? ", \(rewritten) rewritten" : "")\n")
            if failed > 0 { throw LoopCommand.failed }
        }

        /// Runs a file, and prints what is wrong with it.
        private static func check(_ file: String) -> Verdict {
            do {
                let transcript: Transcript = try Transcript.run(URL(filePath: file))
                for difference in transcript.differences { LoopCommand.write("\(difference)\n") }
                return transcript.isRewritten ? .rewritten : transcript.differences.isEmpty ? .passed : .differs
            } catch let error as CocoaError {
                LoopCommand.write("\(file): \(error.localizedDescription)\n")
            } catch {
                LoopCommand.write("\(error)\n")
            }
            return .unreadable
        }
    }
}
