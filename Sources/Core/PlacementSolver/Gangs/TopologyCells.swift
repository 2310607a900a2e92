import SchedulingModel

/// The nodes that a group may use, divided into cells. One cell must hold the whole group.
///
/// A cell is one domain of the current axis, divided further by the domains of every axis that the group requires.
struct TopologyCells {
    /// -1 for nodes outside all cells.
    private(set) var cellByNode: [Int32]
    let count: Int
    /// Cells that another exclusive group uses, or that do not contain the group's bound members.
    private var excluded: Set<Int> = []

    init(cellByNode: [Int32], count: Int) {
        self.cellByNode = cellByNode
        self.count = count
    }

    init(everything nodes: NodeBitset, nodeCount: Int) {
        var cells = [Int32](repeating: -1, count: nodeCount)
        nodes.forEach { cells[$0] = 0 }
        self.init(cellByNode: cells, count: 1)
    }

    /// Divides every cell by another axis. New cells are numbered by old cell, then domain.
    func cut(by domainByNode: [Int32], domainCount: Int) -> TopologyCells {
        var numbers = [Int32](repeating: -1, count: self.count * domainCount)
        for (node, cell) in self.cellByNode.enumerated() where cell >= 0 {
            numbers[Int(cell) * domainCount + Int(domainByNode[node])] = 0
        }
        var next: Int32 = 0
        for key in numbers.indices where numbers[key] == 0 {
            numbers[key] = next
            next += 1
        }
        var cells = self.cellByNode
        for (node, cell) in self.cellByNode.enumerated() where cell >= 0 {
            cells[node] = numbers[Int(cell) * domainCount + Int(domainByNode[node])]
        }
        return TopologyCells(cellByNode: cells, count: Int(next))
    }

    func cut(by axis: TopologyAxis, _ state: inout SolverState) -> TopologyCells {
        let count = axis == .host ? state.nodeCount : state.axisDomains(axis).domains.count
        return self.cut(by: state.domainNumbers(axis), domainCount: count)
    }

    /// Removes nodes from their cells.
    mutating func leaveOut(_ nodes: NodeBitset) { nodes.forEach { self.cellByNode[$0] = -1 } }

    mutating func exclude(where isExcluded: (Int) -> Bool) {
        for cell in 0..<self.count where isExcluded(cell) { self.excluded.insert(cell) }
    }

    func isExcluded(_ cell: Int) -> Bool { self.excluded.contains(cell) }

    func nodes(of cell: Int) -> NodeBitset {
        NodeBitset(capacity: self.cellByNode.count) { self.cellByNode[$0] == Int32(cell) }
    }
}
