import SchedulingCycle
import SchedulingModel

/// How the history follows the pods that stop, and their successors.
extension WorkHistory {
    mutating func noteMove(of pod: PodState, _ view: ClusterView) {
        guard pod.usesDevices, pod.replica == nil || view.configuration.planner.queue.moves == .enabled else { return }
        let workload: StandIn.Workload = StandIn.Workload(of: pod, view.gangs)
        // The first successors of a move may be older than its last stop.
        guard
            self.lastMoves[workload] ?? .min < view.wallSeconds
                - min(Self.successorSeconds, view.configuration.restMillis / 2000)
        else { return }
        self.lastMoves[workload] = view.wallSeconds
    }

    /// Call it once, when the pod begins to terminate or is gone. Every eviction counts as a loss, because a standby
    /// replica cannot tell their causes apart.
    mutating func noteStop(of pod: ObservedPod, hasSucceeded: Bool, _ view: ClusterView) {
        guard let node = pod.state.node else {
            if self.inherited[pod.state.key] != nil { self.expectSuccessor(of: pod, view) }
            return
        }
        let reason: EvictionReason? = view.decisions.evictions[pod.state.key]
        let isEvicted: Bool = reason != nil || pod.wasEvicted
        let isMoved: Bool = reason.map(view.cause) == .move
        let losesNode: Bool =
            view.nodes[node]?.isDown != false || view.isTaken(node)
            || reason?.isInterruption == true && !isMoved
        // A pod may exit during its notice.
        if isMoved { self.noteMove(of: pod.state, view) }
        // The successor does not rest, because it may have to return to spot.
        if losesNode { self.lastMoves[StandIn.Workload(of: pod.state, view.gangs)] = nil }
        let losesRun: Bool = pod.state.stopCost.kind == .repeats && (losesNode || isMoved)
        guard isEvicted || losesRun else {
            if !hasSucceeded { self.expectSuccessor(of: pod, view) }
            return
        }
        var state: PodState = pod.state
        self.apply(to: &state)
        var losses: Losses = Losses(atSeconds: view.wallSeconds)
        let rules: QueueRules = QueueRules(view.configuration.planner, atSeconds: view.wallSeconds)
        losses.evictionCount = rules.recentPreemptions(of: state) + (isEvicted ? 1 : 0)
        losses.hasLostRun = state.stopCost.hasLostRun || losesRun
        if reason.map(view.cause) == .guarantee || state.suitsOpenLoan && state.runTime.borrowedUntilSeconds != nil {
            losses.waitingSinceSeconds = self.inherited[state.key]?.waitingSinceSeconds ?? state.creationSeconds
        }
        self.expected[state.controller, default: []].append(losses)
    }

    /// Passes on no loss. `SpentMonth` must still tell the next pod from a new job, also from one with the same name.
    private mutating func expectSuccessor(of pod: ObservedPod, _ view: ClusterView) {
        guard view.hasMonthlyLimit, pod.isRecreated, pod.replica == nil else { return }
        let owner: String? = view.cluster.owners.uid(ofOwnerOf: pod)
        guard pod.owner == nil || owner != nil && !view.cluster.owners.hasEnded(owner) else { return }
        self.expected[pod.state.controller, default: []].append(Losses(atSeconds: view.wallSeconds))
    }

    mutating func noteNew(_ pod: PodState, _ now: WallTime) {
        guard !self.expected.isEmpty, let last = self.expected[pod.controller]?.popLast() else { return }
        if self.expected[pod.controller]?.isEmpty == true { self.expected[pod.controller] = nil }
        if now.seconds < last.stopSeconds + Self.successorSeconds { self.inherited[pod.key] = last }
    }

    /// Adds what an earlier leader has stored.
    mutating func recall(_ stored: WorkHistory, _ pods: PodTable) {
        self.inherited.merge(stored.inherited.filter { pods[$0.key] != nil }) {
            $0.stopSeconds > $1.stopSeconds ? $0 : $1
        }
        self.expected.merge(stored.expected) { own, _ in own }
        self.lastMoves.merge(stored.lastMoves, uniquingKeysWith: max)
        self.pauses.merge(stored.pauses, uniquingKeysWith: max)
        // Some successors may have come meanwhile.
        let later: [PodState] = pods.values.map(\.state).filter {
            guard let stop = stored.expected[$0.controller]?.last?.stopSeconds else { return false }
            return !$0.isTerminating && $0.creationSeconds >= stop - Self.clockErrorSeconds
                && stored.inherited[$0.key] == nil
        }
        for pod in later.sorted(by: { $0.key < $1.key }) { self.noteNew(pod, WallTime(seconds: pod.creationSeconds)) }
    }
}
