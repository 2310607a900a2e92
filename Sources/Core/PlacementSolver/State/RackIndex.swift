/// Orders racks by their number of empty nodes, which are the nodes whose devices are all idle. *Rack* stands for the
/// narrowest topology domain, and *block* for the next wider one.
///
/// It starts without empty nodes. `update` must follow every change of a node.
struct RackIndex: Sendable {
    /// One search compares at most this many racks, and examines at most this many empty nodes.
    private static let comparedRackLimit = 16
    private static let examinedNodeLimit = 512

    private let rackByNode: [Int32]
    private let blockByNode: [Int32]
    private let nodesByRack: [[Int32]]
    private let everyRack: NodeBitset
    private(set) var emptyNodes: NodeBitset
    private var emptyCountByRack: [Int32]
    private var emptyCountByBlock: [Int32]
    /// Its "nodes" are racks, and their "units" are empty nodes.
    private var racks: FreeUnitIndex

    /// Nil unless there are several racks, and one of them has several nodes.
    ///
    /// - Parameter divisions: Widest first.
    init?(_ divisions: [AxisDomains]) {
        let dividing = divisions.filter { $0.domains.count > 1 && $0.domains.count < $0.domainByNode.count }
        guard let racks = dividing.last else { return nil }
        let blocks = dividing.dropLast().last ?? racks
        var nodesByRack = [[Int32]](repeating: [], count: racks.domains.count)
        for (node, rack) in racks.domainByNode.enumerated() { nodesByRack[Int(rack)].append(Int32(node)) }
        (self.rackByNode, self.blockByNode, self.nodesByRack) = (racks.domainByNode, blocks.domainByNode, nodesByRack)
        self.everyRack = NodeBitset(capacity: nodesByRack.count) { _ in true }
        self.emptyNodes = NodeBitset(capacity: racks.domainByNode.count)
        self.emptyCountByRack = Array(repeating: 0, count: nodesByRack.count)
        self.emptyCountByBlock = Array(repeating: 0, count: blocks.domains.count)
        self.racks = FreeUnitIndex(nodeCount: nodesByRack.count)
    }

    mutating func update(_ node: Int, isEmpty: Bool) {
        guard isEmpty != self.emptyNodes.contains(node) else { return }
        if isEmpty { self.emptyNodes.insert(node) } else { self.emptyNodes.remove(node) }
        let rack = Int(self.rackByNode[node])
        self.emptyCountByRack[rack] += isEmpty ? 1 : -1
        self.emptyCountByBlock[Int(self.blockByNode[node])] += isEmpty ? 1 : -1
        self.racks.update(node: rack, freeUnits: Int(self.emptyCountByRack[rack]), level: 0)
    }

    /// The suitable empty node whose rack has the fewest empty nodes. Ties go to the block with the fewest, then to the
    /// first rack and node. Nil if none of the examined nodes suits.
    func emptyNodeInFullestRack(where suits: (Int) -> Bool) -> Int? {
        var best: (node: Int, inRack: Int32, inBlock: Int32)?
        var (racksLeft, nodesLeft) = (Self.comparedRackLimit, Self.examinedNodeLimit)
        _ = self.racks.firstFit(units: 1, level: 0, allowed: self.everyRack) { rack in
            let inRack = self.emptyCountByRack[rack]
            guard inRack <= best?.inRack ?? .max else { return true }
            for node in self.nodesByRack[rack] where nodesLeft > 0 && self.emptyNodes.contains(Int(node)) {
                nodesLeft -= 1
                guard suits(Int(node)) else { continue }
                let inBlock = self.emptyCountByBlock[Int(self.blockByNode[Int(node)])]
                if inBlock < best?.inBlock ?? .max { best = (Int(node), inRack, inBlock) }
                racksLeft -= 1
                break
            }
            return racksLeft == 0 || nodesLeft == 0
        }
        return best?.node
    }
}

extension SolverState {
    /// Whether the node has devices, and all are idle.
    func isEmpty(_ node: Int) -> Bool {
        let (idle, all) = self.deviceCounts(on: node)
        return all > 0 && idle == all
    }
}
