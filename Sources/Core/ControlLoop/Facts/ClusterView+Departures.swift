import SchedulingModel

/// The nodes with a planned `NodeDeparture`.
extension ClusterView {
    /// How often a survey is needed while work is to leave. The end of an obstacle may start no cycle.
    private static let lookMillis: Int64 = 60_000

    func isDraining(_ node: NodeState) -> Bool { node.departure.isDraining(atSeconds: self.wallSeconds) }

    /// Whether `LeavingWork` takes the work off the node now. `Replacements` does that for a bought node that has drifted.
    /// A pool's node whose claim is unknown keeps its work, because the pool's budgets may forbid the move.
    func isVacated(_ node: NodeState) -> Bool {
        if self.isDraining(node) { return true }
        return node.isDrifted && node.labels[NodePool.label] == nil && self.claim(of: node) == nil
    }

    func isOnLeavingNode(_ pod: PodState) -> Bool {
        pod.node.flatMap { self.nodes[$0] }?.departure.plannedSeconds != nil
    }

    /// Sorted.
    var vacatedNodes: [NodeState] {
        self.cluster.leavingNodes.sorted().compactMap { self.nodes[$0] }.filter(self.isVacated)
    }

    /// The nodes to which no work is moved off a vacated node, because it would soon move again. Sorted.
    var passingNodes: [NodeName] {
        self.nodes.values.filter { node in
            let bought: Int64? = node.machine.flatMap { self.launches.table.endSecondsByMachine[$0] }
            let endsSoon: Bool = node.endSeconds ?? bought ?? .max < self.wallSeconds + NodeDeparture.leadSeconds
            return node.departure.plannedSeconds != nil || endsSoon
        }.map(\.name).sorted()
    }

    /// When a drain next needs a cycle. Only the times after `time` count.
    func departureDeadlines(after time: Instant) -> [Instant] {
        self.cluster.leavingNodes.compactMap { self.nodes[$0] }.flatMap { node -> [Instant] in
            let times: [Int64] = node.drainSeconds.map { [$0 - NodeDeparture.leadSeconds, $0] } ?? []
            let isWatched: Bool = self.isVacated(node) && self.isInUse(node.name)
            return times.map { self.configuration.instant(at: WallTime(seconds: $0)) }
                + (isWatched ? [Instant(millis: (time.millis / Self.lookMillis + 1) * Self.lookMillis)] : [])
        }
    }
}
