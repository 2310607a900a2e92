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

    /// - Parameter holders: The pods that hold devices, with the victim.
    /// - Returns: What is wrong with this eviction.
    mutating func note(
        _ victim: PodState, for claimant: PodState, among holders: [PodState], _ policy: QueuePolicy,
        budgets: [DisruptionBudget] = [], groups: [PodGroupKey: PodGroup] = [:]
    ) -> String? {
        let (loser, winner) = (policy.owner(of: victim), policy.owner(of: claimant))
        let held = holders.filter { policy.owner(of: $0) == loser }.reduce(0) { $0 + $1.cardThousandths }
        let guaranteed: Int = 1000 * policy.guarantees[loser, default: 0]
        guard held > guaranteed else {
            return "\(victim.key) is evicted within the guarantee of \(loser)"
        }
        let first = holders.filter { policy.owner(of: $0) == loser && $0.fillsGuaranteeFirst(among: holders, budgets) }
        if victim.replica != nil, !victim.stopCost.hasConsent,
            first.withoutExtraMembers(of: groups, budgets).cardThousandths <= guaranteed
        {
            return "replica \(victim.key) is evicted, although only the jobs of \(loser) borrow"
        }
        let last = self.turns[[loser, winner]] ?? (loser, 0)
        let count = last.count + (last.lastVictim == loser ? 0 : 1)
        self.turns[[loser, winner]] = (loser, count)
        return count > 1 ? "\(loser) and \(winner) evict each other in turn" : nil
    }
}

extension Auditor {
    mutating func checkGuarantees(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        for action in actions where !action.isDryRun {
            guard case .evict(let target, .aboveGuarantee(let key)) = action.kind, !replica.hasEvicted(target.uid),
                let victim = replica.pod(target.key), let claimant = replica.pod(key)
            else { continue }
            let holders = replica.view.pods.values.filter {
                !$0.state.isTerminating
                    && ($0.state.node != nil || $0.pinnedNode != nil || replica.committed[$0.state.key] == $0.uid)
            }
            let fault = self.reclaims.note(
                victim.state, for: claimant.state, among: holders.map(\.state),
                replica.loop.configuration.planner.queue, budgets: replica.view.budgets, groups: replica.view.groups)
            if let fault { self.report("\(fault), at \(now)") }
        }
    }

    /// The pods that rightly wait beside free capacity: Berth could not stop them again, and their workload does not fit
    /// in their team's guarantee beside its running services and firm work. The leader must also report that reason,
    /// because such a pod may use the GPUs that are guaranteed to no team.
    func podsThatMayNotBorrow(in cluster: ObservedCluster, _ world: ChaosWorld) -> Set<PodKey> {
        let pending: [PendingPod] = world.replicas.first(where: \.loop.isLeader)?.loop.published?.plan.pending ?? []
        let teams = Dictionary(grouping: cluster.pods.map(\.state)) { $0.labels[SimulatedWorkload.teamLabel] }
        var refused: Set<PodKey> = []
        for case (let team?, let pods) in teams {
            for pod in pods where pod.node == nil && pod.isFirm(among: pods, cluster.budgets) {
                let wanted: [PodState] = pods.filter {
                    $0.controller == pod.controller
                        || $0.node != nil
                            && (pod.replica == nil
                                ? $0.fillsGuaranteeFirst(among: pods, cluster.budgets)
                                : $0.isFirm(among: pods, cluster.budgets))
                }
                if wanted.cardThousandths > 1000 * ChaosWorld.guarantees[team, default: 0] { refused.insert(pod.key) }
            }
        }
        return refused.intersection(pending.filter { $0.reason == .aboveGuarantee }.map(\.pod))
    }
}

extension [PodState] {
    fileprivate var cardThousandths: Int { self.reduce(0) { $0 + $1.cardThousandths } }

    /// Leaves out the unprotected members of jobs that their gang can do without.
    fileprivate func withoutExtraMembers(
        of groups: [PodGroupKey: PodGroup], _ budgets: [DisruptionBudget]
    ) -> [PodState] {
        Dictionary(grouping: self, by: \.group).flatMap { key, members -> [PodState] in
            guard let gang = key.flatMap({ groups[$0] }), !gang.isEvictedWhole else { return members }
            var members: [PodState] = members
            let keptCount: Int = members.partition { $0.replica == nil && !$0.isProtected(among: self, budgets) }
            return Array(members.prefix(Swift.max(keptCount, gang.minMember)))
        }
    }
}

extension PodState {
    /// Whether a take-back may not stop the pod. One protected member protects its gang.
    fileprivate func isFirm(among pods: [PodState], _ budgets: [DisruptionBudget]) -> Bool {
        let peers: [PodState] = self.group == nil ? [] : pods.filter { $0.group == self.group }
        return ([self] + peers).contains { $0.isProtected(among: pods, budgets) }
    }

    fileprivate func isProtected(among pods: [PodState], _ budgets: [DisruptionBudget]) -> Bool {
        if budgets.contains(where: { $0.covers(self) }) { return true }
        let count: Int = pods.count { $0.controller == self.controller }
        let lacksRetries: Bool = self.jobRetries?.evictionsLeft ?? .max < count + (self.group == nil ? 1 : count)
        return !self.stopCost.hasConsent && (self.stopCost.kind == .ends || self.refusesDisruption || lacksRetries)
    }

    fileprivate func fillsGuaranteeFirst(among pods: [PodState], _ budgets: [DisruptionBudget]) -> Bool {
        self.stopCost.kind == .serves && !self.stopCost.hasConsent || self.isFirm(among: pods, budgets)
    }
}
