public import SchedulingCycle
public import SchedulingModel

/// Decides whether to replace a bought node by a cheaper one: spot by cheaper spot, or on-demand by spot that is
/// available again.
///
/// A node is replaced only if no gang on it has members on other nodes. Otherwise all members would lose their work for
/// the savings of one node. A plan for the cluster with the new node instead of the old one proves that the pods fit.
public struct ReplacementPlanner: Sendable {
    public var interruptions: InterruptionModel
    /// The period over which savings are counted, in hours.
    public var savingHours = 4.0
    /// The maximum number of offerings that are tried for one node, cheapest first.
    public var trialLimit = 2
    public var configuration: PlannerConfiguration

    public init(interruptions: InterruptionModel, configuration: PlannerConfiguration = PlannerConfiguration()) {
        self.interruptions = interruptions
        self.configuration = configuration
        self.configuration.searchesFixes = false
        self.configuration.provesBound = false
        self.configuration.refillLimit = 0
    }

    /// The cheapest offering whose savings justify replacing the node; nil if the node should stay. Only the first
    /// `trialLimit` cheaper offerings are tried, from pools with at least the priority of the node's pool.
    ///
    /// - Parameters:
    ///   - node: A node with pods.
    ///   - offering: The offering from which the node was bought.
    ///   - blocked: Offerings that are in back-off.
    ///   - now: Seconds since 1970. Urgent pods are not moved to spot.
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    public func replacement(
        of node: ConsolidationPlanner.OwnedNode, boughtAs offering: NodeOffering, in snapshot: ClusterSnapshot,
        pools: [NodePool], limits: ConsolidationPlanner.Limits, blocked: Set<OfferingKey>, atSeconds now: Int64
    ) throws(RefusedPlan) -> NodeOffering? {
        guard let least = pools.first(where: { $0.name == node.pool })?.priority else { return nil }
        let offered = pools.filter { $0.priority >= least && $0.headroom > 0 }.flatMap { pool in
            pool.offerings.filter {
                $0.template.slice == nil && pool.availableCount(of: $0) > 0
                    && $0.endSeconds ?? .max > now.addingSaturated(Int64(self.savingHours * 3600))
            }
        }
        let cheaper = offered.filter {
            !$0.isBlocked && !blocked.contains($0.key) && self.cost($0) < self.cost(offering)
        }
        .sorted { (self.cost($0), $0.key) < (self.cost($1), $1.key) }
        for candidate in cheaper.prefix(self.trialLimit) {
            if try self.takes(candidate, over: node, offering, snapshot, pools, limits, now) { return candidate }
        }
        return nil
    }

    private func cost(_ offering: NodeOffering) -> Double {
        self.interruptions.expectedCostPerHour(offering, count: 1, together: false)
    }

    private func takes(
        _ candidate: NodeOffering, over node: ConsolidationPlanner.OwnedNode, _ offering: NodeOffering,
        _ snapshot: ClusterSnapshot, _ pools: [NodePool], _ limits: ConsolidationPlanner.Limits, _ now: Int64
    ) throws(RefusedPlan) -> Bool {
        var pools = pools
        // The new node exists before the old one is removed.
        for index in pools.indices where pools[index].name == candidate.pool { pools[index].nodeCount += 1 }
        let template = candidate.template.expected(
            as: NodeName("(new \(candidate.pool))"), launch: "new",
            sharedLevel: pools.first { $0.name == candidate.pool }?.launchLevel, sharesNVLink: false)
        let with = ClusterSnapshot(
            nodes: snapshot.nodes + [template], pods: snapshot.pods, groups: snapshot.groups,
            topology: snapshot.topology)
        let ledger = ConsolidationLedger(snapshot: with, pools: pools, owned: [node], limits: limits)
        guard ledger.mayScaleDown(node), let pods = ledger.movablePods(on: node.name), !pods.isEmpty,
            pods.allSatisfy({ with.pods[$0].node == node.name }), ledger.mayMove(pods),
            self.pays(candidate, over: offering, moving: pods.map { with.pods[$0] })
        else { return false }
        let terms = DeadlineTerms(of: pods, in: with, interruptions: self.interruptions, atSeconds: now)
        guard terms != .urgent || candidate.key.capacityType != .spot else { return false }
        return try ledger.moves(of: pods, awayFrom: node.name, self.configuration) != nil
    }

    /// Whether the savings over `savingHours` exceed the cost of the replacement. That cost is the lost work at the old
    /// price, plus the time in which both nodes are paid for.
    private func pays(_ candidate: NodeOffering, over offering: NodeOffering, moving pods: [PodState]) -> Bool {
        let share = ConsolidationPlanner.share(of: pods, on: offering.template)
        let lost = self.cost(offering) * share * (self.interruptions.lostWorkHours + self.interruptions.restartHours)
        let both = self.cost(candidate) * self.interruptions.restartHours
        return (self.cost(offering) - self.cost(candidate)) * self.savingHours > lost + both
    }
}
