import SchedulingCycle
import SchedulingModel

/// Why pods are evicted, as far as that decides what protects them.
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
        case .gangIncomplete, .pinnedWithoutRoom: .restart
        case .notStarted: .failedStart
        case .pinnedToLostNode: .lostPin
        case .gangBroken: .brokenGang
        }
    }

    func cause(of notice: InterruptedNodes.Notice, on node: NodeName) -> EvictionCause {
        if notice.sources.subtracting([NodeSignal.drainedByKarpenter]) == [NodeSignal.faultSource] { return .repair }
        return self.isRetired(node, by: notice) ? .retiredNode : .reclaimedNode
    }

    /// Whether the notice of the pod's node has passed, and the pod stays because it is protected.
    func outlastsNotice(_ pod: PodState) -> Bool {
        guard let node = pod.node, let notice = self.fate(of: node).notice, notice.takenMillis <= self.now else {
            return false
        }
        return self.cause(of: notice, on: node).protection(of: pod, isYoung: false) != nil
    }
}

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
}
