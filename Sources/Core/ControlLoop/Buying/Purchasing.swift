import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Decides what to buy: nodes for the pods that would still be pending after everything already bought has joined, and
/// the nodes that pools keep without any workload. It changes only in surveys.
///
/// Its methods throw `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
struct Purchasing: Sendable {
    private(set) var vain = VainPurchases()
    private(set) var times = PurchaseTimes()
    /// When a purchase may next be decided differently without any event.
    private(set) var nextSurvey: Instant?

    mutating func stepDown() {
        self.times = PurchaseTimes()
        self.nextSurvey = nil
    }

    /// Sets `nextSurvey`. Called at the end of a survey.
    mutating func scheduleSurvey(_ view: ClusterView) {
        let changes = view.templates.pools.compactMap { $0.nextChange(afterSeconds: view.wallSeconds) }
        let times =
            self.times.deadlines + view.overdueDeadlines
            + changes.map { view.configuration.instant(at: WallTime(seconds: $0)) }
        self.nextSurvey = times.earliest(after: view.now)
    }

    // MARK: Launches in progress

    /// Confirms or drops the launches that have not called the provider yet. Called first in each survey.
    mutating func reviewLaunches(
        _ outlook: Outlook, _ minimums: PoolMinimums, _ spares: SparePurchases, _ view: ClusterView
    ) -> [Proposal] {
        let future = outlook.future
        self.times.forgetRetry()
        self.times.awaitStartingNodes(
            untilMillis: outlook.usedNodes.compactMap { future.starting[$0]?.untilMillis }.min())
        let podsByToken = Dictionary(grouping: outlook.plan.assignments) { future.tokens[$0.node] }
        let short = minimums.poolsInNeed(view)
        let open: [Launch] = view.launches.busy.filter { $0.claim.phase == .launching }
        let early: EarlyNodes = EarlyNodes(of: view.launches, view.poolView)
        return open.filter { $0.tries == 0 }.map { launch in
            let token = launch.claim.token
            // A new leader's launch may already have brought the node that its work counts on.
            let mayHaveNode: Bool = early.alike[launch.claim.offeringID]?.isEmpty == false
            if short.contains(launch.claim.pool) || view.awaitsMove(launch) || spares.needs(launch.claim) || mayHaveNode
            {
                return .confirmLaunch(token: token, pods: [])
            }
            return podsByToken[token].map { .confirmLaunch(token: token, pods: $0.map(\.pod)) }
                ?? .dropLaunch(token: token)
        }
    }

    // MARK: Nodes for pods

    /// Notes whether pods stay pending in the outlook.
    ///
    /// - Returns: Whether to buy for them now: their batch is complete, and the pools' machines have been listed.
    mutating func noteDemand(_ outlook: Outlook, _ view: ClusterView) -> Bool {
        let pending: [PendingPod] = outlook.demand
        guard !pending.isEmpty, !view.templates.pools.isEmpty else {
            self.times.noteNoDemand()
            return false
        }
        let isComplete: Bool = self.times.noteDemand(ofPodCount: pending.count, view.configuration, view.now)
        return (isComplete || pending.contains(where: view.isAboutToGetKarpenterNode))
            && view.launches.areListed(view.templates.pools)
    }

    /// Proposes nodes for the pods that stay pending in the outlook.
    ///
    /// - Parameter present: The current cluster and its plan.
    mutating func buyForPods(
        _ outlook: Outlook, _ present: (plan: Plan, snapshot: ClusterSnapshot), _ view: ClusterView
    ) throws(RefusedPlan) -> (purchases: PurchasePlan, proposals: [Proposal]) {
        var proposals: [Proposal] = []
        var purchases = try self.bestPurchases(for: outlook.plan, outlook.future, view)
        if let (gang, moved) = try Self.move(insteadOf: purchases, outlook, present.plan, present.snapshot, view) {
            proposals.append(.moveGang(gang))
            purchases = moved
        }
        WidePurchases(in: outlook.future.snapshot, avoiding: self.vain, view).widen(&purchases)
        PoolMinimums.addKeptHours(to: &purchases, view)
        purchases.knownMarkets = view.templates.pools.flatMap(\.offerings).filter { $0.lesson != nil }
        let elsewhere: [Purchase: Int] = try Self.countsInOtherOfferings(for: purchases.purchases, outlook, view)
        proposals += purchases.purchases.map {
            .buy($0, minCount: max(1, Self.leastNodeCount(of: $0, outlook.plan, view) - elsewhere[$0, default: 0]))
        }
        try self.explainUnserved(&purchases, view)
        // Try again when the next back-off ends: that offering may serve these pods.
        if !purchases.unserved.isEmpty {
            let opens = view.launches.backoff.nextEnd(atSeconds: view.now.seconds).map(Instant.init(seconds:))
            self.times.tryAgain(atMillis: [opens, Self.endOfPatience(purchases, view)].compactMap(\.self).min())
        }
        return (purchases, proposals)
    }

