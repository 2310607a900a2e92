import SchedulingCycle
import SchedulingModel

extension ControlLoop {
    /// Updates `kept.snapshot` to the cluster as if all decisions in progress had been carried out.
    ///
    /// - Returns: See `KeptSnapshot.update(to:)`.
    mutating func updateSnapshot(_ now: Instant) -> SnapshotChanges? {
        // The reviews below change nothing that this view shows.
        let view: ClusterView = self.view(at: now)
        var decided = self.decidedFacts(view, now)
        let waiting: [PodGroupKey] = self.topologyWaits.review(
            since: self.kept, restarted: decided.restartedGangs, in: self.cluster,
            atSeconds: self.configuration.wallTime(at: now).seconds)
        for group in waiting { self.kept.noteChange(of: group) }
        self.notePodsChangedWithoutEvent(now)
        for pod in self.spentMonth.review(since: self.kept, restarted: decided.restartedGangs, view) {
            self.kept.noteChange(of: pod)
        }
        if self.hasPools, !self.isPaused {
            self.emptyMachines.review(
                since: self.kept, decided, offSpot: self.spotAvoidance.pods, self.purchaseWaits, view)
            for (pod, nodes) in self.emptyMachines.avoided {
                decided.avoidedNodes[pod, default: []] += nodes
                decided.waits[pod] = decided.waits[pod] ?? nodes.first.map(Wait.cheaperMachine)
            }
        } else {
            self.emptyMachines.rest()
        }
        decided.pods.formUnion(Array(decided.avoidedNodes.keys) + decided.waits.keys)
        let planned: PlannedCluster = PlannedCluster(
            view: view, decided: decided, unsettledGroups: self.kept.unsettledGroups,
            topologyWaits: self.topologyWaits, spotAvoidance: self.spotAvoidance, spentMonth: self.spentMonth,
            purchaseWaits: self.purchaseWaits, rooms: self.disruptions.rooms,
            preemptions: self.preemptions)
        return self.kept.update(to: planned)
    }

    /// Decisions change pods, and so do the passing of time, their nodes and the other members of their gangs.
    private mutating func notePodsChangedWithoutEvent(_ now: Instant) {
        for pod in self.decisions.takeChangedPods() { self.kept.noteChange(of: pod) }
        self.kept.noteIndirectChanges(in: self.cluster, self.decisions, self.configuration, now)
        for pod in self.spotAvoidance.review(self.kept.changedPods, self.purchaseWaits, self.view) {
            self.kept.noteChange(of: pod)
        }
        if self.configuration.planner.preempts { self.kept.reviewUnsettledGroups(in: self.cluster, self.decisions) }
    }

    private mutating func decidedFacts(_ view: ClusterView, _ now: Instant) -> DecidedFacts {
        var facts = DecidedFacts(time: now)
        facts.endSecondsByMachine = self.launches.table.endSecondsByMachine
        facts.spotMachines = self.launches.table.spotMachines
        facts.nodesBeyondMonthlyLimit = view.nodesBeyondMonthlyLimit
        facts.waits = self.waits(view)
        facts.pods = self.pinned.podsToCompare(now).union(self.decisions.refusals.keys).union(self.preemptions.pods)
        facts.nominations = self.holds.nominations.nodes
        facts.pods.formUnion(self.disruptions.rooms.flatMap(\.members))
        facts.closedNodes = view.closedNodes()
        self.extenderBookings.review(closed: facts.closedNodes, view)
        facts.bookings = self.extenderBookings.confirmed
        facts.pods.formUnion(facts.bookings.byPod.keys)
        facts.lostReplicas = self.lostReplicas.review(view)
        facts.pods.formUnion(facts.lostReplicas.keys)
        self.holds.review(view, isLeader: self.isLeader)
        (facts.standIns, facts.restartedGangs) = (self.holds.standIns(view), self.holds.restartedGangs)
        if !self.launches.table.holdingTokens.isEmpty { self.addLaunchHolds(to: &facts, view) }
        // A follower's extender would otherwise give bought nodes to other work.
        if !self.isLeader, let launches = self.launches.followed(self.poolView) {
            var loop: ControlLoop = self
            loop.launches = launches
            self.addLaunchHolds(to: &facts, ClusterView(of: loop, at: view.now))
        }
        facts.hiddenNominees = self.holds.nominations.hiddenPods
        facts.pods.formUnion(facts.restartedGangs.keys.flatMap(view.stayingMembers).map(\.state.key))
        facts.avoidedNodes = view.driftedNodes(avoidedBy: facts.restartedGangs.keys)
        facts.drains = DrainRule(view)
        if facts.drains.isActive { facts.standIns = facts.standIns.mapValues(facts.drains.admitting) }
        facts.probation = self.precautions.probation
        facts.probation.isActive = self.health.hasProbation
        facts.pausedControllers = self.pausedControllers
        facts.idlePods = self.precautions.idleHolders.pods
        return facts
    }

    /// A pod has one wait. Those that keep it from all nodes come last, and replace the others.
    private mutating func waits(_ view: ClusterView) -> [PodKey: Wait] {
        var waits: [PodKey: Wait] = self.purchaseWaits.surveyed
        for pod in self.spreadWaits.review(view) { waits[pod] = .otherNewNodes }
        if !self.cluster.launchers.isEmpty {
            for pod in view.waitingLaunchers { waits[pod] = .workers }
        }
        waits.merge(self.startTimeouts.waits(view)) { $1 }
        for pod in self.gathering.review(view).flatMap(self.cluster.members) { waits[pod.state.key] = .members }
        return waits
    }

    private mutating func addLaunchHolds(to facts: inout DecidedFacts, _ view: ClusterView) {
        let (offSpot, waits) = (self.spotAvoidance.pods, facts.waits)
        let held: LaunchHolds = LaunchHolds(view, besides: Array(facts.standIns.values)) { state in
            var pod: PodState = state
            if offSpot.contains(pod.key) { pod.constraints.avoidsSpot = true }
            if let wait = waits[pod.key] { pod.begin(wait) }
            return pod
        }
        self.holds.nominations.hideEarlier(
            of: view.launches.table.holdingTokens.compactMap { view.launches[$0]?.claim }, view)
        self.launches.endHolds(of: held.endedTokens)
        facts.boughtNodes = held.nodes
        facts.pods.formUnion(held.nodes.keys)
        for standIn in held.standIns { facts.standIns[standIn.key] = standIn }
    }
}
