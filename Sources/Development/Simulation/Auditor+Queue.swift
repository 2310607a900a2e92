import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Checks that no workload waits past its bound without a reservation, and that none is kept for nobody. At the end no
/// pod with a run time is left, so the final checks also find a reservation that remains.
extension Auditor {
    /// How long the leader's decisions may differ from its own analysis of the whole cluster.
    private static let patienceMillis: Int64 = 60_000

    /// Reports a pod that is sent to capacity which is kept for another workload of its own priority. A gang may
    /// take what another one would use for members above its minimum. A gang that is whole again keeps nothing.
    mutating func checkStandIns(
        _ actions: [Action], in placements: PublishedPlan, _ policy: QueuePolicy, atMillis now: Int64
    ) {
        let snapshot = placements.snapshot
        for action in actions {
            guard case let target = action.target, let name = Self.destination(of: action, in: placements.plan),
                let node = snapshot.nodeIndex(of: name).map({ snapshot.nodes[$0] }),
                let pod = snapshot.podIndex(of: target.key).map({ snapshot.pods[$0] }), pod.node == nil
            else { continue }
            let own = pod.group.map(StandIn.Workload.gang) ?? .controller(pod.controller)
            // A gang has the highest priority of its waiting members. Those that Kueue has admitted go before other work.
            if pod.group != nil,
                snapshot.pods.contains(where: {
                    $0.group == pod.group && $0.schedulingPhase == .pending && $0.priority > pod.priority
                })
            {
                continue
            }
            // Two holds may want the same capacity.
            if snapshot.pods.contains(where: {
                $0.standIn?.workload == own && $0.nominatedNode == name && $0.requests == pod.requests
            }) {
                continue
            }
            let others = snapshot.pods.filter { $0.node == node.name }
            // What a higher priority takes or reserves is not kept for a lower one.
            let assigned: Set<PodKey> = Set(placements.plan.assignments.filter { $0.node == name }.map(\.pod))
            let higher = snapshot.pods.filter {
                $0.node == nil && ($0.nominatedNode == name || assigned.contains($0.key)) && $0.priority > pod.priority
            }
            for standIn in snapshot.pods where standIn.nominatedNode == node.name {
                guard let held = standIn.standIn else { continue }
                if held.cause == .spare { self.healthCounts.placementsOnSpares += 1 }
                guard held.workload != own, pod.priority == standIn.priority, standIn.constraints.selects(node),
                    standIn.excludingPause(of: node) == nil,
                    standIn.constraints.untoleratedTaint(of: node)?.key != Taint.drain(atSeconds: 0).key,
                    node.takes(standIn, beside: others + higher), !node.takes(standIn, beside: others + [pod])
                else { continue }
                // `takes` does not count claimed devices.
                let claimedCount: Int = others.reduce(standIn.deviceCount) { $0 + $1.claimedDevices.count }
                if standIn.claimsDevices, claimedCount > node.claimableDevices?.devices.count ?? 0 { continue }
                let waitingCount: Int? = held.workload.gang.flatMap { Self.extraPendingCount(of: $0, in: placements) }
                if let waitingCount, waitingCount > 0 ? pod.group != nil : held.cause == .lostMember { continue }
                if held.cause == .newNodes, waitingCount == 0, Self.starts(held.workload.gang, in: placements) {
                    continue
                }
                if held.cause == .lostMember, Self.takesBack(pod, from: standIn, in: placements, policy) { continue }
                if Self.backfills(pod, on: name, for: held, in: placements) { continue }
                if held.cause == .newNodes {
                    // What such pods of the same plan leave of the node is of no use to the purchase's work.
                    let passing: [PodState] = snapshot.pods.filter {
                        assigned.contains($0.key) && Self.mayPassPurchase($0, in: placements, policy)
                    }
                    if Self.mayPassPurchase(pod, in: placements, policy) { continue }
                    if !node.takes(standIn, beside: others + passing) { continue }
                }
                self.report("\(target.key) takes the capacity of \(standIn.key) on \(node.name), at \(now)")
            }
        }
    }

    /// Whether the gang has reserved the node while it waits for other pods, and the pod ends no later than those.
    private static func backfills(
        _ pod: PodState, on node: NodeName, for held: StandIn, in placements: PublishedPlan
    ) -> Bool {
        guard let gang = held.workload.gang, let seconds = pod.runTime.statedSeconds else { return false }
        let end: Int64 = placements.atMillis / 1000 + seconds
        return placements.plan.reservations.contains {
            $0.group == gang && $0.nodes.contains(node) && end <= $0.lendsUntilSeconds ?? .min
        }
    }

