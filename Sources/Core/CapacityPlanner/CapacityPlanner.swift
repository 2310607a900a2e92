public import SchedulingCycle
public import SchedulingModel

/// Decides which nodes to buy for pending pods: what each gang lacks, in one zone, and the cheapest set of nodes that
/// holds the single pods.
///
/// Nodes that could be bought are added to the snapshot like real ones. The usual planner places pods on them, and the
/// verifier checks the result. Nodes that remain empty are not bought, and neither are nodes for pods that could not
/// start.
public struct CapacityPlanner: Sendable {
    public var interruptions: InterruptionModel
    public var configuration: PlannerConfiguration
    /// The maximum number of launches that are tried for one gang, cheapest first, until the planner places the gang.
    public var launchTrialLimit = 4
    /// Whether machines with accelerators are bought only for work that needs some.
    package var sparesAccelerators = false
    /// The pods for which Karpenter or cluster-autoscaler buys. The pools beside that autoscaler buy nothing for them.
    package var seenByAutoscaler: Set<PodKey> = []
    /// By pool: the price of the machines that are not expected to end, in millionths of a dollar per hour.
    package var stayingPerHourMicroUSD: [String: Int64] = [:]
    /// False if no report shows the plan. Its lower bound then takes no search of its own, and may be lower.
    package var provesBound: Bool = true
    /// The prices of the nodes that are given up once they are empty, in millionths of a dollar per hour.
    package var nodePrices: [NodeName: Int64] = [:]

    public init(
        interruptions: InterruptionModel = InterruptionModel(),
        configuration: PlannerConfiguration = PlannerConfiguration()
    ) {
        self.interruptions = interruptions
        self.configuration = configuration
        self.configuration.searchesFixes = false
        self.configuration.provesBound = false
    }

    /// Decides what to buy for the pods that `plan` leaves pending in `snapshot`.
    ///
    /// Gangs come first, by priority, then by their turn in the queue.
    /// Offerings are chosen in this order: those that meet the deadline
    /// terms; for gangs, those in zones where members already run; those of pools with higher priority; the cheapest.
    /// Ties go to the order of the pools. If a limit holds work back, all work of one priority comes before
    /// any of a lower one, and the successors of lost replicas come first within theirs.
    ///
    /// - Parameters:
    ///   - blocked: Offerings that are in back-off.
    ///   - now: Seconds since 1970. If set, the pods' deadlines are considered: pods with time to spare wait for spot,
    ///     and urgent pods avoid it.
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    public func plan(
        _ snapshot: ClusterSnapshot, leaving plan: Plan, pools: [NodePool], blocked: Set<OfferingKey> = [],
        atSeconds now: Int64? = nil
    ) throws(RefusedPlan) -> PurchasePlan {
        try self.plan(
            Trial(snapshot, self.configuration, atSeconds: now ?? 0), leaving: plan, pools: pools, blocked: blocked,
            atSeconds: now)
    }

    /// Like the `plan` for a snapshot, but by the trial's guarantees, order and holds.
    package func plan(
        _ trial: Trial, leaving plan: Plan, pools: [NodePool], blocked: Set<OfferingKey> = [], atSeconds now: Int64?
    ) throws(RefusedPlan) -> PurchasePlan {
        let empty: PurchaseTrial = PurchaseTrial(trial, plan: plan)
        let snapshot: ClusterSnapshot = empty.original
        let demand = CapacityDemand(
            snapshot: snapshot, pending: plan.pending.filter { !trial.withheld.contains($0.pod) }, pools: pools
        ) {
            DeadlineTerms(of: $0, in: snapshot, interruptions: self.interruptions, atSeconds: now)
        }
        let labeled = pools.labeled(
            for: (demand.gangs.map(\.pods) + demand.singles.map { [$0] }).map { $0.map { snapshot.pods[$0] } })
        let start = AvailableOfferings(pools: labeled, blocked: blocked, atSeconds: now)
        let whole = PurchaseWave(gangs: demand.gangs, singles: demand.singles)
        var (purchases, bought): (PurchasePlan, PurchaseTrial) = try self.plan(
            [whole], of: demand, empty, plan, start, atSeconds: now)
        let isHeldBackByLimit: Bool = purchases.unserved.contains {
            $0.reason == .spendLimitReached || !$0.fullPools.isEmpty && !purchases.purchases.isEmpty
        }
        // The question costs a plan of the whole backlog, so it is skipped where the work is bought for in turns anyway.
        var refused: [PendingPod] = isHeldBackByLimit ? [] : try bought.aboveGuarantee(among: whole.pods)
        if isHeldBackByLimit || !refused.isEmpty {
            (purchases, bought) = try self.plan(whole.inTurns(snapshot), of: demand, empty, plan, start, atSeconds: now)
            refused = try bought.aboveGuarantee(among: whole.pods)
        }
        guard !refused.isEmpty else { return purchases }
        // The machines were chosen for the refused pods too, so smaller ones may do.
        var fewer: Trial = trial
        fewer.withheld.formUnion(refused.map(\.pod))
        purchases = try self.plan(fewer, leaving: plan, pools: pools, blocked: blocked, atSeconds: now)
        purchases.aboveGuarantee += refused
        purchases.unserved += refused.map { UnservedPod(pod: $0.pod, reason: .notForLackOfNodes) }
        purchases.unserved.sort { $0.pod < $1.pod }
        return purchases
    }

