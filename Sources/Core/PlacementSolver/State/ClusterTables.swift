import SchedulingModel

/// What the solver compiles from a snapshot and never changes while it places pods: resources, allocatable amounts and
/// topology.
///
/// Existing values change only when an update calls `refresh` or `forgetLabelAxes`.
struct ClusterTables: Sendable {
    /// The resource of each row in the matrix of free amounts. Row 0 is `pods`.
    let resources: [ResourceName]
    let rowByResource: [ResourceName: Int]
    let rowCount: Int
    /// The amount in the resource's unit: `allocatable[node * rowCount + row]`.
    private(set) var allocatable: [Int64]
    /// The row whose free amount orders nodes with equal free devices: CPU, or `pods` if no pod requests CPU.
    let levelRow: Int
    let poolRowByResource: [ResourceName: Int]
    /// Extended resources that claims replace on nodes without a device plugin. On those nodes the amount is unlimited.
    let replacedResources: Set<ResourceName>
    private(set) var nodeKinds: NodeKinds
    private(set) var riskTiers: RiskTiers
    private(set) var nodeEnds: NodeEnds
    /// The number of pods that request each row's resource. Nil until an update needs it.
    private var requestCounts: [Int]?
    /// For the demands that were placed since a node last changed.
    private var allowedNodes: [PodDemand: AllowedNodes] = [:]
    /// The nodes on which a claim has devices and no pod.
    private(set) var nodesWithAbandonedClaims: Set<Int>

    let hasNVLinkDomains: Bool
    /// The nodes in the order of their paths, from the widest level.
    private let nodesByPath: [Int]
    /// The nodes in tree order. Nodes close to each other in this order are close in the topology.
    let nodesAlongTree: [Int]
    /// The position of each node in tree order.
    let treePosition: [Int32]
    /// Compiled when first needed. The host axis is not included: there the node index is the domain.
    private var axes: [TopologyAxis: AxisDomains] = [:]

    /// - Parameter hasClaimableDevices: Whether pods can claim devices of any node.
    init(_ snapshot: ClusterSnapshot, hasClaimableDevices: Bool) {
        let paths = snapshot.nodes.indices.map(snapshot.path)
        self.init(
            snapshot, resources: Self.requestedResources(snapshot),
            replacedResources: hasClaimableDevices ? Self.replacedResources(snapshot) : [],
            nodesByPath: paths.indices.sorted { Self.precedes((paths[$0], $0), (paths[$1], $1)) },
            nodeKinds: NodeKinds(snapshot.nodes), riskTiers: RiskTiers(snapshot.nodes),
            nodesToRead: snapshot.nodes.indices)
        for node in snapshot.nodes.indices { self.writeAllocatable(of: node, in: snapshot.nodes) }
    }

    /// The tables after nodes have joined or left. No pod is read, and only the new nodes are sorted.
    init(_ snapshot: ClusterSnapshot, after moves: NodeMoves, from earlier: ClusterTables) {
        var byPath = earlier.nodesByPath.compactMap { moves.targets[$0] }
        for node in moves.joined {
            let position = ClusterSnapshot.position(in: byPath.count) {
                Self.precedes((snapshot.path(of: byPath[$0]), byPath[$0]), (snapshot.path(of: node), node))
            }
            byPath.insert(node, at: position ?? byPath.count)
        }
        let readAgain =
            earlier.hasNVLinkDomains
            ? earlier.nodesByPath : Array(earlier.nodesWithAbandonedClaims.union(earlier.nodeEnds.nodes))
        self.init(
            snapshot, resources: earlier.resources, replacedResources: earlier.replacedResources, nodesByPath: byPath,
            nodeKinds: NodeKinds(snapshot.nodes, after: moves, from: earlier.nodeKinds),
            riskTiers: RiskTiers(snapshot.nodes, after: moves, from: earlier.riskTiers),
            nodesToRead: readAgain.compactMap { moves.targets[$0] } + moves.joined)
        moves.copyRows(of: earlier.allocatable, to: &self.allocatable, rowCount: earlier.rowCount)
        for node in moves.joined { self.writeAllocatable(of: node, in: snapshot.nodes) }
        self.axes = earlier.axes.mapValues { AxisDomains(snapshot.nodes, after: moves, from: $0) }
        self.requestCounts = earlier.requestCounts
    }

