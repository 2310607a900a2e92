import ControlLoop
import SchedulingModel

/// Checks evictions for pods of higher priority, based on what the replica that requests them has seen.
extension Auditor {
    mutating func checkPreemptions(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        var victims: [ObservedPod] = []
        // Victims whose eviction is repeated after a lost reply. The disruption budgets have already counted them, so
        // they are not checked against the budgets again.
        var again: [ObservedPod] = []
        for action in actions {
            guard case .evict(let target, .preempted(let key)) = action.kind else { continue }
            guard let victim = replica.pod(target.key), victim.uid == target.uid, victim.state.node != nil else {
                self.report("\(target.key) is evicted for \(key) and does not run, at \(now)")
                continue
            }
            if replica.completesEviction(of: victim) { continue }
            guard let preemptor = replica.pod(key), preemptor.state.node == nil else {
                self.report("\(target.key) is evicted for \(key), which does not wait, at \(now)")
                continue
            }
            if victim.state.priority >= preemptor.state.priority {
                self.report("\(target.key) is evicted for \(key), which is no more important, at \(now)")
            }
            if replica.hasEvicted(victim.uid) { again.append(victim) } else { victims.append(victim) }
        }
        self.evictionCount += victims.count
        self.checkBudgets(victims, replica, now)
        // Pods whose eviction was decided and waits for a retry count as leaving, too.
        let decided = replica.view.pods.values.filter(replica.loop.countsAsLeaving)
        self.checkGangs(again, besides: victims + decided, replica, now)
    }

    private mutating func checkBudgets(_ victims: [ObservedPod], _ replica: SimulatedReplica, _ now: Int64) {
        for budget in replica.view.budgets {
            let taken = victims.count { budget.covers($0.state) }
            if taken > budget.disruptionsAllowed {
                self.report("\(taken) evictions where \(budget.name) allows \(budget.disruptionsAllowed), at \(now)")
            }
        }
    }

    /// Checks that a repeated eviction does not take a gang below its minimum, which can happen if the gang has lost
    /// other members meanwhile. First evictions need no check here, because the verifier checks each plan's victims.
    private mutating func checkGangs(
        _ again: [ObservedPod], besides victims: [ObservedPod], _ replica: SimulatedReplica, _ now: Int64
    ) {
        let gone = Set((again + victims).map(\.uid))
        for key in Set(again.compactMap(\.state.group)).sorted() {
            guard let group = replica.view.groups[key] else { continue }
            let left = replica.placedCount(of: key, isGone: { gone.contains($0.uid) })
            let before = left + again.count { $0.state.group == key }
            if left > 0, left < group.minMember, before >= group.minMember {
                self.report("gang \(key) is left with \(left) of at least \(group.minMember) members at \(now)")
            }
        }
    }
}
