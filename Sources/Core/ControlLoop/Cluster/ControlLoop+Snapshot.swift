import SchedulingCycle
import SchedulingModel

extension ControlLoop {
    /// Updates `kept.snapshot` to the cluster as if all decisions in progress had been carried out.
    ///
    /// Most of a large cluster does not change between two cycles. An object is compared again only if the watch or a
    /// decision has changed it since the last cycle, or if it is among the `DecidedFacts` of that cycle or this one.
    ///
    /// - Returns: The changes since the last snapshot; nil if the snapshot was built from scratch.
    /// - Complexity: O(*k* log *n*) for *k* compared objects out of *n*.
    mutating func updateSnapshot(_ now: Instant) -> SnapshotChanges? {
        let decided = self.decidedFacts(now)
        self.reviewTopologyWaits(now)
        self.notePodsChangedWithoutEvent(now)
        guard !self.kept.isDiscarded else {
            let (snapshot, missing) = self.rebuiltSnapshot(decided, now)
            self.kept.replace(by: snapshot)
            self.kept.settle(decided, missingGroups: missing)
            return nil
        }
        var changes = self.changes(to: self.kept.snapshot, decided, now)
        self.kept.apply(changes)
        let missing = self.missingGroups(after: changes)
        var regrouping = SnapshotChanges()
        for key in self.kept.changedGroups.union(missing.symmetricDifference(self.kept.missingGroups)) {
            let group = self.groups[key].map { self.topologyWaits.planned($0, among: self.gangs) }
            regrouping.note(
                missing.contains(key) ? PodGroup(missing: key) : group, for: key, before: self.kept.snapshot.group(key))
        }
        self.kept.apply(regrouping)
        (changes.changedGroups, changes.removedGroups) = (regrouping.changedGroups, regrouping.removedGroups)
        self.kept.settle(decided, missingGroups: missing)
        #if DEBUG || BERTH_CHECKS
        precondition(
            self.kept.snapshot.whole == self.rebuiltSnapshot(decided, now).snapshot,
            "the incrementally updated snapshot differs from a rebuilt one")
        #endif
        return changes
    }

    private func rebuiltSnapshot(
        _ decided: DecidedFacts, _ now: Instant
    ) -> (snapshot: ClusterSnapshot, missingGroups: Set<PodGroupKey>) {
        let pods = self.pods.values.compactMap { self.fact($0, decided, now) } + decided.standIns.values
        let missing = Set(pods.lazy.compactMap(\.group)).subtracting(self.groups.keys)
        let groups = self.groups.values.map { self.topologyWaits.planned($0, among: self.gangs) }
        let snapshot = ClusterSnapshot(
            nodes: self.nodes.values.map { Self.state($0, decided) }, pods: pods,
            groups: groups + missing.map(PodGroup.init(missing:)), topology: self.topology,
            budgets: self.plannedBudgets)
        return (snapshot, missing)
    }

    private func changes(to snapshot: PatchedSnapshot, _ decided: DecidedFacts, _ now: Instant) -> SnapshotChanges {
        var changes = SnapshotChanges()
        let before = self.kept.decided
        var pods = self.kept.changedPods.union(before.pods).union(decided.pods)
        pods.formUnion(Array(before.standIns.keys) + decided.standIns.keys)
        pods.formUnion(decided.probation.affectedPods(since: before.probation, in: self.cluster))
        pods.formUnion(before.idlePods.symmetricDifference(decided.idlePods))
        let controllers = before.pausedControllers.symmetricDifference(decided.pausedControllers)
        if !controllers.isEmpty {
            pods.formUnion(self.pods.values.filter { controllers.contains($0.state.controller) }.map(\.state.key))
        }
        for key in pods {
            let before = snapshot.pod(key)
            let state = self.pods[key].flatMap { self.fact($0, decided, now) } ?? decided.standIns[key]
            guard state != before else { continue }
            if let state { changes.pods.append(state) } else { changes.removedPods.append(key) }
        }
        var nodes = self.kept.changedNodes.union(before.closedNodes).union(decided.closedNodes)
        let (ends, formerEnds) = (decided.endSecondsByMachine, before.endSecondsByMachine)
        if ends != formerEnds {
            let machines = (Array(ends.keys) + formerEnds.keys).filter { ends[$0] != formerEnds[$0] }
            nodes.formUnion(machines.compactMap { self.cluster.nodeByMachine[$0] })
        }
        if decided.spotMachines != before.spotMachines {
            nodes.formUnion(
                decided.spotMachines.symmetricDifference(before.spotMachines).compactMap {
                    self.cluster.nodeByMachine[$0]
                })
        }
        for name in nodes {
            let before = snapshot.node(name)
            let state = self.nodes[name].map { Self.state($0, decided) }
            guard state != before else { continue }
            if let state { changes.nodes.append(state) } else { changes.removedNodes.append(name) }
        }
        if snapshot.topology != self.topology { changes.topology = self.topology }
        if case let budgets = self.plannedBudgets, snapshot.budgets != budgets { changes.budgets = budgets }
        return changes
    }

