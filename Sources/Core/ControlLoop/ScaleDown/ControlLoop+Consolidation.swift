import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Consolidation: moves pods off nodes that cost more than the disruption does.
///
/// Berth empties one node at a time:
/// 1. It taints the node, and waits until no binding to the node can still be in progress.
/// 2. It plans the cluster without the node. The plan must place all pods of the node and all members of their gangs.
/// 3. It evicts these pods together.
/// 4. It scales the node down once the replacement pods have other nodes, or after a timeout. If the replacement pods
///    fit nowhere else, the node is used again.
extension ControlLoop {
    /// Chooses a node to empty, or empties the node chosen earlier. Both happen only while no launch and no eviction is
    /// in progress.
    ///
    /// - Parameters:
    ///   - reserved: Nodes that pods of interrupted nodes will need. They are not emptied, and no pod is moved there.
    ///   - isBuying: Whether this cycle buys nodes.
    mutating func consolidate(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, isBuying: Bool, _ now: Instant
    ) throws(RefusedPlan) {
        self.noteOccupancy(now)
        let nodes = self.nodes
        self.consolidation.forgetReplacements(now) { nodes[$0] != nil }
        self.consolidation.lookAgain(atMillis: nil)
        let emptying = self.scaleDowns.emptying
        let isCalm = !isBuying && self.isCalm && plan.preemptions.isEmpty
        if let due = emptying.first(where: { $0.value.isDue && $0.value.evictedMillis == nil }) {
            let isAlone = emptying.allSatisfy { $0.value.evictedMillis == nil }
            guard isCalm, isAlone, !reserved.contains(due.key) else { return self.issue(.cancelEmptying(due.key)) }
            try self.empty(due.key, self.settled(plan, snapshot, closing: reserved))
        } else if emptying.isEmpty, isCalm {
            try self.chooseNodeToEmpty(plan, snapshot, besides: reserved, now)
        }
    }

    /// Pods that consolidation has evicted and that still exist, unless their termination is overdue.
    var movedPods: Set<PodKey> {
        let evicted = self.scaleDowns.emptying.reduce(into: Set<String>()) { $0.formUnion($1.value.evicted) }
        guard !evicted.isEmpty else { return [] }
        let pods = self.pods.values.filter { evicted.contains($0.uid) }.map(\.state.key)
        return Set(pods.filter { !self.isTerminationOverdue($0, self.lastMillis) })
    }

    /// Whether the pools have been listed, and no eviction or launch is in progress. Launches past their join deadline
    /// do not count.
    private var isCalm: Bool {
        self.launches.areListed(self.templates.pools) && !self.decisions.isEvicting
            && self.launchesUnderWay.allSatisfy { self.lastMillis >= self.launches.joinDeadline($0) }
    }

    private var launchesUnderWay: [Launch] {
        self.launches.all.filter { $0.claim.phase == .launching || !$0.claim.machines(.expected).isEmpty }
    }

    /// When launches in progress stop delaying consolidation. The delay is limited because a launch may wait in a
    /// cloud's queue for days.
    var launchPatienceDeadlines: [Instant] { self.launchesUnderWay.map(self.launches.joinDeadline) }

    private mutating func noteOccupancy(_ now: Instant) {
        let bought = self.boughtNodes
        var pods: [NodeName: Set<String>] = [:]
        for pod in self.pods.values where !pod.state.isDaemonOrStaticPod {
            guard let node = pod.state.node, bought.contains(node) else { continue }
            pods[node, default: []].insert(pod.uid)
        }
        self.consolidation.noteOccupancy(pods, now)
    }

    // MARK: Choosing

