import CapacityPlanner
import SchedulingModel

extension PublishedPlan {
    /// Whether a gang would not fit even on empty nodes, and no pool could have its nodes at a later time. False if in
    /// doubt.
    ///
    /// - Parameter unserved: Why nothing is bought for the members; empty if there are no pools.
    /// - Complexity: Linear in the nodes, the queue and the members.
    func neverFits(_ members: [PodState], unserved: [UnservedPod.Reason], pools: [NodePool]) -> Bool {
        guard let first = members.first.flatMap({ self.snapshot.podIndex(of: $0.key) }).map({ self.snapshot.pods[$0] }),
            self.plan.queue.first(where: { $0.pods.contains(first.key) })?.start == .unknown(.doesNotFit)
        else { return false }
        let lasting: [UnservedPod.Reason] = [.noOfferingFits, .launchCannotPromiseDomain, .needsNoAccelerator]
        let selectors = Set(members.map(\.constraints.nodeSelector))
        // A cordon, a fault or a spare's taint may end, and the trial on empty nodes has left such nodes out.
        let hasClosedNode = self.snapshot.nodes.contains { node in
            node.matches(anyOf: selectors)
                && (first.constraints.untoleratedTaint(of: node) != nil || first.avoids(node))
        }
        if !hasClosedNode, unserved.allSatisfy(lasting.contains) { return true }
        return Set(members.flatMap(\.deviceRequests).map(\.resource)).contains { resource in
            let needed = members.reduce(0) { $0 + Int128($1.requests[resource]) }
            return needed > self.most(resource, selectedBy: selectors, pools.labeled(for: [members]))
        }
    }

    /// The amount that the selected nodes have together, if every pool has its maximum of its largest nodes.
    private func most(
        _ resource: ResourceName, selectedBy selectors: Set<[String: String]>, _ pools: [NodePool]
    ) -> Int128 {
        func amount(_ node: NodeState) -> Int128 {
            node.matches(anyOf: selectors) ? Int128(node.allocatable[resource]) : 0
        }
        var amountByPool: [String?: Int128] = [:]
        for node in self.snapshot.nodes { amountByPool[node.labels[NodePool.label], default: 0] += amount(node) }
        for pool in pools {
            let largest = pool.offerings.map { amount($0.template) }.max() ?? 0
            amountByPool[pool.name] = max(amountByPool[pool.name] ?? 0, largest * Int128(pool.maxNodes))
        }
        return amountByPool.values.reduce(0, +)
    }
}

extension NodeState {
    fileprivate func matches(anyOf selectors: Set<[String: String]>) -> Bool {
        selectors.contains { $0.allSatisfy { self.labels[$0.key] == $0.value } }
    }
}
