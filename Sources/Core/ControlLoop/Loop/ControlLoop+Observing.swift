import CapacityPlanner
import SchedulingCycle
import SchedulingModel

extension ControlLoop {
    /// - Returns: Whether a plan could differ from the last one.
    mutating func replaceAll(by cluster: ObservedCluster, _ now: Instant) -> Bool {
        let before = self.cluster
        self.kept.discard()
        self.cluster.replace(by: cluster)
        var isNews =
            !before.hasSynced || self.nodes != before.nodes || self.groups != before.groups
            || self.topology != before.topology || self.budgets != cluster.budgets
        for name in before.nodes.keys where self.nodes[name] == nil { self.noteNodeGone(name, now) }
        if self.declare(cluster.pools) { isNews = true }
        self.launches.replaceClaims(by: cluster.claims, self.poolView, &self.outbox)
        for claim in cluster.claims { self.declareZone(of: claim) }
        self.take(cluster.budgets, now)
        let listed = Dictionary(cluster.pods.map { ($0.state.key, $0) }) { $1 }
        for pod in self.pods.values where listed[pod.state.key] == nil {
            if self.forget(pod.state.key, uid: pod.uid) { isNews = true }
        }
        // A scheduler's verdict is compared with the pods on the node, so these come first.
        for pod in listed.values where pod.schedulerVerdict == nil { if self.see(pod, now) { isNews = true } }
        for pod in listed.values where pod.schedulerVerdict != nil { if self.see(pod, now) { isNews = true } }
        // The first list delivers all existing pods at once, so it does not show which groups got a member recently.
        if !before.hasSynced { self.gathering.forgetAll() }
        if !before.hasSynced, self.isLeader { _ = self.purchaseWaits.recall(self.view) }
        for node in cluster.nodes { self.noteNode(node, now) }
        return isNews
    }

    /// - Returns: Whether a plan could differ from the last one. A newer version with the same content is stored but
    ///   changes no plan.
    @discardableResult
    mutating func see(_ pod: ObservedPod, _ now: Instant) -> Bool {
        var pod = pod
        // A caller that does not import its pods can say this only through `isRecreated`.
        if !pod.isRecreated, pod.state.stopCost.ownCause == .unstated { pod.state.stopCost.ownCause = .noController }
        let key = pod.state.key
        let known = self.pods[key]
        if let known {
            guard pod.version > known.version || (pod.version == known.version && pod.uid == known.uid)
            else {
                return false
            }
            if pod.uid != known.uid { self.forget(key, uid: known.uid) }
        }
        if pod.state.node != nil, known?.uid == pod.uid, known?.state.node == nil, pod.mechanism == .scheduler,
            !pod.isPinnedByUs
        {
            self.decisions.noteForeignBinding(of: pod.state, now)
        }
        // The leader ends a hold for the pods that it places itself when it decides that.
        if let node = pod.state.node, known?.uid == pod.uid ? known?.state.node == nil : self.cycleCount > 0,
            self.isLeader ? pod.mechanism == .scheduler && !pod.isPinnedByUs : self.role == .follower
        {
            self.notePlacement(of: pod.state, on: node)
        }
        if known?.uid != pod.uid, !pod.isLateMember {
            self.history.noteNew(pod.state, self.configuration.wallTime(at: now))
        }
        if known?.uid != pod.uid, pod.state.runTime.queuedSeconds != nil { self.holds.noteReturn(of: pod.state) }
        if known == nil { self.impairedGangs.recallLoss(from: pod, now) }
        let earlier = known?.uid == pod.uid ? known : nil
        self.directReleases.podChanged(pod, known: earlier, isFirstList: self.cycleCount == 0, among: self.nodes, now)
        self.cluster.take(pod, now)
        if !pod.isLateMember, known.map(pod.takesSamePart) != true {
            self.lateMembers.noteChange(in: pod.state.group ?? known?.state.group)
        }
        if pod.state.isTerminating, known?.state.isTerminating == false { self.noteStop(of: pod) }
        self.health.podChanged(pod.state, now)
        if known?.uid != pod.uid, pod.state.node == nil, let key = pod.state.group {
            self.gathering.noteMember(of: key, self.groups[key], now)
        }
        // A placement ends here: it has taken effect or is obsolete. An eviction ends only when the pod is gone.
        // The binding of a pod that was pinned before is still in progress.
        let isSettled =
            pod.state.node != nil || pod.pinnedNode != nil && earlier?.pinnedNode == nil || pod.state.isTerminating
        if isSettled, self.decisions.assignment(of: key) != nil { self.decisions.end(on: key) }
        self.holds.nominations.noteShown(pod.state.nominatedNode, of: key)
        let hasCapacity = pod.schedulerVerdict != nil && self.hasFreeCapacity(forPinned: pod)
        // The first list does not show which of its pinned pods had a gate before.
        let isCopy = earlier == nil && self.cycleCount > 0
        self.recovery.podChanged(pod, known: earlier, isCopy: isCopy, hasCapacity: hasCapacity, now)
        let isNews = known.map { !$0.saysTheSame(as: pod) } ?? true
        if isNews || pod.replica != known?.replica { self.kept.noteChange(of: key) }
        if pod.state.nominatedNode != known?.state.nominatedNode {
            self.decisions.noteNomination(of: pod.state, isWatched: true, now)
        }
        // Berth's own nomination changes no plan: the snapshot already has the pod on that node.
        return isNews && !self.isOwnNomination(pod, known)
    }

