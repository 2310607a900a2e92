import ControlLoop
import SchedulingModel

extension PublishedPlan {
    /// Whether the pod's gang would not fit even on empty nodes, and no pool could have its nodes at a later time.
    ///
    /// - Parameter unserved: Why nothing is bought for the members; empty if there are no pools.
    func neverFits(_ pod: PodKey, unserved: [UnservedPod]) -> Bool {
        guard self.plan.queue.first(where: { $0.pods.contains(pod) })?.start == .unknown(.doesNotFit) else {
            return false
        }
        return unserved.allSatisfy { member in
            switch member.reason {
            case .noOfferingFits, .launchCannotPromiseDomain, .needsNoAccelerator: true
            case .offeringsExhausted: !member.fullPools.isEmpty && member.fullPools.allSatisfy(self.isTooSmall)
            case .notForLackOfNodes, .spendLimitReached, .leftToAutoscaler, .waitsForSpot, .stillUnplaced: false
            }
        }
    }

    /// Whether the pool's limit stops the purchase although the pool has no nodes, and none are on their way.
    private func isTooSmall(_ pool: FullPool) -> Bool {
        !self.snapshot.nodes.contains { $0.labels[NodePool.label] == pool.name } && self.newNodes.isEmpty
    }
}
