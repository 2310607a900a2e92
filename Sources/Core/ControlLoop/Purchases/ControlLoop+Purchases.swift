import CapacityPlanner
public import SchedulingCycle
import SchedulingModel

/// Decides once per cycle what to buy, for the pods that would still be pending after everything already bought has
/// joined.
extension ControlLoop {
    /// Decides which nodes to buy and which to scale down.
    ///
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    mutating func planCapacity(
        _ plan: Plan, _ snapshot: ClusterSnapshot, _ now: Instant
    ) throws(RefusedPlan) -> CapacityDecision {
        guard self.managesNodes else {
            self.partialGangs.noteNoneOnTheirWay()
            return CapacityDecision()
        }
        self.issue(.postponeNotices)
        self.answerInterruptions(snapshot)
        self.learnTemplates(snapshot)
        self.purchaseTimes.tryAgain(atMillis: nil)
        let (future, ahead) = try self.lookAhead(plan, snapshot)
        self.noteGangsOnTheirWay(future.snapshot, ahead)
        let used = Set(ahead.assignments.map(\.node))
        self.purchaseTimes.awaitStartingNodes(untilMillis: used.compactMap { future.starting[$0]?.untilMillis }.min())
        let podsByToken = Dictionary(grouping: ahead.assignments) { future.tokens[$0.node] }
        let empty = self.emptyCounts(future, used)
        let short = self.poolsInNeed(empty)
        for (token, launch) in self.launches.byToken where launch.tries == 0 {
            if short.contains(launch.claim.pool) || self.awaitsMove(launch, now) {
                self.issue(.confirmLaunch(token: token, pods: []))
            } else if let waiting = podsByToken[token] {
                self.issue(.confirmLaunch(token: token, pods: waiting.map(\.pod)))
            } else {
                self.issue(.dropLaunch(token: token))
            }
        }
        let placed = plan.assignments.map(\.node) + plan.preemptions.flatMap(\.reservations).map(\.node)
        try self.scaleDownIdleNodes(snapshot, wanted: used.union(placed), now)
        var purchases = try self.purchases(for: ahead, future, (plan, snapshot), now)
        let isDecided = ahead.pending.isEmpty || purchases != nil || self.templates.pools.isEmpty
        let launchCount = self.launches.tokenCount
        let kept = self.fillUp(isDecided ? empty : nil, now)
        if !kept.isEmpty { purchases = (purchases ?? PurchasePlan()).adding(kept) }
        let isBuying = self.launches.tokenCount > launchCount || purchases?.purchases.isEmpty == false
        try self.consolidate(
            plan, snapshot, besides: self.nodesForInterruptedPods(ahead), isBuying: isBuying, now)
        var decision = self.decision(purchases, ahead, future)
        decision.keptNodes = self.keptNodes(now)
        return decision
    }

    /// What this replica would buy if it were the leader. Followers and dry runs show the result and buy nothing.
    func proposedCapacity(
        _ plan: Plan, _ snapshot: ClusterSnapshot, _ now: Instant
    ) throws(RefusedPlan) -> CapacityDecision {
        guard !plan.pending.isEmpty, !self.templates.declared.isEmpty else { return CapacityDecision() }
        var leader = self
        leader.isLeader = true
        leader.takeOverCapacity(now)
        leader.launches.trustClaims()
        leader.purchaseTimes.noteDemand(now - self.configuration.purchaseDelayMillis)
        leader.learnTemplates(snapshot)
        let (future, ahead) = try leader.lookAhead(plan, snapshot)
        let purchases = try leader.purchases(for: ahead, future, (plan, snapshot), now)
        return leader.decision(purchases, ahead, future)
    }

    private func decision(
        _ purchases: PurchasePlan?, _ ahead: Plan, _ future: FutureCluster
    ) -> CapacityDecision {
        var decision = CapacityDecision(purchases: purchases, newNodes: self.newNodes(purchases, ahead, future))
        for assignment in ahead.assignments where future.starting[assignment.node] != nil {
            decision.startingNodes[assignment.pod] = assignment.node
        }
        return decision
    }