    private func plan(
        _ waves: [PurchaseWave], of demand: CapacityDemand, _ empty: PurchaseTrial, _ plan: Plan,
        _ start: AvailableOfferings, atSeconds now: Int64?
    ) throws(RefusedPlan) -> (PurchasePlan, PurchaseTrial) {
        let snapshot: ClusterSnapshot = empty.original
        let scopes = PurchaseScopes(snapshot, start, self)
        var (available, trial, refusals, bound) = (start, empty, UnservedReasons(), 0.0)
        // Work that is above its guarantee could borrow the new nodes, and take them from the work that they are for.
        let refused: [Int] = plan.pending.filter { $0.reason == .aboveGuarantee }.compactMap {
            snapshot.podIndex(of: $0.pod)
        }
        trial.withheld = Set(waves.flatMap(\.pods) + refused)
        for wave in waves {
            for (scope, part) in wave.parts(scopes, trial) {
                if scope != .all {
                    for shape in DemandShape.shapes(of: part.pods, in: snapshot) {
                        if let reason = scopes.refusal(of: shape.pod, scope) { refusals.note(shape.pods, reason) }
                    }
                }
                available.scope = scope
                trial.withheld.subtract(part.pods)
                bound = max(bound, try self.buy(for: part, &available, &trial, &refusals, atSeconds: now))
                trial.withheld.formUnion(part.pods)
            }
            for pool in refusals.poolsShortOfMoney(for: wave.pods.filter { trial.isPending($0) }) {
                available.keepMoney(for: pool, staying: self.stayingPerHourMicroUSD)
            }
        }
        trial.attributeNodes(to: demand.gangs)
        if self.provesBound, !demand.gangs.isEmpty {
            bound = max(bound, self.lowerBound(demand, plan, start, trial))
        }
        let purchases: PurchasePlan = trial.purchasePlan(
            demand: demand, available: available, interruptions: self.interruptions, refusals: refusals, bound: bound)
        return (purchases, trial)
    }

    /// Single pods get only what the gangs leave of their nodes, because their own nodes may be cheaper.
    ///
    /// - Returns: A lower bound for the cost of nodes for the single pods.
    private func buy(
        for wave: PurchaseWave, _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial,
        _ refusals: inout UnservedReasons, atSeconds now: Int64?
    ) throws(RefusedPlan) -> Double {
        let snapshot = trial.original
        // The nodes that were bought for earlier work may have capacity left.
        try trial.placeOnLeftovers(wave.pods)
        let nodeCount: Int = trial.boughtNodeCount
        trial.withheld.formUnion(wave.singles)
        try self.buyGangs(wave.gangs, &available, &trial, &refusals)
        trial.withheld.subtract(wave.singles)
        if trial.boughtNodeCount > nodeCount { try trial.placeOnLeftovers(wave.singles) }
        let singles = Dictionary(grouping: wave.singles) {
            DeadlineTerms(of: [$0], in: snapshot, interruptions: self.interruptions, atSeconds: now)
        }
        var bound = 0.0
        for terms in DeadlineTerms.allCases {
            bound = max(bound, try self.buySingles(singles[terms] ?? [], terms, &available, &trial, &refusals))
        }
        refusals.noteFullPools(of: wave.pods.filter { trial.isPending($0) }, available, snapshot)
        return bound
    }

    /// A lower bound for the cost of nodes for all pods that got a node: the largest of the bounds for all pods
    /// together and for each gang.
    private func lowerBound(
        _ demand: CapacityDemand, _ plan: Plan, _ available: AvailableOfferings, _ trial: PurchaseTrial
    ) -> Double {
        let bound = PurchaseBound(
            trial.original, leaving: plan, available: available, interruptions: self.interruptions)
        let gangs = demand.gangs.map { gang in bound.mustBeBoughtFor(gang.pods.filter { !trial.isPending($0) }) }
        let singles = demand.singles.filter { !trial.isPending($0) }
        let together: Double = self.lowerBound(for: gangs.flatMap(\.self) + singles, in: trial.original, available)
        return max(together, gangs.map(bound.ofEquals).max() ?? 0)
    }