    /// Whether the only change is the nomination of a pod that is about to be released.
    private func isOwnNomination(_ pod: ObservedPod, _ known: ObservedPod?) -> Bool {
        guard var known, let node = self.decisions.assignment(of: pod.state.key)?.node, pod.state.nominatedNode == node
        else { return false }
        known.state.nominatedNode = node
        return known.saysTheSame(as: pod)
    }

    /// - Returns: Whether the pod was known.
    @discardableResult
    mutating func forget(_ key: PodKey, uid: String) -> Bool {
        guard let pod = self.pods[key], pod.uid == uid else { return false }
        if let node = pod.state.node, let gang = self.gangs.gang(of: pod.state), !pod.isLateMember {
            self.impairedGangs.podRemoved(pod.state, from: self.nodes[node], self.now)
            self.holds.noteLoss(of: pod, from: gang, self.cluster.owners, self.now)
        }
        if pod.state.node == nil, pod.state.runTime.queuedSeconds != nil, self.holds.nominations[key] != nil,
            pod.state.standIn == nil
        {
            let gang = self.gangs.gang(of: pod.state)
            self.holds.noteRequeue(of: (gang.map(self.stayingMembers) ?? [pod]).map(\.state), in: gang, self.now)
        }
        if !pod.isLateMember { self.lateMembers.noteChange(in: pod.state.group) }
        if !pod.state.isTerminating { self.noteStop(of: pod) }
        self.cluster.remove(key)
        if let node = self.cluster.outdateNUMAReport(after: pod.state) { self.kept.noteChange(of: node) }
        self.health.podRemoved(pod.state, from: self.cluster, self.now)
        self.kept.noteChange(of: key)
        self.decisions.podRemoved(key)
        self.recovery.podRemoved(key)
        self.preemptions.forget(key)
        self.purchaseWaits.forget(key)
        self.history.inherited[key] = nil
        self.spotAvoidance.forget(key)
        self.cleanups.forget(key)
        self.holds.nominations.forget(key)
        self.checkpointMarks.podRemoved(key)
        return true
    }

    /// Ends the hold of a moved pod whose successor this may be.
    mutating func notePlacement(of pod: PodState, on node: NodeName) {
        guard let left = self.holds.notePlacement(of: pod, in: self.gangs.gang(of: pod), on: node, self.pods) else {
            return
        }
        self.disruptions.noteSuccessor(from: left, on: node)
    }

    private mutating func noteStop(of pod: ObservedPod) {
        let hasSucceeded: Bool = self.holds.succeeded.contains(pod.state.key)
        self.disruptions.podLeft(
            pod.state.key, from: hasSucceeded ? nil : self.gangs.gang(of: pod.state),
            mayObeyNotice: pod.state.stopCost.kind == .resumes)
        if pod.state.node != nil { self.holds.noteStop(of: pod.state, in: self.gangs.gang(of: pod.state), self.now) }
        self.extenderBookings.noteStop(of: pod.state, self.gangs)
        self.history.noteStop(of: pod, hasSucceeded: hasSucceeded, self.view)
        if pod.replica != nil { self.lostReplicas.noteStop(of: pod, self.view) }
    }

