import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Explains why no node is bought for a pod although a pool has machines with the kind of device that the pod requests.
struct PoolObstacles {
    /// The largest number of different pods to check.
    private static let limit = 16

    let pools: [NodePool]
    let snapshot: ClusterSnapshot

    /// For each pod that fits no offering, adds what the closest offering lacks, unless `purchases` already has that.
    func explaining(_ purchases: PurchasePlan) -> PurchasePlan {
        var plan = purchases
        var known: [PodState: OfferingShortfall?] = [:]
        for index in plan.unserved.indices {
            let unserved = plan.unserved[index]
            guard unserved.reason == .noOfferingFits, unserved.shortfall == nil,
                let position = self.snapshot.podIndex(of: unserved.pod)
            else { continue }
            let pod = PodDemand(self.snapshot.pods[position]).podAlone
            if known[pod] == nil {
                guard known.count < Self.limit else { break }
                known[pod] = .some(self.shortfall(of: pod))
            }
            plan.unserved[index].shortfall = known[pod] ?? nil
        }
        return plan
    }

    /// What the pod's best offering lacks. The offerings with enough devices are compared or, if there is none, those
    /// with the most.
    private func shortfall(of pod: PodState) -> OfferingShortfall? {
        guard let request = pod.deviceRequests.first else { return nil }
        let all = self.pools.flatMap(\.offerings)
        var offerings = all.filter { self.hasDevices($0.template, for: pod) }
        if offerings.isEmpty {
            let most = all.map { $0.capacity[request.resource] }.max() ?? 0
            offerings = all.filter { most > 0 && $0.capacity[request.resource] == most }
        }
        var nearest: OfferingShortfall?
        for offering in offerings {
            let alone = ClusterSnapshot(nodes: [offering.template], pods: [pod], topology: self.snapshot.topology)
            guard let reasons = try? Planner().plan(alone).pending.first?.evidence.bestNodeReasons, !reasons.isEmpty
            else { continue }
            if let best = nearest, best.reasons.count <= reasons.count { continue }
            nearest = OfferingShortfall(pool: offering.pool, offering: offering.key, reasons: reasons)
            nearest?.offersClaimsOnly =
                offering.template.claimableDevices != nil && offering.template.allocatable[request.resource] == 0
                && !pod.isReplaced(request.resource, on: offering.template)
            if reasons.count == 1 { break }
        }
        return nearest
    }

    private func hasDevices(_ node: NodeState, for pod: PodState) -> Bool {
        pod.deviceRequests.allSatisfy { request in
            node.pool(for: request.resource).map { $0.deviceCount >= request.count } ?? false
        }
    }
}
