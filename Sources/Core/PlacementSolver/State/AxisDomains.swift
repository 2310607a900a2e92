import SchedulingModel

/// The nodes' domains on one topology axis, numbered in `TopologyDomain` order.
struct AxisDomains {
    let axis: TopologyAxis
    let domainByNode: [Int32]
    let domains: [TopologyDomain]
    /// Nodes whose domain is unknown because they lack a label. Nil if there are none.
    let unlabeledNodes: NodeBitset?

    /// - Complexity: O(*n*). Skips the lookup for a node in the same domain as the previous node.
    init(axis: TopologyAxis, nodes: [NodeState]) {
        var met: [TopologyDomain] = []
        var numbers: [TopologyDomain: Int32] = [:]
        var byNode: [Int32] = []
        byNode.reserveCapacity(nodes.count)
        var unlabeled = NodeBitset(capacity: nodes.count)
        for index in nodes.indices {
            if index > 0, Self.followsInDomain(index, of: nodes, on: axis) {
                byNode.append(byNode[index - 1])
                continue
            }
            let domain = nodes[index].domain(on: axis)
            if !nodes[index].isLabeled(for: axis) { unlabeled.insert(index) }
            if let known = numbers[domain] {
                byNode.append(known)
            } else {
                numbers[domain] = Int32(met.count)
                byNode.append(Int32(met.count))
                met.append(domain)
            }
        }
        let sorted = met.indices.sorted { met[$0] < met[$1] }
        var position = [Int32](repeating: 0, count: met.count)
        for (place, number) in sorted.enumerated() { position[number] = Int32(place) }
        self.axis = axis
        self.domains = sorted.map { met[$0] }
        self.domainByNode = byNode.map { position[Int($0)] }
        self.unlabeledNodes = unlabeled.isEmpty ? nil : unlabeled
    }

    /// Whether labels prove that the node is in the domain of the previous node. False does not prove the opposite.
    ///
    /// Takes the array and an index, because passing the nodes themselves would copy them.
    private static func followsInDomain(_ node: Int, of nodes: [NodeState], on axis: TopologyAxis) -> Bool {
        switch axis {
        case .level(let level):
            let (path, previous) = (nodes[node].topologyPath, nodes[node - 1].topologyPath)
            guard path.count > level, previous.count > level else { return false }
            return (0..<level + 1).allSatisfy { path[$0] != nil && path[$0] == previous[$0] }
        case .nvlink: return nodes[node].nvlinkDomain != nil && nodes[node].nvlinkDomain == nodes[node - 1].nvlinkDomain
        case .label(let key): return nodes[node].labels[key].map { $0 == nodes[node - 1].labels[key] } ?? false
        case .host: return false
        }
    }
}
