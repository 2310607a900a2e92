import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("The choice of topology domains for a gang")
struct DomainTreeTests {
    /// One node per rack. `blocks` lists how many pods fit in each rack of each block.
    private static func tree(_ blocks: [[Int32]]) -> DomainTree {
        let nodes = blocks.indices.flatMap { block in
            blocks[block].indices.map { NodeState.gpu("n\(block)-\($0)", count: 8, path: ["b\(block)", "r\($0)"]) }
        }
        return DomainTree(
            divisions: [0, 1].map { AxisDomains(axis: .level($0), nodes: nodes) }, capacity: Array(blocks.joined()))
    }

    @Test(
        "uses the fewest blocks and racks",
        arguments: [
            ("one rack holds the gang", [[2, 2], [4]], 4, [2], 2),
            ("two racks of one block are better than two blocks", [[3], [3], [2, 2]], 4, [2, 3], 3),
            ("two blocks are better than four racks of one block", [[1, 1, 1, 1], [2], [2]], 4, [4, 5], 4),
            ("a smaller rack of the block is used if it is enough", [[4, 4, 2]], 6, [2, 1], 3),
            ("equal racks are used in tree order", [[4], [4]], 4, [0], 2),
        ] as [(String, [[Int32]], Int, [Int], Int)])
    func choice(_: String, blocks: [[Int32]], pods: Int, racks: [Int], domains: Int) throws {
        let tree = Self.tree(blocks)
        let nodes = ArraySlice(tree.capacity.indices)
        #expect(tree.fewestDomains(holding: pods, among: nodes) == domains)
        #expect(try #require(tree.choice(holding: pods, among: nodes)).leaves.joined().sorted() == racks.sorted())
    }

    @Test("finds nothing if all nodes together are too small")
    func tooSmall() {
        #expect(Self.tree([[2, 2], [3]]).choice(holding: 8, among: [0, 1, 2]) == nil)
    }
}
