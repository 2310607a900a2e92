import SchedulingCycle
import SchedulingModel

/// Whether the guarantees allow an eviction, by the pods that are released or bound.
extension ClusterView {
    /// Leaves out the evictions of borrowers that the released and bound pods do not justify yet. A later plan proposes them again.
    func due(among preemptions: [Preemption]) -> [Preemption] {
        var chosen: Set<PodKey> = []
        return preemptions.filter { preemption in
            let victims: Set<PodKey> = Set(preemption.victims)
            let isDue: Bool =
                preemption.disruptions.first?.isForGuarantee == true
                ? self.areBorrowers(victims, for: .takeBack, after: chosen, beside: preemption.reservations)
                : self.sparesGuarantees(evicting: victims, for: preemption.reservations.map(\.pod), after: chosen)
            if isDue { chosen.formUnion(preemption.victims) }
            return isDue
        }
    }

    /// Whether a preemption is outside the guarantees, or evicts only the preemptor's own team and borrowers.
    func sparesGuarantees(
        evicting victims: @autoclosure () -> Set<PodKey>, for preemptors: [PodKey], after earlier: Set<PodKey> = []
    ) -> Bool {
        let policy: QueuePolicy = self.configuration.planner.queue
        guard !policy.guarantees.isEmpty, let first = preemptors.first.flatMap({ self.pods[$0] }) else {
            return true
        }
        let members: [ObservedPod] = self.gangs.gang(of: first.state).map(self.stayingMembers) ?? [first]
        guard !members.allSatisfy(\.state.isOutsideGuarantees) else { return true }
        let (team, victims) = (policy.owner(of: first.state), victims())
        return !victims.contains { self.pods[$0].map { policy.mayGuarantee($0.state, against: team) } ?? false }
            || self.areBorrowers(victims, for: .preemption(by: team), after: earlier)
    }

    /// Whether the pods' owners certainly borrow enough to lose them all. Other work may have ended since the plan.
    ///
    /// - Parameters:
    ///   - earlier: The victims of other evictions that are about to begin.
    ///   - claimants: The places for which a take-back is. Their pods may turn their own team's work into borrowers.
    /// - Complexity: Linear in the pods of the victims' owners.
    func areBorrowers(
        _ victims: Set<PodKey>, for purpose: ExcessLedger.Purpose, after earlier: Set<PodKey> = [],
        beside claimants: [Assignment] = []
    ) -> Bool {
        let policy: QueuePolicy = self.configuration.planner.queue
        let owners: Set<String> = Set(victims.compactMap { self.pods[$0].map { policy.owner(of: $0.state) } })
        let holders: [PodState] = owners.flatMap(self.cluster.pods(ofOwner:)).compactMap { pod in
            let key: PodKey = pod.state.key
            guard pod.state.node != nil || self.holdsPinnedNode(pod, self.now),
                !pod.state.isTerminating, !earlier.contains(key)
            else { return nil }
            var state: PodState = pod.state
            if state.node == nil, let pinned = pod.pinnedNode { state.schedulingPhase = .bound(pinned) }
            switch self.decisions[key]?.kind {
            case nil: return state
            case .evict(.aboveGuarantee):
                return victims.contains(key) || purpose == .takeBack && self.disruptions.awaitsCall(key) ? state : nil
            case .evict(.preempted): return victims.contains(key) ? state : nil
            case .evict, .place, .gone: return nil
            }
        }
        let coming: [PodState] = claimants.compactMap { place in
            guard var state = self.pods[place.pod]?.state, state.node == nil else { return nil }
            state.schedulingPhase = .bound(place.node)
            return state
        }
        return !holders.isEmpty
            && ExcessLedger.allows(
                evicting: victims, for: purpose, among: holders + coming, self.gangs, budgets: self.cluster.budgetIndex,
                GPUModels(policy, nodes: self.nodes.values), policy)
    }
}