    /// Leaves the allocatable amounts at 0.
    /// - Parameter nodesToRead: The nodes that may have an end, abandoned claims or an NVLink domain.
    private init(
        _ snapshot: ClusterSnapshot, resources: [ResourceName], replacedResources: Set<ResourceName>,
        nodesByPath: [Int], nodeKinds: NodeKinds, riskTiers: RiskTiers, nodesToRead: some Collection<Int>
    ) {
        self.resources = resources
        self.rowCount = self.resources.count
        self.rowByResource = Dictionary(uniqueKeysWithValues: self.resources.enumerated().map { ($1, $0) })
        self.levelRow = self.rowByResource[.cpu] ?? 0
        self.allocatable = [Int64](repeating: 0, count: self.rowCount * snapshot.nodes.count)
        self.nodeKinds = nodeKinds
        let poolResources = Set(self.nodeKinds.examples.flatMap(\.devicePools).map(\.resource)).sorted()
        self.poolRowByResource = Dictionary(uniqueKeysWithValues: poolResources.enumerated().map { ($1, $0) })
        self.replacedResources = replacedResources
        self.riskTiers = riskTiers
        self.nodeEnds = NodeEnds(snapshot.nodes, among: nodesToRead)
        self.nodesWithAbandonedClaims = Set(nodesToRead.filter { snapshot.nodes[$0].hasAbandonedClaims })
        self.hasNVLinkDomains = nodesToRead.contains { snapshot.nodes[$0].nvlinkDomain != nil }
        self.nodesByPath = nodesByPath
        self.nodesAlongTree = self.hasNVLinkDomains ? Self.joiningNVLinkDomains(nodesByPath, snapshot) : nodesByPath
        self.treePosition = Self.positions(self.nodesAlongTree)
    }

    /// The most demands whose allowed nodes are kept.
    private static let keptDemandLimit = 1024

    /// Only a state with fixed slots keeps the answer, because no other state is asked twice.
    mutating func allowedNodes(for demand: PodDemand, in snapshot: ClusterSnapshot) -> AllowedNodes {
        if let known = self.allowedNodes[demand] { return known }
        let nodes = AllowedNodes(demand, snapshot.nodes, self.nodeKinds)
        if self.allowedNodes.count == Self.keptDemandLimit { self.allowedNodes = [:] }
        if snapshot.hasFixedSlots { self.allowedNodes[demand] = nodes }
        return nodes
    }

    // MARK: Amounts

    /// The resource's row in the matrix of free amounts. For few names, comparing is faster than hashing.
    @inline(__always)
    func row(of resource: ResourceName) -> Int? {
        self.resources.count <= 8 ? self.resources.firstIndex(of: resource) : self.rowByResource[resource]
    }

    /// Compiles a changed node again.
    mutating func refresh(_ node: Int, in nodes: [NodeState]) {
        for place in node * self.rowCount..<(node + 1) * self.rowCount { self.allocatable[place] = 0 }
        self.writeAllocatable(of: node, in: nodes)
        self.nodeKinds.update(node, to: nodes[node])
        self.riskTiers.update(node, to: nodes[node].faultRisk)
        self.nodeEnds.update(node, to: nodes[node].endSeconds)
        self.allowedNodes = [:]
        if nodes[node].hasAbandonedClaims {
            self.nodesWithAbandonedClaims.insert(node)
        } else {
            self.nodesWithAbandonedClaims.remove(node)
        }
    }

    /// - Precondition: The node's amounts are 0.
    @inline(__always)
    private mutating func writeAllocatable(of node: Int, in nodes: [NodeState]) {
        let start = node * self.rowCount
        for entry in nodes[node].allocatable.entries {
            if let row = self.row(of: entry.name) { self.allocatable[start + row] = entry.amount }
        }
        if self.replacedResources.isEmpty || nodes[node].claimableDevices == nil { return }
        for resource in self.replacedResources {
            guard let row = self.rowByResource[resource], self.allocatable[start + row] == 0 else { continue }
            self.allocatable[start + row] = Self.unlimited
        }
    }

    /// Larger than any real amount, but small enough that sums do not overflow.
    private static let unlimited: Int64 = 1 << 40

