import SchedulingModel

/// Terminating pods, and whether Berth waits for their capacity or buys a node instead.
extension ClusterView {
    /// The shortest time in which a machine of any pool can become a usable node. Pods usually terminate faster.
    private var bootMillis: Int64 { max(30, self.templates.pools.map(\.bootSeconds).min() ?? 0) * 1000 }

    /// Terminating pods whose capacity Berth does not wait for: their grace period ends more than a boot time from now,
    /// or ended more than a boot time ago.
    var podsThatOutlastLaunches: Set<PodKey> {
        let bootMillis = self.bootMillis
        return Set(
            self.cluster.terminations.since.keys.filter { key in
                self.endMillis(of: key).map { abs($0 - self.now) > bootMillis } ?? false
            })
    }

    /// Whether a terminating pod on the node is within its grace period, or at most a boot time past it.
    func awaitsGracePeriod(on node: NodeName) -> Bool {
        self.workPods(on: node).compactMap { self.endMillis(of: $0.state.key) }
            .contains { self.now <= $0 + self.bootMillis }
    }

    /// When a terminating pod must have ended, by this process's clock.
    private func endMillis(of key: PodKey) -> Instant? {
        self.pods[key]?.terminatesBySeconds.map { self.configuration.instant(at: WallTime(seconds: $0)) }
    }

    /// When each terminating pod will be so far past its grace period that Berth buys nodes instead of waiting for the
    /// pod's capacity.
    var overdueDeadlines: [Instant] {
        guard !self.templates.pools.isEmpty else { return [] }
        return self.cluster.terminations.since.keys.compactMap { key in
            self.endMillis(of: key).map { $0 + self.bootMillis + 1 }
        }
    }

    /// The leaving pods on nodes that are being emptied, unless their termination is overdue.
    var movedPods: Set<PodKey> {
        let leaving: [ObservedPod] = self.disruptions.nodes(with: .emptying).flatMap(self.workPods).filter(
            self.isLeaving)
        return Set(leaving.map(\.state.key).filter { !self.isTerminationOverdue($0, self.now) })
    }
}
