import ControlLoop
import SchedulingModel

/// Gives the pool a tight disruption budget.
extension ChaosWorld {
    mutating func setPoolBudgets() {
        let limits: [NodeDisruptionBudget.Limit] = [.count(0), .count(0), .count(1), .percent(30)]
        var budget: NodeDisruptionBudget = NodeDisruptionBudget(
            limit: limits[self.random(in: 0...3, for: .poolBudgets)])
        let reasons: [NodeDisruptionBudget.Reason] = NodeDisruptionBudget.Reason.allCases
        let choice: Int = self.random(in: 0...2 * reasons.count - 1, for: .poolBudgets)
        if choice < reasons.count { budget.reasons = [reasons[choice]] }
        self.note("the pool may disrupt \(budget.limit) for \(budget.reasons.map(\.rawValue).sorted())")
        self.store.pools[0].disruptionBudgets.append(budget)
    }
}

/// Checks the pool's disruption budgets, as the replica has seen them.
extension Auditor {
    mutating func checkPoolBudgets(_ output: Output, of view: SimulatedReplica.View, atMillis now: Int64) {
        guard let pool = view.pools.first else { return }
        // Without a budget, Berth empties a tenth of the pool at once.
        let limit: Int = pool.mostDisruptions(for: .underutilized) ?? (pool.maxNodes + 9) / 10
        for move in output.begunMoves where move.purpose == .emptying && move.nodes.count > max(1, limit) {
            self.report("\(move.nodes) are emptied at once at \(now)")
        }
        guard !pool.disruptionBudgets.isEmpty else { return }
        let joined: Set<NodeName> = Set(
            view.claims.values.filter { $0.phase == .launched }.flatMap(\.machines).filter { $0.phase == .joined }.map {
                NodeName($0.id.rawValue)
            })
        // A drain is the operator's own order, which no budget of a pool overrules.
        for move in output.begunMoves where move.purpose != .drain {
            let left: [NodeName] = move.nodes.isEmpty ? move.pods.compactMap { view.pods[$0]?.state.node } : move.nodes
            let nodes: [NodeName] = joined.intersection(left).sorted()
            if nodes.count > pool.mostDisruptions(for: move.purpose == .drift ? .drifted : .underutilized) ?? .max {
                self.report("pods are moved off \(nodes) against the pool's budget, at \(now)")
            }
        }
        guard NodeDisruptionBudget.Reason.allCases.allSatisfy({ pool.mostDisruptions(for: $0) == 0 }) else { return }
        for case .taint(let name, .scaleDown, let isPresent) in output.poolActions.map(\.kind) {
            // A repeated call is the same decision.
            let isNew: Bool = self.hasScaleDownTaint.updateValue(isPresent, forKey: name) != isPresent
            guard isPresent, isNew, joined.contains(name), let node = view.nodes[name], node.drainSeconds == nil,
                !node.taints.contains(where: \.isHard), !self.noticedNodes.contains(name)
            else { continue }
            self.report("\(name) is scaled down against the pool's budget, at \(now)")
        }
    }
}

extension NodePool {
    /// What the budgets allow if the pool is full; nil if none applies. No simulated budget has a window.
    func mostDisruptions(for reason: NodeDisruptionBudget.Reason) -> Int? {
        self.disruptionBudgets.filter { $0.reasons.contains(reason) }.map { budget -> Int in
            switch budget.limit {
            case .count(let count): count
            case .percent(let percent): (self.maxNodes * percent + 99) / 100
            }
        }.min()
    }
}