    /// Whether the pod is within its guarantee, and the stand-in's team would be beyond its own with all that its gang keeps.
    private static func takesBack(
        _ pod: PodState, from standIn: PodState, in placements: PublishedPlan, _ policy: QueuePolicy
    ) -> Bool {
        let team: String = policy.owner(of: standIn)
        let pods: [PodState] = placements.snapshot.pods
        var shares: TeamShares = TeamShares(
            holders: pods.filter { $0.node != nil && !$0.isTerminating }, policy: policy)
        shares.nodes = Dictionary(placements.snapshot.nodes.map { ($0.name, $0) }) { $1 }
        let model: String? = shares.model(of: standIn.nominatedNode)
        let held: [PodState] = shares.pods(of: team, on: model) + pods.filter { $0.standIn == standIn.standIn }
        return team != policy.owner(of: pod) && Self.mayPassPurchase(pod, in: placements, policy)
            && held.cardThousandths > shares.guaranteed(to: team, on: model)
    }

    /// The node on which the action places its pod. A gated pod is first nominated to its node.
    private static func destination(of action: Action, in plan: Plan) -> NodeName? {
        switch action.kind {
        case .bind(_, let assignment), .release(_, let assignment): assignment.node
        case .nominate(let target, let node): plan.assignments.first { $0.pod == target.key && $0.node == node }?.node
        case .evict, .read: nil
        }
    }

    /// Whether the plan gives a member of the gang a node.
    private static func starts(_ gang: PodGroupKey?, in placements: PublishedPlan) -> Bool {
        let snapshot: ClusterSnapshot = placements.snapshot
        return placements.plan.assignments.contains {
            snapshot.podIndex(of: $0.pod).map { snapshot.pods[$0].group == gang } == true
        }
    }

    /// How many members are still pending after the plan; nil unless the gang has its minimum by then.
    private static func extraPendingCount(of gang: PodGroupKey, in placements: PublishedPlan) -> Int? {
        let (snapshot, assigned) = (placements.snapshot, Set(placements.plan.assignments.map(\.pod)))
        guard let minimum = snapshot.groups.first(where: { $0.key == gang })?.minMember else { return nil }
        let members = snapshot.pods.filter { $0.group == gang && !$0.isTerminating }
        guard members.count(where: { $0.node != nil || assigned.contains($0.key) }) >= minimum else { return nil }
        return members.count { $0.schedulingPhase == .pending && !assigned.contains($0.key) }
    }

    /// Whether the entry's team has a guarantee, and an older workload has reserved nodes of a model outside it. The entry
    /// is then first only for the models of its guarantee.
    private static func isFirstOnOtherModels(_ entry: QueueEntry, in plan: Plan, _ world: ChaosWorld) -> Bool {
        guard world.hasModels else { return false }
        let shares: TeamShares = world.teamShares
        guard shares.nodes.keys.contains(where: { shares.guaranteed(to: entry.owner, on: shares.model(of: $0)) > 0 })
        else { return false }
        func isOlder(_ other: QueueEntry) -> Bool {
            other.waitingSinceSeconds ?? .max < entry.waitingSinceSeconds ?? .min
        }
        let older: Set<PodKey> = Set(plan.queue.filter(isOlder).flatMap(\.pods))
        return plan.reservations.flatMap(\.places).contains {
            older.contains($0.pod) && shares.guaranteed(to: entry.owner, on: shares.model(of: $0.node)) == 0
        }
    }

    /// Whether the entry takes back its guarantee, or is a guaranteed gang that has lost members. Priority does not put a
    /// borrower's reservation ahead of those.
    static func holdsByGuarantee(_ entry: QueueEntry, in placements: PublishedPlan, _ shares: TeamShares) -> Bool {
        placements.plan.reservations.contains { held in
            guard held.cause == .preemption else {
                return held.cause == .lostMember && held.group == entry.group
                    && !shares.holders.contains { $0.group == entry.group && shares.borrows($0) }
            }
            let starting: [PodState] = held.places.filter { entry.pods.contains($0.pod) }.compactMap { place in
                var pod: PodState? = placements.snapshot.podIndex(of: place.pod).map { placements.snapshot.pods[$0] }
                pod?.schedulingPhase = .bound(place.node)
                return pod
            }
            return !starting.isEmpty && shares.guarantees(starting)
        }
    }

