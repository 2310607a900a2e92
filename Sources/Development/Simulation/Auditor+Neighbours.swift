import ControlLoop
import NodeOrders
import SchedulingModel

/// Checks that Berth keeps the rules of the other autoscaler's pools, and leaves that autoscaler's work to it.
extension Auditor {
    /// Once a group has no node, cluster-autoscaler keeps its template. A taint there stops the group for good.
    mutating func checkTemplate(of world: ChaosWorld) {
        guard let taint = world.neighbour?.templateTaints.first, world.cloud.living.isEmpty else { return }
        self.report("the autoscaler has copied the taint \(taint.key) into its template at \(world.now)")
    }

    /// Berth can give notice of an expiry only if it has recorded the machine's end, and not a later time.
    mutating func checkExpiry(of expired: SimulatedKarpenter.Claim, _ world: ChaosWorld) {
        guard !world.isHealing, !self.removedClaims.contains(expired.token),
            let claim = world.store.claims[expired.token], claim.phase == .launched
        else { return }
        if let end = claim.endMillis, end <= world.now || world.faults["clock jump"] != nil { return }
        self.report("the machines of \(claim.token) expire without a known end at \(world.now)")
    }

    /// A launch must not be undone for claims that Karpenter is about to try again.
    mutating func checkUndo(failed: [String], gone: [String], waitedSeconds: Int64, _ world: ChaosWorld) {
        guard gone.isEmpty, waitedSeconds <= NodeClaimOrder.throttledPatienceSeconds, let name = failed.first,
            failed.allSatisfy({ world.karpenter.claims[$0]?.isThrottled == true })
        else { return }
        self.report("NodeClaim \(name) is given up while the cloud only throttles, at \(world.now)")
    }

    /// Returns a finding if a bought machine runs only small pods without devices. The other autoscaler would give them
    /// a cheaper node, but may not remove Berth's.
    func neighbourFinding(of world: ChaosWorld) -> String? {
        guard world.neighbour != nil, world.cloud.pools.allSatisfy({ $0.minNodes == 0 && $0.warmNodes == 0 }) else {
            return nil
        }
        let joined = world.store.claims.values.flatMap(\.machines).filter { $0.phase == .joined }.map(\.id).sorted()
        for name in joined.map({ NodeName($0.rawValue) }) {
            let pods = world.store.workPods(on: name).map(\.state)
            guard let pod = pods.first, let node = world.store.nodes[name],
                pods.allSatisfy({ world.isMovable($0) && $0.deviceRequests.isEmpty }),
                pods.reduce(0, { $0 + $1.requests[.cpu] }) <= node.allocatable[.cpu] / 2
            else { continue }
            return "machine \(name) is kept for \(pod.key), which needs no accelerator"
        }
        return nil
    }
}
