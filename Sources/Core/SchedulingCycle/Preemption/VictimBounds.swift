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

    /// A victim that may be the cheapest on its node at some time.
    private struct Candidate: Equatable, Sendable {
        /// Without the price of the stop itself.
        let rank: Rank
        /// Of the member that loses most.
        let cause: StopCost.Cause
        let sinceSeconds: Int64
    }

    /// Victims with the same likeness differ only in their age, so the youngest is always the cheapest.
    private struct Likeness: Hashable {
        var cost: DisruptionCost
        let cause: StopCost.Cause
        let hasStart: Bool
        let group: Int
    }

    /// Costs are kept as of this time, when no pod is protected for its age or for earlier evictions.
    private static let distantSeconds: Int64 = 1 << 36

    /// Nil until the first search.
    private var bounds: [NodeName: [Candidate]]?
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
    mutating func ranks(in state: SolverState, _ rules: QueueRules, withNotice: Bool) -> [Rank] {
        let (now, prices): (Int64, StopPrices) = (rules.now, rules.stopPrices)
        let secondsAhead: Int64 = max(0, Self.distantSeconds.subtractingSaturated(now))
        func present(_ candidate: Candidate) -> Rank {
            var rank: Rank = candidate.rank
            let ahead: Int64 = secondsAhead.multipliedSaturated(by: Int64(rank.cost.accelerators))
            rank.cost.lostDeviceSeconds = max(0, rank.cost.lostDeviceSeconds - ahead)
            guard rank.cost.evictedPods > 0 else { return rank }
            let run: Int64? = candidate.sinceSeconds > 0 && now > 0 ? max(0, now - candidate.sinceSeconds) : nil
            let lost: Int64 = prices.lostSeconds(by: candidate.cause, secondsRun: run, withNotice: withNotice)
            rank.cost.price = rank.cost.price.addingSaturated(
                prices.price(losing: lost, onDevices: rank.cost.accelerators))
            return rank
        }
        return self.update(in: state).compactMap { name, candidates in
            var rank: Rank? = candidates.lazy.map(present).min()
            // Nodes that join or leave renumber the others.
            rank?.node = state.snapshot.nodeIndex(of: name) ?? 0
            return rank
        }.sorted()
    }

    private mutating func update(in state: SolverState) -> [NodeName: [Candidate]] {
        let (snapshot, changed) = (state.snapshot, exchange(&self.changedNodes, with: []))
        let nodes = self.bounds == nil ? Array(snapshot.nodes.indices) : changed.compactMap(snapshot.nodeIndex)
        var bounds = exchange(&self.bounds, with: nil) ?? [:]
        for name in changed { bounds[name] = nil }
        bounds.merge(Self.bounds(of: nodes, in: state)) { $1 }
        assert(bounds == Self.bounds(of: Array(snapshot.nodes.indices), in: state))
        self.bounds = bounds
        return bounds
    }

    private static func bounds(of nodes: [Int], in state: SolverState) -> [NodeName: [Candidate]] {
        let rules = QueueRules(PlannerConfiguration(), atSeconds: self.distantSeconds)
        let victims = VictimUnits(in: state.snapshot, leaving: [], rules)
        victims.isLowerBound = true
        var bounds: [NodeName: [Candidate]] = [:]
        for node in nodes {
            let units = victims.sorted(state.pods(on: node).compactMap { victims.cheapestPossibleUnit(of: $0, state) })
            var seen: Set<Likeness> = []
            for unit in units.prefix(while: { $0.cost.highestPriority == units[0].cost.highestPriority }) {
                let pod: PodState = Self.dearestMember(of: unit, in: state.snapshot)
                var likeness: Likeness = Likeness(
                    cost: unit.cost, cause: pod.stopCost.ownCause, hasStart: pod.runningSinceSeconds > 0,
                    group: unit.group)
                (likeness.cost.lostDeviceSeconds, likeness.cost.age) = (0, 0)
                guard seen.insert(likeness).inserted else { continue }
                bounds[state.snapshot.nodes[node].name, default: []].append(
                    Candidate(
                        rank: Rank(unit, on: 0, in: state.snapshot), cause: likeness.cause,
                        sinceSeconds: pod.runningSinceSeconds))
            }
        }
        return bounds
    }

    /// Any member gives a lower bound. This one gives the exact price for a gang of equal members.
    private static func dearestMember(of unit: VictimUnit, in snapshot: ClusterSnapshot) -> PodState {
        let members: [PodState] = unit.pods.map { snapshot.pods[$0] }
        return members.min {
            ($1.stopCost.ownCause.kind, $0.runningSinceSeconds, $0.key) < (
                $0.stopCost.ownCause.kind, $1.runningSinceSeconds, $1.key
            )
        } ?? members[0]
    }
}
