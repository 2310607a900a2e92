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

    @Test("the manual lists the protections for each cause of evictions")
    func protections() throws {
        let names: [String] = [
            "do not disrupt", "not preemptible", "minimum run", "no successor", "work ends", "local data", "deadline",
            "retries", "budget", "implied budget",
        ]
        let expected: [String] = EvictionCause.allCases.map { cause in
            self.text(names) { (protection: Protection) in cause.respects.contains(protection) }
        }
        #expect(try self.lastCells(ofTable: "cause") == expected)
    }

    @Test("the manual lists the moves that each obstacle prevents")
    func obstacles() throws {
        let names: [String] = ["emptying", "cheaper node", "for a gang", "off spot", "drift", "drain"]
        let expected: [String] = MoveObstacle.Kind.allCases.map { obstacle in
            self.text(names) { (purpose: MovePurpose) in purpose.respects.contains(obstacle) }
        }
        #expect(try self.lastCells(ofTable: "obstacle") == expected)
    }
}
