import SchedulingCycle
import SchedulingModel

/// Whether the reasons of an eviction still hold, after its dry runs, its notice or a failed call.
///
/// Keep it only for one call, like the view in it.
struct EvictionGrounds {
    let view: ClusterView
    let holds: Holds
    let moves: Moves
    let evictions: Evictions

    func stillWants(_ eviction: Eviction) -> Bool {
        Dictionary(grouping: eviction, by: \.value).allSatisfy { self.stillWants($0, for: $1.map(\.key)) }
    }

    /// Whether the pod for which a guarantee is taken back still has no node, and no higher priority waits for the same
    /// victims. Unlike `stillWants`, this makes no pass over the pods.
    func hasWaitingHolder(_ eviction: Eviction) -> Bool {
        guard case .aboveGuarantee(let key)? = eviction.values.first, let holder = self.view.pods[key],
            self.view.place(of: holder) == nil
        else { return false }
        let nodes = Set(eviction.keys.compactMap { self.view.pods[$0]?.state.node })
        return !self.holds.nominations.nodes.contains { key, node in
            nodes.contains(node) && self.view.pods[key]?.state.priority ?? .min > holder.state.priority
        }
    }

    /// Leaves out the take-backs that the released and bound pods do not justify yet. A later plan proposes them again.
    func due(among preemptions: [Preemption]) -> [Preemption] {
        var chosen: Set<PodKey> = []
        return preemptions.filter { preemption in
            let isDue: Bool =
                preemption.disruptions.first?.isForGuarantee != true
                || self.areBorrowers(Set(preemption.victims), after: chosen)
            if isDue { chosen.formUnion(preemption.victims) }
            return isDue
        }
    }

    private func stillWants(_ reason: EvictionReason, for keys: [PodKey]) -> Bool {
        let nodes = keys.map { self.view.pods[$0]?.state.node }
        switch reason {
        case .pinnedToLostNode(let node): return nodes.allSatisfy { $0 == nil } && self.view.nodes[node] == nil
        case .pinnedWithoutRoom: return nodes.allSatisfy { $0 == nil }
        case .gangIncomplete(let gang), .gangBroken(let gang):
            return self.view.boundMembers(of: gang).isEmpty || self.view.hasLostMinimum(gang)
        case .notStarted(let gang): return self.view.boundMembers(of: gang).contains { $0.stall?.isBeforeStart == true }
        case .preempted(let holder), .overran(let holder):
            // Berth does not keep the nominations of single pods that kube-scheduler places.
            return self.holds.nominations[holder] != nil
                || self.view.pods[holder].map {
                    $0.mechanism == .scheduler && $0.state.group == nil && self.view.place(of: $0) == nil
                } == true
        case .aboveGuarantee(let holder):
            // A failed call is repeated for one pod, but all victims count.
            let victims: Set<PodKey> = Set(self.view.decisions.evictions.filter { $0.value == reason }.keys).union(keys)
            return self.holds.nominations[holder] != nil && self.areBorrowers(victims)
        case .leavesSpot, .moved, .consolidated, .replaced:
            return self.moves.isWanted(reason, of: keys.compactMap { self.view.pods[$0]?.state }, self.holds, self.view)
        case .interrupted(let node), .gangMoves(_, let node):
            return self.view.interrupted.notices[node] != nil
        }
    }

    /// Whether the pods' owners certainly borrow enough to lose them all. Other work may have ended since the plan.
    ///
    /// - Parameter earlier: The victims of other evictions that are about to begin.
    /// - Complexity: O(pods).
    private func areBorrowers(_ victims: Set<PodKey>, after earlier: Set<PodKey> = []) -> Bool {
        let policy: QueuePolicy = self.view.configuration.planner.queue
        let owners: Set<String> = Set(victims.compactMap { self.view.pods[$0].map { policy.owner(of: $0.state) } })
        let holders: [PodState] = self.view.pods.values.compactMap { pod in
            let key: PodKey = pod.state.key
            guard owners.contains(policy.owner(of: pod.state)),
                pod.state.node != nil || self.view.holdsPinnedNode(pod, self.view.now),
                !pod.state.isTerminating, !earlier.contains(key)
            else { return nil }
            switch self.view.decisions[key]?.kind {
            case nil: return pod.state
            case .evict(.aboveGuarantee):
                return victims.contains(key) || self.evictions.awaitsCall(key) ? pod.state : nil
            case .evict, .place, .gone: return nil
            }
        }
        return !holders.isEmpty
            && ExcessLedger.allows(
                evicting: victims, among: holders, self.view.gangs, budgets: self.view.budgets, policy)
    }
}
