import SchedulingModel

/// How the nodes' indexes change when nodes join or leave.
struct NodeMoves {
    /// For each node its earlier index; nil for one that has joined.
    private(set) var sources: [Int?] = []
    /// For each earlier index the new one; nil for a node that has left.
    private(set) var targets: [Int?]
    /// The new indexes of the nodes that have joined.
    let joined: [Int]

    /// - Parameters:
    ///   - left: Earlier indexes.
    ///   - joined: New indexes.
    init(earlierCount: Int, left: [Int], joined: [Int]) {
        self.targets = Array(repeating: nil, count: earlierCount)
        self.joined = joined.sorted()
        var (left, joined) = (left.sorted()[...], self.joined[...])
        for source in 0...earlierCount {
            while joined.first == self.sources.count {
                joined.removeFirst()
                self.sources.append(nil)
            }
            if left.first == source {
                left.removeFirst()
            } else if source < earlierCount {
                self.targets[source] = self.sources.count
                self.sources.append(source)
            }
        }
    }

    /// - Parameter new: The value of a node that has joined.
    func renumbering<Value>(_ byNode: [Value], new: (Int) -> Value) -> [Value] {
        self.sources.indices.map { node in self.sources[node].map { byNode[$0] } ?? new(node) }
    }

    /// Copies the amounts of the nodes that stay, in tables with `rowCount` amounts for each node.
    func copyRows(of earlier: [Int64], to amounts: inout [Int64], rowCount: Int) {
        for case (let node, let source?) in self.sources.enumerated() {
            for row in 0..<rowCount { amounts[node * rowCount + row] = earlier[source * rowCount + row] }
        }
    }

    func renumbering<Value>(_ byNode: [Int: Value]) -> [Int: Value] {
        Dictionary(uniqueKeysWithValues: byNode.compactMap { node, value in self.targets[node].map { ($0, value) } })
    }
}

/// Nodes stay sorted by name, because the searches break ties by index, and a dry run must choose as the controller
/// does. So a node that joins or leaves renumbers the others. Their pods are not booked again.
extension SolverState {
    /// Carries out the changes that add or remove nodes. A node with other devices or domains leaves and joins.
    ///
    /// - Returns: False if the state must be compiled again. Only its snapshot is valid then.
    /// - Complexity: O(nodes), and two numbers for each pod.
    mutating func renumberNodes(for changes: SnapshotChanges) -> Bool {
        var turnover = SnapshotChanges()
        turnover.nodes = changes.nodes.filter { !self.hasNode(shapedLike: $0) }
        turnover.removedNodes = changes.removedNodes
        if turnover.isEmpty { return true }
        guard self.snapshot.hasFixedSlots, self.claims.isEmpty, turnover.nodes.count < self.nodeCount / 2,
            turnover.nodes.allSatisfy({ $0.claimableDevices == nil })
        else { return false }
        let names = turnover.nodes.map(\.name)
        let left = (names + turnover.removedNodes).compactMap(self.snapshot.nodeIndex)
        for resident in self.occupancy.clear(left, self.cluster) { self.occupancy.forgetKind(of: resident.pod) }
        self.snapshot.apply(turnover)
        let moves = NodeMoves(
            earlierCount: self.nodeCount, left: left, joined: names.compactMap(self.snapshot.nodeIndex))
        let cluster = ClusterTables(self.snapshot, after: moves, from: self.cluster)
        guard cluster.poolRowByResource == self.cluster.poolRowByResource else { return false }
        (self.cluster, self.nodeCount) = (cluster, self.snapshot.nodes.count)
        self.everyNode = NodeBitset(capacity: self.nodeCount) { _ in true }
        self.occupancy.renumber(moves, self.snapshot, cluster)
        self.racks = RackIndex(self.domainDivisions())
        self.settle(
            self.podsWithoutNode().compactMap { pod in
                self.snapshot.pods[pod].node.flatMap(self.snapshot.nodeIndex).map { Resident(pod: pod, node: $0) }
            })
        for node in 0..<self.nodeCount { self.reindex(node) }
        self.counters.recount(self.occupancy.places.nodeByPod, in: self.snapshot)
        return true
    }

    private func hasNode(shapedLike node: NodeState) -> Bool {
        guard let known = self.snapshot.nodeIndex(of: node.name).map({ self.snapshot.nodes[$0] }) else { return false }
        return known.devicePools == node.devicePools && known.topologyPath == node.topologyPath
            && known.nvlinkDomain == node.nvlinkDomain && known.claimableDevices == node.claimableDevices
    }
}
