import PlacementSolver
import SchedulingModel

/// The part of a move that each cycle does. `MoveSearch` finds the moves.
extension PlanningCycle {
    /// See `Plan.spreadGangs`.
    mutating func spreadGangs() -> [PodGroupKey] {
        guard self.rules.policy.moves != .never, self.placedPods.count > 1 else { return [] }
        let members = Dictionary(grouping: self.placedPods) { self.state.groups.topGroupByPod[$0] }
        return members.keys.filter { top in
            top >= 0 && !self.state.groups.groups[top].hasIndependentMembers
                && self.state.groups.pods(below: top).allSatisfy { self.snapshot.pods[$0].node == nil }
                && self.state.isSpread(members[top] ?? [])
        }.map { self.state.groups.groups[$0].key }.sorted()
    }

    /// Gives the gangs for which pods are moved their nodes, before the successors of these pods can take them.
    ///
    /// - Returns: The other units, and the gangs whose nodes are lost.
    mutating func followingMoves(_ units: ArraySlice<DemandUnit>) -> ArraySlice<DemandUnit> {
        guard units.contains(where: { $0.ticket.standing == .awaitsMoves }) else { return units }
        return units.filter { self.rules.cause(for: $0.ticket) != .moves || !self.followMoves(for: $0) }[...]
    }

    /// The nodes with the GPU models of these, and those without GPUs. Nil if all models count alike.
    private mutating func nodesWithModels(of nodes: [Int]) -> NodeBitset? {
        guard !self.rules.policy.guaranteesByModel.isEmpty, self.scopes().count > 1 else { return nil }
        let byNode: [String?] = self.guarantees.modelByNode
        let models: Set<String?> = Set(nodes.map { byNode[$0] })
        return NodeBitset(capacity: self.state.nodeCount) { byNode[$0] == nil || models.contains(byNode[$0]) }
    }

    /// Whether each group is in one domain where it must be. A node's labels may have changed since the move began.
    private func keepsRequiredDomains(_ places: [(pod: Int, node: Int)], of unit: DemandUnit) -> Bool {
        guard case .group(let top) = unit.subject else { return true }
        let (tree, nodeByPod) = (self.state.groups, Dictionary(places.map { ($0.pod, $0.node) }) { $1 })
        return tree.subtree(of: top).allSatisfy { group in
            tree.groups[group].requiredAxes.allSatisfy { axis in
                let (members, nodes) = (tree.pods(below: group), self.snapshot.nodes)
                let new: [Int] = members.compactMap { nodeByPod[$0] }
                let used: [Int] = members.compactMap(self.state.node(of:))
                let domains: Set<TopologyDomain> = Set(
                    (used.isEmpty ? new.prefix(1) : used[...]).map { nodes[$0].domain(on: axis) })
                return new.allSatisfy { nodes[$0].isLabeled(for: axis) && domains.contains(nodes[$0].domain(on: axis)) }
            }
        }
    }

    /// Starts the gang if it gains nothing by waiting. Otherwise reserves the nodes to which it is nominated.
    private mutating func followMoves(for unit: DemandUnit) -> Bool {
        let pods = self.snapshot.pods
        let places = self.nominatedPlaces(of: unit)
        let leaving = Set(places.map(\.node)).sorted().flatMap { self.state.pods(on: $0) }.filter { pods[$0].isLeaving }
        let open: NodeBitset? = self.nodesWithModels(of: places.map(\.node))
        var query: GangQuery = self.gangQuery
        if let open { query.nodes = open }
        let start = self.state.checkpoint
        // A gang that has lost a pod could not use the nodes.
        if case .group(let top) = unit.subject, case .tooFewMembers = self.state.placeGroup(top, query) { return false }
        self.state.rollback(to: start)
        let fitting = unit.subject.place(on: &self.state, query)
        let gainsByWaiting = !leaving.isEmpty && (fitting.count < places.count || self.state.isSpread(fitting))
        self.state.rollback(to: start)
        guard gainsByWaiting else {
            _ = self.start(unit, on: open)
            return unit.pods.contains { self.state.node(of: $0) != nil }
        }
        // A node may have left since the move began.
        guard places.count == unit.pods.count(where: { pods[$0].nominatedNode != nil }),
            self.keepsRequiredDomains(places, of: unit),
            self.hold(ReservationSearch.Result(places: places, awaited: leaving), for: unit, becauseOf: .moves)
        else { return false }
        let detail =
            "Berth is moving other pods off the nodes that it has reserved for the \(unit.singlePod == nil ? "gang" : "pod")"
        self.explainer.note(
            unit.pods, Diagnosis.Explanation(reason: .nodesReserved, evidence: Evidence(detail: detail)))
        self.explainer.setFix(
            .waitForTermination(
                pods: leaving.map { pods[$0].key }.sorted(), nodes: Set(leaving.compactMap { pods[$0].node }).sorted()),
            of: unit.pods)
        return true
    }
}
