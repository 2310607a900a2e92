import PlacementSolver
import SchedulingModel

/// For each node, a lower bound of the cost of its cheapest victim. A search for one pod's victims then reads only the
/// nodes that can win.
///
/// A bound holds at any time, until a pod on its node or a gang with such a pod changes. So it is kept between cycles.
struct VictimBounds: Sendable {
    /// The place of a node in a search.
    struct Rank: Comparable, Sendable {
        var cost: DisruptionCost
        /// The victim's first pod.
        let pod: PodKey
        var node: Int

        init(_ unit: VictimUnit, on node: Int, in snapshot: ClusterSnapshot) {
            (self.cost, self.pod, self.node) = (unit.cost, snapshot.pods[unit.pods[0]].key, node)
        }

        static func < (lhs: Rank, rhs: Rank) -> Bool {
            lhs.cost != rhs.cost ? lhs.cost < rhs.cost : (lhs.pod, lhs.node) < (rhs.pod, rhs.node)
        }
    }

    private struct Bound: Comparable, Sendable {
        var rank: Rank
        let name: NodeName
        /// The lowest `DisruptionCost.age` on the node. It decides among victims that lose no work.
        let leastAge: Int64

        static func < (lhs: Bound, rhs: Bound) -> Bool { lhs.rank < rhs.rank }
    }

    /// Costs are kept as of this time, when no pod is protected for its age or for earlier evictions.
    private static let distantSeconds: Int64 = 1 << 36

    /// Sorted. Nil until the first search.
    private var bounds: [Bound]?
    private var changedNodes: Set<NodeName> = []

    /// Call it before and after the state takes the changes.
    mutating func note(_ changes: SnapshotChanges, in state: SolverState) {
        guard self.bounds != nil else { return }
        let (snapshot, tree) = (state.snapshot, state.groups)
        let pods = (changes.pods.map(\.key) + changes.removedPods).compactMap(snapshot.podIndex)
        let groups = (changes.changedGroups.map(\.key) + changes.removedGroups).compactMap(snapshot.groupIndex)
        let gangs = Set(pods.map { tree.topGroupByPod[$0] } + groups.map(tree.top)).filter { $0 >= 0 }
        self.changedNodes.formUnion((pods + gangs.flatMap(tree.pods)).compactMap { snapshot.pods[$0].node })
        self.changedNodes.formUnion(changes.nodes.map(\.name) + changes.removedNodes)
        if self.changedNodes.count >= state.nodeCount { self = VictimBounds() }
    }

    /// The bounds of all nodes with possible victims, lowest first.
    ///
    /// - Complexity: O(nodes), and the pods of those that have changed since the last call.
    mutating func ranks(in state: SolverState, atSeconds now: Int64) -> [Rank] {
        let secondsAhead = max(0, Self.distantSeconds.subtractingSaturated(now))
        return self.update(in: state).map { bound in
            var rank = bound.rank
            let (ahead, isOver) = secondsAhead.multipliedReportingOverflow(by: Int64(rank.cost.accelerators))
            rank.cost.lostDeviceSeconds = isOver ? 0 : max(0, rank.cost.lostDeviceSeconds - ahead)
            if ahead != 0, rank.cost.lostDeviceSeconds == 0 { rank.cost.age = bound.leastAge }
            if rank.cost.repeatedDeviceSeconds > 0 {
                // This victim has the fewest devices, but another one may be younger.
                rank.cost.repeatWork(ofSeconds: max(0, now.addingSaturated(bound.leastAge).addingSaturated(1)))
            }
            return rank
        }.sorted()
    }

    private mutating func update(in state: SolverState) -> [Bound] {
        let (snapshot, changed) = (state.snapshot, exchange(&self.changedNodes, with: []))
        let nodes = self.bounds == nil ? Array(snapshot.nodes.indices) : changed.compactMap(snapshot.nodeIndex)
        var bounds = exchange(&self.bounds, with: nil) ?? []
        bounds.removeAll { changed.contains($0.name) }
        for index in bounds.indices {
            // Nodes that join or leave renumber the others.
            let (node, name) = (bounds[index].rank.node, bounds[index].name)
            if node >= state.nodeCount || snapshot.nodes[node].name != name {
                bounds[index].rank.node = snapshot.nodeIndex(of: name) ?? 0
            }
        }
        bounds += Self.bounds(of: nodes, in: state)
        bounds.sort()
        assert(bounds == Self.bounds(of: Array(snapshot.nodes.indices), in: state).sorted())
        self.bounds = bounds
        return bounds
    }

    private static func bounds(of nodes: [Int], in state: SolverState) -> [Bound] {
        let rules = QueueRules(PlannerConfiguration(), atSeconds: self.distantSeconds)
        let victims = VictimUnits(in: state.snapshot, leaving: [], rules)
        victims.isLowerBound = true
        return nodes.compactMap { node in
            let units = state.pods(on: node).compactMap { victims.cheapestPossibleUnit(of: $0, state) }
            return units.min(by: victims.precedes).map { unit in
                Bound(
                    rank: Rank(unit, on: node, in: state.snapshot), name: state.snapshot.nodes[node].name,
                    leastAge: units.reduce(unit.cost.age) { min($0, $1.cost.age) })
            }
        }
    }
}
