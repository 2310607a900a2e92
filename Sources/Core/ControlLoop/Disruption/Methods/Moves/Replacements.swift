import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Finds new nodes for running work: in place of drifted ones, or cheaper ones, above all back on spot.
///
/// 1. Berth buys the new nodes in one launch, whose claim names one of the old nodes. `Holds` keeps them for the work.
/// 2. When all have joined and the pods still fit, the move is proposed.
///
/// This type changes only in surveys.
struct Replacements: Sendable {
    /// When a replacement may next pay without any event.
    private(set) var nextSurvey: Instant?
    /// Until when a workload is not tried again, by its first node. A trial costs a plan of the whole cluster.
    private var pauseEnds: [NodeName: Instant] = [:]
    /// The pauses during which the cluster has changed, so that the next trial may pass.
    private var worthRetrying: Set<NodeName> = []
    /// When the workloads that are too large for all cheaper machines are looked at again. They share one survey.
    private var nextSizeCheck: Instant = .min

    private static let trialsPerSurvey = 4
    /// How often a young workload is looked at, because its move pays more with its age.
    private static let lookMillis: Int64 = 300_000
    /// How often drifted nodes are looked at.
    private static let driftMillis: Int64 = 60_000
    /// The pause after a trial in which the pods did not fit.
    private static let pauseMillis: Int64 = 600_000
    /// When a move that interruptions make too expensive is looked at again. Their evidence then counts half.
    private static let fadeMillis: Int64 = 86_400_000
    /// How often a node with anchors is looked at, because the market may have become calm.
    private static let anchorMillis: Int64 = 3_600_000
    /// So many workloads may move at once, or one for every ten bought nodes.
    private static let concurrentCount = 8

