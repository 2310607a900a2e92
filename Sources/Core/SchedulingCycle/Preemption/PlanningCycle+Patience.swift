import PlacementSolver
import SchedulingModel

/// Compares a preemption with waiting: for a new node, or for pods that are terminating.
extension PlanningCycle {
    /// A wait that is at most this much longer than a preemption is about as fast.
    static let slackSeconds: Int64 = 60

    private static let longestWaitSeconds: Int64 = 900

    /// Whether a pool may still bring a node in time.
    func mayGetNewNode(_ unit: DemandUnit) -> Bool {
        guard let terms = self.configuration.purchaseTerms, self.preemptsByOwnRules(for: unit) else { return false }
        return unit.pods.contains {
            self.state.node(of: $0) == nil && !terms.podsDoneWaiting.contains(self.snapshot.pods[$0].key)
        }
    }

    /// A service without a ready replica waits only for dear victims.
    mutating func waitsForPurchase(_ unit: DemandUnit, sparing victims: [VictimUnit], under rule: EvictionRule) -> Bool
    {
        guard !victims.isEmpty, self.mayGetNewNode(unit) else { return false }
        let first: PodState = self.snapshot.pods[unit.pods[0]]
        if first.isOutsideGuarantees || self.candidates().isOfDarkService(first) { return self.areDear(victims) }
        return self.outweigh(victims, unit, waiting: self.configuration.purchaseTerms?.bootSeconds ?? 0, under: rule)
    }

    /// Preempts for a unit that would fit once the terminating pods are gone, if these may take too long.
    ///
    /// - Returns: Whether it has.
    mutating func preemptBesideSlowPods(for unit: DemandUnit, on nodes: NodeBitset?, under rule: EvictionRule) -> Bool {
        let (pods, now): ([PodState], Int64) = (self.snapshot.pods, self.rules.now)
        let slow: [Int] = self.reservations.leavingPods.filter {
            pods[$0].stopCost.goneBySeconds > now + Self.slackSeconds
        }
        guard !slow.isEmpty, now > 0, self.preemptsByOwnRules(for: unit),
            !unit.pods.contains(where: { pods[$0].hasPreempted }),
            self.preemption.steps.allowance(for: unit.subject) > 0
        else { return false }
        defer { self.reservations.expect(slow, true) }
        // The earliest end of a grace period by which the unit fits.
        let ends: [Int64] = [now] + Set(slow.map { pods[$0].stopCost.goneBySeconds }).sorted()
        var (low, high): (Int, Int) = (0, ends.count - 1)
        while low < high {
            let middle: Int = low == 0 ? 0 : (low + high) / 2
            self.reservations.expect(slow, true)
            self.reservations.expect(slow.filter { pods[$0].stopCost.goneBySeconds > ends[middle] }, false)
            if self.fitsLater(unit, on: nodes) { high = middle } else { low = middle + 1 }
        }
        self.reservations.expect(slow, false)
        guard low > 0,
            let victims = self.victims(
                self.search(for: unit.subject, on: nodes, under: self.sparingGuarantees(rule, unit)))
        else { return false }
        let hasNotice: Bool =
            rule.givesNotice && victims.flatMap(\.pods).contains { pods[$0].stopCost.ownCause.usesNotice }
        let gain: Int64 =
            ends[low] - now - Int64(victims.map(\.cost.graceSeconds).max() ?? 0)
            - (hasNotice ? StopPrices.noticeSeconds : 0)
        let isReplica: Bool = pods[unit.pods[0]].replica != nil
        let waits: Bool =
            (!isReplica || self.areDear(victims)) && self.outweigh(victims, unit, waiting: gain, under: rule)
        guard gain > Self.slackSeconds, !waits else { return false }
        guard !self.waitsForPurchase(unit, sparing: victims, under: rule) else {
            self.preemption.deferredPods += unit.pods
            return false
        }
        self.preempt(victims, for: unit, on: nodes)
        return true
    }

    private func areDear(_ victims: [VictimUnit]) -> Bool {
        self.rules.stopPrices.isDear(victims.flatMap(\.pods).map { self.snapshot.pods[$0] }, atSeconds: self.rules.now)
    }

    /// Whether the victims lose more than the unit does by waiting so long. Those that consent lose nothing.
    private func outweigh(
        _ victims: [VictimUnit], _ unit: DemandUnit, waiting seconds: Int64, under rule: EvictionRule
    ) -> Bool {
        var price: Int64 = 0
        for victim in victims {
            let pods: [PodState] = victim.pods.map { self.snapshot.pods[$0] }.filter { !$0.stopCost.hasConsent }
            if pods.contains(where: \.endsIfStopped) { return true }
            // A gang goes on without the members above its minimum.
            guard !pods.isEmpty, victim.cost.evictedPods > 0 else { continue }
            price = price.addingSaturated(
                self.rules.stopPrices.price(of: pods, withNotice: rule.givesNotice, atSeconds: self.rules.now))
        }
        let deviceCount: Int = unit.pods.reduce(0) { $0 + self.snapshot.pods[$1].deviceCount }
        return price > min(seconds, Self.longestWaitSeconds) * Int64(max(1, deviceCount))
    }
}
