import FoundationEssentials
import SchedulingModel
import Testing

@Suite("The table of protections")
struct ProtectionTableTests {
    @Test("the manual has a row for each cause and a column for each protection, in the code's order")
    func manual() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../docs/reference/evictions.md")
        let lines = String(decoding: try Data(contentsOf: file), as: UTF8.self).split(
            separator: "\n", omittingEmptySubsequences: false)
        func marks(_ title: String) -> [[Bool]] {
            let rows = lines.drop { !$0.hasPrefix("| \(title) |") }.dropFirst(2).prefix { $0.hasPrefix("|") }
            return rows.map { $0.split(separator: "|").dropFirst().map { $0 == " yes " } }
        }
        #expect(marks("purpose") == MovePurpose.allCases.map { MoveObstacle.Kind.allCases.map($0.respects.contains) })
        #expect(marks("cause") == EvictionCause.allCases.map { Protection.allCases.map($0.respects.contains) })
    }
}
