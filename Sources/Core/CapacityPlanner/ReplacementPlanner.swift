public import SchedulingCycle
public import SchedulingModel

/// Decides whether to replace bought nodes by cheaper ones: spot by cheaper spot, or on-demand by spot that is
/// available again.
///
/// The nodes of a gang are replaced together, because all its members lose their work anyway. A plan for the cluster with
/// the new nodes instead of the old ones proves that the pods fit.
public struct ReplacementPlanner: Sendable {
    public var interruptions: InterruptionModel
    /// The longest period over which savings are counted, in hours.
    public var savingHours = 4.0
    /// The maximum number of other machine types that are large enough and are tried for one workload, cheapest first.
    public var trialLimit = 2
    public var configuration: PlannerConfiguration

    public init(interruptions: InterruptionModel, configuration: PlannerConfiguration = PlannerConfiguration()) {
        self.interruptions = interruptions
        self.configuration = configuration
        self.configuration.searchesFixes = false
        self.configuration.provesBound = false
    }

    /// Nodes that share gangs, so that their pods restart together.
    package struct Workload: Sendable {
        /// The nodes that may be replaced, and the offerings from which they were bought.
        package var bought: [(node: ConsolidationPlanner.OwnedNode, offering: NodeOffering)]
        /// The other nodes of the gangs, and their zones.
        package var staying: [NodeName: String?]
        /// The pods on the bought nodes, and the other members of their gangs.
        package var pods: [PodState]
        /// Further nodes to which the anchors among the pods may move.
        package var anchorNodes: Set<NodeName> = []
        /// Whether the nodes are replaced even if that saves nothing.
        package var isDrifted: Bool = false

        package init(
            bought: [(node: ConsolidationPlanner.OwnedNode, offering: NodeOffering)],
            staying: [NodeName: String?] = [:],
            pods: [PodState]
        ) {
            self.bought = bought
            self.staying = staying
            self.pods = pods
        }

        /// The workload if only its first bought nodes are replaced.
        package func replacing(_ count: Int) -> Workload {
            var workload = self
            workload.bought = Array(self.bought.prefix(count))
            for (node, offering) in self.bought.dropFirst(count) { workload.staying[node.name] = offering.key.zone }
            return workload
        }
    }

    /// The purchase of new nodes for a workload.
    package struct Offer: Hashable, Sendable {
        package let offering: NodeOffering
        package let count: Int
        /// Nil if all nodes are replaced. Otherwise each new node replaces one, and fewer than this do not pay.
        package var minCount: Int?
    }

    /// The cheapest offering whose savings justify replacing the node; nil if the node should stay, or if a gang on it has
    /// members on other nodes. The offerings are from pools with at least the
    /// priority of the node's pool.
    ///
    /// - Parameters:
    ///   - node: A node with pods.
    ///   - offering: The offering from which the node was bought.
    ///   - blocked: Offerings that are in back-off.
    ///   - now: Seconds since 1970. Urgent pods are not moved.
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    public func replacement(
        of node: ConsolidationPlanner.OwnedNode, boughtAs offering: NodeOffering, in snapshot: ClusterSnapshot,
        pools: [NodePool], limits: ConsolidationPlanner.Limits, blocked: Set<OfferingKey>, atSeconds now: Int64
    ) throws(RefusedPlan) -> NodeOffering? {
        let trial: Trial = Trial(snapshot, self.configuration, atSeconds: now)
        let ledger = ConsolidationLedger(trial, pools: pools, owned: [node], limits: limits)
        guard let pods = ledger.movablePods(on: node.name), !pods.isEmpty, ledger.mayMove(pods),
            pods.allSatisfy({ snapshot.pods[$0].node == node.name }), !node.mustStay,
            limits.nodeBudgets[node.pool] ?? 1 > 0
        else { return nil }
        let workload = Workload(bought: [(node, offering)], pods: pods.map { snapshot.pods[$0] })
        let offers = self.offers(for: workload, pools: pools, atSeconds: now).filter {
            !blocked.contains($0.offering.key)
        }
        return try self.firstThatFits(offers, workload, in: trial, pools: pools)?.offering
    }

    // MARK: Prices