    private mutating func chooseNodeToEmpty(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, _ now: Instant
    ) throws(RefusedPlan) {
        let candidates = self.candidates(now).filter { !reserved.contains($0.name) }
        let movableTimes = self.movableTimes(candidates, now)
        let quiet = zip(candidates, movableTimes).filter { $0.1 <= now }.map(\.0)
        let next = self.nextLook(movableTimes, now)
        let earliest = self.consolidation.notBeforeMillis
        guard !quiet.isEmpty, earliest <= now else {
            self.consolidation.lookAgain(atMillis: quiet.isEmpty ? next : min(next ?? earliest, earliest))
            return
        }
        let question = self.question(snapshot, candidates, reserved, now)
        let untried = self.consolidation.untried(of: quiet, asking: question)
        guard !untried.isEmpty else { return self.consolidation.lookAgain(atMillis: next) }
        let snapshot = self.settled(plan, snapshot, closing: reserved)
        let limits = self.moveLimits(snapshot)
        self.consolidation.beginTrials(nextMillis: now + self.configuration.settleMillis)
        for node in untried.prefix(Self.trialsPerCycle) {
            self.consolidation.noteTrial(of: node.name)
            var open = limits
            open.closedNodes.subtract(self.replacements(of: node.name))
            if try self.move(off: node, snapshot, open, self.poolsWithoutLeaving) != nil {
                return self.issue(.beginEmptying(node.name))
            }
            if try self.replace(node, snapshot, limits, now) { return }
        }
    }

    private static let trialsPerCycle = 4

    private func question(
        _ snapshot: ClusterSnapshot, _ candidates: [ConsolidationPlanner.OwnedNode], _ reserved: Set<NodeName>,
        _ now: Instant
    ) -> ConsolidationQuestion {
        let fixed = snapshot.pods.filter { $0.refusesDisruption || self.pods[$0.key]?.isRecreated == false }
        return ConsolidationQuestion(
            snapshot: SnapshotDigest.text(of: snapshot), fixed: Set(fixed.map(\.key)),
            budgets: self.scaleDownLimits.nodeBudgets,
            staying: reserved.union(candidates.filter(\.mustStay).map(\.name)),
            blocked: self.blockedForSavings(now),
            replaced: Set(self.consolidation.replacedUntil.keys),
            pools: self.poolsWithoutLeaving.map { pool in
                [pool.minNodes, pool.maxNodes, pool.nodeCount, pool.priority].map(Int64.init)
                    + pool.offerings.map(\.pricePerHourMicroUSD)
            })
    }

    /// The next time at which the result may change without an event: a node's pods have not changed for long enough,
    /// moved pods may be moved again, or an offering leaves back-off.
    private func nextLook(_ movableTimes: [Instant], _ now: Instant) -> Instant? {
        let state = self.consolidation
        var times = movableTimes + state.resting.values
        if !movableTimes.isEmpty {
            times += state.replacedUntil.values
            times += [self.launches.backoff.nextEnd(atSeconds: now.seconds)].compactMap {
                $0.map(Instant.init(seconds:))
            }
        }
        return times.filter { $0 > now }.min()
    }

    /// Bought nodes with pods, in pools that allow consolidation: most expensive first, then those with the fewest
    /// pods, then by name.
    private mutating func candidates(_ now: Instant) -> [ConsolidationPlanner.OwnedNode] {
        let resting = self.nodesWithRestingPods(now)
        let pools = Set(self.templates.pools.filter(\.movesPods).map(\.name))
        var owned: [ConsolidationPlanner.OwnedNode] = []
        for launch in self.launches.all where pools.contains(launch.claim.pool) {
            // If an earlier process moved pods to these nodes, only the claim records until when the pods must not move
            // again.
            let restsUntil = min(
                self.configuration.instant(at: WallTime(millis: launch.claim.restsUntilMillis)),
                launch.seenMillis + self.configuration.restMillis)
            if launch.tries == 0, restsUntil > now { continue }
            for machine in launch.claim.machines(.joined) {
                guard let node = self.cluster.node(of: machine), self.scaleDowns[node.name] == nil,
                    self.interruptions.notices[node.name] == nil,
                    self.consolidation.occupancy[node.name] != nil, !resting.contains(node.name), node.slice == nil
                else { continue }
                owned.append(self.owned(node, by: launch.claim))
            }
        }
        let podCounts = self.consolidation.occupancy.mapValues(\.pods.count)
        return owned.sorted { one, other in
            (other.pricePerHourMicroUSD, podCounts[one.name] ?? 0, one.name)
                < (one.pricePerHourMicroUSD, podCounts[other.name] ?? 0, other.name)
        }
    }

    func owned(_ node: NodeState, by claim: LaunchClaim) -> ConsolidationPlanner.OwnedNode {
        ConsolidationPlanner.OwnedNode(
            name: node.name, pool: claim.pool, pricePerHourMicroUSD: self.price(of: claim),
            mustStay: node.refusesDisruption)
    }

