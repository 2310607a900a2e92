import PlacementSolver
import SchedulingModel

/// Searches for the cheapest victims (`DisruptionCost`) whose eviction lets one pod or gang fit.
///
/// The search examines one region at a time. For a pod, each node is a region. For a gang, each topology domain is a
/// region, and so is the whole cluster.
///
/// The result is optimal among sets within one region, unless it has `limitReached`. Nodes are searched in the
/// order of their cheapest victim. The search stops when that victim alone costs as much as the best set so far.
struct PreemptionSearch {
    struct Result {
        /// Nil if no allowed evictions are enough.
        var victims: [VictimUnit]?
        var stepCount = 0
        var limitReached = false
        /// Whether a disruption budget covers a possible victim. If not, the search would end the same without budgets.
        var metBudget: Bool = false
    }

    var subject: DemandUnit.Subject
    /// The nodes that the subject may use; nil for all.
    var nodes: NodeBitset?
    let victims: VictimUnits
    /// Only for a single pod, and for a gang whose members have wishes of their own.
    let bounds: [VictimBounds.Rank]
    let rule: EvictionRule
    var ledger: EvictionLedger
    var stepLimit: Int
    /// Victims that cost more are of no use. Nil if any are.
    var ceiling: DisruptionCost?

    /// The query for each trial placement of a gang.
    static var query: GangQuery {
        var query = GangQuery()
        query.stepLimit = FixSearch.gangStepLimit
        return query
    }

    /// - Parameter nodes: Nil for all.
    static func query(on nodes: NodeBitset?) -> GangQuery {
        var query: GangQuery = Self.query
        query.nodes = nodes
        return query
    }

    /// The query that only asks whether a gang fits.
    static func question(on nodes: NodeBitset?) -> GangQuery {
        var query: GangQuery = Self.query(on: nodes)
        query.followsWishes = false
        return query
    }

    /// The maximum number of regions that are searched for a gang, besides the whole cluster.
    private static let regionLimit = 64

    /// - Parameter state: The cluster without the pods that are already terminating. Unchanged on return.
    /// - Precondition: The subject does not fit without evictions.
    func run(on state: inout SolverState) -> Result {
        var run = RegionSearch(self)
        switch self.subject {
        case .pod(let pod): self.lookOnNodes(for: pod, &run, &state)
        case .group(let top): self.lookInDomains(for: top, &run, &state)
        }
        return Result(
            victims: run.best?.set, stepCount: run.stepCount, limitReached: run.limitReached, metBudget: run.metBudget)
    }

    /// - Parameters:
    ///   - node: The node on which a single pod must fit; nil for any of `nodes`.
    ///   - nodes: Nil for all.
    static func fits(
        _ subject: DemandUnit.Subject, on state: inout SolverState, node: Int? = nil, among nodes: NodeBitset? = nil
    ) -> Bool {
        switch subject {
        case .pod(let pod):
            if let node { return state.fit(pod, on: node) != nil }
            return state.bestNode(for: pod, in: nodes) != nil
        case .group(let top):
            if let fits = GangCounter.fits(top, Self.query(on: nodes), &state) { return fits }
            let start = state.checkpoint
            defer { state.rollback(to: start) }
            if case .satisfied(let placed) = state.placeGroup(top, Self.question(on: nodes)) { return !placed.isEmpty }
            return false
        }
    }

    // MARK: Regions

    /// Searches each suitable node as a region, in the order of the nodes' cheapest victims. Evicting a gang also evicts
    /// its members on other nodes.
    private func lookOnNodes(for pod: Int, _ run: inout RegionSearch, _ state: inout SolverState) {
        let suitable = state.suitableNodes(of: pod)
        var bounds = self.bounds[...]
        // The nodes whose victims have been read. The next one is last.
        var known: [VictimBounds.Rank] = []
        while true {
            while let bound = bounds.first, known.last.map({ bound < $0 }) ?? true, run.mayImprove(bound.cost) {
                bounds.removeFirst()
                guard suitable.contains(bound.node), let unit = self.units(on: bound.node, state).first else {
                    continue
                }
                let rank = VictimBounds.Rank(unit, on: bound.node, in: state.snapshot)
                assert(bound.cost <= rank.cost)
                known.insert(rank, at: ClusterSnapshot.position(in: known.count) { rank < known[$0] } ?? known.count)
            }
            guard let next = known.popLast(), run.mayImprove(next.cost), run.requestTrial() else { return }
            run.look(in: RegionSearch.Region(node: next.node, units: self.units(on: next.node, state)), &state)
        }
    }

    /// The nodes whose pods can be in the gang's way. Those are the ones that suit a member, unless a rule reaches further.
    private static func contestedNodes(of top: Int, _ state: inout SolverState) -> NodeBitset {
        let members: [Int] = state.groups.pods(below: top).filter { state.node(of: $0) == nil }
        guard state.areLocal(members) else { return state.everyNode }
        var (nodes, shapes): (NodeBitset, Set<Int>) = (NodeBitset(capacity: state.nodeCount), [])
        for pod in members where shapes.insert(state.shapeIdentity(of: pod)).inserted {
            nodes.formUnion(state.suitableNodes(of: pod))
        }
        return nodes
    }

    private func lookInDomains(for top: Int, _ run: inout RegionSearch, _ state: inout SolverState) {
        let contested: NodeBitset = Self.contestedNodes(of: top, &state)
        let unitsByNode = (0..<state.nodeCount).map { contested.contains($0) ? self.units(on: $0, state) : [] }
        let all = Array(unitsByNode.joined()).distinct
        guard !all.isEmpty, run.requestTrial() else { return }
        var regionsLeft = Self.regionLimit
        let levels = state.snapshot.topology.levels.indices.reversed().map(TopologyAxis.level)
        // A large cluster comes first, because its first domains could use all steps on victims of a higher priority.
        let hasManyVictims = all.count > RegionSearch.exhaustiveUnitLimit
        if hasManyVictims { run.look(in: RegionSearch.Region(units: all), &state) }
        // Single nodes must not crowd out the racks.
        let hosts: [TopologyAxis] = unitsByNode.count { !$0.isEmpty } <= Self.regionLimit / 2 ? [.host] : []
        // An owner's excess may be too small for victims in several cliques.
        let cliques: [TopologyAxis] =
            self.rule.excess != nil && state.snapshot.nodes.contains { $0.nvlinkDomain != nil } ? [.nvlink] : []
        for axis in hosts + cliques + levels where regionsLeft > 0 {
            let domains = state.domainNumbers(axis)
            var unitsByDomain = [[VictimUnit]](repeating: [], count: domains.count)
            for (node, units) in unitsByNode.enumerated() { unitsByDomain[Int(domains[node])] += units }
            for units in unitsByDomain where regionsLeft > 0 && !units.isEmpty && run.requestTrial() {
                regionsLeft -= 1
                run.look(in: RegionSearch.Region(units: units.distinct), &state)
            }
        }
        if !hasManyVictims { run.look(in: RegionSearch.Region(units: all), &state) }
    }

    private func units(on node: Int, _ state: SolverState) -> [VictimUnit] {
        self.nodes?.contains(node) == false ? [] : self.victims.units(on: node, under: self.rule, state)
    }
}
