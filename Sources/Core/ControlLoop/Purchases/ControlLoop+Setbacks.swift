import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Chooses purchases after machines were lost or did not start, preferring offerings without such failures.
extension ControlLoop {
    /// Plans purchases for the pending pods. Offerings whose last machine did not start are used only if more pods then
    /// get a node.
    ///
    /// While a gang needs replacement nodes, one reclaimed machine does not put its offering in back-off, so that the
    /// replacement can be in the same zone.
    mutating func bestPurchases(
        for ahead: Plan, _ future: FutureCluster, _ planner: CapacityPlanner, _ now: Instant
    ) throws(RefusedPlan) -> PurchasePlan {
        self.issue(.retryUnusableOfferings)
        let completesGangs = self.interruptions.answers.values.contains { $0 != .shrink }
        let blocked = self.launches.backoff.blocked(atSeconds: now.seconds, forgivesFirst: completesGangs)
        let broken = self.launches.backoff.broken(atSeconds: now.seconds)
        let careful = try self.planPurchases(for: ahead, future, planner, blocked: blocked.union(broken))
        guard !careful.unserved.isEmpty, !broken.isSubset(of: blocked) else { return careful }
        let all = try self.planPurchases(for: ahead, future, planner, blocked: blocked)
        return all.unserved.count < careful.unserved.count ? all : careful
    }

    /// Offerings that consolidation must not buy now as a cheaper replacement for a node.
    func blockedForSavings(_ now: Instant) -> Set<NodeOffering.ID> {
        self.launches.backoff.notForSavings(atSeconds: now.seconds)
    }
}

/// Pods that take longer to terminate than a new machine takes to join.
extension ControlLoop {
    /// The shortest time in which a machine of any pool can become a usable node. Pods usually terminate faster.
    private var bootMillis: Int64 { max(30, self.templates.pools.map(\.bootSeconds).min() ?? 0) * 1000 }

    /// Terminating pods whose capacity Berth does not wait for: their grace period ends more than a boot time from now,
    /// or ended more than a boot time ago.
    var podsThatOutlastLaunches: Set<PodKey> {
        let bootMillis = self.bootMillis
        return Set(
            self.cluster.terminatingSince.keys.filter { key in
                self.endMillis(of: key).map { abs($0 - self.lastMillis) > bootMillis } ?? false
            })
    }

    /// When a terminating pod must have ended, by this process's clock.
    private func endMillis(of key: PodKey) -> Instant? {
        self.pods[key]?.terminatesBySeconds.map { self.configuration.instant(at: WallTime(seconds: $0)) }
    }

    /// When each terminating pod will be so far past its grace period that Berth buys nodes instead of waiting for the
    /// pod's capacity.
    var overdueDeadlines: [Instant] {
        guard !self.templates.pools.isEmpty else { return [] }
        return self.cluster.terminatingSince.keys.compactMap { key in
            self.endMillis(of: key).map { $0 + self.bootMillis + 1 }
        }
    }
}
