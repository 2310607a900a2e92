import SchedulingModel

/// The nodes that leave the cluster, earliest first.
struct NodeEnds: Sendable {
    private var ends: [(seconds: Int64, node: Int)] = []
    /// The drained and drifted ones, in ascending order.
    private var planned: [Int] = []
    private var departures = NodeTable<NodeDeparture?>(empty: nil)

    init(_ nodes: [NodeState]) {
        for node in nodes.indices {
            guard case let departure = nodes[node].departure, let seconds = departure.seconds else { continue }
            self.departures[node] = departure
            self.ends.append((seconds, node))
            if departure.plannedSeconds != nil { self.planned.append(node) }
        }
        self.ends.sort(by: <)
    }

    var isEmpty: Bool { self.ends.isEmpty }

    /// - Parameter seconds: Nil for work of unknown length. It is not kept off a machine that is paid for until its end.
    func nodes(endingBefore seconds: Int64?) -> [Int] {
        seconds.map { seconds in self.ends.prefix { $0.seconds < seconds }.map(\.node) } ?? self.planned
    }

    /// An inserted node has no end.
    mutating func apply(_ shift: IndexShift) {
        self.departures.apply(shift)
        self.ends = self.ends.compactMap { seconds, node in shift.moved(node).map { (seconds, $0) } }
        self.planned = self.planned.compactMap { shift.moved($0) }
    }

    /// - Complexity: O(1) if the node's departure is unchanged, otherwise O(*n*).
    mutating func update(_ node: Int, to departure: NodeDeparture) {
        guard case let new = departure.seconds == nil ? nil : departure, self.departures[node] != new else { return }
        self.departures[node] = new
        self.ends.removeAll { $0.node == node }
        self.planned.removeAll { $0 == node }
        guard let seconds = departure.seconds else { return }
        self.ends.insert((seconds, node), at: self.ends.firstIndex { $0 > (seconds, node) } ?? self.ends.count)
        guard departure.plannedSeconds != nil else { return }
        self.planned.insert(node, at: self.planned.firstIndex { $0 > node } ?? self.planned.count)
    }
}

extension SolverState {
    /// The nodes that these pods try first: the healthy ones that last until the pods are expected to end.
    ///
    /// - Returns: Nil if no node leaves earlier, or if the time is unknown.
    func lastingNodes(for pods: some Sequence<Int>) -> NodeBitset? {
        guard !self.cluster.nodeEnds.isEmpty, self.nowSeconds > 0 else { return nil }
        let end = pods.compactMap { self.snapshot.pods[$0].runTime.expectedEnd(atSeconds: self.nowSeconds) }.max()
        let ending = self.cluster.nodeEnds.nodes(endingBefore: end)
        guard !ending.isEmpty else { return nil }
        var nodes = self.cluster.riskTiers.healthy ?? self.everyNode
        for node in ending { nodes.remove(node) }
        return nodes
    }
}
