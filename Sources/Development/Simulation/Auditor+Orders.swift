import ControlLoop
import NodeOrders
import SchedulingModel

/// Checks the objects that Berth creates for Karpenter and cluster-autoscaler.
extension Auditor {
    /// How long a NodeClaim may stay without a machine: the provider's launch timeout plus two minutes. The margin
    /// covers the backoff of failed calls, and the wait for late calls before an abandoned launch is checked again.
    private static let claimMillis = NodeClaimOrder.patienceSeconds * 1000 + 120_000

    /// No NodeClaim may stay without a machine for longer than `claimMillis` while a leader exists and its calls are
    /// answered. Such a claim keeps Karpenter from buying nodes for other pods.
    mutating func checkWaitingClaims(_ world: ChaosWorld) {
        let (now, since) = (world.now, max(world.leaderSinceMillis, world.turnedAwayUntilMillis))
        guard world.leaseHolder != nil, now > self.forgiveUntilMillis else { return }
        for (name, claim) in world.karpenter.claims where claim.machine == nil {
            let waited = now - max(claim.bornMillis, since)
            if waited > Self.claimMillis {
                self.report("NodeClaim \(name) has had no machine for \(waited) ms at \(now)")
            }
        }
    }

    func orderFinding(of world: ChaosWorld) -> String? {
        for (name, claim) in world.karpenter.claims.sorted(by: { $0.key < $1.key }) {
            if claim.machine == nil { return "NodeClaim \(name) is left without a machine" }
            if claim.isTerminating { return "NodeClaim \(name) never ends" }
        }
        if let name = world.autoscaler.requests.keys.min() { return "ProvisioningRequest \(name) is left" }
        let open = world.cloud.living.first { machine in
            world.cloud.seller == .autoscaler && !machine.token.isEmpty
                && !world.autoscaler.protected.contains(machine.id)
        }
        if let open { return "the autoscaler may remove \(open.id), which Berth has" }
        return nil
    }
}

extension ChaosWorld {
    /// Whether an autoscaler added the machine without a launch of Berth. Its node is an ordinary one, which the
    /// autoscaler removes when it is empty.
    func isOrdinary(_ machine: SimulatedCloud.Instance) -> Bool {
        self.cloud.seller == .autoscaler && machine.token.isEmpty
    }
}