    /// Whether the entry cannot fit beside kube-scheduler's nominees, gangs that have lost all members, and work for which
    /// nodes were bought. Those go first, and a reservation cannot wait for their end.
    ///
    /// - Parameter isOrdinary: Whether kube-scheduler places a pod that Berth plans.
    static func needsKeptCapacity(
        _ entry: QueueEntry, in snapshot: ClusterSnapshot, isOrdinary: (PodKey) -> Bool
    ) -> Bool {
        let keeping: [PodState] = snapshot.pods.filter { other in
            guard other.node == nil, other.priority >= entry.priority else { return false }
            if case .foreignScheduler = other.schedulingPhase { return true }
            if isOrdinary(other.key) { return true }
            if other.standIn?.cause == .newNodes {
                return entry.group == nil || other.standIn?.workload.gang != entry.group
            }
            guard other.standIn?.cause == .lostMember, let gang = other.standIn?.workload.gang else { return false }
            return !snapshot.pods.contains { $0.group == gang && $0.node != nil && !$0.isTerminating }
        }.compactMap { other in
            guard let node = other.nominatedNode, snapshot.nodeIndex(of: node) != nil else { return nil }
            var pod: PodState = other
            (pod.schedulingPhase, pod.standIn, pod.group) = (.bound(node), nil, nil)
            return pod
        }
        guard !keeping.isEmpty else { return false }
        let staying: [PodState] = snapshot.pods.filter {
            entry.pods.contains($0.key)
                || $0.node != nil && ($0.runsForGood || $0.group != nil && $0.group == entry.group)
        }
        var configuration: PlannerConfiguration = PlannerConfiguration()
        configuration.preempts = false
        func fits(among pods: [PodState]) -> Bool {
            let later: ClusterSnapshot = ClusterSnapshot(
                nodes: snapshot.nodes, pods: pods, groups: snapshot.groups, topology: snapshot.topology)
            return (try? Planner(configuration: configuration).plan(later))?.assignments.isEmpty == false
        }
        return fits(among: staying) && !fits(among: staying + keeping)
    }

    mutating func checkQueue(_ world: ChaosWorld) {
        guard let leader = world.leaseHolder.map({ world.replicas[$0] }), leader.isAlive, leader.loop.isLeader,
            let published = leader.loop.published, let decided = leader.loop.placements
        else { return self.queueDoubts = [:] }
        var doubts: [String] = []
        let held = Set(decided.plan.reservations.flatMap(\.places).map(\.pod))
        let overdue = published.atMillis / 1000 - world.reserveAfterSeconds
        for entry in published.plan.queue where entry.position == 1 && entry.waitingSinceSeconds ?? .max <= overdue {
            if case .unknown = entry.start { continue }
            let hasStarted = published.plan.groups.contains { $0.group == entry.group && $0.placedCount > 0 }
            let yields: Bool = published.plan.queue.contains {
                world.hasTeams && $0.priority < entry.priority
                    && ($0.owner != entry.owner
                        || world.teamShares.borrowsEverywhere(entry.pods.compactMap { leader.pod($0)?.state }))
                    && Self.holdsByGuarantee($0, in: decided, world.teamShares)
            }
            guard !hasStarted, !yields, !Self.isFirstOnOtherModels(entry, in: published.plan, world),
                held.isDisjoint(with: entry.pods),
                entry.pods.allSatisfy({
                    leader.pod($0).map { $0.state.node == nil && $0.mayReserve && !$0.isPinnedByUs } ?? false
                }),
                !Self.needsKeptCapacity(
                    entry, in: decided.snapshot, isOrdinary: { leader.pod($0)?.mayReserve == false })
            else { continue }
            doubts.append("\(entry.name) is first and waits past its bound without a reservation")
        }
        for held in decided.plan.reservations {
            guard let gang = held.standIn?.workload.gang, leader.view.groups[gang] == nil,
                !leader.requests.watched.values.contains(where: { $0.group.key == gang }),
                !world.workloads.contains(where: {
                    $0.group == gang && $0.job?.hasFailed == true && !$0.owner.isShownAsEnded
                })
            else { continue }
            doubts.append("capacity is kept for gang \(gang), which is gone")
        }
        let waiting = decided.plan.reservations.filter { $0.standIn == nil }.flatMap(\.places).map(\.pod)
        for pod in waiting where leader.pod(pod) == nil {
            doubts.append("a node is reserved for \(pod), which is gone")
        }
        self.queueDoubts = Dictionary(doubts.map { ($0, self.queueDoubts[$0] ?? world.now) }) { $1 }
        for (doubt, since) in self.queueDoubts.sorted(by: { $0.key < $1.key })
        where world.now - since > Self.patienceMillis {
            self.report("\(doubt), since \(since)")
        }
    }
}

extension Auditor {
    /// Whether the pod's service has no replica left, or its team stays within its guarantee.
    fileprivate static func mayPassPurchase(
        _ pod: PodState, in placements: PublishedPlan, _ policy: QueuePolicy
    ) -> Bool {
        guard pod.replica?.loss != .last else { return true }
        let label: String = SimulatedWorkload.teamLabel
        guard let guarantee = pod.labels[label].flatMap({ policy.guarantees[$0] }) else { return false }
        // A service fills the guarantee before jobs do. Most simulated jobs never end, so their run time does not tell.
        func isJob(_ pod: PodState) -> Bool {
            !pod.runTime.isService
                || pod.stopCost.hasConsent && !placements.snapshot.budgets.contains { $0.covers(pod) }
                || [.resumes, .repeats].contains(pod.stopCost.kind) && !pod.refusesDisruption
        }
        let held: [PodState] = placements.snapshot.pods.filter {
            $0.node != nil && !$0.isTerminating && $0.labels[label] == pod.labels[label]
                && (!isJob($0) || isJob(pod))
        }
        return held.reduce(pod.cardThousandths) { $0 + $1.cardThousandths } <= 1000 * guarantee
    }
}
