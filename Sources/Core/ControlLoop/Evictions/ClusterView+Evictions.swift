import SchedulingCycle
import SchedulingModel

/// Pods that are evicted together or not at all, each with its reason.
typealias Eviction = [PodKey: EvictionReason]

extension PodLocations {
    /// A ledger that has counted the evictions in progress. Otherwise each cycle would spend the same allowance again, until
    /// the watch shows the evictions. Replicas that wait for their turn are not counted.
    ///
    /// - Complexity: Linear in the budgets, and in the pods that are leaving.
    func ledger(besides excluded: Eviction = [:]) -> EvictionLedger {
        let pods = self.pods
        var ledger = EvictionLedger(
            budgets: self.budgets,
            terminating: self.cluster.terminations.since.keys.compactMap { pods[$0]?.state },
            minRunSeconds: self.configuration.planner.queue.minRunSeconds,
            atSeconds: self.configuration.wallTime(at: self.now).seconds)
        let going = self.decisions.evictions.keys.filter {
            excluded[$0] == nil && !self.disruptions.waitingPods.contains($0)
        }
        ledger.spend((going + self.decisions.gone).compactMap { pods[$0]?.state })
        return ledger
    }

    func gang(of key: PodKey) -> PodGroupKey? { self.pods[key].flatMap { self.gangs.gang(of: $0.state) } }

    /// The pods that exist.
    func states(of keys: some Sequence<PodKey>) -> [PodState] { keys.compactMap { self.pods[$0]?.state } }

    /// The pods that exist and are not leaving.
    func stayingPods(_ keys: some Sequence<PodKey>) -> [PodState] {
        keys.compactMap { self.pods[$0] }.filter { !self.isLeaving($0) }.map(\.state)
    }
}

/// What the parts ask before they propose an eviction. `Disruptions` asks again before it evicts.
extension ClusterView {
    func cause(of reason: EvictionReason) -> EvictionCause {
        switch reason {
        case .interrupted(let node), .gangMoves(_, let node):
            // After a lifted notice the node stays, so nothing ends its pods in any case.
            self.fate(of: node).notice.map { self.cause(of: $0, on: node) }
                ?? (self.nodes[node] == nil ? .reclaimedNode : .retiredNode)
        case .preempted: .preemption
        case .overran: .lateBorrower
        case .aboveGuarantee: .guarantee
        case .consolidated, .replaced, .moved, .leavesSpot: .move
        case .gangIncomplete, .notStarted, .pinnedWithoutRoom: .restart
        case .pinnedToLostNode: .lostPin
        case .gangBroken: .brokenGang
        }
    }

    func cause(of notice: InterruptedNodes.Notice, on node: NodeName) -> EvictionCause {
        if notice.sources.subtracting([NodeSignal.drainedByKarpenter]) == [NodeSignal.faultSource] { return .repair }
        return self.isRetired(node, by: notice) ? .retiredNode : .reclaimedNode
    }

    /// Whether nothing protects the pods, and the API server has not refused to evict one of them lately.
    ///
    /// - Parameters:
    ///   - going: The pods that the caller has added to the ledger.
    ///   - purpose: That of a move. Nil once the move has begun.
    func mayEvict(
        _ pods: [PodState], for cause: EvictionCause, _ ledger: EvictionLedger, going: Set<PodKey> = [],
        purpose: MovePurpose? = nil
    ) -> Bool {
        guard !cause.respects.contains(.impliedBudget) else {
            return ledger.allowsLater(pods, for: cause) && pods.allSatisfy { self.canMove($0.key) }
                && self.budgetsAllowMove(of: pods, ledger, going: going, for: purpose)
        }
        if cause == .retiredNode, self.awaitsExpiryTurn(pods) { return false }
        // A pod that a fault has made unready may go although its budget is used up. Only the API server can tell.
        return (ledger.obstacle(to: pods, for: cause) == nil || cause == .repair && pods.count == 1)
            && !pods.contains { self.decisions.isLeftAlone($0.key, self.now) }
    }

    /// Whether the notice of the pod's node has passed, and the pod stays because it is protected.
    func outlastsNotice(_ pod: PodState) -> Bool {
        guard let node = pod.node, let notice = self.fate(of: node).notice, notice.takenMillis <= self.now else {
            return false
        }
        return self.cause(of: notice, on: node).protection(of: pod, isYoung: false) != nil
    }

    /// Whether the pod runs, and its successor could take another node. A refusal counts for longer than usual, because
    /// each try may buy nodes. A drained replica waits that long only after four refusals.
    func canMove(_ key: PodKey) -> Bool {
        guard let pod = self.pods[key], let node = pod.state.node, !pod.state.isTerminating else { return false }
        let isDrained: Bool = pod.replica != nil && self.nodes[node]?.drainSeconds != nil
        let count: Int = self.decisions.refusals[key]?.evictionCount ?? 0
        let restMillis: Int64 = isDrained && count < 4 ? 0 : self.configuration.restMillis
        let refusal: Instant? = count > 0 ? self.decisions.refusals[key]?.untilMillis : nil
        return !pod.isPinnedByOwner && !self.isReplicaSharingClaim(pod, on: node)
            && refusal.map { self.now >= $0 + restMillis } ?? true
    }

    /// Replicas move in turns, and a claim's devices stay on their node until its last pod has gone.
    private func isReplicaSharingClaim(_ pod: ObservedPod, on node: NodeName) -> Bool {
        guard pod.replica != nil, pod.state.claimsDevices else { return false }
        let names: [String] = pod.state.constraints.deviceClaims.compactMap(\.sharedName)
        let gang: PodGroupKey? = self.gangs.gang(of: pod.state)
        return !names.isEmpty
            && self.pods(on: node).map(\.state).contains { other in
                other.key != pod.state.key && !other.isTerminating
                    && (gang == nil || self.gangs.gang(of: other) != gang)
                    && other.constraints.deviceClaims.contains { $0.sharedName.map(names.contains) ?? false }
            }
    }

    /// Whether the pods' work goes on if all of them are evicted, whatever the budgets allow now.
    func survivesRestart(_ pods: [PodState]) -> Bool {
        self.ledger().allowsLater(pods, for: .restart)
    }
}

extension ObservedPod {
    var isPinnedByOwner: Bool { !self.isPinnedByUs && self.state.constraints.requiredNodeAffinity?.onlyNode != nil }
}