    /// Nodes with pods that were moved recently.
    private mutating func nodesWithRestingPods(_ now: Instant) -> Set<NodeName> {
        let resting = self.consolidation.restingKinds(now)
        guard !resting.isEmpty else { return [] }
        return Set(self.pods.values.filter { resting[AwaitedReturn.Kind($0.state)] != nil }.compactMap(\.state.node))
    }

    /// For each candidate, when its pods may be moved: once the node has had the same pods for `consolidateMillis`. If
    /// a replacement node is ready, the pods may be moved now, because Berth is paying for both nodes.
    private func movableTimes(_ candidates: [ConsolidationPlanner.OwnedNode], _ now: Instant) -> [Instant] {
        let ready = self.launches.all.filter { !$0.claim.machines(.joined).isEmpty }
        let replaced = Set(ready.filter { self.awaitsMove($0, now) }.compactMap(\.claim.replaces))
        return candidates.map { node in
            if replaced.contains(node.name) { return now }
            let since = self.consolidation.occupancy[node.name]?.sinceMillis ?? .max
            return since + self.configuration.consolidateMillis
        }
    }

    /// The result of `ConsolidationPlanner` for moving all pods off this node alone; nil if the node must stay.
    func move(
        off node: ConsolidationPlanner.OwnedNode, _ snapshot: ClusterSnapshot, _ limits: ConsolidationPlanner.Limits,
        _ pools: [NodePool]
    ) throws(RefusedPlan) -> ConsolidationPlanner.ScaleDown? {
        var planner = ConsolidationPlanner(configuration: self.configuration.planner)
        planner.configuration.preempts = false
        planner.lostWorkHours =
            self.configuration.interruptions.lostWorkHours + self.configuration.interruptions.restartHours
        return try planner.plan(snapshot, owned: [node], pools: pools, limits: limits, atSeconds: 0).first
    }

    func moveLimits(_ snapshot: ClusterSnapshot) -> ConsolidationPlanner.Limits {
        var limits = self.scaleDownLimits
        let hierarchy = GroupHierarchy(snapshot.groups)
        let protected = snapshot.pods.filter { pod in
            let isInterrupted = hierarchy.gang(of: pod).map { self.interruptions.answers[$0] != nil } ?? false
            return isInterrupted || self.mustNotMove(pod)
        }
        limits.protectedPods = Set(protected.map(\.key))
        limits.podBudgets = self.budgets.map { budget in
            ConsolidationPlanner.PodBudget(
                pods: Set(snapshot.pods.filter { $0.node != nil && budget.covers($0) }.map(\.key)),
                allowedDisruptions: budget.disruptionsAllowed)
        }
        limits.podBudgets += JobLosses(snapshot.pods).accounts(snapshot.pods).map { pods, left in
            ConsolidationPlanner.PodBudget(pods: pods, allowedDisruptions: left)
        }
        // Do not move pods to empty nodes that Berth bought: these are kept warm for other pods, or will be scaled down.
        limits.closedNodes = self.boughtNodes.subtracting(self.nodesInUse())
        return limits
    }

    private func mustNotMove(_ state: PodState) -> Bool {
        guard let pod = self.pods[state.key] else { return true }
        let isDeciding = state.node != nil && pod.state.node == nil
        let isPinnedByOthers = state.constraints.requiredNodeAffinity?.onlyNode != nil
        return state.refusesDisruption || state.isProtected || isDeciding || isPinnedByOthers || !pod.isRecreated
    }

    /// The cluster after this cycle's plan has been carried out. Pods that Berth pinned to a node when it released them
    /// count as free to go elsewhere, because re-created pods will not have the pin.
    ///
    /// - Parameter reserved: Nodes that get no further pods.
    private func settled(
        _ plan: Plan, _ snapshot: ClusterSnapshot, closing reserved: Set<NodeName>
    ) -> ClusterSnapshot {
        let pods = FutureCluster.pods(plan, snapshot, taken: []).map { state in
            guard state.node != nil, self.pods[state.key]?.isPinnedByUs == true else { return state }
            var pod = state
            pod.dropPin()
            return pod
        }
        let nodes = snapshot.nodes.map { state in
            var node = state
            if reserved.contains(node.name) { node.taints.append(.scaleDown) }
            return node
        }
        return ClusterSnapshot(nodes: nodes, pods: pods, groups: snapshot.groups, topology: snapshot.topology)
    }
}