    /// The purchases within the pools' limits whose savings justify the move, cheapest first. Those that replace
    /// only a part of a gang's nodes come last. Work that has no time for a restart gets none.
    ///
    /// - Parameter leaving: The number of other nodes that each pool is about to lose.
    package func offers(
        for workload: Workload, pools: [NodePool], leaving: [String: Int] = [:], atSeconds now: Int64
    ) -> [Offer] {
        let own = pools.filter { pool in workload.bought.contains { $0.node.pool == pool.name } }
        guard let least = own.map(\.priority).max() else { return [] }
        let short = own.filter { pool in
            pool.nodeCount - leaving[pool.name, default: 0] - workload.bought.count { $0.node.pool == pool.name }
                < pool.minNodes
        }
        guard DeadlineTerms(of: workload.pods, interruptions: self.interruptions, atSeconds: now) != .urgent else {
            return []
        }
        let (zones, hours) = (Set(workload.staying.values), self.hours(of: workload, atSeconds: now))
        guard hours.lost < .infinity else { return [] }
        let spotRule = SpotRule(pools: pools, interruptions: self.interruptions)
        let avoidsSpot = Dictionary(grouping: workload.pods, by: \.controller).values.contains {
            spotRule.successorsAvoidSpot($0)
        }
        let end = now.addingSaturated(Int64(self.savingHours * 3600))
        var (offers, parts): ([(offer: Offer, cost: Double)], [Offer]) = ([], [])
        for pool in pools where pool.priority >= least && short.allSatisfy({ $0.name == pool.name }) {
            for offering in pool.offerings
            where !offering.isBlocked && offering.template.slice == nil && offering.endSeconds ?? .max > end
                && (zones.isSubset(of: [offering.key.zone]) || workload.isDrifted && zones.contains(offering.key.zone))
                && !(avoidsSpot && offering.key.capacityType == .spot)
            {
                let (count, available) = (
                    Self.count(of: offering, for: workload), min(pool.headroom, pool.availableCount(of: offering))
                )
                let offer = Offer(offering: offering, count: count)
                if count > available {
                    if !workload.isDrifted, let part = self.part(of: workload, on: offering, of: pool, hours) {
                        parts.append(part)
                    }
                } else if short.isEmpty || count >= workload.bought.count,
                    workload.isDrifted || self.pays(offer, for: workload, hours)
                {
                    offers.append((offer, self.cost(offering, count: count) * Double(count)))
                }
            }
        }
        return offers.sorted { ($0.cost, $0.offer.offering.key) < ($1.cost, $1.offer.offering.key) }.map(\.offer)
            + parts
    }

    /// The purchase of machines for some of a gang's nodes. They must be like those that stay, and in their zone.
    ///
    /// A spot offering that has just refused all of them is still asked for all, with a lower minimum. If spot has returned
    /// meanwhile, the gang would otherwise move again for its last node.
    private func part(
        of workload: Workload, on offering: NodeOffering, of pool: NodePool, _ hours: Hours
    ) -> Offer? {
        let isAlike = workload.bought.allSatisfy {
            ($0.offering.key.instanceType, $0.offering.key.zone) == (offering.key.instanceType, offering.key.zone)
        }
        guard isAlike else { return nil }
        let count = min(pool.headroom, pool.availableCount(of: offering))
        func pays(_ count: Int) -> Bool {
            let kept = workload.bought.dropFirst(count).reduce(0) { $0 + Double($1.offering.pricePerHourMicroUSD) }
            return self.pays(
                Offer(offering: offering, count: count), for: workload.replacing(count), keeping: kept,
                hours)
        }
        guard let least = stride(from: 1, through: count, by: max(1, count / 16)).first(where: pays) else { return nil }
        let all = min(workload.bought.count, pool.headroom, pool.countWithinLimits(offering))
        // A ProvisioningRequest is granted as a whole or not at all.
        let asksForAll = offering.key.capacityType == .spot && !pool.reusesLeavingNodes && pays(all)
        return Offer(offering: offering, count: asksForAll ? all : count, minCount: least)
    }

    /// The times that decide whether a move pays.
    private struct Hours {
        /// How long the move saves money.
        let remaining: Double
        /// The work that the move loses.
        let lost: Double
        /// How long the new nodes wait for a Job's new pods.
        let backOff: Double
        /// What a later interruption loses beyond `InterruptionModel.lostWorkHours`.
        let furtherRisk: Double
    }

    private func hours(of workload: Workload, atSeconds now: Int64) -> Hours {
        let (work, prices) = (MovedWork(pods: workload.pods, nowSeconds: now), self.interruptions.stopPrices)
        let lost = work.lostHours(prices)
        return Hours(
            remaining: min(work.remainingHours, self.savingHours), lost: lost, backOff: work.backOffHours,
            furtherRisk: max(0, work.laterLossHours(prices) - self.interruptions.lostWorkHours))
    }

