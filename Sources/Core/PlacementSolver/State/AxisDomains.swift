import SchedulingModel

/// The nodes' domains on one topology axis, numbered in `TopologyDomain` order.
struct AxisDomains: Equatable {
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

    /// The domains after nodes have joined or left. Only the new nodes are read.
    init(_ nodes: [NodeState], after moves: NodeMoves, from earlier: AxisDomains) {
        let (axis, known) = (earlier.axis, earlier.domains)
        func position(of domain: TopologyDomain, in sorted: [TopologyDomain]) -> Int {
            ClusterSnapshot.position(in: sorted.count) { sorted[$0] < domain } ?? sorted.count
        }
        var isUsed = [Bool](repeating: false, count: known.count)
        for case let source? in moves.sources { isUsed[Int(earlier.domainByNode[source])] = true }
        var added: [(position: Int, domain: TopologyDomain)] = []
        for domain in Set(moves.joined.map { nodes[$0].domain(on: axis) }).sorted(by: >) {
            let place = position(of: domain, in: known)
            if place < known.count, known[place] == domain {
                isUsed[place] = true
            } else {
                added.append((place, domain))
            }
        }
        var (domains, numbers) = ([TopologyDomain](), [Int32]())
        for place in 0...known.count {
            while added.last?.position == place { domains.append(added.removeLast().domain) }
            numbers.append(Int32(domains.count))
            if place < known.count, isUsed[place] { domains.append(known[place]) }
        }
        var unlabeled = NodeBitset(capacity: nodes.count)
        earlier.unlabeledNodes?.forEach { if let node = moves.targets[$0] { unlabeled.insert(node) } }
        for node in moves.joined where !nodes[node].isLabeled(for: axis) { unlabeled.insert(node) }
        (self.axis, self.domains, self.unlabeledNodes) = (axis, domains, unlabeled.isEmpty ? nil : unlabeled)
        self.domainByNode = moves.renumbering(earlier.domainByNode.map { numbers[Int($0)] }) {
            Int32(position(of: nodes[$0].domain(on: axis), in: domains))
        }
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
