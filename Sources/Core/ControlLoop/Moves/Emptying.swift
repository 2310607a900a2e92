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
    var returns: [AwaitedReturn] = []
    /// How long the Jobs of the evicted pods wait before they create new pods.
    var jobWaitMillis: Int64 = 0
    /// Bought nodes that no pod used when the pods were evicted.
    var idle: Set<NodeName> = []

    func deadlines(_ configuration: ControlLoopConfiguration) -> [Instant?] {
        [
            self.taintedMillis.map { $0 + configuration.settleMillis },
            self.evictedMillis.map { $0 + configuration.leavingMillis },
            self.emptyMillis.map { $0 + (self.jobWaitMillis + configuration.returnMillis) },
        ]
    }

    mutating func begin(_ move: Move, _ view: ClusterView) {
        self.isRemembered = false
        self.evictedMillis = view.now
        self.evicted.formUnion(move.pods.compactMap { view.pods[$0]?.uid })
        // Another autoscaler buys for its pods only once they are pending, so the node does not wait for them.
        let placed: [PodState] = view.stayingPods(move.places.map(\.pod))
        self.jobWaitMillis = view.successorTime(of: placed, evictedAt: view.now) - view.now
        self.idle = view.emptyBoughtNodes
        self.returns = Dictionary(grouping: placed) { StandIn.Workload(of: $0, view.gangs) }
            .map { AwaitedReturn(workload: $0.key, count: $0.value.count) }
    }

    mutating func advance(on node: NodeState, _ view: ClusterView) -> Moves.Progress {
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
        let areBack: Bool = !self.isRemembered && self.returns.allSatisfy { $0.places(view).count >= $0.count }
        guard areBack || view.now >= since + self.jobWaitMillis + view.configuration.returnMillis else { return .waits }
        // Successors come one by one, and may take an idle node in place of their planned one. Then nothing is saved.
        return self.returns.flatMap { $0.places(view) }.contains(where: self.idle.contains) ? .hasFailed : .isDone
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

/// The successors for which an emptied node is kept, until all have a node or the wait times out.
struct AwaitedReturn: Hashable {
    let workload: StandIn.Workload
    let count: Int
    /// The workload's pods that have appeared since the eviction.
    var arrived: Set<PodKey> = []

    fileprivate func places(_ view: ClusterView) -> [NodeName] {
        self.arrived.compactMap { view.pods[$0] }.filter { !$0.state.isTerminating }.compactMap(view.place)
    }
}

extension Taint {
    /// Like `scaleDown`, for a node whose pods are moved away first.
    public static let emptying = Taint(key: Taint.scaleDown.key, value: "emptying", effect: .noSchedule)
}
