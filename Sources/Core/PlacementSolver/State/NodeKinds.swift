import SchedulingModel

/// Groups nodes with equal taints, health reports and devices, which is what most pods depend on. A cluster with many nodes but few
/// kinds is then checked once per kind.
struct NodeKinds: Sendable {
    /// One per node, numbered from 0 in order of first appearance.
    private(set) var kindByNode: [Int32]
    /// The first node of each kind.
    private(set) var examples: [NodeState]
    private var numbers: [Key: Int32]

    private struct Key: Hashable {
        let taints: [Taint]
        let reports: [HealthReport]
        let isOnProbation: Bool
        let pauses: [RefusalPause]
        let hasNUMAPolicy: Bool
        let pools: [DevicePool]
        /// Equal inventories usually are the same object in memory. If not, their nodes form two kinds and are checked
        /// twice.
        let inventory: ObjectIdentifier?

        init(_ node: NodeState) {
            self.taints = node.taints
            self.reports = node.healthFacts.reports
            self.isOnProbation = node.isOnProbation
            self.pauses = node.healthFacts.pauses
            self.hasNUMAPolicy = node.numa != nil
            self.pools = node.devicePools
            self.inventory = node.claimableDevices.map(ObjectIdentifier.init)
        }
    }

    /// Takes the array and an index, because passing the nodes themselves would copy them.
    private static func isLikePrevious(_ node: Int, in nodes: [NodeState]) -> Bool {
        nodes[node].taints == nodes[node - 1].taints && nodes[node].devicePools == nodes[node - 1].devicePools
            && nodes[node].claimableDevices === nodes[node - 1].claimableDevices
            && nodes[node].healthFacts.reports == nodes[node - 1].healthFacts.reports
            && nodes[node].isOnProbation == nodes[node - 1].isOnProbation
            && nodes[node].healthFacts.pauses == nodes[node - 1].healthFacts.pauses
            && (nodes[node].numa == nil) == (nodes[node - 1].numa == nil)
    }

    /// - Complexity: O(*n*). A node is hashed only if it differs from the previous one.
    init(_ nodes: [NodeState]) {
        self.kindByNode = []
        self.kindByNode.reserveCapacity(nodes.count)
        self.examples = []
        self.numbers = [:]
        for index in nodes.indices {
            if index > 0, Self.isLikePrevious(index, in: nodes) {
                self.kindByNode.append(self.kindByNode[index - 1])
            } else {
                self.kindByNode.append(self.kind(of: nodes[index]))
            }
        }
    }

    /// The kinds after nodes have joined or left. Only the new nodes are read, and one of each earlier kind.
    init(_ nodes: [NodeState], after moves: NodeMoves, from earlier: NodeKinds) {
        (self.kindByNode, self.examples, self.numbers) = ([], [], [:])
        var successors = [Int32?](repeating: nil, count: earlier.examples.count)
        for (node, source) in moves.sources.enumerated() {
            let before = source.map { Int(earlier.kindByNode[$0]) }
            let kind = before.flatMap { successors[$0] } ?? self.kind(of: nodes[node])
            if let before { successors[before] = kind }
            self.kindByNode.append(kind)
        }
    }

    /// Records a changed node. Kinds without nodes are kept.
    mutating func update(_ index: Int, to node: NodeState) {
        if Key(self.examples[Int(self.kindByNode[index])]) == Key(node) { return }
        self.kindByNode[index] = self.kind(of: node)
    }

    private mutating func kind(of node: NodeState) -> Int32 {
        let key = Key(node)
        if let known = self.numbers[key] { return known }
        let next = Int32(self.examples.count)
        self.numbers[key] = next
        self.examples.append(node)
        return next
    }
}