    // MARK: Decisions

    private var plannedBudgets: [DisruptionBudget] {
        self.budgets.isEmpty || !self.decisions.isEvicting ? self.budgets : self.ledger().budgets
    }

    /// Decisions change pods, and so do the passing of time, their nodes and the other members of their gangs.
    private mutating func notePodsChangedWithoutEvent(_ now: Instant) {
        for pod in self.decisions.takeChangedPods() { self.kept.noteChange(of: pod) }
        for node in self.kept.changedNodes {
            // The positions of their claimed devices depend on the node.
            for pod in self.decisions.placedPods(on: node) { self.kept.noteChange(of: pod) }
            // A pinned pod holds its node only while that exists.
            for pod in self.cluster.pods(on: node) where pod.state.node == nil {
                self.kept.noteChange(of: pod.state.key)
            }
        }
        let overdue = self.cluster.terminations.reaching(
            self.configuration.leavingMillis, after: self.kept.decided.time)
        for (pod, _) in overdue.prefix(while: { $0.time <= now }) { self.kept.noteChange(of: pod) }
        if self.hasPools || !self.spotAvoidance.isEmpty {
            for pod in self.spotAvoidance.review(self.kept.changedPods, self.predecessors, self.view) {
                self.kept.noteChange(of: pod)
            }
        }
        if self.configuration.planner.preempts { self.kept.reviewUnsettledGroups(in: self.cluster, self.decisions) }
    }

    private mutating func decidedFacts(_ now: Instant) -> DecidedFacts {
        var facts = DecidedFacts(time: now)
        facts.endSecondsByMachine = self.launches.table.endSecondsByMachine
        facts.spotMachines = self.launches.table.spotMachines
        let gathering = self.gatheringGroups(now)
        facts.gatheringGroups = gathering
        facts.pods = self.pinned.podsToCompare(now).union(self.decisions.refusals.keys).union(self.preemptions.pods)
        facts.pods.formUnion(self.holds.nominations.nodes.keys)
        if !self.moves.isIdle { facts.pods.formUnion(self.moves.awaiting) }
        facts.pods.formUnion(gathering.flatMap(self.cluster.members).map(\.state.key))
        facts.closedNodes = self.closedNodes()
        let view = self.view(at: now)
        self.extenderBookings.review(closed: facts.closedNodes, view)
        facts.bookings = self.extenderBookings.confirmed
        facts.pods.formUnion(facts.bookings.byPod.keys)
        facts.delayedPods = self.spreadWaits.review(view)
        facts.pods.formUnion(facts.delayedPods)
        self.holds.review(view)
        (facts.standIns, facts.restartedGangs) = (self.holds.standIns(view), self.holds.restartedGangs)
        facts.pods.formUnion(facts.restartedGangs.keys.flatMap(view.stayingMembers).map(\.state.key))
        facts.probation = self.probation
        facts.probation.isActive = !self.health.nodesOnProbation.isEmpty
        facts.pausedControllers = self.health.refusals.pausedControllers
        facts.idlePods = self.idleHolders.pods
        facts.pausedGroups = Set(self.startTimeouts.pauses(at: now).keys.flatMap(self.gangs.groups(of:)).map(\.key))
        facts.pods.formUnion(facts.pausedGroups.flatMap(self.cluster.members).map(\.state.key))
        return facts
    }

    private static func state(_ node: NodeState, _ decided: DecidedFacts) -> NodeState {
        var node = node
        if !decided.endSecondsByMachine.isEmpty, node.endSeconds == nil, let machine = node.machine {
            node.endSeconds = decided.endSecondsByMachine[machine]
        }
        if !decided.spotMachines.isEmpty, node.machine.map(decided.spotMachines.contains) == true { node.isSpot = true }
        guard decided.closedNodes.contains(node.name), !node.taints.contains(.scaleDown) else { return node }
        node.taints.append(.scaleDown)
        return node
    }

