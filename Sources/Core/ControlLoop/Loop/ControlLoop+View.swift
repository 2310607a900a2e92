import SchedulingCycle
public import SchedulingModel

/// What the parts have decided, for reading.
extension ControlLoop: PodLocations {
    /// The time of the last event.
    var now: Instant { self.lastMillis }

    var view: ClusterView { self.view(at: self.now) }

    func view(at now: Instant) -> ClusterView { ClusterView(of: self, at: now) }

    var poolView: PoolView { PoolView(cluster: self.cluster, templates: self.templates, now: self.now) }

    var interrupted: InterruptedNodes { self.interruptions.nodes }
    var pinned: PinnedPods { self.recovery.pinned }
    var pausedControllers: Set<ControllerKey> { self.health.refusals.pausedControllers }
    var partialGangs: PartialGangs { self.recovery.partialGangs }

    func closedNodes() -> Set<NodeName> { self.view.closedNodes() }

    package func isSpot(_ node: NodeName) -> Bool { self.kept.snapshot.node(node)?.isSpot ?? false }

    var purchaseTerms: PurchaseTerms? {
        guard self.hasPools else { return nil }
        return PurchaseTerms(
            bootSeconds: self.templates.pools.lazy.map(\.bootSeconds).min() ?? 0,
            podsDoneWaiting: self.purchaseWaits.podsDoneWaiting)
    }

    /// The planner's configuration for the present cluster.
    var plannerConfiguration: PlannerConfiguration {
        var configuration = self.configuration.planner
        (configuration.foreignPods, configuration.extenderPods) = (self.foreignPods, self.extenderPods)
        configuration.buyableDevices = self.cluster.buyableDevices
        configuration.purchaseTerms = self.purchaseTerms
        return configuration
    }

    /// Whether any pool is configured to buy nodes from.
    package var hasPools: Bool { !self.templates.pools.isEmpty }

    /// Gangs that leave all of their nodes because the cloud reclaims one of those nodes.
    package var movingGangs: Set<PodGroupKey> { self.interrupted.movingGangs }

    /// Whether a notice may be deleted from the cloud's queue: Berth has acted on the notice, has recorded it as a
    /// taint on the node, or has found that it concerns no node of this cluster.
    ///
    /// Call this after applying the notice. Leave an unsettled notice in the queue, because this process may exit
    /// before it can act on the notice.
    public func isSettled(_ notice: InterruptionNotice) -> Bool {
        self.isLeader && self.interruptions.isSettled(notice, self.view)
    }

    /// The configured pools, with what is left of the month's limit.
    package var declaredPools: [NodePool] { self.templates.declared }

    /// Nil without a limit for the month, or without a record that makes sense.
    package var spentThisMonthMicroUSD: Int64? { self.monthlyLimit.record?.spentMicroUSD }

    /// The machines that Berth pays for, by pool and capacity type. A machine counts from the provider's reply to its
    /// launch until it is known to be gone. Empty on a replica that is not the leader.
    public var heldMachines: [HeldMachines] { self.view.heldMachines }

    /// The price of the machines that still boot, and of the unused share of the others.
    ///
    /// - Complexity: Linear in the bought machines and their pods.
    package var idlePerHourMicroUSD: Int64 { self.view.idlePerHourMicroUSD }

    /// The price of the pod's share of its bought node, for the work that its stop loses. Nil if the
    /// eviction has another cause than the cloud or a saving.
    package func restartCostMicroUSD(of key: PodKey, because reason: EvictionReason) -> Int64? {
        self.view.restartCostMicroUSD(of: key, because: reason)
    }

    /// The number of bought nodes that are down, and that are kept because many nodes are.
    package var nodeCountKeptInOutage: Int { self.deadNodes.areDoubted ? self.deadNodes.since.count : 0 }

    /// The report of the node whose fault causes an eviction; nil if the eviction has another cause.
    package func fault(behind reason: EvictionReason) -> String? {
        if case .interrupted(let node) = reason { return self.interrupted.fault(on: node, self.cluster) }
        if case .gangMoves(_, let node) = reason { return self.interrupted.fault(on: node, self.cluster) }
        return nil
    }

    /// Whether an operator's drain causes the eviction.
    package func isDrain(behind reason: EvictionReason) -> Bool {
        guard case .replaced(let name) = reason, let node = self.nodes[name] else { return false }
        return node.departure.isDraining(atSeconds: self.configuration.wallTime(at: self.now).seconds)
    }

    /// What the loss of an evicted pod means for its Job, together with the Job's other current losses. Nil for a pod
    /// without a Job.
    public func jobLoss(of key: PodKey) -> JobLosses.Loss? {
        self.pods[key].flatMap { $0.state.jobRetries == nil ? nil : self.ledger().jobLosses.loss(ofLeaving: $0.state) }
    }
}

extension ControlLoop {
    /// Call it just before the result of the same call is applied.
    package mutating func receive(_ report: LaunchReport) {
        self.launches.take(report, self.poolView)
        if let claim = self.launches[report.token]?.claim { self.declareZone(of: claim) }
    }

    /// For the logs: the action with the offering that the provider has chosen for a wide launch.
    package func withChosenOffering(_ action: PoolAction) -> PoolAction {
        guard case .launch(let asked) = action.kind, asked.range != nil, let claim = self.launches[asked.token]?.claim
        else { return action }
        return PoolAction(id: action.id, kind: .launch(claim))
    }

    /// If Karpenter has begun to drain the record's node: the nodes of the gangs there, with that one. Otherwise none.
    package func nodesOfGangs(drainedIn record: NoticeRecord) -> Set<NodeName> {
        guard case .noticed = record.kind, record.source == NodeSignal.drainedByKarpenter, !self.isPaused else {
            return []
        }
        let view: ClusterView = self.view
        return Set(Set(record.gangs.map(view.gangs.gang(of:))).flatMap(view.boundMembers).compactMap(\.node))
    }

    /// The settings of a provider that only the launch claims still have. See `LaunchClaim.provider`.
    package func formerProvider(of pool: String) -> String? {
        guard self.templates.pool(named: pool) == nil else { return nil }
        return self.launches.all.map(\.claim).filter { $0.pool == pool && !$0.provider.isEmpty }
            .max { $0.sinceMillis < $1.sinceMillis }?.provider
    }

    /// The launches through Karpenter that may still fail although they have machines.
    package var startingNodeClaims: [LaunchClaim] {
        self.launches.busy.filter { $0.usesNodeClaims && !$0.claim.machines(.expected).isEmpty }.map(\.claim)
    }
}
