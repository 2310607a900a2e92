public import SchedulingModel

/// A node whose pods are moved away, from the decision until its machine is deleted or its taint is removed.
struct Emptying: Hashable {
    /// Since when the watch has shown the taint.
    var taintedMillis: Instant?
    /// Whether the next cycle must check that the pods still fit elsewhere, and then evict them.
    var isDue = false
    /// Whether this state was restored from the node's taint, so that it is unknown which pods an earlier process
    /// evicted.
    var isRemembered = false
    var evictedMillis: Instant?
    /// UIDs of the evicted pods.
    var evicted: Set<String> = []
    /// Since when no pod has been on the node.
    var emptyMillis: Instant?
    /// The workloads for whose successors places are kept.
    var workloads: Set<StandIn.Workload> = []
    /// Bought nodes that no pod used when the pods were evicted.
    var idle: Set<NodeName> = []
    /// Successors come one by one, and may take an idle node in place of their planned one. Then nothing is saved.
    var hasUsedIdleNode: Bool = false

    func deadlines(_ configuration: ControlLoopConfiguration) -> [Instant?] {
        [
            self.taintedMillis.map { $0 + configuration.settleMillis },
            self.evictedMillis.map { $0 + configuration.leavingMillis },
            self.emptyMillis.map { $0 + configuration.returnMillis },
        ]
    }

    mutating func begin(_ move: Move, _ view: ClusterView) {
        self.isRemembered = false
        self.evictedMillis = view.now
        self.evicted.formUnion(move.pods.compactMap { view.pods[$0]?.uid })
        self.idle = view.emptyBoughtNodes
        self.workloads = Set(view.stayingPods(move.places.map(\.pod)).map { StandIn.Workload(of: $0, view.gangs) })
    }

    mutating func noteSuccessor(on node: NodeName) { if self.idle.contains(node) { self.hasUsedIdleNode = true } }

    /// - Parameter due: The successors of the node's pods that have no other node yet.
    mutating func advance(on node: NodeState, awaiting due: [Successor], _ view: ClusterView) -> Moves.Progress {
        self.taintedMillis =
            node.taints.contains { $0.key == Taint.scaleDown.key } ? self.taintedMillis ?? view.now : nil
        if view.cluster.pods(on: node.name).contains(where: { view.turns.pods.contains($0.state.key) }) {
            self.evictedMillis = view.now
        }
        guard let tainted = self.taintedMillis, view.now >= tainted + view.configuration.settleMillis else {
            return .waits
        }
        let occupants: [ObservedPod] = view.pods(on: node.name).filter { !$0.state.isDaemonOrStaticPod }
        guard let evicted = self.evictedMillis else { return self.prepare(occupants, view.now) }
        guard occupants.isEmpty else {
            let isLate: Bool = view.now >= evicted + view.configuration.leavingMillis
            return isLate || !occupants.allSatisfy { self.evicted.contains($0.uid) } ? .hasFailed : .waits
        }
        let since: Instant = self.emptyMillis ?? view.now
        self.emptyMillis = since
        let isKnownToCome: Bool = due.contains { $0.owner != nil || $0.pod.jobRetries != nil }
        let mayCome: Bool = (self.isRemembered || !due.isEmpty) && view.now < since + view.configuration.returnMillis
        return isKnownToCome || mayCome ? .waits : self.hasUsedIdleNode ? .hasFailed : .isDone
    }

    private mutating func prepare(_ occupants: [ObservedPod], _ now: Instant) -> Moves.Progress {
        if self.isRemembered, occupants.allSatisfy(\.state.isTerminating) {
            // Pods that were evicted before the restart may have successors that fit nowhere else.
            self.evictedMillis = now
            self.evicted = Set(occupants.map(\.uid))
            if occupants.isEmpty { self.emptyMillis = self.taintedMillis }
            return .waits
        }
        if occupants.isEmpty { return .isDone }
        return exchange(&self.isDue, with: true) ? .waits : .needsSurvey
    }
}

extension Taint {
    /// Like `scaleDown`, for a node whose pods are moved away first.
    public static let emptying = Taint(key: Taint.scaleDown.key, value: "emptying", effect: .noSchedule)
}
