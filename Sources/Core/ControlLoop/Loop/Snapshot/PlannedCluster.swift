import SchedulingCycle
import SchedulingModel

/// The cluster as if all decisions in progress had been carried out. It answers for one object at a time, so that
/// `KeptSnapshot` pays only for the objects that it compares.
///
/// Keep it only for one call, like the view in it.
struct PlannedCluster {
    let view: ClusterView
    let decided: DecidedFacts
    let unsettledGroups: UnsettledGroups
    let topologyWaits: TopologyWaits
    let spotAvoidance: SpotAvoidance
    let spentMonth: SpentMonth
    let purchaseWaits: PurchaseWaits
    let rooms: [Disruption.Room]
    let preemptions: Preemptions

    /// - Returns: The snapshot, and the groups that its pods name but that do not exist.
    /// - Complexity: A pass over all objects.
    func whole() -> (snapshot: ClusterSnapshot, missingGroups: Set<PodGroupKey>) {
        let pods: [PodState] = self.view.pods.values.compactMap { self.state(of: $0) } + self.decided.standIns.values
        let missing: Set<PodGroupKey> = Set(pods.lazy.compactMap(\.group)).subtracting(self.view.groups.keys)
        let groups: [PodGroup] = self.view.groups.values.map { self.state(of: $0) }
        let snapshot: ClusterSnapshot = ClusterSnapshot(
            nodes: self.view.nodes.values.map { self.state(of: $0) }, pods: pods,
            groups: groups + missing.map(PodGroup.init(missing:)), topology: self.view.topology, budgets: self.budgets)
        return (snapshot, missing)
    }

    var budgets: [DisruptionBudget] {
        self.view.budgets.isEmpty || !self.view.decisions.isEvicting ? self.view.budgets : self.view.ledger().budgets
    }

    func state(of group: PodGroup) -> PodGroup { self.topologyWaits.planned(group, among: self.view.gangs) }

    func state(of node: NodeState) -> NodeState {
        var node = DrainRule.planned(node)
        if !self.decided.endSecondsByMachine.isEmpty, node.endSeconds == nil, let machine = node.machine {
            node.endSeconds = self.decided.endSecondsByMachine[machine]
        }
        if node.endSeconds == nil, let expiry = node.expirySeconds { node.endSeconds = expiry }
        if !self.decided.spotMachines.isEmpty, node.machine.map(self.decided.spotMachines.contains) == true {
            node.isSpot = true
        }
        if self.decided.nodesBeyondMonthlyLimit.contains(node.name) { node.isBeyondMonthlyLimit = true }
        guard self.decided.closedNodes.contains(node.name), !node.taints.contains(.scaleDown) else { return node }
        node.taints.append(.scaleDown)
        return node
    }

    /// The pod's state with its decisions applied; nil for a pod that neither holds capacity nor needs it any longer.
    func state(of pod: ObservedPod) -> PodState? {
        guard var state = self.plannedState(pod) else { return nil }
        if state.node == nil, let booking = self.decided.bookings.byPod[state.key], booking.uid == pod.uid {
            booking.place(&state)
        }
        if let wait = self.decided.waits[state.key] { state.begin(wait) }
        if state.node != nil, self.decided.idlePods.contains(state.key) { state.markIdle() }
        // The members of a group that does not exist are not among the `DecidedFacts.pods`.
        if state.node == nil, !self.decided.restartedGangs.isEmpty,
            state.group.flatMap({ self.view.groups[$0] }) != nil,
            let since = self.view.gangs.gang(of: state).flatMap({ self.decided.restartedGangs[$0] })
        {
            (state.queueStanding, state.creationSeconds) = (.resumes, min(since, state.creationSeconds))
        }
        if state.node == nil, let loss = self.decided.lostReplicas[state.key] { state.replica?.loss = loss }
        // A paused Berth would buy no other machine for an anchor.
        if state.node == nil, self.spotAvoidance.pods.contains(state.key), !self.view.isPaused || state.replica == nil {
            state.constraints.avoidsSpot = true
        }
        if state.node == nil { self.avoidEnds(&state) }
        if state.node == nil, self.spentMonth.newJobs.contains(state.key) { state.constraints.avoidsPaidNodes = true }
        if state.node == nil, let nodes = self.decided.avoidedNodes[state.key] { state = state.avoiding(nodes) }
        self.decided.probation.restrict(&state, in: self.view.groups)
        state.markRefused(ifAmong: self.decided.pausedControllers)
        if self.decided.drains.isActive { state = self.decided.drains.admitting(state) }
        return self.withPreemptionFacts(state, pod)
    }

