import Foundation
import LoopTranscripts
import Testing

/// The checked-in scenarios of the loop: events in, actions out. `Scenarios/README` describes the format.
///
/// If `BERTH_REWRITE_SCENARIOS=1` is set, the actual output replaces the expected one in the source tree, so that it can
/// be reviewed as a diff. A run that changes a file fails.
@Suite("Scenarios of the loop")
struct ScenarioTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "Scenarios", directoryHint: .isDirectory)

    static let fileNames: [String] = {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: Self.folder.path)) ?? []
        return names.filter { $0.hasSuffix(".txt") }.sorted()
    }()

    @Test("there are scenarios to run")
    func present() {
        #expect(Self.fileNames.count >= 9)
    }

    @Test("the loop answers each batch of events with the actions that are written below it", arguments: Self.fileNames)
    func golden(_ fileName: String) throws {
        for difference in try Transcript.run(Self.folder.appending(path: fileName)).differences {
            Issue.record("\(difference)")
        }
    }

    @Test("an unexpected action is reported with the line of its block, and the rewritten scenario has it")
    func difference() throws {
        let events: String = "node a\nstart\n----\n\npod p\n----\n"
        let transcript: Transcript = try Transcript(running: events + "0s place p on b\n", file: "f")
        #expect(
            transcript.differences.map(\.description) == [
                "f:5: expected (-) and actual (+) actions differ\n  - 0s place p on b\n  + 0s place p on a"
            ])
        #expect(transcript.text == events + "0s place p on a\n")
    }

    @Test("actions that are as expected are left out of the report")
    func unchangedActions() throws {
        let text = "node a\npod p gpus=1\nstart\n----\n0s place p on a\n0s place q on a\n"
        #expect(
            try Transcript(running: text, file: "f").differences.map(\.description) == [
                "f:1: expected (-) and actual (+) actions differ\n  - 0s place q on a"
            ])
    }

    @Test(
        "a line that would test nothing is an error",
        arguments: [
            "start\nend p", "start\nnotice m", "start\nlose m", "start\nexplain p", "start\npod p on=n",
            "start\npass -5",
            "start\npass \(Int64.max)", "start\npod p gpus=\(Int.max)", "start\npool forbids=x", "node a",
            "start\n----\npass 5",
        ])
    func wrongLine(events: String) {
        #expect(throws: (any Error).self) { try Transcript(running: events + "\n----\n", file: "f") }
    }
}
