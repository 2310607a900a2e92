import PlacementSolver
import SchedulingModel

extension PlanningCycle {
    /// The maximum number of nodes that one step repacks. A step also repacks at most a third of the eligible nodes.
    private static let mostNodes = 80
    /// The search ends after this many steps in a row without an improvement.
    private static let idleSteps = 8
    /// The limit on steps times nodes. Each step examines every node once, so larger clusters get fewer steps.
    private static let nodesLookedAt = 40_000

    /// Repacks nodes if some single pods of one priority did not fit. Each step picks some nodes and removes the single
    /// pods of that priority that this plan has placed there. It then fills these nodes again from the removed and the
    /// waiting pods. The result is kept if it allocates more devices (large neighbourhood search, Shaw 1998).
    ///
    /// - Parameters:
    ///   - units: All units of the priority.
    ///   - waiting: The units that found no node.
    /// - Returns: The units that are still waiting, in the order of `units`.
    mutating func refilled(_ units: ArraySlice<DemandUnit>, waiting: [DemandUnit]) -> [DemandUnit] {
        guard self.configuration.computesFillPlans else { return waiting }
        let singles = units.compactMap { unit -> Int? in
            guard case .pod(let pod) = unit.subject, self.state.isRefillable(pod) else { return nil }
            return pod
        }
        var open = singles.filter { self.state.node(of: $0) == nil }
        let steps = min(self.configuration.refillLimit, Self.nodesLookedAt / max(1, self.snapshot.nodes.count))
        guard !open.isEmpty, open.count < singles.count, steps > 0 else { return waiting }
        var generator = SeededGenerator(seed: UInt64(singles.count))
        var (hasGained, idle) = (false, 0)
        let start = self.state.checkpoint
        let fixed = self.nodesInFixedOrder(units, besides: singles)
        for _ in 0..<steps where idle < Self.idleSteps && !open.isEmpty {
            let placed = singles.filter { self.state.node(of: $0) != nil }
            let nodes = Set(placed.compactMap { self.state.node(of: $0) }).subtracting(fixed).sorted()
            let count = min(Self.mostNodes, (nodes.count + 2) / 3)
            let drawn = Set(self.state.nodesToRefill(among: nodes, count: count, using: &generator))
            let moved = placed.filter { pod in self.state.node(of: pod).map(drawn.contains) ?? false }
            if let waits = self.state.refill(moved, waiting: open) {
                open = waits
                (hasGained, idle) = (true, 0)
            } else {
                idle += 1
            }
        }
        guard hasGained else { return waiting }
        return self.settled(units, singles: singles, since: start)
    }

    /// Nodes that must not be repacked: a device plugin picks their cards, and a pod of these units has to stay there.
    /// That pod's card depends on the pods that were placed before it.
    private func nodesInFixedOrder(_ units: ArraySlice<DemandUnit>, besides singles: [Int]) -> Set<Int> {
        let staying = Set(units.flatMap(\.pods)).subtracting(singles)
        return Set(staying.compactMap { self.state.node(of: $0) }.filter(self.state.hasPluginChoice(on:)))
    }

    func hasCardOfPlugin(_ pod: Int) -> Bool {
        self.state.node(of: pod).map(self.state.hasPluginChoice(on:)) ?? false && !self.state.devices(of: pod).isEmpty
    }

    /// Records which pods have a node now, and tries the others once more.
    private mutating func settled(
        _ units: ArraySlice<DemandUnit>, singles: [Int], since start: SolverState.Checkpoint
    ) -> [DemandUnit] {
        let known = Set(self.placedPods)
        self.placedPods.removeAll { self.state.node(of: $0) == nil }
        let new = singles.filter { self.state.node(of: $0) != nil && !known.contains($0) }
        self.placedPods += new
        // If a device plugin picks the cards, the plan must list the pods in the order in which they got them.
        let ordered = self.state.podsPlaced(since: start).filter(self.hasCardOfPlugin)
        self.placedPods.removeAll(where: Set(ordered).contains)
        self.placedPods += ordered
        self.explainer.forget(new)
        self.explainer.forgetRefusals()
        let waiting = units.filter { unit in unit.pods.contains { self.state.node(of: $0) == nil } }
        return waiting.filter { !self.placeChecked($0, keptPlacesOnly: false) }
    }
}
