import CapacityPlanner
import SchedulingModel

/// Wide launches. Such a launch has one NodeClaim, which allows an `OfferingRange`. Once that has a machine, the launch
/// becomes an ordinary one of that machine's offering. Its claim is written before the other machines are requested.
extension NodeLaunches {
    mutating func take(_ report: LaunchReport, _ view: PoolView) {
        self.table[report.token]?.report = report
        if let offering = report.offering { self.table[report.token]?.claim.narrow(to: offering, view) }
    }

    /// Leaves out the pods that a limit may hold back only because a wide launch counts at its most expensive offering.
    func certainlyUnserved(_ pods: [UnservedPod]) -> [UnservedPod] {
        self.busy.contains { $0.claim.range != nil && $0.claim.phase == .launching }
            ? pods.filter(\.fullPools.isEmpty) : pods
    }

    /// Records a failed launch for the pods' conditions and the next purchases. Call it after the back-off has begun.
    mutating func noteRefusal(of launch: Launch, _ view: PoolView) {
        let claim: LaunchClaim = launch.claim
        let allowed: [OfferingKey] = view.offerings(of: claim).map(\.key)
        self.refusals.note(launch.report?.answer, to: claim, for: allowed, view.now)
        let isSoldOut: Bool = launch.report?.isSoldOut == true && claim.machines.isEmpty
        if isSoldOut {
            self.backoff.knownToKarpenter.formUnion(allowed.map { NodeOffering.ID(pool: claim.pool, key: $0) })
        }
        guard claim.range != nil else { return }
        // After another failure, Karpenter may have tried only the cheapest type.
        if !isSoldOut {
            self.backoff.knownToKarpenter.subtract(allowed.map { NodeOffering.ID(pool: claim.pool, key: $0) })
        }
        let failed: [OfferingKey] = allowed.filter { isSoldOut || $0.instanceType == claim.offering.instanceType }
        self.backoff[claim.pool].launchFailed(claim.offering, and: failed, atSeconds: view.now.seconds)
    }
}

extension LaunchClaim {
    /// Does nothing unless the launch is wide.
    mutating func narrow(to offering: OfferingKey, _ view: PoolView) {
        guard self.range != nil else { return }
        (self.offering, self.range) = (offering, OfferingRange(instanceTypes: [offering.instanceType], zones: []))
        self.pricePerHourMicroUSD =
            view.templates.price(of: offering, in: self.pool) ?? view.offerings(of: self).upperBound?
            .pricePerHourMicroUSD
            ?? self.pricePerHourMicroUSD
        self.range = nil
    }
}