    /// The `lowerBound` of a `choice` for these pods.
    func lowerBound(for pods: [Int], in snapshot: ClusterSnapshot, _ available: AvailableOfferings) -> Double {
        var ignored: UnservedReasons = UnservedReasons()
        return self.cover(of: pods, in: snapshot, available, &ignored)?.search.run().lowerBound ?? 0
    }

    /// The launches that `plan` would choose for single pods, before the planner places anything on them. For
    /// benchmarks of the search.
    public func search(_ snapshot: ClusterSnapshot, leaving plan: Plan, pools: [NodePool]) -> [OfferingKey: Int] {
        let demand = CapacityDemand(snapshot: snapshot, pending: plan.pending, pools: pools)
        let available = AvailableOfferings(pools: pools, blocked: [])
        var refusals = UnservedReasons()
        let choice = self.choice(for: demand.singles, in: snapshot, available, &refusals)
        let counts = choice.launches.map { (available.offerings[$0.offering].key, $0.count) }
        return Dictionary(counts, uniquingKeysWith: +)
    }

    /// The result of a search for single pods.
    struct Choice {
        /// One machine, and the positions of its pods in the snapshot.
        struct Node {
            let offering: Int
            var pods: [Int] = []
        }

        var launches: [Launch] = []
        /// Includes machines that a pool's limits then keep out of `launches`.
        var nodes: [Node] = []
        var lowerBound: Double = 0
    }

    /// The cheapest nodes that hold these pods, by offering.
    func choice(
        for pods: [Int], in snapshot: ClusterSnapshot, _ available: AvailableOfferings,
        _ refusals: inout UnservedReasons
    ) -> Choice {
        guard let (search, shapes, open) = self.cover(of: pods, in: snapshot, available, &refusals) else {
            return Choice()
        }
        let cover = search.runWithinLimits()
        for (position, count) in cover.left.enumerated() where count > 0 {
            refusals.note(shapes[position].pods, .offeringsExhausted)
        }
        var (counts, nodes, left) = ([Int: Int](), [Choice.Node](), shapes.map { $0.pods[...] })
        for pattern in cover.nodes.flatMap({ repeatElement($0.pattern, count: $0.count) }) {
            var node = Choice.Node(offering: open[pattern.offering])
            for entry in pattern.counts {
                node.pods += left[entry.shape].prefix(entry.pods)
                left[entry.shape] = left[entry.shape].dropFirst(entry.pods)
            }
            counts[node.offering, default: 0] += 1
            nodes.append(node)
        }
        if available.trim(&counts) { refusals.note(shapes.flatMap(\.pods), .offeringsExhausted) }
        return Choice(launches: available.launches(counts), nodes: nodes, lowerBound: cover.lowerBound)
    }

    /// The search for these pods, with its shapes and offerings. Nil if no open offering runs any of them.
    private func cover(
        of pods: [Int], in snapshot: ClusterSnapshot, _ available: AvailableOfferings,
        _ refusals: inout UnservedReasons
    ) -> (search: CoverSearch, shapes: [DemandShape], open: [Int])? {
        // TPU slices are left out: they are bought whole, for gangs only.
        let open = available.openOfferings.filter { available.offerings[$0].template.slice == nil }
        let shapes = self.runnable(DemandShape.shapes(of: pods, in: snapshot), available, open, &refusals)
        guard !shapes.isEmpty else { return nil }
        // A free offering counts as a millionth of a dollar, so that fewer nodes are preferred.
        let costs = open.map {
            max(1, self.interruptions.expectedCostPerHour(available.offerings[$0], count: 1, together: false))
        }
        let problem = CoverProblem(
            shapes: shapes, offerings: open.map { available.offerings[$0] }, costs: costs,
            pools: (open.map { available.poolByOffering[$0] }, available.headroom))
        return (CoverSearch(problem: problem), shapes, open)
    }

    /// The pod shapes that fit on at least one available offering. For the other shapes, records why no node is bought.
    private func runnable(
        _ shapes: [DemandShape], _ available: AvailableOfferings, _ open: [Int], _ refusals: inout UnservedReasons
    ) -> [DemandShape] {
        shapes.filter { shape in
            if open.contains(where: { CoverProblem.runs(shape.pod, on: available.offerings[$0].template) }) {
                return true
            }
            let isOffered = available.offerings.contains {
                $0.template.slice == nil && CoverProblem.runs(shape.pod, on: $0.template)
            }
            refusals.note(shape.pods, isOffered ? .offeringsExhausted : .noOfferingFits)
            return false
        }
    }
}
