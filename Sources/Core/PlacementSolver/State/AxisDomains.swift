import SchedulingModel

/// The nodes' domains on one topology axis, numbered in `TopologyDomain` order.
struct AxisDomains: Equatable {
    let axis: TopologyAxis
    private(set) var domainByNode: [Int32]
    private(set) var domains: [TopologyDomain]
    /// Nodes whose domain is unknown because they lack a label. Nil if there are none.
    var unlabeledNodes: NodeBitset? { self.unlabeled.isEmpty ? nil : self.unlabeled }
    private var unlabeled: NodeBitset
    /// By domain.
    private(set) var nodeCounts: [Int]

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
        self.unlabeled = unlabeled
        self.nodeCounts = self.domainByNode.reduce(into: Array(repeating: 0, count: met.count)) { $0[Int($1)] += 1 }
    }

    /// The nodes of domain *d* are `nodes[starts[d]..<starts[d + 1]]`, in ascending order.
    var groupedNodes: (nodes: [Int], starts: [Int]) {
        Self.grouping(self.domainByNode.indices, by: self.domainByNode, counts: self.nodeCounts)
    }

    /// Moves the nodes of each domain to the position of its first node.
    ///
    /// - Parameter order: All nodes.
    func keepingDomainsTogether(_ order: [Int]) -> [Int] {
        var (ranks, counts) = ([Int32](repeating: -1, count: self.domains.count), [Int]())
        for domain in order.lazy.map({ Int(self.domainByNode[$0]) }) where ranks[domain] < 0 {
            ranks[domain] = Int32(counts.count)
            counts.append(self.nodeCounts[domain])
        }
        return Self.grouping(order, by: self.domainByNode.map { ranks[Int($0)] }, counts: counts).nodes
    }

    /// A counting sort.
    static func grouping(
        _ order: some Sequence<Int>, by groupByNode: [Int32], counts: [Int]
    ) -> (nodes: [Int], starts: [Int]) {
        let starts = counts.reduce(into: [0]) { $0.append($0[$0.count - 1] + $1) }
        var (nodes, next) = ([Int](repeating: 0, count: groupByNode.count), starts)
        for node in order {
            nodes[next[Int(groupByNode[node])]] = node
            next[Int(groupByNode[node])] += 1
        }
        return (nodes, starts)
    }

    // MARK: Updates

    mutating func apply(_ shift: IndexShift, _ nodes: [NodeState]) {
        if !shift.isInsertion { self.leaveDomain(shift.index) }
        shift.apply(to: &self.domainByNode, inserting: -1)
        self.unlabeled.apply(shift)
        if shift.isInsertion { self.enterDomain(shift.index, nodes[shift.index]) }
    }

    /// Records a changed node.
    mutating func update(_ index: Int, to node: NodeState) {
        guard self.domains[Int(self.domainByNode[index])] != node.domain(on: self.axis) else { return }
        self.leaveDomain(index)
        self.enterDomain(index, node)
    }

    private mutating func enterDomain(_ index: Int, _ node: NodeState) {
        let (domain, count) = (node.domain(on: self.axis), self.domains.count)
        let number = ClusterSnapshot.position(in: count) { self.domains[$0] < domain } ?? count
        if number == count || self.domains[number] != domain {
            self.domains.insert(domain, at: number)
            self.nodeCounts.insert(0, at: number)
            IndexShift(inserting: number).renumber(&self.domainByNode)
        }
        self.domainByNode[index] = Int32(number)
        self.nodeCounts[number] += 1
        self.unlabeled.set(index, to: !node.isLabeled(for: self.axis))
    }

    private mutating func leaveDomain(_ index: Int) {
        let number = Int(exchange(&self.domainByNode[index], with: -1))
        self.nodeCounts[number] -= 1
        guard self.nodeCounts[number] == 0 else { return }
        self.domains.remove(at: number)
        self.nodeCounts.remove(at: number)
        IndexShift(removing: number).renumber(&self.domainByNode)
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
