import SchedulingCycle
package import SchedulingModel

/// Evicts pods for pods of higher priority.
///
/// A victim is evicted once and holds its capacity until it is gone. A nomination reserves that capacity for the
/// preemptor. Berth keeps the nomination in memory from the moment of the decision, and also writes it to
/// `status.nominatedNodeName`, where a restarted process finds it. A later plan places the preemptor as soon as it
/// fits.
extension ControlLoop {
    /// Carries out the plan's preemptions: writes changed nominations, also those of its reservations, and evicts
    /// victims that are not already terminating or being evicted.
    ///
    /// - Parameter delayed: Assignments that are not carried out yet, and whose nodes are kept.
    mutating func preempt(_ plan: Plan, delayed: [Assignment], _ now: Instant) {
        let configuration = self.configuration
        // Needed without preemption, too: an abandoned release may have left nominations.
        guard
            configuration.planner.preempts || configuration.nominatesReleases || configuration.nominatesPlannedPods
                || configuration.planner.queue.reserveAfterSeconds != nil
        else { return }
        let own = plan.preemptions.filter(self.isCarriedOutByBerth)
        let reserved = self.admitBorrowers(
            on: plan.queueReservations.filter { $0.standIn == nil }.flatMap(\.places), now)
        // kube-scheduler clears the nomination whenever it tries such a pod. The extender keeps the reservation without it.
        let once = Set(reserved.lazy.map(\.pod).filter { [pods = self.pods] in pods[$0]?.mechanism == .scheduler })
        self.nominate(
            own.flatMap(\.reservations) + reserved + delayed + self.plannedForOthers(plan), writingOnce: once, now)
        let evicting = own.filter { !$0.disruptions.isEmpty && !$0.reservations.isEmpty }
        let evictions = evicting.map { preemption in
            let first = preemption.reservations[0].pod
            let reason: EvictionReason =
                preemption.disruptions[0].isForGuarantee ? .aboveGuarantee(for: first) : .preempted(for: first)
            return Eviction(preemption.victims.map { ($0, reason) }) { $1 }
        }
        self.evict(evictions)
        for preemption in evicting where !self.isBlind {
            self.preemptions.pause(preemption.reservations.map(\.pod), self.configuration, now)
        }
    }

    /// Whether Berth, rather than kube-scheduler, evicts the victims. kube-scheduler preempts for the single pods that
    /// it places, and asks the extender about the victims. But it cannot evict victims on other nodes or free DRA
    /// devices, so Berth handles those cases.
    ///
    /// Berth preempts for gangs, unless a kube-scheduler that does not ask the extender places a member. That scheduler
    /// would choose its own victims for each member, so both schedulers would evict pods.
    private func isCarriedOutByBerth(_ preemption: Preemption) -> Bool {
        if preemption.group != nil {
            return preemption.reservations.allSatisfy { reservation in
                self.pods[reservation.pod].map { $0.mechanism != .scheduler || $0.asksExtender } ?? true
            }
        }
        guard let reservation = preemption.reservations.first,
            let pod = self.pods[reservation.pod], pod.mechanism == .scheduler,
            pod.state.constraints.deviceClaims.isEmpty
        else { return true }
        return preemption.victims.contains { self.pods[$0]?.state.node != reservation.node }
    }

    /// The planned nodes of single pods without a gate, which kube-scheduler places. If such a pod is nominated to a
    /// node and fits there, kube-scheduler tries no other node.
    private func plannedForOthers(_ plan: Plan) -> [Assignment] {
        guard self.configuration.nominatesPlannedPods else { return [] }
        return plan.assignments.filter {
            self.pods[$0.pod].map { $0.mechanism == .scheduler && $0.state.group == nil } ?? false
        }
    }

    private mutating func nominate(_ reservations: [Assignment], writingOnce once: Set<PodKey>, _ now: Instant) {
        let before = self.holds.nominations
        self.holds.nominations.nominate(reservations)
        for key in self.cluster.nominees.union(self.holds.nominations.nodes.keys).sorted() {
            guard let pod = self.pods[key], pod.state.node == nil, self.decisions.assignment(of: key) == nil,
                self.mayChangeNomination(pod, before: before[key])
            else { continue }
            let wanted = self.holds.nominations[key]
            guard pod.state.nominatedNode != wanted, self.holds.nominations.mayWrite(key, now) else { continue }
            if once.contains(key), self.holds.nominations.wasShown(key) { continue }
            if let owner = pod.standInOwner {
                self.outbox.pass(.nominate(wanted), on: pod, to: owner)
            } else {
                self.holds.nominations.beginWrite(of: key, self.outbox.ask(.nominate(pod.target, wanted), now))
            }
        }
    }

