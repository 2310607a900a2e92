import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Moves work to cheaper nodes, above all back to spot.
///
/// 1. Berth buys the new nodes in one launch, whose claim names one of the old nodes. `Holds` keeps them for the work.
/// 2. When all have joined and the pods still fit, the old nodes get a notice from Berth itself.
/// 3. `Interruptions` then tells the pods to write a checkpoint, evicts them together, and deletes the old machines.
///
/// The claim and the nodes' taints record each step, so a restarted process goes on. This type changes only in surveys.
struct Replacements: Sendable {
    /// When a replacement may next pay without any event.
    private(set) var nextSurvey: Instant?
    /// Until when a workload is not tried again, by its first node. A trial costs a plan of the whole cluster.
    private var pauseEnds: [NodeName: Instant] = [:]
    /// The pauses during which the cluster has changed, so that the next trial may pass.
    private var worthRetrying: Set<NodeName> = []

    private static let trialsPerSurvey = 4
    /// How often a young workload is looked at, because its move pays more with its age.
    private static let lookMillis: Int64 = 300_000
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
    ///   - mayBuy: False while a limit of the pools keeps pods waiting.
    ///   - isNews: Whether the cluster may have changed since the last survey.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, mayBuy: Bool, isNews: Bool,
        _ view: ClusterView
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
        guard mayBuy, room > 0 else { return moves.compactMap(\.self) }
        return try moves.compactMap(\.self) + self.purchases(atMost: room, besides: reserved.union(busy), busy, &trials)
    }

    /// The move to the nodes of a launch, if all are there and the pods may still move.
    private mutating func move(to claim: LaunchClaim, _ trials: inout Trials) throws(RefusedPlan) -> Proposal? {
        let view = trials.view
        guard let new = view.readyNodes(of: claim),
            var workload = view.workload(replacedBy: claim),
            view.mayEvict(workload.pods, for: .move, view.ledger()), workload.isWithin(view.nodeBudgets)
        else { return nil }
        workload.anchorNodes = trials.anchorNodes(for: workload) ?? []
        guard
            let places = try trials.planner.places(
                of: workload, onto: new.compactMap(trials.node), in: trials.settled())
        else {
            // The nodes are not as expected, and the next ones would not be either. Only capacity for anchors may return soon.
            self.pauseEnds[workload.bought[0].node.name] =
                view.now + (workload.anchorNodes.isEmpty ? view.configuration.restMillis : Self.pauseMillis)
            return nil
        }
        return .replace(workload.bought.map(\.node.name), places: places)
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
        var going = Departures(view)
        going.add(busy.sorted(), view)
        going.addPods(
            on: view.interrupted.notices.filter { $1.isForReplacement && !busy.contains($0) }.map(\.key), view)
        for first in view.nodesWithCheaperOfferings where !seen.contains(first) {
            let nodes = view.nodesRestarting(with: first)
            seen.formUnion(nodes)
            if self.worthRetrying.contains(first) { self.look(at: self.pauseEnds[first]) }
            guard closed.isDisjoint(with: nodes), self.pauseEnds[first] == nil, var workload = view.workload(on: first)
            else { continue }
            if case let ripe = view.earliestMove(of: workload.pods, on: first), ripe > view.now {
                self.look(at: ripe)
                continue
            }
            // Only the snapshot has the runs that the pods have lost.
            workload.pods = workload.pods.map(trials.planned)
            let offers = planner.offers(for: workload, pools: pools, leaving: going.counts, atSeconds: view.wallSeconds)
            guard !offers.isEmpty else {
                // Look again if the move will pay within half the period over which savings are counted.
                let later = view.wallSeconds + view.configuration.restMillis / 2000
                let isYoung = !planner.offers(for: workload, pools: pools, leaving: going.counts, atSeconds: later)
                    .isEmpty
                self.look(at: isYoung ? view.now + Self.lookMillis : nil, or: unblocked)
                if !view.launches.market.evidence.isEmpty { self.look(at: view.now + Self.fadeMillis) }
                continue
            }
            guard workload.isWithin(going.budgets),
                view.mayEvict(workload.pods, for: .move, going.ledger, going: going.pods)
            else {
                continue
            }
            if let others = trials.anchorNodes(for: workload) {
                self.look(at: view.now + Self.anchorMillis)
                // Two moves could count on each other's nodes.
                guard going.pods.isDisjoint(with: trials.anchors) else { continue }
                workload.anchorNodes = others.subtracting(closed)
            }
            guard trialCount < Self.trialsPerSurvey, proposals.count < limit else {
                if proposals.count < limit { self.look(at: view.now + view.configuration.settleMillis) }
                break
            }
            trialCount += 1
            guard let offer = try planner.firstThatFits(offers, workload, in: trials.settled(), pools: pools),
                let pool = pools.firstIndex(where: { $0.name == offer.offering.pool })
            else {
                self.pauseEnds[first] = view.now + Self.pauseMillis
                continue
            }
            proposals.append(
                .buyReplacement(of: first, offer.offering.id, count: (offer.minCount ?? offer.count)...offer.count))
            pools.add(offer.count, of: offer.offering, toPoolAt: pool)
            going.add(nodes, view)
        }
        return proposals
    }

    private mutating func look(at time: Instant?, or other: Instant? = nil) {
        self.nextSurvey = [self.nextSurvey, time, other].compactMap(\.self).min()
    }

    /// The nodes and pods that other replacements will take away.
    private struct Departures {
        var ledger: EvictionLedger
        var pods: Set<PodKey> = []
        /// By pool: the nodes that will go, and how many more may.
        var counts: [String: Int]
        var budgets: [String: Int]

        init(_ view: ClusterView) {
            (self.ledger, self.counts, self.budgets) = (view.ledger(), view.leavingCounts, view.nodeBudgets)
        }

        mutating func addPods(on nodes: [NodeName], _ view: ClusterView) {
            let pods = view.podsRestarting(on: nodes).filter { !view.isLeaving($0) }.map(\.state)
            self.ledger.spend(pods)
            self.pods.formUnion(pods.map(\.key))
        }

        mutating func add(_ nodes: [NodeName], _ view: ClusterView) {
            self.addPods(on: nodes, view)
            for name in nodes {
                guard let pool = view.nodes[name].flatMap(view.claim)?.pool else { continue }
                self.budgets[pool]? -= 1
                if view.interrupted.notices[name] == nil { self.counts[pool, default: 0] += 1 }
            }
        }
    }

    /// What the trials of one survey share.
    private struct Trials {
        let plan: Plan
        let snapshot: ClusterSnapshot
        let view: ClusterView
        var kept: ClusterSnapshot?
        lazy var anchors: Set<PodKey> = self.view.anchors

        /// The other nodes with anchors, on which those of the workload may gather. Nil if it has none.
        mutating func anchorNodes(for workload: ReplacementPlanner.Workload) -> Set<NodeName>? {
            guard !self.anchors.isDisjoint(with: workload.pods.map(\.key)) else { return nil }
            return Set(self.view.stayingPods(self.anchors).compactMap(\.node)).subtracting(
                workload.pods.compactMap(\.node))
        }

        var planner: ReplacementPlanner {
            ReplacementPlanner(
                interruptions: self.view.configuration.interruptions, configuration: self.view.lookingAhead)
        }

        func node(_ name: NodeName) -> NodeState? { self.snapshot.nodeIndex(of: name).map { self.snapshot.nodes[$0] } }

        func planned(_ pod: PodState) -> PodState {
            self.snapshot.podIndex(of: pod.key).map { self.snapshot.pods[$0] } ?? pod
        }

        mutating func settled() -> ClusterSnapshot {
            let settled = self.kept ?? MoveTrials.settled(self.plan, self.snapshot, closing: [], self.view)
            self.kept = settled
            return settled
        }
    }
}
