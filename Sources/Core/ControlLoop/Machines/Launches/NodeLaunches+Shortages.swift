import CapacityPlanner
import SchedulingModel

/// Learns how many machines an offering has from the launches that come short.
extension NodeLaunches {
    /// Karpenter refuses an offering for three minutes after the cloud has.
    private static let karpenterWaitSeconds: Int64 = 190

    /// For a launch that has got some of its machines. It keeps them if they reach its minimum.
    mutating func noteShortage(of launch: inout Launch, cameCount: Int, _ view: PoolView) {
        let (claim, now): (LaunchClaim, Int64) = (launch.claim, view.now.seconds)
        guard claim.group != nil else { return }
        let wait: Int64 = launch.usesNodeClaims ? Self.karpenterWaitSeconds : self.configuration.firstBackoffSeconds
        if launch.usesNodeClaims { self.backoff[claim.pool].pause(claim.offering, untilSeconds: now + wait) }
        var text: String =
            "the cloud had \(cameCount) of \(claim.count) \(claim.offering.instanceType) in \(claim.offering.zone)"
        if cameCount < claim.minCount {
            self.backoff.shortages.noteReturn(
                of: cameCount, to: claim.offeringID, firstWait: launch.maySpanZones ? wait : nil, atSeconds: now)
        } else {
            self.backoff.shortages.note(atMost: 0, of: claim.offeringID, atSeconds: now)
            text += launch.maySpanZones ? ", so Berth keeps that and lets the gang span zones" : ""
        }
        launch.report = LaunchReport(
            token: claim.token, answer: text + (launch.report?.answer.map { " (\($0))" } ?? ""))
    }

    /// For a launch that has got no machine. Karpenter asks for each, but other providers refuse less than the minimum.
    mutating func noteShortage(refusing launch: Launch, _ view: PoolView) {
        let claim: LaunchClaim = launch.claim
        guard claim.group != nil || claim.replaces != nil else { return }
        // An order to cluster-autoscaler is granted whole, so a smaller one follows.
        let askedCount: Int = view.takesOrders(claim.pool) ? claim.count : claim.minCount
        for offering in Set(view.offerings(of: claim).map(\.id) + [claim.offeringID]) {
            self.backoff.shortages.note(
                atMost: launch.usesNodeClaims ? 0 : askedCount - 1, of: offering, atSeconds: view.now.seconds)
        }
    }
}