    /// As many nodes as the devices of the replaced ones' pods need.
    private static func count(of offering: NodeOffering, for workload: Workload) -> Int {
        guard workload.bought.count > 1 else { return 1 }
        let pods = workload.pods.filter { $0.node.map { workload.staying[$0] == nil } ?? false }
        let isSameType = workload.bought.allSatisfy { $0.offering.key.instanceType == offering.key.instanceType }
        guard !isSameType, pods.contains(where: { $0.deviceCount > 0 }) else { return workload.bought.count }
        return min(pods.count, Int(ConsolidationPlanner.share(of: pods, on: offering.template).rounded(.up)))
    }

    /// The expected cost per hour of one of `count` nodes that work together.
    private func cost(_ offering: NodeOffering, count: Int) -> Double {
        self.interruptions.expectedCostPerHour(offering, count: count, together: true) / Double(count)
    }

    /// Whether the savings exceed the cost of the replacement. That cost is the lost work at the old price, plus the time
    /// in which old and new nodes are paid for. The savings end with the workload, or with its next interruption.
    ///
    /// - Parameter kept: The price of the nodes that could be replaced but stay. They share the new nodes' interruptions.
    private func pays(
        _ offer: Offer, for workload: Workload, keeping kept: Double = 0, _ hours: Hours
    ) -> Bool {
        let (count, others) = (workload.bought.count, workload.staying.count)
        let old = workload.bought.reduce(0) { $0 + self.cost($1.offering, count: count + others) }
        let new = self.cost(offer.offering, count: offer.count + others) * Double(offer.count)
        let share = ConsolidationPlanner.share(of: workload.pods, on: workload.bought[0].offering.template)
        let restart = hours.lost + self.interruptions.restartHours
        let rate = offer.offering.interruptionsPerHour(ofAnyOf: offer.count)
        let risk = rate * (kept * restart + new * hours.furtherRisk)
        let saved = (old - new - risk) * hours.remaining / (1 + hours.remaining * rate)
        return saved > old / Double(count) * share * restart + new * (self.interruptions.restartHours + hours.backOff)
    }

    // MARK: Trials

    /// Tries `trialLimit` machine types that are large enough, and then the present type in up to three zones.
    ///
    /// - Parameter intruders: Waiting pods that would get the new nodes before the workload.
    package func firstThatFits(
        _ offers: [Offer], _ workload: Workload, in trial: Trial, pools: [NodePool], after intruders: [PodState] = []
    ) throws(RefusedPlan) -> Offer? {
        let snapshot: ClusterSnapshot = trial.snapshot
        let offers = self.preferringOtherMarkets(offers, workload, in: snapshot)
        let old = snapshot.nodeIndex(of: workload.bought[0].node.name).map { snapshot.nodes[$0].labels } ?? [:]
        // The zones of one type have almost the same price, and would use up the trials.
        var firsts: [Offer] = []
        for offer in offers where firsts.count < self.trialLimit {
            guard !firsts.contains(where: { $0.offering.key.instanceType == offer.offering.key.instanceType }),
                Self.isLargeEnough(offer, for: workload, labels: old, pools)
            else { continue }
            firsts.append(offer)
        }
        let sameType = offers.filter { $0.offering.key.instanceType == workload.bought[0].offering.key.instanceType }
        var tried: Set<Offer> = []
        for offer in firsts + sameType.prefix(3) where tried.insert(offer).inserted {
            let replaced = offer.minCount == nil ? workload : workload.replacing(offer.count)
            let new = Self.nodes(of: offer, count: offer.count, labels: old, pools)
            guard !new.isEmpty else { continue }
            let taken: Trial = try Self.trial(trial, afterStartOf: intruders, on: new)
            if try self.places(of: replaced, onto: new, in: taken) != nil { return offer }
        }
        return nil
    }

    /// The trial once these waiting pods have taken what they can of the new nodes.
    private static func trial(
        _ present: Trial, afterStartOf pods: [PodState], on new: [NodeState]
    ) throws(RefusedPlan) -> Trial {
        let takers: Set<PodKey> = Set(pods.filter { pod in new.contains { $0.runs(pod) } }.map(\.key))
        guard !takers.isEmpty else { return present }
        var trial: Trial = present
        trial.add(new)
        for pod in present.waitingPods where pod.standIn == nil {
            if takers.contains(pod.key) {
                trial[pod.key]?.schedulingPhase = .pending
            } else {
                trial.withheld.insert(pod.key)
            }
        }
        trial.start(try trial.starts())
        return trial
    }