    mutating func noteChange(of group: PodGroupKey) {
        self.kept.noteChange(of: group)
        guard self.kept.decided.probation.isActive else { return }
        // Whether a member avoids nodes on probation depends on the size of its group.
        for member in self.cluster.members(of: group) { self.kept.noteChange(of: member.state.key) }
    }

    mutating func noteNode(_ node: NodeState, _ now: Instant) {
        self.cluster.noteMachine(of: node)
        self.launches.noteIfLeftOver(node, self.poolView, &self.outbox)
        guard self.isLeader else { return }
        for machine in self.cluster.machinesByNode[node.name] ?? [] { self.launches.nodeChanged(of: machine) }
        self.perform(self.interruptions.nodeChanged(node, self.view))
        guard node.replacementTaint != nil, self.view.fate(of: node.name) == .stays else { return }
        // A node outlasts its deleted machine, and must keep its taints.
        let isGivenUp: Bool =
            node.taints.contains(.scaleDown) || node.machine.map(self.launches.tombstones.isGone) == true
        if !isGivenUp { self.perform([.resumeScaleDown(node)]) }
    }

    mutating func noteNodeGone(_ name: NodeName, _ now: Instant) {
        if self.isLeader { self.decisions.doubtPlacements(on: name, now) }
        for machine in self.cluster.machinesByNode[name] ?? [] { self.launches.nodeChanged(of: machine) }
        self.cluster.forgetMachine(of: name)
        self.deadNodes.forget(name)
        self.scaleDowns.nodeRemoved(name)
        self.disruptions.forget(name)
        self.taintWrites.nodeRemoved(name)
        self.perform(self.interruptions.nodeRemoved(name, self.view))
    }

    /// Stores new PodDisruptionBudgets. Gangs below their minimum that a budget protected from eviction are checked
    /// again.
    mutating func take(_ budgets: [DisruptionBudget], _ now: Instant) {
        guard self.budgets != budgets else { return }
        self.cluster.take(budgets)
        self.recovery.budgetsChanged(now)
    }

    /// - Returns: Whether the pools have changed.
    mutating func declare(_ configured: [NodePool]) -> Bool {
        self.monthlyLimit.configured = configured
        let pools = self.addingZonesOfLaunches(to: self.monthlyLimit.pools)
        guard self.templates.declared != pools else { return false }
        self.templates.declare(pools)
        if !self.configuration.planner.queue.guarantees.isEmpty {
            self.cluster.buyableDevices = pools.buyableDevices
        }
        return true
    }

    /// Every node passes through the `HealthTracker` before the rest of the loop sees it.
    ///
    /// - Returns: Whether the node has changed.
    mutating func see(_ observed: NodeState, _ now: Instant) -> Bool {
        var node = self.health.judge(observed, known: self.nodes[observed.name], now)
        node.countNUMAPods(known: self.nodes[observed.name], self.pods(on: observed.name))
        let isNews = self.cluster.take(node)
        self.noteNode(node, now)
        if isNews { self.kept.noteChange(of: node.name) }
        return isNews
    }

    /// Updates the nodes whose health has changed with time or with other nodes, and stores the memory of faults.
    mutating func reviewHealth(_ now: Instant) {
        guard self.hasSynced else { return }
        self.judgeAgain(self.health.reviewRefusals(self.nodes, now), now)
        self.judgeAgain(self.health.takeStale(now), now)
        self.health.reviewOutage(nodeCount: self.nodes.count, now)
        if let call = self.health.takeStoreCall(isLeader: self.isLeader, now) { self.outbox.ask(.faults(call)) }
    }

    private mutating func judgeAgain(_ names: [NodeName], _ now: Instant) {
        for name in names {
            if let node = self.nodes[name], self.see(node, now) { self.outbox.requestCycle() }
        }
    }
}
