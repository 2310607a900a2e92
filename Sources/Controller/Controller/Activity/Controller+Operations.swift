import ClusterImport
import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
package import PlanReport
import SchedulingModel

/// What the page and the explanation of a node show besides the plan. It is gathered only on request.
extension Controller {
    package var operations: Operations {
        var operations = Operations()
        operations.isLeader = self.loop.isLeader
        operations.leader = operations.isLeader ? nil : self.activity.stored.leader
        operations.activity = self.activity.log
        guard self.buysNodes else { return operations }
        operations.spentThisMonthMicroUSD = self.loop.spentThisMonthMicroUSD
        operations.maxPerMonthMicroUSD = self.configuration.capacity.maxPerMonthMicroUSD
        operations.maxPerHourMicroUSD = self.configuration.capacity.maxPerHourMicroUSD
        return operations
    }

    /// Reads the launch claims outside the actor, so that placements go on.
    package nonisolated func fleet() async -> any Fleet {
        var fleet = await self.fleetWithoutClaims
        let cache = await self.cache
        let objects = self.buysNodes ? cache.objects(LaunchClaimObject.collection(self.options.leaseNamespace)) : []
        fleet.claims = objects.compactMap(LaunchClaimObject.claim).sorted { $0.token < $1.token }
        return fleet
    }

    private var fleetWithoutClaims: KnownFleet {
        KnownFleet(pools: self.observer.declaredPools, notices: self.activity.notices)
    }

    func noteActivity(_ output: Output) {
        for record in output.noticeRecords { self.activity.take(record) }
        for action in output.poolActions {
            guard case .record(let claim) = action.kind, claim.phase == .launching else { continue }
            let purchases: [Purchase] = self.loop.published?.purchases?.purchases ?? []
            self.activity.decided(claim, among: purchases)
        }
        let notified: [PodTarget] = output.poolActions.compactMap {
            if case .mark(let target, let mark) = $0.kind, mark.byMillis == nil { target } else { nil }
        }
        guard !notified.isEmpty else { return }
        let seconds: Int64 = (self.loop.configuration.epochMillis + self.nowMillis) / 1000
        self.reporting.earlyCompletions.noteOpenNotices(to: notified, atSeconds: seconds) { self.loop.pod($0) != nil }
    }
}