    static func planner(for pending: [PendingPod], _ view: ClusterView) -> CapacityPlanner {
        var planner = CapacityPlanner(interruptions: view.configuration.interruptions)
        (planner.sparesAccelerators, planner.provesBound) = (true, view.configuration.planner.provesBound)
        if pending.contains(where: { $0.group != nil }) { planner.nodePrices = view.nodePrices }
        planner.seenByAutoscaler = view.podsSeenByAutoscaler(among: pending)
        if view.templates.pools.contains(where: { !$0.spendLimits.isEmpty }) {
            planner.stayingPerHourMicroUSD = Self.stayingPrices(view)
        }
        return planner
    }

    /// By pool: the price of the machines that run a service, or of the pool's minimum if that is more.
    private static func stayingPrices(_ view: ClusterView) -> [String: Int64] {
        var prices: [String: Int64] = [:]
        for claim in view.launches.all.map(\.claim) {
            let count = claim.machines.compactMap { view.cluster.nodeByMachine[$0.id] }.count { node in
                view.cluster.pods(on: node).contains { $0.state.runsForGood && !$0.state.isDaemonOrStaticPod }
            }
            let price = view.price(of: claim).multipliedSaturated(by: Int64(count))
            prices[claim.pool] = price.addingSaturated(prices[claim.pool] ?? 0)
        }
        for pool in view.templates.pools {
            let cheapest = pool.offerings.map(\.pricePerHourMicroUSD).min() ?? 0
            let kept = cheapest.multipliedSaturated(by: Int64(max(pool.minNodes, pool.warmNodes)))
            prices[pool.name] = max(kept, prices[pool.name] ?? 0)
        }
        return prices
    }

    /// The earliest time at which a pod must stop waiting for spot capacity to meet its deadline.
    private static func endOfPatience(_ purchases: PurchasePlan, _ view: ClusterView) -> Instant? {
        let waiting = purchases.unserved.filter { $0.reason == .waitsForSpot }
        let starts = waiting.compactMap { view.pods[$0.pod]?.state.deadline?.latestStartSeconds }
        return starts.min().map {
            view.configuration.instant(at: WallTime(seconds: $0 - view.configuration.interruptions.reserveSeconds))
        }
    }

    /// Plans purchases for the pending pods. Spot offerings that are probably sold out, and after them offerings whose
    /// last machine did not start, are used only if more pods then get a node.
    ///
    /// While a gang needs replacement nodes, one reclaimed machine does not put its offering in back-off, so that the
    /// replacement can be in the same zone.
    private mutating func bestPurchases(
        for ahead: Plan, _ future: FutureCluster, _ view: ClusterView
    ) throws(RefusedPlan) -> PurchasePlan {
        let completesGangs = view.interrupted.answers.values.contains { $0 != .shrink }
        let blocked = view.launches.backoff.blocked(atSeconds: view.now.seconds, forgivesFirst: completesGangs)
        let broken = view.launches.backoff.broken(atSeconds: view.now.seconds)
        var avoided = blocked.union(broken)
            .union(view.launches.backoff.probablySoldOut(in: view.templates.pools, atSeconds: view.now.seconds))
        var best = try self.planPurchases(for: ahead, future, blocked: avoided, view)
        for fewer in [blocked.union(broken), blocked] where fewer != avoided && !best.unserved.isEmpty {
            avoided = fewer
            let purchases = try self.planPurchases(for: ahead, future, blocked: fewer, view)
            if purchases.unserved.count < best.unserved.count { best = purchases }
        }
        return best
    }

    // MARK: Nodes without a workload

