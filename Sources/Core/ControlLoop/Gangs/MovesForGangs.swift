import SchedulingCycle
import SchedulingModel

/// Moves a few running pods to other nodes if that lets a waiting gang start. It acts for one gang at a time.
///
/// The gang reserves the freed nodes from the moment of the eviction, and `Holds` keeps other capacity for the pods' successors.
struct MovesForGangs: Sendable {
    /// A pod that was moved. Its successor has another name, but the same namespace and requests.
    private struct Moved: Sendable {
        let namespace: String
        let requests: ResourceAmounts
        let time: Instant
    }

    /// The pending pods of the gang for which pods are being moved.
    private(set) var awaiting: Set<PodKey> = []
    /// When the gang stops reserving the nodes, if it has not started by then.
    private(set) var deadline: Instant?
    /// The nodes on which the pods fit that the last survey proposed to move.
    var targets: [PodKey: NodeName] = [:]
    private var moved: [Moved] = []
    /// When pods were last moved for each gang.
    private var served: [PodGroupKey: Instant] = [:]

    /// The most gangs that one survey looks at.
    private static let gangLimit = 4
    /// A pod that was created this long before a move may be a successor, because clocks differ.
    private static let clockErrorMillis: Int64 = 5000

    func isAwaitingMoves(_ pod: PodKey, _ now: Instant) -> Bool {
        self.deadline.map { now < $0 } == true && self.awaiting.contains(pod)
    }

    /// Notes any eviction. After a change of the leader, nothing else says which pods were moved.
    mutating func noteEviction(of pod: PodState, _ configuration: ControlLoopConfiguration, _ now: Instant) {
        guard configuration.planner.queue.movesPods, pod.usesDevices else { return }
        self.moved.removeAll {
            $0.time + configuration.restMillis <= now
                || $0.time == now && $0.namespace == pod.key.namespace && $0.requests == pod.requests
        }
        self.moved.append(Moved(namespace: pod.key.namespace, requests: pod.requests, time: now))
    }

    /// Keeps the gang's reservation while its pods are moved in turns.
    mutating func prolong(_ configuration: ControlLoopConfiguration, _ now: Instant) {
        if now < self.deadline ?? .min { self.deadline = now + configuration.leavingMillis }
    }

    /// Ends the reservation of the gang, because a pod is not moved after all.
    mutating func cancel(_ now: Instant) { self.deadline = self.deadline.map { min($0, now) } }

    /// Notes that pods are about to be evicted for the gang.
    mutating func begin(for gang: PodGroupKey, _ view: ClusterView) {
        let oldest = view.now - view.configuration.restMillis
        self.served = self.served.filter { $0.value > oldest }
        self.served[gang] = view.now
        self.awaiting = Set(
            Self.leaves(of: gang, view).flatMap(view.cluster.members).filter { $0.state.node == nil }.map(\.state.key))
        self.deadline = view.now + view.configuration.leavingMillis
    }

