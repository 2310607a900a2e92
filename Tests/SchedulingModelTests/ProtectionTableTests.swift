import FoundationEssentials
import SchedulingModel
import Testing

@Suite("The table of protections")
struct ProtectionTableTests {
    /// The last cell of each row of the manual's table whose first column has this title.
    private func lastCells(ofTable title: String) throws -> [String] {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../docs/reference/evictions.md")
        let lines = String(decoding: try Data(contentsOf: file), as: UTF8.self).split(
            separator: "\n", omittingEmptySubsequences: false)
        let rows = lines.drop { !$0.hasPrefix("| \(title) |") }.dropFirst(2).prefix { $0.hasPrefix("|") }
        return rows.compactMap { $0.split(separator: "|").last.map { String($0.dropFirst().dropLast()) } }
    }

    /// How the manual lists the cases that hold.
    ///
    /// - Parameter names: The manual's name for each case, in the code's order.
    private func text<Case: CaseIterable>(_ names: [String], holds: (Case) -> Bool) -> String {
        #expect(names.count == Case.allCases.count)
        let held: [String] = zip(names, Case.allCases).filter { holds($1) }.map(\.0)
        let others: [String] = names.filter { !held.contains($0) }
        if held.isEmpty || others.isEmpty { return held.isEmpty ? "none" : "all" }
        return others.count <= 2 ? "all but " + others.joined(separator: " and ") : held.joined(separator: ", ")
    }

    @Test("the manual lists the evictions that each protection prevents")
    func table() throws {
        let causes = [
            "reclaim", "repair", "retirement", "preemption", "backfill", "take-back", "move", "restart", "failed start",
            "lost node",
            "hopeless gang", "advice",
        ]
        let moves = ["emptying", "cheaper node", "for a gang", "off spot", "drift", "drain"]
        let protections = Protection.allCases.map { protection in
            self.text(causes) { (cause: EvictionCause) in cause.respects.contains(protection) }
        }
        let obstacles = MoveObstacle.Kind.allCases.map { obstacle in
            self.text(moves) { (purpose: MovePurpose) in purpose.respects.contains(obstacle) }
        }
        #expect(
            try self.lastCells(ofTable: "protection") == protections
                + obstacles.map { $0 == "all" ? "move" : "move: \($0)" })
    }
}
