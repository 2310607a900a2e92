import SchedulingModel
import Testing

@testable import PlacementSolver

@Suite("A node that is inserted or removed")
struct IndexShiftTests {
    @Test("moves the later nodes in sets and indexes, across words and summaries", arguments: [1, 64, 128, 4096])
    func movesBits(nodeCount: Int) {
        var generator = SeededGenerator(seed: UInt64(nodeCount))
        var units = (0..<nodeCount).map { _ in generator.int(in: 0...3) }
        var set = NodeBitset(capacity: nodeCount) { units[$0] == 0 }
        var index = FreeUnitIndex(nodeCount: nodeCount)
        for node in units.indices { index.update(node: node, freeUnits: units[node], level: 0) }
        for step in 0..<30 {
            let inserts = [0, 1, 5].contains(step % 6)
            let last = inserts ? units.count : units.count - 1
            let node = generator.pick([0, min(63, last), last, generator.int(in: 0...last)])
            let shift = inserts ? IndexShift(inserting: node) : IndexShift(removing: node)
            if inserts { units.insert(4, at: node) } else { units.remove(at: node) }
            set.apply(shift)
            index.apply(shift)
            if inserts { index.update(node: node, freeUnits: 4, level: 0) }
            #expect(set == NodeBitset(capacity: units.count) { units[$0] == 0 })
            index.checkInvariants(holds: { _ in true }, freeUnits: { units[$0] }, level: { _ in 0 })
        }
    }
}
