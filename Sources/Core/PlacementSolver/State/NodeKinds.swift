import SchedulingModel

/// Groups nodes with equal taints, health reports and devices, which is what most pods depend on. A cluster with many nodes but few
/// kinds is then checked once per kind.
struct NodeKinds: Sendable {
    /// One per node. Each kind has a node.
    private(set) var kindByNode: [Int32]
    /// One node of each kind. It may since have changed or left.
    private(set) var examples: [NodeState]
    private var numbers: [Key: Int32]
    private var nodeCounts: [Int] = []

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
            let health: HealthFacts = node.healthFacts
            self.taints = node.taints
            self.reports = health.reports
            self.isOnProbation = node.isOnProbation
            self.pauses = health.pauses
            self.hasNUMAPolicy = node.numa != nil
            self.pools = node.devicePools
            self.inventory = node.claimableDevices.map(ObjectIdentifier.init)
        }
    }

    /// - Complexity: O(*n*). A node is hashed only if it differs from the previous one.
    init(_ nodes: [NodeState]) {
        self.kindByNode = []
        self.kindByNode.reserveCapacity(nodes.count)
        self.examples = []
        self.numbers = [:]
        var previous: Key?
        for index in nodes.indices {
            let key: Key = Key(nodes[index])
            if let previous, key == previous {
                self.kindByNode.append(self.kindByNode[index - 1])
                self.nodeCounts[Int(self.kindByNode[index])] += 1
            } else {
                self.kindByNode.append(self.add(nodes[index]))
                previous = key
            }
        }
    }

    /// The resources of the nodes' device pools.
    var poolResources: Set<ResourceName> { Set(self.examples.flatMap(\.devicePools).map(\.resource)) }

    mutating func apply(_ shift: IndexShift, _ nodes: [NodeState]) {
        if shift.isInsertion {
            self.kindByNode.insert(self.add(nodes[shift.index]), at: shift.index)
        } else {
            self.removeNode(ofKind: Int(self.kindByNode.remove(at: shift.index)))
        }
    }

    /// Records a changed node.
    mutating func update(_ index: Int, to node: NodeState) {
        let old = Int(self.kindByNode[index])
        if Key(self.examples[old]) == Key(node) { return }
        self.kindByNode[index] = self.add(node)
        self.removeNode(ofKind: old)
    }

    /// - Returns: The node's kind.
    private mutating func add(_ node: NodeState) -> Int32 {
        let key = Key(node)
        if let known = self.numbers[key] {
            self.nodeCounts[Int(known)] += 1
            return known
        }
        self.numbers[key] = Int32(self.examples.count)
        self.examples.append(node)
        self.nodeCounts.append(1)
        return Int32(self.examples.count - 1)
    }

    private mutating func removeNode(ofKind kind: Int) {
        self.nodeCounts[kind] -= 1
        guard self.nodeCounts[kind] == 0 else { return }
        self.nodeCounts.remove(at: kind)
        self.numbers[Key(self.examples.remove(at: kind))] = nil
        self.numbers = self.numbers.mapValues { $0 > kind ? $0 - 1 : $0 }
        IndexShift(removing: kind).renumber(&self.kindByNode)
    }
}
