import SchedulingModel

/// The nodes with a known end, earliest first.
struct NodeEnds: Sendable {
    private var ends: [(seconds: Int64, node: Int)]
    private var secondsByNode: [Int: Int64]

    /// - Parameter candidates: The nodes that may have an end.
    init(_ nodes: [NodeState], among candidates: some Sequence<Int>) {
        self.ends = candidates.compactMap { node in nodes[node].endSeconds.map { ($0, node) } }.sorted(by: <)
        self.secondsByNode = Dictionary(uniqueKeysWithValues: self.ends.map { ($0.node, $0.seconds) })
    }

    var isEmpty: Bool { self.ends.isEmpty }

    var nodes: [Int] { self.ends.map(\.node) }

    func nodes(endingBefore seconds: Int64) -> [Int] { self.ends.prefix { $0.seconds < seconds }.map(\.node) }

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