    /// `pods`, followed by every requested resource, sorted by name.
    private static func requestedResources(_ snapshot: ClusterSnapshot) -> [ResourceName] {
        var names = Set<ResourceName>()
        var last: [ResourceAmounts.Entry] = []
        for pod in snapshot.pods.indices {
            // Most pods request the same resources as the pod before them, and comparing is faster than hashing.
            if snapshot.pods[pod].requests.entries.elementsEqual(last, by: { $0.name == $1.name }) { continue }
            last = snapshot.pods[pod].requests.entries
            for entry in last { names.insert(entry.name) }
        }
        names.remove(.pods)
        return [.pods] + names.sorted()
    }

    private static func replacedResources(_ snapshot: ClusterSnapshot) -> Set<ResourceName> {
        var resources: Set<ResourceName> = []
        for pod in snapshot.pods.indices where snapshot.pods[pod].claimsDevices {
            // Pods of one template are adjacent.
            if pod > 0, snapshot.pods[pod].sharesConstraints(with: snapshot.pods[pod - 1]) { continue }
            resources.formUnion(snapshot.pods[pod].replacedResources)
        }
        return resources
    }

    /// Updates the number of pods that request each resource, for pods that are about to be added or removed.
    ///
    /// - Parameters:
    ///   - added: The requests of pods that are not in `pods`.
    ///   - removed: Positions in `pods`.
    /// - Returns: Whether the set of requested resources is unchanged.
    mutating func keepsResources(
        adding added: [ResourceAmounts], removing removed: [Int], in pods: [PodState]
    ) -> Bool {
        guard added.allSatisfy({ $0.entries.allSatisfy { self.row(of: $0.name) != nil } }) else { return false }
        var counts = self.requestCounts ?? [Int](repeating: 0, count: self.rowCount)
        if self.requestCounts == nil { for pod in pods.indices { self.count(pods[pod].requests, 1, in: &counts) } }
        let before = counts
        for requests in added { self.count(requests, 1, in: &counts) }
        for pod in removed { self.count(pods[pod].requests, -1, in: &counts) }
        self.requestCounts = counts
        return counts.indices.allSatisfy { (before[$0] > 0) == (counts[$0] > 0) }
    }

    private func count(_ requests: ResourceAmounts, _ delta: Int, in counts: inout [Int]) {
        for entry in requests.entries {
            if let row = self.row(of: entry.name), row > 0 { counts[row] += delta }
        }
    }

    // MARK: Topology

    /// The nodes' domains on an axis other than the host.
    mutating func domains(on axis: TopologyAxis, _ nodes: [NodeState]) -> AxisDomains {
        if let known = self.axes[axis] { return known }
        let built = AxisDomains(axis: axis, nodes: nodes)
        self.axes[axis] = built
        return built
    }

    /// Drops the domains that depend on node labels alone, because nodes have changed.
    mutating func forgetLabelAxes() {
        if self.axes.isEmpty { return }
        self.axes = self.axes.filter { axis, _ in
            if case .label = axis { false } else { true }
        }
    }

    private static func precedes(_ lhs: (path: [String], node: Int), _ rhs: (path: [String], node: Int)) -> Bool {
        lhs.path != rhs.path ? lhs.path.lexicographicallyPrecedes(rhs.path) : lhs.node < rhs.node
    }

    /// Moves the nodes of each NVLink domain to the position of its first node.
    private static func joiningNVLinkDomains(_ byPath: [Int], _ snapshot: ClusterSnapshot) -> [Int] {
        var firstInDomain: [String: Int] = [:]
        for (position, node) in byPath.enumerated() {
            guard let domain = snapshot.nodes[node].nvlinkDomain else { continue }
            firstInDomain[domain] = min(position, firstInDomain[domain] ?? position)
        }
        let anchors = byPath.enumerated().map { position, node in
            snapshot.nodes[node].nvlinkDomain.flatMap { firstInDomain[$0] } ?? position
        }
        return byPath.indices.sorted { (anchors[$0], $0) < (anchors[$1], $1) }.map { byPath[$0] }
    }

    private static func positions(_ walk: [Int]) -> [Int32] {
        var result = [Int32](repeating: 0, count: walk.count)
        for (position, node) in walk.enumerated() { result[node] = Int32(position) }
        return result
    }
}

extension ClusterSnapshot {
    fileprivate func path(of node: Int) -> [String] {
        self.nodes[node].domain(on: .level(self.topology.levels.count - 1)).path
    }
}