    /// - Parameters:
    ///   - reserved: Nodes that other pods will need. They are not replaced.
    ///   - isNews: Whether the cluster may have changed since the last survey.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>,
        isNews: Bool, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        self.pauseEnds = self.pauseEnds.filter { $0.value > view.now }
        // The end of one pause is no change. Otherwise two paused workloads would wake each other for ever.
        self.worthRetrying = Set(self.pauseEnds.keys.filter { isNews || self.worthRetrying.contains($0) })
        self.nextSurvey = nil
        guard view.launches.areListed(view.templates.pools) else { return [] }
        var trials = Trials(plan: plan, snapshot: snapshot, view: view)
        let awaiting = view.launches.all.filter(view.awaitsMove)
        let moves = try awaiting.filter { !$0.isUnderWay }.map { launch throws(RefusedPlan) in
            try self.move(to: launch.claim, &trials)
        }
        // A launch may wait in a cloud's queue for longer than its nodes are kept.
        let open = view.launches.all.filter { $0.isUnderWay || view.awaitsMove($0) }
        let busy = Set(open.compactMap(\.claim.replaces).flatMap(view.nodesRestarting))
        let room = max(Self.concurrentCount, view.boughtNodes.count / 10) - awaiting.count
        guard room > 0 else { return moves.compactMap(\.self) }
        return try moves.compactMap(\.self) + self.purchases(atMost: room, besides: reserved.union(busy), busy, &trials)
    }

    /// The move to the nodes of a launch, if all are there and the pods may still move.
    private mutating func move(to claim: LaunchClaim, _ trials: inout Trials) throws(RefusedPlan) -> Proposal? {
        let view = trials.view
        guard let new = view.readyNodes(of: claim),
            var workload = view.workload(replacedBy: claim), !Self.isBeingEvicted(workload, view),
            MoveCandidates(view).obstacle(to: workload.pods, for: workload.purpose, leaving: workload.nodes) == nil
        else { return nil }
        workload.anchorNodes = trials.anchorNodes(for: workload) ?? []
        var trial: Trial = trials.settled()
        trial.openForMove(Set(new + workload.staying.keys))
        guard let places = try trials.planner.places(of: workload, onto: new.compactMap(trials.node), in: trial) else {
            // The nodes are not as expected, and the next ones would not be either. Only capacity for anchors may return soon.
            self.pauseEnds[workload.bought[0].node.name] =
                view.now + (workload.anchorNodes.isEmpty ? view.configuration.restMillis : Self.pauseMillis)
            return nil
        }
        return .move(Move(purpose: workload.purpose, places: places, nodes: workload.nodes))
    }

    private mutating func purchases(
        atMost limit: Int, besides closed: Set<NodeName>, _ busy: Set<NodeName>, _ trials: inout Trials
    ) throws(RefusedPlan) -> [Proposal] {
        let (view, planner) = (trials.view, trials.planner)
        let unblocked = view.launches.backoff.nextEnd(atSeconds: view.now.seconds).map(Instant.init(seconds:))
        let blocked = view.launches.backoff.blocked(atSeconds: view.now.seconds)
            .union(view.launches.backoff.broken(atSeconds: view.now.seconds))
        var pools = view.countedPools.blocking(blocked)
        var (proposals, seen, trialCount) = ([Proposal](), Set<NodeName>(), 0)
        var (candidates, leaving) = (MoveCandidates(view), view.leavingCounts)
        func expectMove(off nodes: [NodeName]) {
            candidates.add(nodes)
            for name in nodes where !view.isTaken(name) && view.fate(of: name) != .replacing {
                if let pool = view.nodes[name].flatMap(view.claim)?.pool { leaving[pool, default: 0] += 1 }
            }
        }
        expectMove(off: busy.union(view.disruptions.nodes(with: .replacing)).sorted())
        let drifted: [(name: NodeName, due: Instant)] = view.driftedNodes
        // The end of an obstacle, such as a replica that gets ready, may start no cycle.
        if !drifted.isEmpty { self.look(at: view.now + Self.driftMillis) }
        let dear: [NodeName] = view.nodesWithCheaperOfferings.filter {
            view.nodes[$0]?.isDrifted == false && !view.cluster.pods(on: $0).contains(where: \.state.repeatsWork)
        }
        // A waiting pod would take the machine that is bought for its sibling, and leave its own one empty.
        let growing: Set<StandIn.Workload> = Set(
            view.launches.busy.filter { $0.isUnderWay && view.now < view.launches.joinDeadline($0) }
                .flatMap(\.claim.work).flatMap(\.podCounts.keys).map(\.workload))
        for first in drifted.filter({ $0.due <= view.now }).map(\.name) + dear where !seen.contains(first) {
            let nodes = view.nodesRestarting(with: first)
            seen.formUnion(nodes)
            if self.worthRetrying.contains(first) { self.look(at: self.pauseEnds[first]) }
            guard closed.isDisjoint(with: nodes), self.pauseEnds[first] == nil, var workload = view.workload(on: first),
                !Self.isBeingEvicted(workload, view), !workload.pods.contains(where: \.repeatsWork),
                workload.isDrifted || growing.isDisjoint(with: workload.pods.map(view.workload))
            else { continue }
            if case let ripe = view.earliestMove(of: workload.pods, on: first), ripe > view.now {
                self.look(at: ripe)
                continue
            }
            workload.pods = workload.pods.map(trials.planned)
            let offers: [ReplacementPlanner.Offer] = trials.offers(
                for: &workload, pools, leaving, atSeconds: view.wallSeconds)
            guard !offers.isEmpty else {
                // Look again if the move will pay within half the period over which savings are counted.
                let later = view.wallSeconds + view.configuration.restMillis / 2000
                let isYoung = !trials.offers(for: &workload, pools, leaving, atSeconds: later).isEmpty
                self.look(at: isYoung ? view.now + Self.lookMillis : nil, or: unblocked)
                if !view.launches.market.evidence.isEmpty { self.look(at: view.now + Self.fadeMillis) }
                continue
            }
            guard candidates.obstacle(to: workload.pods, for: workload.purpose, leaving: workload.nodes) == nil else {
                continue
            }
            if let others = trials.anchorNodes(for: workload) {
                self.look(at: view.now + Self.anchorMillis)
                // Two moves could count on each other's nodes.
                guard candidates.going.isDisjoint(with: trials.anchors) else { continue }
                workload.anchorNodes = others.subtracting(closed)
            }
            let labels: [String: String] = workload.bought.first.flatMap { view.nodes[$0.node.name] }?.labels ?? [:]
            guard planner.isWorthTrying(offers, workload, labels: labels, pools: pools) else {
                if self.nextSizeCheck <= view.now {
                    self.nextSizeCheck = view.now + Self.sizeCheckMillis(view.configuration)
                }
                self.pause(first, of: workload, until: self.nextSizeCheck, view)
                continue
            }
            guard trialCount < Self.trialsPerSurvey, proposals.count < limit else {
                if proposals.count < limit { self.look(at: view.now + view.configuration.settleMillis) }
                break
            }
            trialCount += 1
            let isEmptied: Bool = workload.isDrifted ? false : try trials.fitsWithoutAccelerators(workload)
            guard !isEmptied,
                let offer = try planner.firstThatFits(
                    offers, workload, in: trials.settled(), pools: pools, after: trials.intruders(beside: workload)),
                let pool = pools.firstIndex(where: { $0.name == offer.offering.pool })
            else {
                self.pause(first, of: workload, until: view.now + Self.pauseMillis, view)
                continue
            }
            proposals.append(
                .buyReplacement(of: first, offer.offering.id, count: (offer.minCount ?? offer.count)...offer.count))
            pools.add(offer.count, of: offer.offering, toPoolAt: pool)
            expectMove(off: nodes)
        }
        return proposals
    }

    /// A second move of the same pods could take the node on which the first one counts.
    private static func isBeingEvicted(_ workload: ReplacementPlanner.Workload, _ view: ClusterView) -> Bool {
        workload.pods.contains { view.decisions.evictions[$0.key] != nil }
    }

    private static func sizeCheckMillis(_ configuration: ControlLoopConfiguration) -> Int64 {
        min(Self.pauseMillis, max(60_000, configuration.consolidateMillis))
    }

    /// Pauses the workload until `end`, or until a back-off in its pool ends.
    private mutating func pause(
        _ first: NodeName, of workload: ReplacementPlanner.Workload, until end: Instant, _ view: ClusterView
    ) {
        let retry: Int64? = view.launches.backoff[workload.bought[0].node.pool].nextEnd(atSeconds: view.now.seconds)
        self.pauseEnds[first] = min(end, retry.map(Instant.init(seconds:)) ?? .max)
        guard retry != nil else { return }
        self.worthRetrying.insert(first)
        self.look(at: self.pauseEnds[first])
    }

    private mutating func look(at time: Instant?, or other: Instant? = nil) {
        self.nextSurvey = [self.nextSurvey, time, other].compactMap(\.self).min()
    }

    /// What the trials of one survey share.
    private struct Trials {
        let plan: Plan
        let snapshot: ClusterSnapshot
        let view: ClusterView
        var kept: Trial?
        lazy var anchors: Set<PodKey> = self.view.anchors

        /// If no offer pays beside the nodes that stay, widens the workload to all its nodes, for the offers of other zones.
        func offers(
            for workload: inout ReplacementPlanner.Workload, _ pools: [NodePool], _ leaving: [String: Int],
            atSeconds now: Int64
        ) -> [ReplacementPlanner.Offer] {
            let near: [ReplacementPlanner.Offer] = self.planner.offers(
                for: workload, pools: pools, leaving: leaving, atSeconds: now)
            guard near.isEmpty, !workload.staying.isEmpty,
                var whole = self.view.workload(on: workload.nodes[0], leavesZone: true),
                whole.pods.map(\.key) == workload.pods.map(\.key)
            else { return near }
            whole.pods = workload.pods
            let far: [ReplacementPlanner.Offer] = self.planner.offers(
                for: whole, pools: pools, leaving: leaving, atSeconds: now
            )
            .filter { $0.minCount == nil && workload.leavesZone(for: $0.offering.key) }
            if !far.isEmpty { workload = whole }
            return far
        }

        /// The other nodes with anchors, on which those of the workload may gather. Nil if it has none.
        mutating func anchorNodes(for workload: ReplacementPlanner.Workload) -> Set<NodeName>? {
            guard !self.anchors.isDisjoint(with: workload.pods.map(\.key)) else { return nil }
            return Set(self.view.stayingPods(self.anchors).compactMap(\.node)).subtracting(
                workload.pods.compactMap(\.node))
        }

        /// The waiting pods that another scheduler would bind to a new node at once. A drifted node has to go, even if that takes
        /// a machine for them too.
        func intruders(beside workload: ReplacementPlanner.Workload) -> [PodState] {
            guard !workload.isDrifted else { return [] }
            return self.snapshot.pods.filter { pod in
                switch pod.schedulingPhase {
                case .foreignScheduler: true
                case .pending: self.view.pods[pod.key].map(self.view.configuration.ignoresHolds) == true
                case .bound, .gatedElsewhere, .invalid: false
                }
            }
        }

        /// Whether the work could leave its accelerators for nodes without any. Its node is then emptied, not replaced.
        mutating func fitsWithoutAccelerators(_ workload: ReplacementPlanner.Workload) throws(RefusedPlan) -> Bool {
            guard !workload.pods.contains(where: \.justifiesAccelerators) else { return false }
            let trial: Trial = self.settled()
            let plain = trial.snapshot.nodes.filter { $0.devicePools.isEmpty && $0.claimableDevices == nil }
            guard !plain.contains(where: { workload.nodes.contains($0.name) }) else { return false }
            return try self.planner.places(of: workload, onto: plain, in: trial) != nil
        }

        var planner: ReplacementPlanner {
            ReplacementPlanner(interruptions: self.view.configuration.interruptions)
        }

        func node(_ name: NodeName) -> NodeState? { self.snapshot.nodeIndex(of: name).map { self.snapshot.nodes[$0] } }

        func planned(_ pod: PodState) -> PodState {
            self.snapshot.podIndex(of: pod.key).map { self.snapshot.pods[$0] } ?? pod
        }

        mutating func settled() -> Trial {
            let settled = self.kept ?? MoveTrials.settled(self.plan, self.snapshot, closing: [], self.view)
            self.kept = settled
            return settled
        }
    }
}