    /// Handles the reply to a nomination write. Whatever the reply is, the nomination is written again if the watch
    /// does not show it soon.
    mutating func settleNomination(_ key: PodKey, _ id: ActionID, _ now: Instant) {
        guard let failures = self.holds.nominations.failures(ofWrite: id, of: key) else { return }
        self.holds.nominations.endWrite(
            of: key, shown: self.pods[key]?.state.nominatedNode,
            retryMillis: now + self.outbox.waitMillis(after: failures))
    }

    /// Whether Berth may write or remove the pod's nomination (`status.nominatedNodeName`).
    ///
    /// - Pods that Berth places: always.
    /// - Pods pinned to a node: only to remove a nomination that would block capacity in vain, because it is to
    ///   another node or the pod's scheduler refuses the pod.
    /// - Gangs placed by a kube-scheduler that asks the extender: if Berth preempts. Without a nomination pods of lower
    ///   priority would take the capacity.
    /// - Single pods placed by kube-scheduler: only if `nominations: planned` is configured, and only nominations that
    ///   Berth wrote.
    ///
    /// - Parameter before: The node that Berth had nominated for the pod.
    private func mayChangeNomination(_ pod: ObservedPod, before: NodeName?) -> Bool {
        guard pod.mechanism == .scheduler else { return true }
        if pod.pinnedNode != nil {
            let isRefused = self.pinned.holds[pod.state.key]?.isRefused == true && !self.holdsPinnedNode(pod, self.now)
            return isRefused || pod.state.nominatedNode != pod.pinnedNode
        }
        // If Berth does not preempt, the nominations that kube-scheduler wrote stay.
        if pod.state.group != nil { return self.configuration.planner.preempts && pod.asksExtender }
        return self.configuration.nominatesPlannedPods
            && (self.holds.nominations[pod.state.key] != nil
                || before != nil && before == pod.state.nominatedNode)
    }

    // MARK: Budgets

    /// Stores new PodDisruptionBudgets. Gangs below their minimum that a budget protected from eviction are checked
    /// again.
    mutating func take(_ budgets: [DisruptionBudget], _ now: Instant) {
        guard self.budgets != budgets else { return }
        self.cluster.take(budgets)
        self.recovery.budgetsChanged(now)
    }

    // MARK: Preemptors and protected pods

    /// Whether Berth has stopped preempting for this pod, because it has reached `preemptionLimit`.
    package func hasGivenUpEvicting(for key: PodKey) -> Bool { self.preemptions.hasGivenUp(key) }

    /// The pod's state, with the facts about preemption that only the control loop knows, such as its nominated node.
    func withPreemptionFacts(
        _ state: PodState, _ pod: ObservedPod, _ unsettled: UnsettledGroups, _ now: Instant
    ) -> PodState {
        var state = state
        self.predecessors.apply(to: &state)
        if state.isTerminating { state.isTerminationOverdue = self.isTerminationOverdue(state.key, now) }
        // A pod is not a victim while its binding is in progress, because the binding may still succeed. Neither is a
        // pod on which the API server recently rejected an action.
        if state.node != nil, pod.state.node == nil || self.decisions.isLeftAlone(state.key, now) {
            state.isProtected = true
        }
        if let group = state.group, unsettled.contains(group) { state.isProtected = true }
        guard state.node == nil else { return state }
        if let node = self.holds.nominations[state.key] { state.nominatedNode = node }
        if self.awaitingNewNodes[state.key] != nil { state.queueStanding = .awaitsNewNode }
        self.moves.apply(to: &state, now)
        if self.configuration.isPlacedByOthers(pod) || !pod.canUseNominatedNodes { state.mayBorrow = false }
        if self.preemptions.isPaused(state.key, now) { state.mayPreempt = false }
        return state
    }

    /// When preemptors may choose victims again, and when the next terminating pod reaches `leavingMillis`.
    func preemptionDeadlines(after time: Instant) -> [Instant] {
        self.preemptions.pauseEnds
            + self.cluster.terminations.reaching(self.configuration.leavingMillis, after: time).prefix(1).map(\.time)
    }
}