    private func newNodes(_ purchases: PurchasePlan?, _ ahead: Plan, _ future: FutureCluster) -> [PodKey: OfferingKey] {
        var nodes: [PodKey: OfferingKey] = [:]
        for assignment in future.tokens.isEmpty ? [] : ahead.assignments {
            guard let token = future.tokens[assignment.node] else { continue }
            nodes[assignment.pod] = self.launches[token]?.claim.offering
        }
        for purchase in purchases?.purchases ?? [] {
            for pod in purchase.pods { nodes[pod] = purchase.offering }
        }
        return nodes
    }

    /// Plans for the cluster as it will be once the bought nodes have joined. Nodes that are being emptied get no pods,
    /// unless using them leaves fewer pods pending.
    private func lookAhead(
        _ plan: Plan, _ snapshot: ClusterSnapshot
    ) throws(RefusedPlan) -> (future: FutureCluster, ahead: Plan) {
        let planner = Planner(configuration: self.lookingAhead)
        let future = FutureCluster(self, plan, snapshot)
        let ahead = try planner.plan(future.snapshot)
        guard !ahead.pending.isEmpty, !self.scaleDowns.emptying.isEmpty else { return (future, ahead) }
        let open = FutureCluster(self, plan, snapshot, opensEmptying: true)
        let better = try planner.plan(open.snapshot)
        return better.pending.count < ahead.pending.count ? (open, better) : (future, ahead)
    }

    /// Buys nodes for the pods that stay pending in `ahead`. Nil if no pod stays pending, if the pods have not waited
    /// `purchaseDelayMillis` yet, or if the pools' machines have not been listed yet.
    ///
    /// - Parameter present: The current cluster and its plan.
    private mutating func purchases(
        for ahead: Plan, _ future: FutureCluster, _ present: (plan: Plan, snapshot: ClusterSnapshot), _ now: Instant
    ) throws(RefusedPlan) -> PurchasePlan? {
        guard !ahead.pending.isEmpty, !self.templates.pools.isEmpty else {
            self.purchaseTimes.noteNoDemand()
            return nil
        }
        let since = self.purchaseTimes.noteDemand(now)
        guard now >= since + self.configuration.purchaseDelayMillis, self.launches.areListed(self.templates.pools)
        else { return nil }
        let planner = CapacityPlanner(
            interruptions: self.configuration.interruptions, configuration: self.lookingAhead)
        var purchases = try self.bestPurchases(for: ahead, future, planner, now)
        if let moved = try self.moveInstead(of: purchases, present.plan, present.snapshot, planner, now) {
            purchases = moved
        }
        self.addKeptHours(to: &purchases)
        for purchase in purchases.purchases {
            self.issue(.buy(purchase, minCount: self.leastNodeCount(of: purchase, ahead)))
        }
        try self.explainUnserved(&purchases)
        // Try again when the next back-off ends: that offering may serve these pods.
        if !purchases.unserved.isEmpty {
            let opens = self.launches.backoff.nextEnd(atSeconds: now.seconds).map(Instant.init(seconds:))
            self.purchaseTimes.tryAgain(atMillis: [opens, self.endOfPatience(purchases)].compactMap(\.self).min())
        }
        return purchases
    }

    /// The earliest time at which a pod must stop waiting for spot capacity to meet its deadline.
    private func endOfPatience(_ purchases: PurchasePlan) -> Instant? {
        let waiting = purchases.unserved.filter { $0.reason == .waitsForSpot }
        let starts = waiting.compactMap { self.pods[$0.pod]?.state.deadline?.latestStartSeconds }
        return starts.min().map {
            self.configuration.instant(at: WallTime(seconds: $0 - self.configuration.interruptions.reserveSeconds))
        }
    }

    /// The planner's configuration for finding the pods that would still be pending: no preemption, and no extra
    /// searches.
    public var lookingAhead: PlannerConfiguration {
        var configuration = self.configuration.planner
        configuration.preempts = false
        configuration.searchesFixes = false
        configuration.provesBound = false
        configuration.refillLimit = 0
        return configuration
    }

}
