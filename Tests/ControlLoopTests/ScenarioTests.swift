import Foundation
import Testing

@testable import TestSupport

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
        let url = Self.folder.appending(path: fileName)
        var cluster = ScriptedCluster()
        var rewritten: [String] = []
        var number = 1
        for block in try String(contentsOf: url, encoding: .utf8).components(separatedBy: "\n\n") {
            let lines = block.split(separator: "\n").map(String.init)
            let end = try #require(lines.firstIndex(of: "----"), "\(fileName):\(number): a block without ----")
            let input = try lines[..<end].enumerated().filter { !$0.element.hasPrefix("#") }.map {
                try ScenarioLine(file: fileName, number: number + $0.offset, text: $0.element)
            }
            let output = try cluster.run(input)
            #expect(output == Array(lines[(end + 1)...]), "\(fileName):\(number)")
            rewritten.append((lines[...end] + output).joined(separator: "\n") + "\n")
            number += lines.count + 1
        }
        guard ProcessInfo.processInfo.environment["BERTH_REWRITE_SCENARIOS"] == "1" else { return }
        try Data(rewritten.joined(separator: "\n").utf8).write(to: url)
    }
}
