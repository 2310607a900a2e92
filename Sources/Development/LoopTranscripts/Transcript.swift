package import Foundation
import ScenarioSupport

/// The result of one scenario of the loop. `Tests/ControlLoopTests/Scenarios/README` describes the format.
package struct Transcript {
    /// A block whose actions are not the expected ones.
    package struct Difference: CustomStringConvertible {
        let file: String
        let line: Int
        let expected: [String]
        let actual: [String]

        /// Has only the lines that differ.
        package var description: String {
            let changes: CollectionDifference<String> = self.actual.difference(from: self.expected)
            let lines: [String] = (changes.removals + changes.insertions).map { change in
                switch change {
                case .remove(_, let action, _): "  - \(action)"
                case .insert(_, let action, _): "  + \(action)"
                }
            }
            return "\(self.file):\(self.line): expected (-) and actual (+) actions differ\n"
                + lines.joined(separator: "\n")
        }
    }

    package private(set) var differences: [Difference] = []
    private var blocks: [String] = []

    /// Whether `run` has written the actual actions into the file.
    package private(set) var isRewritten: Bool = false

    /// The scenario with the actual actions in place of the expected ones.
    package var text: String { self.blocks.joined(separator: "\n") }

    /// - Throws: A `ScenarioError` for the first line that is not understood.
    package init(running text: String, file: String) throws {
        var cluster: ScriptedCluster = ScriptedCluster()
        var number: Int = 1
        for block in text.components(separatedBy: "\n\n") {
            let lines: [String] = block.split(separator: "\n").map(String.init)
            guard let end = lines.firstIndex(of: "----") else {
                throw ScenarioError(file: file, line: number, message: "a block without ----")
            }
            let input: [ScenarioLine] = try lines[..<end].enumerated().filter { !$0.element.hasPrefix("#") }.map {
                try ScenarioLine(file: file, number: number + $0.offset, text: $0.element)
            }
            let expected: [String] = Array(lines[(end + 1)...])
            // A rewrite would take the next block's events for actions, and delete them.
            if let second = expected.firstIndex(of: "----") {
                throw ScenarioError(
                    file: file, line: number + end + 1 + second,
                    message: "a second ----; put a blank line between blocks")
            }
            let actual: [String] = try cluster.run(input)
            if actual != expected {
                self.differences.append(Difference(file: file, line: number, expected: expected, actual: actual))
            }
            self.blocks.append((lines[...end] + actual).joined(separator: "\n") + "\n")
            number += lines.count + 1
        }
        if cluster.startCount == 0 { throw ScenarioError(file: file, line: 1, message: "no line says start") }
    }

    /// Runs a file. If `BERTH_REWRITE_SCENARIOS=1` is set, also writes the actual actions into it.
    package static func run(_ file: URL) throws -> Transcript {
        let text: String = try String(contentsOf: file, encoding: .utf8)
        var transcript: Transcript = try Transcript(running: text, file: file.lastPathComponent)
        if ProcessInfo.processInfo.environment["BERTH_REWRITE_SCENARIOS"] == "1" {
            try Data(transcript.text.utf8).write(to: file)
            transcript.isRewritten = transcript.text != text
        }
        return transcript
    }
}
