import SchedulingCycle
import SchedulingModel

/// Whether the reasons of an eviction still hold, after its dry runs, its notice or a failed call.
///
/// Keep it only for one call, like the view in it.
struct EvictionGrounds {
    let view: ClusterView
    let holds: Holds
    let moves: Moves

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

    /// Whether a take-back rests on pods whose placement may still fail. Their owner would then be within its guarantee.
    func isPremature(_ preemption: Preemption) -> Bool {
        preemption.disruptions.first?.isForGuarantee == true && !self.areAboveGuarantees(preemption.victims)
            && self.areAboveGuarantees(preemption.victims, countsUnconfirmed: true)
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
        case .aboveGuarantee(let holder): return self.holds.nominations[holder] != nil && self.areAboveGuarantees(keys)
        case .leavesSpot, .moved, .consolidated, .replaced:
            return self.moves.isWanted(reason, of: keys.compactMap { self.view.pods[$0]?.state }, self.holds, self.view)
        case .interrupted(let node), .gangMoves(_, let node):
            return self.view.interrupted.notices[node] != nil
        }
    }

    /// Whether the pods' owners still hold more than their guarantees. Other work of theirs may have ended during the notice.
    ///
    /// - Parameter countsUnconfirmed: Whether placements count that the watch has not shown yet.
    /// - Complexity: O(pods).
    private func areAboveGuarantees(_ keys: [PodKey], countsUnconfirmed: Bool = false) -> Bool {
        let policy = self.view.configuration.planner.queue
        var held = Dictionary(keys.compactMap { self.view.pods[$0].map { (policy.owner(of: $0.state), 0) } }) { $1 }
        for pod in self.view.pods.values
        where !pod.state.isTerminating && held[policy.owner(of: pod.state)] != nil && self.view.place(of: pod) != nil {
            guard countsUnconfirmed || self.view.decisions.assignment(of: pod.state.key) == nil else { continue }
            held[policy.owner(of: pod.state)]? += pod.state.cardThousandths
        }
        return held.allSatisfy { $1 > 1000 * policy.guarantees[$0, default: 0] }
    }

}
