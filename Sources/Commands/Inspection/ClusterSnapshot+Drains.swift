import SchedulingModel

extension ClusterSnapshot {
    /// Changes the nodes as `berth drain` does.
    mutating func drain(_ names: [NodeName], by seconds: Int64, atSeconds now: Int64) {
        var changes: SnapshotChanges = SnapshotChanges()
        changes.nodes = names.compactMap(self.nodeIndex).map { index in
            var node: NodeState = self.nodes[index]
            node.drainSeconds = seconds
            node.taints =
                node.taints.filter { $0.key != Taint.drainedKey } + [.drained(bySeconds: seconds, atSeconds: now)]
            return node
        }
        self.apply(changes)
    }
}
