import SchedulingModel

/// What the solver compiles from a snapshot and never changes while it places pods: resources, allocatable amounts and
/// topology.
///
/// Existing values change only when an update calls `refresh`, `apply` or `orderNodes`.
struct ClusterTables: Sendable {
    /// The resource of each row in the matrix of free amounts. Row 0 is `pods`. In a state with fixed slots, a row
    /// may outlive the last pod that requests its resource.
    let resources: [ResourceName]
    let rowByResource: [ResourceName: Int]
    let rowCount: Int
    /// The amount in the resource's unit: `allocatable[node * rowCount + row]`.
    private(set) var allocatable: [Int64]
    /// The row whose free amount orders nodes with equal free devices: CPU, or `pods` if no pod requests CPU.
    let levelRow: Int
    /// The row of memory, or that of `pods` if no pod requests memory.
    let memoryRow: Int
    let poolRowByResource: [ResourceName: Int]
    /// Extended resources that claims replace on nodes without a device plugin. On those nodes the amount is unlimited.
    let replacedResources: Set<ResourceName>
    private(set) var nodeKinds: NodeKinds
    private(set) var riskTiers: RiskTiers
    private(set) var nodeEnds: NodeEnds
    /// The number of pods that request each row's resource. Nil until an update needs it.
    private var requestCounts: [Int]?
    private var allowedNodes: NodeAnswers<PodDemand, AllowedNodes> = NodeAnswers()
    var nodeSets: NodeSets = NodeSets()
    /// The nodes on which a claim has devices and no pod.
    private(set) var nodesWithAbandonedClaims: Set<Int>

    var hasNVLinkDomains: Bool { !self.nodesInNVLinkDomains.isEmpty }
    private var nodesInNVLinkDomains: NodeBitset
    /// The nodes in tree order. Nodes close to each other in this order are close in the topology.
    private(set) var nodesAlongTree: [Int] = []
    /// The position of each node in tree order.
    private(set) var treePosition: [Int32] = []
    /// Compiled when first needed. The host axis is not included: there the node index is the domain.
    private var axes: [TopologyAxis: AxisDomains] = [:]

    /// - Parameter hasClaimableDevices: Whether pods can claim devices of any node.
    init(_ snapshot: ClusterSnapshot, hasClaimableDevices: Bool) {
        let nodes = snapshot.nodes
        self.resources = Self.requestedResources(snapshot)
        self.rowCount = self.resources.count
        self.rowByResource = Dictionary(uniqueKeysWithValues: self.resources.enumerated().map { ($1, $0) })
        self.levelRow = self.rowByResource[.cpu] ?? 0
        self.memoryRow = self.rowByResource[.memory] ?? 0
        self.allocatable = [Int64](repeating: 0, count: self.rowCount * nodes.count)
        self.nodeKinds = NodeKinds(nodes)
        self.poolRowByResource = Dictionary(uniqueKeysWithValues: zip(self.nodeKinds.poolResources.sorted(), 0...))
        self.replacedResources = hasClaimableDevices ? Self.replacedResources(snapshot) : []
        self.riskTiers = RiskTiers(nodes)
        self.nodeEnds = NodeEnds(nodes)
        self.nodesWithAbandonedClaims = Set(nodes.indices.filter { nodes[$0].hasAbandonedClaims })
        self.nodesInNVLinkDomains = NodeBitset(capacity: nodes.count) { nodes[$0].nvlinkDomain != nil }
        for node in nodes.indices { self.writeAllocatable(of: node, in: nodes) }
        self.orderNodes(of: snapshot)
    }

    /// Inserts or removes one node. Call `orderNodes` after the last one.
    mutating func apply(_ shift: IndexShift, _ nodes: [NodeState]) {
        shift.apply(to: &self.allocatable, width: self.rowCount, inserting: 0)
        self.nodeKinds.apply(shift, nodes)
        self.riskTiers.apply(shift)
        self.nodeEnds.apply(shift)
        self.note(.shifted(shift))
        self.nodesWithAbandonedClaims = Set(self.nodesWithAbandonedClaims.compactMap(shift.moved))
        for axis in Array(self.axes.keys) { self.axes[axis]?.apply(shift, nodes) }
        self.nodesInNVLinkDomains.apply(shift)
        guard shift.isInsertion else { return }
        if nodes[shift.index].nvlinkDomain != nil { self.nodesInNVLinkDomains.insert(shift.index) }
        self.refresh(shift.index, in: nodes)
    }