    /// Brings pools to their minimum and to their number of warm nodes. First cancels scale-downs that are in progress,
    /// then buys the cheapest offering that is not in back-off.
    ///
    /// - Parameter keepsWarm: False while pending pods may need the remaining capacity below the pools' limits.
    mutating func fillUp(_ minimums: PoolMinimums, keepsWarm: Bool, _ view: ClusterView) -> [Proposal] {
        guard view.launches.areListed(view.templates.pools),
            view.templates.pools.contains(where: { $0.minNodes(atSeconds: view.wallSeconds) + $0.warmNodes > 0 })
        else { return [] }
        var proposals: [Proposal] = []
        var plan: PurchasePlan = PurchasePlan()
        var counted = view.countedPools
        for (index, pool) in view.poolsWithoutLeaving.enumerated() {
            let missing = minimums.missingCount(in: pool, keepsWarm: keepsWarm)
            guard missing > 0 else { continue }
            let kept = PoolMinimums.drainingNodes(of: pool.name, view).prefix(missing)
            proposals += kept.map(Proposal.keep)
            let count = min(missing - kept.count, counted[index].headroom)
            guard count > 0 else { continue }
            guard let (purchase, offering) = PoolMinimums.cheapest(count, of: counted[index], view) else {
                let opens = view.launches.backoff[pool.name].nextEnd(atSeconds: view.now.seconds)
                self.times.tryAgain(atMillis: opens.map(Instant.init(seconds:)))
                continue
            }
            plan.purchases.append(purchase)
            // The purchase may use limits that several pools share.
            counted.add(purchase.nodeCount, of: offering, toPoolAt: index)
        }
        WidePurchases(in: ClusterSnapshot(nodes: [], pods: []), avoiding: self.vain, view).widen(&plan)
        return proposals + plan.purchases.map { .buy($0, minCount: 1) }
    }

    /// Buys spares within the pools' limits. The members' offering is the only one that is sure to suit a successor.
    mutating func buy(_ spares: SparePurchases, _ view: ClusterView) -> [Proposal] {
        guard case let missing = spares.missing, !missing.isEmpty, view.launches.areListed(view.templates.pools) else {
            return []
        }
        var counted = view.countedPools
        return missing.compactMap { wanted, count in
            guard let index = counted.firstIndex(where: { $0.name == wanted.pool }), counted[index].headroom > 0
            else { return nil }
            var pool = counted[index]
            pool.offerings.removeAll { $0.key != wanted.key }
            guard case (var purchase, let offering)? = PoolMinimums.cheapest(min(count, pool.headroom), of: pool, view)
            else {
                let opens = view.launches.backoff[pool.name].nextEnd(atSeconds: view.now.seconds)
                self.times.tryAgain(atMillis: opens.map(Instant.init(seconds:)))
                return nil
            }
            (purchase.isForSpares, purchase.keptHoursPerWeek) = (true, nil)
            counted.add(purchase.nodeCount, of: offering, toPoolAt: index)
            return .buy(purchase, minCount: 1)
        }
    }

    // MARK: Purchases that would not help

    /// Plans purchases for the pods that stay pending in the future cluster, without repeating purchases that did not
    /// help.
    ///
    /// - Parameter blocked: Offerings that must not be bought now.
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    private mutating func planPurchases(
        for ahead: Plan, _ future: FutureCluster, blocked: Set<NodeOffering.ID>, _ view: ClusterView
    ) throws(RefusedPlan) -> PurchasePlan {
        let planner = Self.planner(for: ahead.pending, view)
        self.vain.forget(before: view.templates.revisions)
        var purchases = PurchasePlan()
        for _ in 0..<Self.vainRounds {
            let useless = self.uselessOfferings(ahead, future.snapshot)
            var others: Trial = future.trial
            others.withheld = Set(useless.keys)
            purchases = try planner.plan(
                others, leaving: ahead, pools: view.countedPools.blocking(blocked),
                atSeconds: view.wallSeconds)
            if !useless.isEmpty, purchases.purchases.isEmpty {
                // Nothing can be bought for the other pods, so these pods may use all remaining offerings.
                let closed = useless.values.reduce(into: blocked) { $0.formUnion($1) }
                purchases = try planner.plan(
                    future.trial, leaving: ahead, pools: view.countedPools.blocking(closed),
                    atSeconds: view.wallSeconds)
            }
            guard try self.noteVain(purchases, future, ahead, view) else { return purchases }
        }
        purchases.purchases = []
        return purchases
    }

