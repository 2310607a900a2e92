import SchedulingModel
import Testing

@testable import PlacementSolver

@Suite("The index of nodes by free units")
struct FreeUnitIndexTests {
    @Test("finds the node that a scan of all nodes finds", arguments: [1, 64, 65, 4200])
    func agrees(nodeCount: Int) {
        var random = SeededGenerator(seed: 1)
        var index = FreeUnitIndex(nodeCount: nodeCount)
        var free = [(units: Int, level: Int)](repeating: (0, 0), count: nodeCount)
        for node in free.indices { index.update(node: node, freeUnits: 0, level: 0) }
        let allowed = NodeBitset(capacity: nodeCount) { $0 % 5 != 4 }
        for _ in 0..<200 {
            // Half of the changes are in the last word, which has its own summary word above 4,096 nodes.
            let node = random.int(in: (random.once(in: 2) ? max(0, nodeCount - 8) : 0)...nodeCount - 1)
            free[node] = (random.int(in: 0...8), random.int(in: 0...63))
            index.update(node: node, freeUnits: free[node].units, level: free[node].level)
            let (units, level) = (random.int(in: 0...8), random.int(in: 0...63))
            let fitting = free.indices.filter {
                free[$0].units >= units && free[$0].level >= level && allowed.contains($0) && $0 % 7 != 6
            }
            let fullest = fitting.min { (free[$0].units, free[$0].level, $0) < (free[$1].units, free[$1].level, $1) }
            #expect(index.firstFit(units: units, level: level, allowed: allowed) { $0 % 7 != 6 } == fullest)
        }
    }
}
