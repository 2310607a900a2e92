import SchedulingCycle
import SchedulingModel

/// What the parts ask before they propose an eviction. `Disruptions` asks again before it evicts.
extension ClusterView {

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
        return
            (ledger.obstacle(to: pods, for: cause, passingBudgets: true) == nil || cause == .repair && pods.count == 1)
            && !pods.contains { self.decisions.isLeftAlone($0.key, self.now) }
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
