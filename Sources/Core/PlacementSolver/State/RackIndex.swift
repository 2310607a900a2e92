import SchedulingModel

/// Orders racks by their number of empty nodes, which are the nodes whose devices are all idle. *Rack* stands for a
/// node's NVLink clique or else its narrowest topology domain, and *block* for the next wider one.
///
/// `update` must follow every change of a node.
struct RackIndex: Sendable {
    /// One search compares at most this many racks, and examines at most this many empty nodes.
    private static let comparedRackLimit = 16
    private static let examinedNodeLimit = 512

    fileprivate let rackByNode: [Int32]
    /// The racks below this number are cliques.
    private let cliqueCount: Int32
    private let blockByNode: [Int32]
    private let nodesByRack: (nodes: [Int], starts: [Int])
    private let everyRack: NodeBitset
    private(set) var emptyNodes: NodeBitset
    private var emptyCountByRack: [Int32]
    private var emptyCountByBlock: [Int32]
    /// Its "nodes" are racks, and their "units" are empty nodes.
    private var racks: FreeUnitIndex

    /// Nil unless there are several racks, and one of them has several nodes.
    ///
    /// - Parameter divisions: Widest first.
    init?(_ divisions: [AxisDomains], emptyNodes: @autoclosure () -> NodeBitset) {
        let dividing = divisions.filter { $0.domains.count > 1 && $0.domains.count < $0.domainByNode.count }
        let (cliques, levels) = (dividing.first { $0.axis == .nvlink }, dividing.filter { $0.axis != .nvlink })
        guard let narrowest = levels.last ?? cliques else { return nil }
        let blocks =
            levels.last {
                $0.domains.count < cliques?.domains.count ?? .max && (cliques != nil || $0.axis != narrowest.axis)
            } ?? narrowest
        let cliqueCount = Int32(cliques?.domains.count ?? 0)
        let rackByNode =
            cliques.map { cliques in
                zip(cliques.domainByNode, narrowest.domainByNode).map {
                    cliques.nodeCounts[Int($0)] > 1 ? $0 : cliqueCount + $1
                }
            } ?? narrowest.domainByNode
        var sizes = [Int](repeating: 0, count: Int(cliqueCount) + narrowest.domains.count)
        for rack in rackByNode { sizes[Int(rack)] += 1 }
        (self.rackByNode, self.blockByNode, self.cliqueCount) = (rackByNode, blocks.domainByNode, cliqueCount)
        self.nodesByRack = AxisDomains.grouping(rackByNode.indices, by: rackByNode, counts: sizes)
        self.everyRack = NodeBitset(capacity: sizes.count) { _ in true }
        self.emptyNodes = emptyNodes()
        self.emptyCountByRack = Array(repeating: 0, count: sizes.count)
        self.emptyCountByBlock = Array(repeating: 0, count: blocks.domains.count)
        self.racks = FreeUnitIndex(nodeCount: sizes.count)
        self.emptyNodes.forEach { node in
            self.emptyCountByRack[Int(rackByNode[node])] += 1
            self.emptyCountByBlock[Int(blocks.domainByNode[node])] += 1
        }
        for (rack, count) in self.emptyCountByRack.enumerated() where count > 0 {
            self.racks.update(node: rack, freeUnits: Int(count), level: 0)
        }
    }

    func isInClique(_ node: Int) -> Bool { self.rackByNode[node] < self.cliqueCount }

    fileprivate func emptyCount(inRackOf node: Int) -> Int { Int(self.emptyCountByRack[Int(self.rackByNode[node])]) }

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
            let (nodes, starts) = self.nodesByRack
            for node in nodes[starts[rack]..<starts[rack + 1]] where nodesLeft > 0 && self.emptyNodes.contains(node) {
                nodesLeft -= 1
                guard suits(node) else { continue }
                let inBlock = self.emptyCountByBlock[Int(self.blockByNode[node])]
                if inBlock < best?.inBlock ?? .max { best = (node, inRack, inBlock) }
                racksLeft -= 1
                break
            }
            return racksLeft == 0 || nodesLeft == 0
        }
        return best?.node
    }
}

extension SolverState {
    /// - Parameter emptyNodes: Nil if they are unknown.
    mutating func indexRacks(emptyNodes: NodeBitset? = nil) {
        let divisions = self.domainDivisions()
        self.racks = RackIndex(
            divisions, emptyNodes: emptyNodes ?? NodeBitset(capacity: self.nodeCount, where: self.isEmpty))
    }

    /// The number of each node's rack. Nil if no level divides the nodes into racks.
    package var rackByNode: [Int32]? { self.racks?.rackByNode }

    package func emptyNodeCount(inRackOf node: Int) -> Int { self.racks?.emptyCount(inRackOf: node) ?? 0 }

    /// Whether the node has devices, and all are idle.
    func isEmpty(_ node: Int) -> Bool {
        let (idle, all) = self.deviceCounts(on: node)
        return all > 0 && idle == all
    }
}