    /// The maximum number of planning rounds. Each round excludes at least one more offering that does not help.
    private static let vainRounds = 8

    /// For each pending pod, the offerings that are known not to help that pod or another member of its gang.
    private func uselessOfferings(_ ahead: Plan, _ snapshot: ClusterSnapshot) -> [PodKey: Set<NodeOffering.ID>] {
        guard !self.vain.isEmpty else { return [:] }
        var byPod: [PodKey: Set<NodeOffering.ID>] = [:]
        var byGroup: [PodGroupKey: Set<NodeOffering.ID>] = [:]
        for pending in ahead.pending {
            guard let index = snapshot.podIndex(of: pending.pod) else { continue }
            let offerings = Set(self.vain.offerings(for: snapshot.pods[index]).keys)
            guard !offerings.isEmpty else { continue }
            byPod[pending.pod] = offerings
            if let group = pending.group { byGroup[group, default: []].formUnion(offerings) }
        }
        for pending in ahead.pending {
            if let group = pending.group, let offerings = byGroup[group] { byPod[pending.pod] = offerings }
        }
        return byPod
    }

    /// Records purchases that would not help. That is the case if unused nodes of the same offering already exist, and
    /// the pods would fit there only if the nodes were as configured.
    ///
    /// - Returns: Whether such a purchase was found.
    private mutating func noteVain(
        _ purchases: PurchasePlan, _ future: FutureCluster, _ ahead: Plan, _ view: ClusterView
    ) throws(RefusedPlan) -> Bool {
        var isFound = false
        for purchase in purchases.purchases where !purchase.pods.isEmpty {
            let unused = self.unusedNodes(like: purchase, future, ahead, view)
            guard let shown = unused.keys.min() else { continue }
            // Leave out the DaemonSet and static pods of these nodes, because those pods may be using up the capacity.
            var hoped: Trial = future.trial
            hoped.remove(Set(unused.keys))
            hoped.add(
                unused.compactMap { name, token in
                    view.launches[token].flatMap { view.templates.declaredNode(of: $0.claim, as: name) }
                })
            let placed = Set(try hoped.starts().map(\.pod))
            let served = purchase.pods.filter(placed.contains)
            guard !served.isEmpty else { continue }
            let pods = served.compactMap { future.snapshot.podIndex(of: $0).map { future.snapshot.pods[$0] } }
            self.vain.note(
                pods, purchase, revision: view.templates.revisions[purchase.pool] ?? 0, shownBy: shown)
            isFound = true
        }
        return isFound
    }

    /// Nodes of the purchase's offering that accept pods, or will once they have started, and that no pod uses or will
    /// use. The values are their launch tokens.
    private func unusedNodes(
        like purchase: Purchase, _ future: FutureCluster, _ ahead: Plan, _ view: ClusterView
    ) -> [NodeName: String] {
        var unused: [NodeName: String] = [:]
        let asksForEFA =
            view.templates.pool(named: purchase.pool)?.attachesEFAOnRequest ?? false
            && purchase.pods.contains { view.pods[$0]?.state.needsEFA ?? false }
        for (token, launch) in view.launches.byToken {
            let claim = launch.claim
            guard claim.pool == purchase.pool, claim.offering == purchase.offering, claim.phase == .launched,
                claim.needsEFA || !asksForEFA
            else { continue }
            for machine in claim.machines where machine.phase != .leaving {
                guard let node = view.cluster.node(of: machine.id), view.fate(of: node.name) == .stays,
                    let state = future.snapshot.nodeIndex(of: node.name).map({ future.snapshot.nodes[$0] }),
                    !state.taints.contains(where: \.isCondition), state.closingReport == nil,
                    // A broken device plugin says nothing about the next machine.
                    !state.healthFacts.pauses.contains(where: {
                        $0.isActive && $0.scope == .devices && $0.last.cause == .allocation
                    })
                else { continue }
                unused[node.name] = token
            }
        }
        guard !unused.isEmpty else { return [:] }
        let used = Set(ahead.assignments.map(\.node))
            .union(future.snapshot.pods.filter { !$0.isDaemonOrStaticPod }.compactMap(\.node))
        return unused.filter { !used.contains($0.key) }
    }
}