    /// The groups that pods in the snapshot name, but that do not exist.
    private func missingGroups(after changes: SnapshotChanges) -> Set<PodGroupKey> {
        let snapshot = self.kept.snapshot
        let named = self.kept.missingGroups.union(self.kept.changedGroups).union(changes.pods.compactMap(\.group))
        // The closure below copies the loop, even for an empty set.
        guard !named.isEmpty else { return [] }
        return named.filter { group in
            self.groups[group] == nil
                && self.cluster.members(of: group).contains { snapshot.pod($0.state.key)?.group == group }
        }
    }

    /// The pod's state with its decisions applied; nil for a pod that neither holds capacity nor needs it any longer.
    private func fact(_ pod: ObservedPod, _ decided: DecidedFacts, _ now: Instant) -> PodState? {
        guard var state = self.plannedState(pod, now) else { return nil }
        if state.node == nil, let booking = decided.bookings.byPod[state.key], booking.uid == pod.uid {
            booking.place(&state)
        }
        if state.schedulingPhase == .pending, let group = state.group, decided.gatheringGroups.contains(group) {
            state.schedulingPhase = .awaitingMembers
        }
        if state.schedulingPhase == .pending, let group = state.group, decided.pausedGroups.contains(group) {
            state.schedulingPhase = .invalid("its gang waits after a start timeout")
        }
        if state.schedulingPhase == .pending, decided.delayedPods.contains(state.key) {
            state.schedulingPhase = .awaitingMembers
        }
        if state.node != nil, decided.idlePods.contains(state.key) { state.markIdle() }
        if state.node == nil, !decided.restartedGangs.isEmpty,
            let since = self.gangs.gang(of: state).flatMap({ decided.restartedGangs[$0] })
        {
            (state.queueStanding, state.creationSeconds) = (.resumes, min(since, state.creationSeconds))
        }
        if state.node == nil, self.spotAvoidance.pods.contains(state.key) { state.constraints.avoidsSpot = true }
        decided.probation.restrict(&state, in: self.groups)
        state.markRefused(ifAmong: decided.pausedControllers)
        return self.withPreemptionFacts(state, pod, self.kept.unsettledGroups, now)
    }

    private func plannedState(_ pod: ObservedPod, _ now: Instant) -> PodState? {
        var state = pod.state
        // Berth's own pin would make every released pod a shape of its own, and spoil the estimate of future demand.
        if pod.isPinnedByUs { state.dropPin() }
        if self.isLeaving(pod) {
            // The pod still holds its capacity, but must no longer count towards its gang's minimum.
            state.group = nil
            if state.node == nil, !state.isTerminating, let pinned = pod.pinnedNode, self.holdsPinnedNode(pod, now) {
                state.schedulingPhase = .bound(pinned)
            }
            state.isTerminating = true
            return state.node == nil ? nil : state
        }
        guard state.node == nil else { return state }
        if let pinned = pod.pinnedNode {
            state.schedulingPhase = self.phase(of: pod, pinnedTo: pinned, now)
        } else if let assignment = self.decisions.assignment(of: state.key) {
            state.schedulingPhase = .bound(assignment.node)
            state.holdDevices(of: assignment)
            if let until = assignment.borrowedUntilSeconds { state.runTime.borrowedUntilSeconds = until }
            state.knownDevices.removeAll(where: \.isAssumed)
            if !state.claimedDevices.isEmpty { state.claimedDevices = self.claimedDevices(of: assignment) }
        } else if let refusal = self.decisions.refusals[state.key], refusal.untilMillis > now,
            state.schedulingPhase == .pending
        {
            state.markInvalid(refusal.message, cause: .refusedCall)
        }
        return state
    }

    /// The assignment's DRA devices, with their positions in the node's current device list. Positions are looked up by
    /// name, because a driver may reorder its devices. Devices that no longer exist are left out.
    func claimedDevices(of assignment: Assignment) -> [ClaimedDevice] {
        let (claimed, names) = (assignment.claimedDevices, assignment.allocatedDevices)
        // An assignment has no device names if kube-scheduler allocates the devices. Berth then only assumes which
        // devices the pod gets.
        guard names.count == claimed.count else { return claimed }
        let devices = self.nodes[assignment.node]?.claimableDevices?.devices ?? []
        return zip(claimed, names).compactMap { claimed, name in
            let position = devices.firstIndex {
                $0.name == name.device && $0.driver == name.driver
                    && $0.pool ?? assignment.node.rawValue == name.pool
            }
            guard let position else { return nil }
            var claimed = claimed
            claimed.device = position
            return claimed
        }
    }
}

extension PodGroup {
    /// Stands for a group that pods name but that does not exist.
    fileprivate init(missing key: PodGroupKey) {
        self.init(key: key, minMember: 1, problem: "pod group \(key) does not exist")
    }
}
