import ControlLoop
import SchedulingCycle
import SchedulingModel

/// The evictions for guarantees between each two owners.
struct Reclaims {
    private var turns: [Set<String>: (lastVictim: String, count: Int)] = [:]
    /// When each last replica was told of its eviction, by UID.
    var warnedMillis: [String: Int64] = [:]

    /// An hour, less the time that the calls for a warning may take.
    func wasWarnedInTime(_ uid: String, atMillis now: Int64) -> Bool {
        self.warnedMillis[uid] ?? now <= now - 3_400_000
    }

    /// - Parameter shares: With the victim.
    /// - Returns: What is wrong with this take-back.
    mutating func note(_ victim: PodState, for claimant: PodState, _ shares: TeamShares) -> String? {
        let (loser, winner) = (shares.policy.owner(of: victim), shares.policy.owner(of: claimant))
        guard shares.borrows(victim) else { return "\(victim.key) is evicted within the guarantee of \(loser)" }
        if victim.replica != nil, !victim.stopCost.hasConsent, !shares.borrowsWithoutJobs(victim) {
            return "replica \(victim.key) is evicted, although only the jobs of \(loser) borrow"
        }
        if victim.priority > claimant.priority, victim.replica != nil || loser == winner {
            return "\(victim.key) is taken back for \(claimant.key), although its higher priority counts"
        }
        // Each team may lend one model, and borrow the other.
        let pair: Set<String> = [loser, winner, shares.model(of: victim.node) ?? ""]
        let last = self.turns[pair] ?? (loser, 0)
        let count = last.count + (last.lastVictim == loser ? 0 : 1)
        self.turns[pair] = (loser, count)
        return count > 1 ? "\(loser) and \(winner) evict each other in turn" : nil
    }
}

extension Auditor {
    mutating func checkGuarantees(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        let policy: QueuePolicy = replica.loop.configuration.planner.queue
        for action in actions where !action.isDryRun && !policy.guarantees.isEmpty {
            guard case .evict(let target, let reason) = action.kind, !replica.hasEvicted(target.uid),
                let victim = replica.pod(target.key)?.state
            else { continue }
            var fault: String?
            if case .aboveGuarantee(let key) = reason, let claimant = replica.pod(key) {
                fault = self.reclaims.note(victim, for: claimant.state, replica.teamShares)
            } else if case .preempted(let key) = reason, let job = replica.pod(key), job.state.isPlainJob,
                job.mayReserve,
                policy.owner(of: job.state) != policy.owner(of: victim), victim.usesDevices,
                !replica.teamShares.borrows(victim)
            {
                fault = "job \(key) evicts \(victim.key) within the guarantee of \(policy.owner(of: victim))"
            }
            if let fault { self.report("\(fault), at \(now)") }
        }
    }

    /// Whether a job would need victims of another team that may be within its guarantee.
    func needsGuaranteedVictims(_ preemption: Preemption, _ world: ChaosWorld) -> Bool {
        guard world.hasTeams, let job = preemption.reservations.first.flatMap({ world.store.pods[$0.pod] }),
            job.state.isPlainJob
        else { return false }
        let (shares, victims) = (world.teamShares, Set(preemption.victims))
        return shares.holders.contains {
            victims.contains($0.key) && shares.policy.owner(of: $0) != shares.policy.owner(of: job.state)
                && !shares.yieldsToOtherTeams($0, with: victims)
        }
    }

    /// Reports a single pod that waits within its guarantee, although the stop of one borrowing job would let it start.
    func unservedGuarantee(of world: ChaosWorld) -> String? {
        guard world.hasTeams, case let shares = world.teamShares else { return nil }
        let borrowers: [PodState] = shares.holders.filter {
            $0.isPlainJob && $0.group == nil && $0.succession == .placedByBerth && shares.borrows($0)
                && !$0.isFirm(among: shares.holders, shares.budgets) && world.store.guards[$0.key] == nil
        }
        for pod in world.store.podsByKey.filter(\.observed.mayReserve).map(\.state)
        where pod.schedulingPhase == .pending && pod.group == nil && pod.deviceRequests.map(\.kind) == [.whole] {
            let team: String = shares.policy.owner(of: pod)
            let victim: PodState? = borrowers.first { victim in
                guard let node = victim.node.flatMap({ shares.nodes[$0] }), case let model = shares.model(of: node.name)
                else { return false }
                return shares.pods(of: team, on: model).cardThousandths + pod.cardThousandths
                    <= shares.guaranteed(to: team, on: model)
                    && node.taints.isEmpty && pod.couldUseDevices(of: node)
                    && node.takes(pod, beside: shares.holders.filter { $0.node == node.name && $0.key != victim.key })
            }
            if let victim, !world.replicas.contains(where: { $0.loop.hasGivenUpEvicting(for: pod.key) }) {
                return "\(pod.key) waits within its guarantee, although \(victim.key) borrows"
            }
        }
        return nil
    }