    /// A pod always takes the node that was bought for it, and a paused Berth would buy no other.
    private func avoidEnds(_ pod: inout PodState) {
        if self.spotAvoidance.excused.contains(pod.key) { pod.stopCost.acceptsSpot = true }
        guard let wish = self.spotAvoidance.ends.wishes[pod.key] else { return }
        pod.replica?.isOnly = true
        if !self.view.isPaused, self.decided.boughtNodes[pod.key] == nil, let seconds = wish.leastEndSeconds {
            // It takes such a node before it stops other work.
            (pod.constraints.leastEndSeconds, pod.mayPreempt) = (seconds, false)
        }
    }

    private func plannedState(_ pod: ObservedPod) -> PodState? {
        var state = pod.state
        // Berth's own pin would make every released pod a shape of its own, and spoil the estimate of future demand.
        if pod.isPinnedByUs { state.dropPin() }
        if self.view.isLeaving(pod) {
            // The pod still holds its capacity, but must no longer count towards its gang's minimum.
            state.group = nil
            if state.node == nil, !state.isTerminating, let pinned = pod.pinnedNode,
                self.view.holdsPinnedNode(pod, self.view.now)
            {
                state.schedulingPhase = .bound(pinned)
            }
            state.isTerminating = true
            return state.node == nil ? nil : state
        }
        guard state.node == nil else { return state }
        if let pinned = pod.pinnedNode {
            state.schedulingPhase = self.view.phase(of: pod, pinnedTo: pinned, self.view.now)
        } else if let assignment = self.view.decisions.assignment(of: state.key) {
            state.schedulingPhase = .bound(assignment.node)
            state.holdDevices(of: assignment)
            state.stopCost.startTerms = assignment.startTerms
            if let until = assignment.borrowedUntilSeconds { state.runTime.borrowedUntilSeconds = until }
            state.knownDevices.removeAll(where: \.isAssumed)
            if !state.claimedDevices.isEmpty { state.claimedDevices = self.view.claimedDevices(of: assignment) }
        } else if let refusal = self.view.decisions.refusals[state.key], refusal.untilMillis > self.view.now {
            state.begin(.refusedCall(refusal.message))
        }
        return state
    }

    /// The pod's state, with the facts about preemption that only the control loop knows, such as its nominated node.
    private func withPreemptionFacts(_ state: PodState, _ pod: ObservedPod) -> PodState {
        var state = state
        self.view.history.apply(to: &state)
        if state.isTerminating {
            state.isTerminationOverdue = self.view.isTerminationOverdue(state.key, self.view.now)
            state.stopCost.goneBySeconds = pod.terminatesBySeconds ?? 0
        } else if state.node != nil, ![0, state.stopCost.graceSeconds].contains(pod.graceSeconds) {
            state.stopCost.graceSeconds = pod.graceSeconds
        }
        // A pod is not a victim while its binding is in progress, because the binding may still succeed. Neither is a
        // pod on which the API server recently rejected an action.
        if state.node != nil, pod.state.node == nil || self.view.decisions.isLeftAlone(state.key, self.view.now) {
            state.isProtected = true
        }
        if let group = state.group, self.unsettledGroups.contains(group) { state.isProtected = true }
        guard state.node == nil else { return state }
        if let node = self.decided.boughtNodes[state.key] { state.boughtNode = node }
        // A nomination that only keeps a bought node is no reservation. An earlier leader may have written it.
        if state.nominatedNode != nil, state.group != nil, pod.mechanism == .gate,
            state.boughtNode != nil || self.decided.hiddenNominees.contains(state.key)
        {
            state.nominatedNode = nil
        }
        if let node = self.decided.nominations[state.key] { state.nominatedNode = node }
        if self.purchaseWaits.podsAwaitingNodes.contains(state.key) { state.queueStanding = .awaitsNewNode }
        if let room = self.rooms.first(where: { self.view.now < $0.end && $0.members.contains(pod.state.key) }) {
            (state.queueStanding, state.nominatedNode) = (.awaitsMoves, room.nodes[state.key])
        }
        if self.view.configuration.isPlacedByOthers(pod) || !pod.canUseNominatedNodes { state.mayBorrow = false }
        if self.view.isPaused || self.preemptions.isPaused(state.key, self.view.now)
            || !self.view.configuration.plansVictims(for: pod)
        {
            state.mayPreempt = false
        }
        if self.preemptions.hasBegun(for: state.key) { state.hasPreempted = true }
        return state
    }
}

extension PodGroup {
    /// Stands for a group that pods name but that does not exist.
    init(missing key: PodGroupKey) {
        self.init(key: key, minMember: 1, problem: "pod group \(key) does not exist")
    }
}
