import PlacementSolver
import SchedulingModel

/// Lets workloads use reserved capacity if that cannot delay the workload for which it is reserved.
extension PlanningCycle {
    /// Places the units that end in time or can be preempted on reserved capacity. Returns the others.
    mutating func borrowing(_ units: [DemandUnit]) -> [DemandUnit] {
        guard !self.holds.all.isEmpty, !units.isEmpty else { return units }
        let open = self.holds.all.indices.filter { hold in
            self.holds.all[hold].cause != .moves
                && !self.holds.all[hold].pods.contains { pod in
                    self.state.node(of: pod).map {
                        self.configuration.contestedNodes.contains(self.snapshot.nodes[$0].name)
                    } ?? false
                }
        }.map { (hold: $0, canEvict: self.evictionTest(for: self.holds.all[$0].unit)) }
        var refusals: [[Int]: RefusedWorkloads] = [:]
        return units.filter { unit in
            let lenders = open.filter { self.mayBorrow(unit, from: self.holds.all[$0.hold], $0.canEvict) }.map(\.hold)
            return lenders.isEmpty
                || !self.borrow(for: unit, from: lenders, &refusals[lenders, default: RefusedWorkloads()])
        }
    }

    private func mayBorrow(_ unit: DemandUnit, from hold: NodeHolds.Hold, _ canEvict: (PodState) -> Bool) -> Bool {
        unit.pods.allSatisfy { index in
            let pod = self.snapshot.pods[index]
            if canEvict(pod) { return true }
            guard let end = pod.runTime.expectedEnd(atSeconds: self.rules.now), let until = hold.lendsUntilSeconds
            else {
                return false
            }
            return end <= until
        }
    }

    /// - Returns: Whether all pods of the unit have a node now.
    private mutating func borrow(for unit: DemandUnit, from lenders: [Int], _ refusals: inout RefusedWorkloads) -> Bool
    {
        // A plan lists the members of a gang together, so skip a gang if this plan has placed some of them.
        guard unit.pods.allSatisfy({ self.state.node(of: $0) == nil }), !self.losesMembers(unit) else { return false }
        let lent = lenders.flatMap { self.holds.all[$0].pods }
        var placed: [Int] = []
        _ = refusals.attempt(unit, in: &self.state) {
            [reservations = self.reservations, query = self.gangQuery] state in
            placed = reservations.lending(lent, in: &state) { unit.subject.place(on: &$0, query) }
            return !placed.isEmpty
        }
        guard !placed.isEmpty else { return false }
        self.placedPods += placed
        self.explainer.forget(placed)
        self.fillPlanIsDue = true
        for hold in lenders {
            let nodes = Set(self.holds.all[hold].pods.compactMap { self.state.node(of: $0) })
            self.holds.all[hold].borrowers += placed.filter { self.state.node(of: $0).map(nodes.contains) ?? false }
        }
        return placed.count == unit.pods.count
    }

    /// Tells the units that only a reservation keeps from starting whose reservation that is.
    mutating func explainReservedCapacity(to units: [DemandUnit]) {
        guard self.configuration.explains, !self.holds.all.isEmpty, !units.isEmpty else { return }
        var holderByNode: [Int: Int] = [:]
        for (position, hold) in self.holds.all.enumerated().reversed() {
            for node in hold.pods.compactMap({ self.state.node(of: $0) }) { holderByNode[node] = position }
        }
        var blocked: [(pods: [Int], node: Int)] = []
        var refusals = RefusedWorkloads()
        let unplaced = units.filter { $0.pods.allSatisfy { self.state.node(of: $0) == nil } }
        _ = self.reservations.lending(self.holds.all.flatMap(\.pods), in: &self.state) { state in
            for unit in unplaced {
                _ = refusals.attempt(unit, in: &state) { state in
                    let start = state.checkpoint
                    defer { state.rollback(to: start) }
                    let nodes = unit.subject.place(on: &state).compactMap { state.node(of: $0) }
                    if let node = nodes.first(where: { holderByNode[$0] != nil }) { blocked.append((unit.pods, node)) }
                    return !nodes.isEmpty
                }
            }
            return []
        }
        for (pods, node) in blocked {
            guard let hold = holderByNode[node].map({ self.holds.all[$0] }) else { continue }
            let holder =
                hold.unit.group(in: self.state)?.description ?? self.snapshot.pods[hold.pods[0]].key.description
            let why =
                switch hold.cause {
                case .longWait: "has waited too long"
                case .priority: "has a higher priority"
                case .moves: "waits for other pods to move"
                }
            let detail =
                "the free capacity of \(self.snapshot.nodes[node].name) is reserved for \(holder), which \(why)"
            self.explainer.note(pods, Diagnosis.Explanation(reason: .nodesReserved, evidence: Evidence(detail: detail)))
        }
    }
}