    /// The pods that rightly wait beside free capacity, with the nodes that each may still use: Berth could not stop them
    /// again, and elsewhere their workload does not fit in their team's guarantee beside its running services and firm work.
    /// The leader must also report that reason, because such a pod may use the GPUs that are guaranteed to no team.
    ///
    /// - Parameter reasons: The leader must report one of them.
    func podsThatMayNotBorrow(
        in cluster: ObservedCluster, reportedAs reasons: Set<ReasonCode> = [.aboveGuarantee], _ world: ChaosWorld
    ) -> [PodKey: [NodeName]] {
        let pending: [PendingPod] = world.replicas.first(where: \.loop.isLeader)?.loop.published?.plan.pending ?? []
        let reported: Set<PodKey> = Set(pending.filter { reasons.contains($0.reason) }.map(\.pod))
        let teams = Dictionary(grouping: cluster.pods.map(\.state)) { $0.labels[SimulatedWorkload.teamLabel] }
        let shares: TeamShares = world.teamShares
        var refused: [PodKey: [NodeName]] = [:]
        for case (let team?, let pods) in teams {
            for pod in pods
            where reported.contains(pod.key) && pod.node == nil && pod.isFirm(among: pods, cluster.budgets) {
                func fits(_ model: String?) -> Bool {
                    // Such a gang grows only on the model on which it runs.
                    let peers: [PodState] = pods.filter { $0.group != nil && $0.group == pod.group && $0.node != nil }
                    guard peers.allSatisfy({ shares.model(of: $0.node) == model }) else { return false }
                    let wanted: [PodState] = pods.filter {
                        $0.controller == pod.controller && ($0.node == nil || shares.model(of: $0.node) == model)
                            || $0.node != nil && shares.model(of: $0.node) == model
                                && (pod.replica == nil
                                    ? $0.fillsGuaranteeFirst(among: pods, cluster.budgets)
                                    : $0.isFirm(among: pods, cluster.budgets))
                    }
                    return wanted.cardThousandths <= shares.guaranteed(to: team, on: model)
                }
                guard world.hasModels || !fits(nil) else { continue }
                refused[pod.key] = cluster.nodes.map(\.name).filter { world.hasModels && fits(shares.model(of: $0)) }
            }
        }
        return refused
    }
}

extension SimulatedReplica {
    /// The shares as the replica has seen them, with the pods that it has released.
    fileprivate var teamShares: TeamShares {
        let starting: Set<PodGroupKey> = Set(
            self.view.pods.values.filter { $0.state.node == nil && self.committed[$0.state.key] == $0.uid }
                .compactMap(\.state.group))
        let holders: [PodState] = self.view.pods.values.compactMap { pod in
            var state: PodState = pod.state
            if state.node == nil, let pin = pod.pinnedNode { state.schedulingPhase = .bound(pin) }
            // The watch may not show a release yet. A gang's members are released in turn, but it starts as a whole.
            if state.node == nil, state.group.map(starting.contains) ?? (self.committed[state.key] == pod.uid),
                let snapshot = self.loop.placements?.snapshot,
                let node = snapshot.podIndex(of: state.key).flatMap({ snapshot.pods[$0].node })
            {
                state.schedulingPhase = .bound(node)
            }
            return !state.isTerminating && (state.node != nil || self.committed[state.key] == pod.uid) ? state : nil
        }
        let late: [PodState] =
            self.loop.placements?.snapshot.pods.filter {
                $0.node != nil && (self.lateMembers.contains($0.key) || $0.standIn?.cause == .admitted)
            } ?? []
        return TeamShares(
            holders: holders + late, policy: self.loop.configuration.planner.queue, nodes: self.view.nodes,
            budgets: self.view.budgets, groups: self.view.groups)
    }
}

extension ChaosWorld {
    var teamShares: TeamShares {
        var policy: QueuePolicy = QueuePolicy()
        policy.ownerLabel = SimulatedWorkload.teamLabel
        self.addGuarantees(to: &policy)
        return TeamShares(
            holders: self.store.podsByKey.map(\.state).filter { $0.node != nil && !$0.isTerminating }, policy: policy,
            nodes: self.store.nodes, budgets: self.store.observed.budgets, groups: self.store.groups)
    }
}
