import SchedulingModel

/// The nodes with a known end, earliest first.
struct NodeEnds: Sendable {
    private var ends: [(seconds: Int64, node: Int)]
    private var secondsByNode = NodeTable<Int64?>(empty: nil)

    init(_ nodes: [NodeState]) {
        self.ends = nodes.indices.compactMap { node in nodes[node].endSeconds.map { ($0, node) } }.sorted(by: <)
        for (seconds, node) in self.ends { self.secondsByNode[node] = seconds }
    }

    var isEmpty: Bool { self.ends.isEmpty }

    func nodes(endingBefore seconds: Int64) -> [Int] { self.ends.prefix { $0.seconds < seconds }.map(\.node) }

    /// An inserted node has no end.
    mutating func apply(_ shift: IndexShift) {
        self.secondsByNode.apply(shift)
        self.ends = self.ends.compactMap { seconds, node in shift.moved(node).map { (seconds, $0) } }
    }

    /// - Complexity: O(1) if the node's end is unchanged, otherwise O(*n*).
    mutating func update(_ node: Int, to seconds: Int64?) {
        guard self.secondsByNode[node] != seconds else { return }
        self.secondsByNode[node] = seconds
        self.ends.removeAll { $0.node == node }
        guard let seconds else { return }
        self.ends.insert((seconds, node), at: self.ends.firstIndex { $0 > (seconds, node) } ?? self.ends.count)
    }
}

extension SolverState {
    /// The nodes that these pods try first: the healthy ones that last until the pods are expected to end.
    ///
    /// - Returns: Nil if no node ends earlier, if no pod states its run time, or if the time is unknown.
    func lastingNodes(for pods: some Sequence<Int>) -> NodeBitset? {
        guard !self.cluster.nodeEnds.isEmpty, self.nowSeconds > 0,
            let end = pods.compactMap({ self.snapshot.pods[$0].runTime.expectedEnd(atSeconds: self.nowSeconds) }).max()
        else { return nil }
        let ending = self.cluster.nodeEnds.nodes(endingBefore: end)
        guard !ending.isEmpty else { return nil }
        var nodes = self.cluster.riskTiers.healthy ?? self.everyNode
        for node in ending { nodes.remove(node) }
        return nodes
    }
}