    /// Whether `firstThatFits` would try any of the offers. This costs no plan.
    ///
    /// - Parameter labels: Those of the first replaced node.
    package func isWorthTrying(
        _ offers: [Offer], _ workload: Workload, labels: [String: String], pools: [NodePool]
    ) -> Bool {
        offers.contains {
            $0.offering.key.instanceType == workload.bought[0].offering.key.instanceType
                || Self.isLargeEnough($0, for: workload, labels: labels, pools)
        }
    }

    private static func nodes(of offer: Offer, count: Int, labels: [String: String], _ pools: [NodePool]) -> [NodeState]
    {
        guard let pool = pools.first(where: { $0.name == offer.offering.pool }) else { return [] }
        return (0..<count).compactMap {
            pool.expectedNode(
                offer.offering.key, as: NodeName("(new \(pool.name) \($0))"), launch: "new",
                labels: pool.chosenLabels(in: labels))
        }
    }

    private static func isLargeEnough(
        _ offer: Offer, for workload: Workload, labels: [String: String], _ pools: [NodePool]
    ) -> Bool {
        guard let node = Self.nodes(of: offer, count: 1, labels: labels, pools).first else { return false }
        return Self.mayHold(offer.minCount == nil ? workload : workload.replacing(offer.count), offer.count, like: node)
    }

    /// A quick test before a trial: each pod of the replaced nodes runs on such a node, and their sum fits on `count` of
    /// them. Anchors that may move elsewhere do not count.
    private static func mayHold(_ workload: Workload, _ count: Int, like node: NodeState) -> Bool {
        let pods = workload.pods.filter { pod in
            pod.node.map { workload.staying[$0] == nil } ?? true && (workload.anchorNodes.isEmpty || !pod.isAnchor)
        }
        guard pods.allSatisfy({ CoverProblem.runs($0, on: node) }) else { return false }
        var (sum, thousandths) = (ResourceAmounts(), 0)
        for pod in pods {
            for entry in pod.requests.entries where !pod.isReplaced(entry.name, on: node) {
                sum[entry.name] = sum[entry.name].addingSaturated(entry.amount)
            }
            thousandths += DeviceTake.of(pod, on: node).map { $0.deviceCount * $0.thousandths } ?? 0
        }
        let devices = node.devicePools.reduce(node.claimableDevices?.cardCount ?? 0) { $0 + $1.deviceCount }
        return thousandths <= devices * count * 1000
            && sum.entries.allSatisfy { $0.amount <= node.allocatable[$0.name].multipliedSaturated(by: Int64(count)) }
    }

    /// Puts first an offer that is as good as the cheapest, in the market in which the services have the fewest machines.
    private func preferringOtherMarkets(
        _ offers: [Offer], _ workload: Workload, in snapshot: ClusterSnapshot
    ) -> [Offer] {
        guard let best = offers.first, case let services = ServiceMarkets.services(of: workload.pods), !services.isEmpty
        else { return offers }
        let options =
            [best]
            + offers.filter {
                ($0.count, $0.minCount) == (best.count, best.minCount)
                    && ServiceMarkets.isAlternative(
                        $0.offering, to: best.offering, for: workload.pods, self.interruptions)
            }
        var markets = ServiceMarkets(of: workload.pods, in: snapshot)
        let chosen = options[markets.add(toOneOf: options.map(\.offering.key), for: services)]
        return [chosen] + offers.filter { $0 != chosen }
    }

    /// The places of all the workload's pods on the new nodes and those that stay; nil if a pod does not fit.
    ///
    /// - Parameter new: They may be in the trial already.
    package func places(
        of workload: Workload, onto new: [NodeState], in present: Trial
    ) throws(RefusedPlan) -> [Assignment]? {
        let (added, moving) = (Set(new.map(\.name)), Set(workload.pods.map(\.key)))
        var trial: Trial = present
        trial.move(moving)
        trial.remove(Set(workload.bought.map(\.node.name)))
        // The other nodes stay in the trial, because their pods may attract or repel.
        let open: Set<NodeName> = added.union(workload.staying.keys).union(workload.anchorNodes)
        trial.add(new)
        trial.keep(workload.pods, on: open)
        for key in moving where !workload.anchorNodes.isEmpty && trial[key]?.isAnchor == false {
            trial[key]?.nominatedNode = new.first?.name
        }
        let starts: [Assignment] = try trial.starts()
        guard starts.count == moving.count, starts.allSatisfy({ open.contains($0.node) }),
            workload.anchorNodes.isEmpty || starts.contains(where: { added.contains($0.node) }),
            present.snapshot.keepsPreferences(after: starts, in: trial)
        else { return nil }
        return starts
    }
}