    private mutating func note(_ change: NodeChange) {
        self.nodeSets.note(change)
        self.allowedNodes.note(change)
    }

    mutating func allowedNodes(for demand: PodDemand, in snapshot: ClusterSnapshot) -> AllowedNodes {
        let (nodes, kinds): ([NodeState], NodeKinds) = (snapshot.nodes, self.nodeKinds)
        // Only a state with fixed slots is asked twice.
        guard snapshot.hasFixedSlots else { return AllowedNodes(demand, nodes, kinds, &self.nodeSets) }
        var sets: NodeSets = exchange(&self.nodeSets, with: NodeSets())
        defer { self.nodeSets = sets }
        return self.allowedNodes.answer(to: demand) {
            AllowedNodes(demand, nodes, kinds, &sets)
        } askAgain: {
            $0.update($1, to: nodes[$1], for: demand)
        }
    }

    // MARK: Amounts

    /// The resource's row in the matrix of free amounts. For few names, comparing is faster than hashing.
    @inline(__always)
    func row(of resource: ResourceName) -> Int? {
        self.resources.count <= 8 ? self.resources.firstIndex(of: resource) : self.rowByResource[resource]
    }

    /// Whether a pod requests the row's resource.
    func isRequested(row: Int) -> Bool { row == 0 || self.requestCounts?[row] != 0 }

    /// Compiles a changed node again.
    mutating func refresh(_ node: Int, in nodes: [NodeState]) {
        for place in node * self.rowCount..<(node + 1) * self.rowCount { self.allocatable[place] = 0 }
        self.writeAllocatable(of: node, in: nodes)
        self.nodeKinds.update(node, to: nodes[node])
        self.riskTiers.update(node, to: nodes[node].faultRisk)
        self.nodeEnds.update(node, to: nodes[node])
        self.note(.changed(node))
        for case .label(let key) in Array(self.axes.keys) { self.axes[.label(key)]?.update(node, to: nodes[node]) }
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
    ///   - added: The requests of pods that are not in the snapshot.
    ///   - removed: Positions in the snapshot.
    /// - Returns: Whether the rows still suit the pods.
    mutating func keepsResources(
        adding added: [ResourceAmounts], removing removed: [Int], in snapshot: ClusterSnapshot
    ) -> Bool {
        let pods = snapshot.pods
        for requests in added {
            for entry in requests.entries where self.row(of: entry.name) == nil { return false }
        }
        var counts = self.requestCounts ?? [Int](repeating: 0, count: self.rowCount)
        if self.requestCounts == nil { for pod in pods.indices { self.count(pods[pod].requests, 1, in: &counts) } }
        for requests in added { self.count(requests, 1, in: &counts) }
        for pod in removed { self.count(pods[pod].requests, -1, in: &counts) }
        self.requestCounts = counts
        guard snapshot.hasFixedSlots else { return counts.indices.allSatisfy(self.isRequested) }
        // These rows change the order of the nodes, or their amounts.
        for resource in self.replacedResources {
            if let row = self.row(of: resource), !self.isRequested(row: row) { return false }
        }
        return self.isRequested(row: self.levelRow)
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

    /// Sorts the nodes by their paths, from the widest level, and keeps each NVLink domain together.
    mutating func orderNodes(of snapshot: ClusterSnapshot) {
        let (nodes, narrowest) = (snapshot.nodes, snapshot.topology.levels.indices.last)
        let byPath = narrowest.map { self.domains(on: .level($0), nodes).groupedNodes.nodes } ?? Array(nodes.indices)
        self.nodesAlongTree =
            self.hasNVLinkDomains ? self.domains(on: .nvlink, nodes).keepingDomainsTogether(byPath) : byPath
        self.treePosition.resize(to: nodes.count, with: 0)
        for (position, node) in self.nodesAlongTree.enumerated() { self.treePosition[node] = Int32(position) }
    }
}
