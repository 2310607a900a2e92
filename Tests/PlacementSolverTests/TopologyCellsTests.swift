import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("Dividing cells by an axis")
struct TopologyCellsTests {
    @Test("numbers the new cells by old cell, then domain", arguments: 0..<UInt64(20), [1, 5] as [Int32])
    func numbering(seed: UInt64, count: Int32) {
        var generator = SeededGenerator(seed: seed)
        let old = (0..<30).map { _ in Int32.random(in: -1..<count, using: &generator) }
        let domains = old.map { _ in Int32.random(in: 0..<27, using: &generator) }
        let keys = zip(old, domains).map { $0 < 0 ? -1 : $0 * 27 + $1 }
        let used = Set(keys).subtracting([-1]).sorted()
        let cells = TopologyCells(cellByNode: old, count: Int(count)).cut(by: domains, domainCount: 27)
        #expect(cells.count == used.count)
        #expect(cells.cellByNode == keys.map { Int32(used.firstIndex(of: $0) ?? -1) })
    }

    /// A table of all pairs would take 80 GB.
    @Test("needs no entry for each pair of a cell and a domain")
    func manyRacks() {
        let hosts = Array(0..<Int32(200_000))
        let racks = TopologyCells(cellByNode: hosts.map { $0 / 2 }, count: 100_000)
        #expect(racks.cut(by: hosts, domainCount: hosts.count).cellByNode == hosts)
    }
}
