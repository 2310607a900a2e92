import ControlLoop
import SchedulingCycle
import SchedulingModel

/// The evictions for guarantees between each two owners.
struct Reclaims {
    private var turns: [Set<String>: (lastVictim: String, count: Int)] = [:]

    /// - Parameter holders: The pods that hold devices, with the victim.
    /// - Returns: What is wrong with this eviction.
    mutating func note(
        _ victim: PodState, for claimant: PodState, among holders: [PodState], _ policy: QueuePolicy
    ) -> String? {
        let (loser, winner) = (policy.owner(of: victim), policy.owner(of: claimant))
        let held = holders.filter { policy.owner(of: $0) == loser }.reduce(0) { $0 + $1.cardThousandths }
        guard held > 1000 * policy.guarantees[loser, default: 0] else {
            return "\(victim.key) is evicted within the guarantee of \(loser)"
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
                victim.state, for: claimant.state, among: holders.map(\.state), replica.loop.configuration.planner.queue
            )
            if let fault { self.report("\(fault), at \(now)") }
        }
    }

    /// The pods that rightly wait beside free capacity: the leader says that they are above their guarantee, their
    /// owner's services and firm work alone want more than that, and Berth could not stop them again.
    func podsThatMayNotBorrow(in cluster: ObservedCluster, _ world: ChaosWorld) -> Set<PodKey> {
        guard let loop = world.replicas.first(where: \.loop.isLeader)?.loop, let plan = loop.published?.plan else {
            return []
        }
        let policy: QueuePolicy = loop.configuration.planner.queue
        let told: Set<PodKey> = Set(plan.pending.filter { $0.reason == .aboveGuarantee }.map(\.pod))
        let podsByOwner: [String: [PodState]] = Dictionary(grouping: cluster.pods.map(\.state)) { policy.owner(of: $0) }
        let unstoppable: [PodState] = podsByOwner.flatMap { owner, pods -> [PodState] in
            func isFirm(_ pod: PodState) -> Bool {
                !pod.yieldsToGuarantees || cluster.budgets.contains { $0.covers(pod) }
            }
            let wanted: Int = pods.filter { isFirm($0) || $0.stopCost.kind == .serves }.reduce(0) {
                $0 + $1.cardThousandths
            }
            return wanted > 1000 * policy.guarantees[owner, default: 0] ? pods.filter(isFirm) : []
        }
        return told.intersection(unstoppable.map(\.key))
    }
}
