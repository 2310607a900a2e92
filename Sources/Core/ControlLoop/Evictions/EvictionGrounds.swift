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
            // During a pause, only the rest of a gang is moved. It has no choice.
            && (self.view.isPaused || Moves.destinationsFit(for: eviction, self.holds, self.view))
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

    /// Leaves out the evictions of borrowers that the released and bound pods do not justify yet. A later plan proposes them again.
    func due(among preemptions: [Preemption]) -> [Preemption] {
        var chosen: Set<PodKey> = []
        return preemptions.filter { preemption in
            let victims: Set<PodKey> = Set(preemption.victims)
            let isDue: Bool =
                preemption.disruptions.first?.isForGuarantee == true
                ? self.areBorrowers(victims, for: .takeBack, after: chosen)
                : self.sparesGuarantees(evicting: victims, for: preemption.reservations.map(\.pod), after: chosen)
            if isDue { chosen.formUnion(preemption.victims) }
            return isDue
        }
    }

    private func stillWants(_ reason: EvictionReason, for keys: [PodKey]) -> Bool {
        if self.view.isPaused, self.view.cause(of: reason) != .reclaimedNode {
            return reason.needsNotice && self.haveLostMembers(gangsOf: keys)
                && self.holds.areDestinationsOpen(of: keys.compactMap { self.view.pods[$0]?.state }, self.view)
        }
        let nodes = keys.map { self.view.pods[$0]?.state.node }
        switch reason {
        case .pinnedToLostNode(let node): return nodes.allSatisfy { $0 == nil } && self.view.nodes[node] == nil
        case .pinnedWithoutRoom: return nodes.allSatisfy { $0 == nil }
        case .gangIncomplete(let gang), .gangBroken(let gang):
            return self.view.state(of: gang, keeping: Set(self.view.decisions.evictions.keys)) != .whole
        case .notStarted(let gang): return self.view.boundMembers(of: gang).contains { $0.stall?.isBeforeStart == true }
        case .preempted(let holder):
            return self.isNominated(holder)
                && self.sparesGuarantees(evicting: self.victims(keys, of: reason), for: [holder])
        case .overran(let holder): return self.isNominated(holder)
        case .aboveGuarantee(let holder):
            return self.isNominated(holder)
                && self.areBorrowers(self.victims(keys, of: reason), for: .takeBack)
        case .leavesSpot, .moved, .consolidated, .replaced:
            return self.moves.isWanted(reason, of: keys.compactMap { self.view.pods[$0]?.state }, self.holds, self.view)
        case .interrupted(let node), .gangMoves(_, let node):
            return self.view.isTaken(node)
        }
    }

    /// Whether each pod's gang is below its minimum, as it is when members have exited after their notice.
    private func haveLostMembers(gangsOf keys: [PodKey]) -> Bool {
        Set(keys.compactMap { self.view.pods[$0]?.state }.map(self.view.gangs.gang)).allSatisfy {
            $0.map { self.view.state(of: $0, keeping: Set(self.view.decisions.evictions.keys)) != .whole } ?? false
        }
    }

    /// A nomination stays until the next cycle, even if kube-scheduler has bound the pod since.
    private func isNominated(_ holder: PodKey) -> Bool {
        self.holds.nominations[holder] != nil && self.view.pods[holder]?.state.node == nil
    }

    /// A failed call is repeated for one pod, but all victims count.
    private func victims(_ keys: [PodKey], of reason: EvictionReason) -> Set<PodKey> {
        Set(self.view.decisions.evictions.filter { $0.value == reason }.keys).union(keys)
    }

    /// Whether a preemption is for a service, or evicts only the preemptor's own team and borrowers.
    private func sparesGuarantees(
        evicting victims: @autoclosure () -> Set<PodKey>, for preemptors: [PodKey], after earlier: Set<PodKey> = []
    ) -> Bool {
        let policy: QueuePolicy = self.view.configuration.planner.queue
        guard !policy.guarantees.isEmpty, let first = preemptors.first.flatMap({ self.view.pods[$0] }) else {
            return true
        }
        let members: [ObservedPod] = self.view.gangs.gang(of: first.state).map(self.view.stayingMembers) ?? [first]
        guard !members.contains(where: \.state.outranksGuarantees) else { return true }
        let (team, victims) = (policy.owner(of: first.state), victims())
        return !victims.contains { self.view.pods[$0].map { policy.mayGuarantee($0.state, against: team) } ?? false }
            || self.areBorrowers(victims, for: .preemption(by: team), after: earlier)
    }

    /// Whether the pods' owners certainly borrow enough to lose them all. Other work may have ended since the plan.
    ///
    /// - Parameter earlier: The victims of other evictions that are about to begin.
    /// - Complexity: O(pods).
    private func areBorrowers(
        _ victims: Set<PodKey>, for purpose: ExcessLedger.Purpose, after earlier: Set<PodKey> = []
    ) -> Bool {
        let policy: QueuePolicy = self.view.configuration.planner.queue
        let owners: Set<String> = Set(victims.compactMap { self.view.pods[$0].map { policy.owner(of: $0.state) } })
        let holders: [PodState] = self.view.pods.values.compactMap { pod in
            let key: PodKey = pod.state.key
            guard owners.contains(policy.owner(of: pod.state)),
                pod.state.node != nil || self.view.holdsPinnedNode(pod, self.view.now),
                !pod.state.isTerminating, !earlier.contains(key)
            else { return nil }
            var state: PodState = pod.state
            if state.node == nil, let pinned = pod.pinnedNode { state.schedulingPhase = .bound(pinned) }
            switch self.view.decisions[key]?.kind {
            case nil: return state
            case .evict(.aboveGuarantee):
                return victims.contains(key) || purpose == .takeBack && self.evictions.awaitsCall(key) ? state : nil
            case .evict(.preempted): return victims.contains(key) ? state : nil
            case .evict, .place, .gone: return nil
            }
        }
        return !holders.isEmpty
            && ExcessLedger.allows(
                evicting: victims, for: purpose, among: holders, self.view.gangs, budgets: self.view.budgets,
                GPUModels(policy, nodes: self.view.nodes.values), policy)
    }
}