    /// Proposes the evictions for the first gang of the queue that a move helps.
    ///
    /// - Parameter bought: What this survey has decided to buy. A gang for which nodes are bought moves no pods.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, bought: CapacityDecision, _ view: ClusterView
    ) -> [Proposal] {
        guard view.configuration.planner.queue.movesPods, !view.decisions.isEvicting, plan.assignments.isEmpty,
            plan.preemptions.isEmpty, !plan.pending.contains(where: { self.isAwaitingMoves($0.pod, view.now) }),
            view.templates.pools.isEmpty || bought.purchases != nil
        else { return [] }
        let gangs = plan.queue.lazy.filter { [self] in self.deservesMoves($0, in: plan, bought, view) }.prefix(
            Self.gangLimit)
        guard !gangs.isEmpty else { return [] }
        let rules = QueueRules(view.configuration.planner, atSeconds: view.wallSeconds)
        let (ledger, leavingSpot) = (view.ledger(), view.podsLeavingSpot(among: snapshot.pods))
        var pods = snapshot.pods.map { state in
            var state = state
            if state.node != nil, !self.isCandidate(state, view) || !view.mayEvict([state], for: .move, ledger) {
                state.refusesDisruption = true
            }
            if leavingSpot.contains(state.key) { state.constraints.avoidsSpot = true }
            return state
        }
        pods.bindStandIns(of: plan.reservations, in: snapshot)
        var search = MoveSearch(
            ClusterSnapshot(
                nodes: snapshot.nodes, pods: pods, groups: snapshot.groups, topology: snapshot.topology,
                budgets: snapshot.budgets), rules)
        for entry in gangs {
            guard let gang = entry.group, let move = search.moves(for: gang) else { continue }
            let moved = view.stayingPods(move.pods)
            guard view.mayEvict(moved, for: .move, ledger), Self.pays(moving: moved, for: entry, view.wallSeconds)
            else { continue }
            self.targets = Dictionary(zip(move.pods, move.to)) { $1 }
            let reasons = Dictionary(move.pods.map { ($0, EvictionReason.moved(for: gang)) }) { $1 }
            return [.evict(reasons, groups: Self.leaves(of: gang, view), waiting: entry.pods)]
        }
        return []
    }

    /// Whether the gang has lost at least as much device time by waiting as the pods would repeat.
    private static func pays(moving pods: [PodState], for entry: QueueEntry, _ now: Int64) -> Bool {
        let repeated = pods.filter { $0.stopCost.kind == .repeats }.reduce(0.0) {
            $0 + Double($1.deviceCount) * Double($1.secondsRun(atSeconds: now) ?? 0)
        }
        return repeated <= Double(entry.deviceCount) * Double(max(0, now - (entry.waitingSinceSeconds ?? now)))
    }

    /// Whether the entry is a gang that Berth places, and that would get the freed nodes.
    private func deservesMoves(
        _ entry: QueueEntry, in plan: Plan, _ bought: CapacityDecision, _ view: ClusterView
    ) -> Bool {
        guard let gang = entry.group, entry.start != .unknown(.doesNotFit),
            self.served[gang].map({ view.now >= $0 + view.configuration.restMillis }) ?? true
        else { return false }
        // The gang would take the place of a workload that has reserved nodes.
        guard plan.reservations.allSatisfy({ $0.group == gang || $0.standIn != nil }) else { return false }
        let higher = plan.queue.prefix { $0.priority > entry.priority }
        return higher.allSatisfy { $0.position == nil }
            && entry.pods.allSatisfy { key in
                view.pods[key].map { $0.mechanism != .scheduler } == true && bought.newNodes[key] == nil
                    && bought.startingNodes[key] == nil
            }
    }

    /// Whether the pod gets a successor that Berth places, has lost no run, and does not follow a recent move.
    private func isCandidate(_ state: PodState, _ view: ClusterView) -> Bool {
        guard let pod = view.pods[state.key], pod.mechanism == .binding || pod.isPinnedByUs,
            state.stopCost.lostRuns.count == 0
        else { return false }
        let created = view.configuration.instant(at: WallTime(seconds: state.creationSeconds))
        return !(pod.followsMove && view.now < created + view.configuration.restMillis)
            && !self.maySucceedMovedPod(state, view.configuration, view.now)
    }

    /// Whether the pod may replace one that was moved recently. Such a pod is marked when it is placed.
    func maySucceedMovedPod(_ pod: PodState, _ configuration: ControlLoopConfiguration, _ now: Instant) -> Bool {
        self.moved.contains { moved in
            moved.namespace == pod.key.namespace && moved.requests == pod.requests
                && configuration.instant(at: WallTime(seconds: pod.creationSeconds))
                    >= moved.time - Self.clockErrorMillis
                && now < moved.time + configuration.restMillis
        }
    }

    private static func leaves(of gang: PodGroupKey, _ view: ClusterView) -> [PodGroupKey] {
        view.gangs.groups(of: gang).map(\.key)
    }
}
