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
    ///
    /// - Complexity: O(nodes + cells + domains).
    func cut(by domainByNode: [Int32], domainCount: Int) -> TopologyCells {
        if self.count == 1 { return self.cutOnlyCell(by: domainByNode, domainCount: domainCount) }
        // The nodes of each domain, as a linked list.
        var firstByDomain = [Int32](repeating: -1, count: domainCount)
        var nextByNode = [Int32](repeating: -1, count: self.cellByNode.count)
        for (node, cell) in self.cellByNode.enumerated() where cell >= 0 {
            nextByNode[node] = exchange(&firstByDomain[Int(domainByNode[node])], with: Int32(node))
        }
        // First, the parts of each old cell are numbered from zero.
        var cells = self.cellByNode
        var parts = [(count: Int32, lastDomain: Int32)](repeating: (0, -1), count: self.count)
        for domain in 0..<Int32(domainCount) {
            var node = Int(firstByDomain[Int(domain)])
            while node >= 0 {
                let cell = Int(self.cellByNode[node])
                if parts[cell].lastDomain != domain { parts[cell] = (parts[cell].count + 1, domain) }
                cells[node] = parts[cell].count - 1
                node = Int(nextByNode[node])
            }
        }
        var total: Int32 = 0
        let starts = parts.map { exchange(&total, with: total + $0.count) }
        for (node, cell) in self.cellByNode.enumerated() where cell >= 0 { cells[node] += starts[Int(cell)] }
        return TopologyCells(cellByNode: cells, count: Int(total))
    }

    /// The usual case, in which the new cells are the domains that have a node of the cell.
    private func cutOnlyCell(by domainByNode: [Int32], domainCount: Int) -> TopologyCells {
        var cellByDomain: [Int32] = [Int32](repeating: 0, count: domainCount)
        for (cell, domain) in zip(self.cellByNode, domainByNode) where cell >= 0 { cellByDomain[Int(domain)] = 1 }
        var total: Int32 = 0
        cellByDomain = cellByDomain.map { exchange(&total, with: total + $0) }
        let cells: [Int32] = self.cellByNode.indices.map {
            self.cellByNode[$0] < 0 ? -1 : cellByDomain[Int(domainByNode[$0])]
        }
        return TopologyCells(cellByNode: cells, count: Int(total))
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

    /// Adds up a number for each node, by cell.
    func sums(of values: [Int32]) -> [Int] {
        var sums: [Int] = [Int](repeating: 0, count: self.count)
        for (cell, value) in zip(self.cellByNode, values) where value != 0 && cell >= 0 {
            sums[Int(cell)] += Int(value)
        }
        return sums
    }
}
