import SchedulingCycle
import SchedulingModel

/// A take-back whose victims' disruption budgets forbid it. They are warned, go in turns as far as the budgets allow, and are
/// deleted after an hour.
extension Disruptions {
    /// Evicts the warned replicas that their budgets now allow, except a service's last ready one. Nil if no look is due.
    mutating func giveTurnsWithinBudgets(of number: Int, _ holds: Holds, _ view: ClusterView) -> [Step]? {
        guard var entry = self.entries[number], entry.turns.next <= view.now, !entry.isCalledOff,
            let index = entry.waves.firstIndex(where: \.awaitsBudgets)
        else { return nil }
        entry.turns.next = view.now + ServiceTurns.lookMillis(view.configuration)
        defer { self.entries[number] = entry }
        let warned: Eviction = entry.waves[index].pods
        var (ledger, going): (EvictionLedger, Eviction) = (view.ledger(besides: warned), [:])
        for replica in view.replicas(among: view.states(of: warned.keys.sorted())).replicas
        where replica.pods.contains(where: ledger.hasBudget) && ledger.budgetsAllow(replica.pods) {
            let more: Eviction = replica.pods.reduce(into: going) { $0[$1.key] = warned[$1.key] }
            guard view.lastReplicas(takenBackBy: more, staying: Set(warned.keys).subtracting(more.keys)).isEmpty else {
                continue
            }
            ledger.spend(replica.pods)
            going = more
        }
        var turn: Disruption.Wave = Disruption.Wave(pods: going, stage: .dryRuns)
        guard !going.isEmpty, entry.isValid([turn], holds, view) else { return [] }
        let steps: [Step] = turn.call(view)
        for key in going.keys { entry.waves[index].pods[key] = nil }
        entry.waves = entry.waves.filter { !$0.pods.isEmpty } + [turn]
        return steps
    }

    /// Whether the pod is deleted if its budget refuses the eviction after the warning.
    func passesBudget(of key: PodKey) -> Bool { self.wave(of: key)?.warnedOfBudgets.contains(key) == true }
}

extension Disruption.Wave {
    var awaitsBudgets: Bool { if case .notice = self.stage { !self.warnedOfBudgets.isEmpty } else { false } }
}

extension ClusterView {
    /// The victims of a take-back whose budgets must be passed. Empty if the budgets allow the whole eviction.
    func podsKeptByBudgets(in eviction: Eviction) -> Set<PodKey> {
        let policy: QueuePolicy = self.configuration.planner.queue
        let yielding: [PodState] = self.states(of: eviction.keys).filter { pod in
            guard pod.budgetYields, case .aboveGuarantee(let holder)? = eviction[pod.key] else { return false }
            return self.pods[holder].map { policy.owner(of: $0.state) != policy.owner(of: pod) } ?? false
        }
        guard !yielding.isEmpty, case let ledger = self.ledger(besides: eviction), !ledger.budgetsAllow(yielding) else {
            return []
        }
        return Set(yielding.filter(ledger.hasBudget).map(\.key))
    }
}
