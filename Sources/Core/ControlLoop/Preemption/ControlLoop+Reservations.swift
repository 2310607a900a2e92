import SchedulingCycle
import SchedulingModel

/// Makes the plan's reservations hold against kube-scheduler, and keeps pods for which nodes are bought from reserving.
///
/// A reservation is a nomination of each waiting pod to its node. kube-scheduler counts a nominated pod as if it ran
/// there, and a restarted process finds the nodes in the pods' status. For a gang of the extender, the nomination lasts only in
/// memory.
extension ControlLoop {
    /// The waiting pods that cannot reserve nodes.
    var foreignPods: Set<PodKey> {
        guard
            self.configuration.planner.queue.reserveAfterSeconds != nil
                || !self.configuration.planner.queue.guarantees.isEmpty
        else { return [] }
        if let pods = self.configuration.foreignPods { return pods }
        return self.cluster.rivalsThatCannotReserve

    }

    /// The planner's configuration for the present cluster.
    var plannerConfiguration: PlannerConfiguration {
        var configuration = self.configuration.planner
        configuration.foreignPods = self.foreignPods
        return configuration
    }

    private static let newNodeGraceMillis: Int64 = 30_000

    /// Notes for which pods nodes are being bought, so that later plans reserve no nodes for them.
    ///
    /// A pod's own reservation can decide whether it is given a new node. So that it does not reserve and release nodes in
    /// turns, a pod that lost a new node keeps waiting for `newNodeGraceMillis` while any node is on its way.
    /// If none is, it may reserve at once, but only once in that time.
    mutating func noteNewNodes(_ decision: CapacityDecision, _ now: Instant) {
        let rules = QueueRules(self.configuration.planner, atSeconds: self.configuration.wallTime(at: now).seconds)
        let served = Set(decision.newNodes.keys).union(decision.startingNodes.keys)
        let mayEnd = served.isEmpty && now >= self.lastNewNodeGraceEnd + Self.newNodeGraceMillis
        if mayEnd, !self.awaitingNewNodes.isEmpty { self.lastNewNodeGraceEnd = now }
        var pods = mayEnd ? [:] : self.awaitingNewNodes.filter { now < $0.value + Self.newNodeGraceMillis }
        for pod in served { pods[pod] = now }
        pods = pods.filter { key, _ in
            self.pods[key].map { $0.state.node == nil && (rules.mayReserve($0.state) || self.mayResume($0.state)) }
                ?? false
        }
        let changed = Set(pods.keys).symmetricDifference(self.awaitingNewNodes.keys)
        self.awaitingNewNodes = pods
        for pod in changed { self.kept.noteChange(of: pod) }
        if !changed.isEmpty { self.outbox.requestCycle() }
        self.newNodeGraceDeadline = served.isEmpty ? pods.values.min().map { $0 + Self.newNodeGraceMillis } : nil
    }

    /// Whether the pod's gang runs in part or was restarted, so that it reserves nodes at once.
    private func mayResume(_ pod: PodState) -> Bool {
        self.gangs.gang(of: pod).map {
            self.partialGangs.holds[$0] != nil || self.kept.decided.restartedGangs[$0] != nil
        } ?? false
    }

    /// When a workload has waited too long, a pod may first be preempted, or a gang stops waiting for moves or a domain.
    var queueDeadlines: [Instant] {
        let ends = [
            self.placer.nextOverdueSeconds, self.published?.plan.reviewSeconds, self.topologyWaits.nextEndSeconds,
        ]
        return ends.compactMap { seconds in
            seconds.map { self.configuration.instant(at: WallTime(seconds: $0)) }
        } + self.moves.deadlines + [self.newNodeGraceDeadline].compactMap(\.self)
    }
}

extension ObservedPod {
    /// Whether a kube-scheduler places this waiting pod without Berth.
    package var isForeign: Bool { self.mechanism == .scheduler && !self.isPinnedByUs && !self.asksExtender }

    /// False if the nomination of this waiting pod belongs to kube-scheduler. That holds for all pods that it places, except
    /// the gangs for which it asks the extender: it preempts for single pods itself.
    package var mayReserve: Bool {
        self.mechanism != .scheduler || self.isPinnedByUs || self.asksExtender && self.state.group != nil
    }
}

extension ControlLoopConfiguration {
    /// Whether a kube-scheduler chooses the node of this waiting pod.
    func isPlacedByOthers(_ pod: ObservedPod) -> Bool {
        self.foreignPods?.contains(pod.state.key) ?? (pod.mechanism == .scheduler)
    }
}
