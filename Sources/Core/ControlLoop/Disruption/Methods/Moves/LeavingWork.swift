import SchedulingCycle
import SchedulingModel

/// Moves the work that must leave its nodes:
/// - work that resumes or serves, off drained nodes and off drifted nodes that Berth has not bought;
/// - one replica off spot, if its service has no anchor and no new replica that could become it. Its successor is the anchor.
///
/// 1. The pods that need another node wait for one in the `FutureCluster`, so Berth buys one if none has the capacity.
/// 2. Once the nodes for a whole gang are ready, Berth holds them and evicts all members after their notice. Those on
///    open nodes that stay keep their places, unless only a new placement of the whole gang fits.
/// 3. Replicas go in turns.
///
/// It has no state. Keep it only for one survey.
struct LeavingWork {
    /// A gang, or a single pod.
    private struct Unit {
        let purpose: MovePurpose
        let pods: [PodState]
        /// Those on `passing` nodes, and on nodes that would not take their successors.
        let leaving: [PodKey]
    }

    /// What the plan of the future cluster has found.
    struct Prospects {
        /// The places on nodes that are ready.
        let ready: [PodKey: Assignment]
        let unplaced: Set<PodKey>
        /// The nodes to which running pods will move.
        let needed: Set<NodeName>
    }

    private var units: [Unit] = []
    /// The pods that need a node off spot.
    private(set) var anchors: Set<PodKey> = []
    /// The gangs that restart because Karpenter replaces a drifted node, with their members on other drifted nodes. Once these
    /// have new nodes, such a gang moves as a whole. It would otherwise restart for each node.
    private(set) var driftedGangs: [PodGroupKey: [PodKey]] = [:]
    /// See `ClusterView.passingNodes`.
    private(set) var passing: [NodeName] = []

    /// The most gangs for which one survey tries a new placement. Each costs a plan of the whole cluster.
    private static let trialLimit: Int = 4

    /// The pods that need a node in place of a vacated one.
    var drained: Set<PodKey> {
        Set(self.units.filter { $0.purpose == .drain }.flatMap(\.leaving)).union(self.driftedGangs.values.joined())
    }

    init() {}

    /// Finds the work that may move now.
    init(_ view: ClusterView) {
        guard !view.isPaused, !view.isBlind else { return }
        self.addWork(on: view.vacatedNodes, view)
        self.addAnchors(view)
        self.addDriftedGangs(view)
    }

    private mutating func addDriftedGangs(_ view: ClusterView) {
        for (gang, answer) in view.interrupted.answers where answer != .shrink {
            let members: [PodState] = view.holders(of: gang).map(\.state)
            let drifted: [PodState] = members.filter { $0.node.flatMap { view.nodes[$0] }?.isDrifted == true }
            let others: [PodKey] = drifted.filter { $0.node.map(view.isTaken) == false }.map(\.key)
            guard !others.isEmpty, others.count < drifted.count,
                view.ledger().obstacle(to: members, for: .retiredNode) == nil
            else { continue }
            self.driftedGangs[gang] = others
        }
        if !self.driftedGangs.isEmpty, self.passing.isEmpty { self.passing = view.passingNodes }
    }

    private mutating func addAnchors(_ view: ClusterView) {
        guard let anchors = Anchors(view) else { return }
        func mayLeave(_ pod: PodState) -> Bool {
            guard let node = pod.node.flatMap({ view.nodes[$0] }), view.claim(of: node) != nil else { return false }
            return view.fate(of: node.name) == .stays && view.obstacle(onNodesOf: [pod]) == nil
        }
        let (candidates, drained): (MoveCandidates, Set<PodKey>) = (MoveCandidates(view), self.drained)
        for service in view.cluster.services.sorted() where view.disruptions.services.replicaCount(of: service) == 0 {
            guard case let revisions = anchors.candidates(of: service), revisions.count == 1,
                revisions[0][0].standing == .onSpot,
                revisions[0].count > 1, let pods = revisions[0].first(where: { $0.pods.allSatisfy(mayLeave) })?.pods,
                candidates.obstacle(to: pods, for: .offSpot) == nil
            else { continue }
            let keys: [PodKey] = pods.map(\.key)
            self.anchors.formUnion(keys)
            if drained.isDisjoint(with: keys) { self.units.append(Unit(purpose: .offSpot, pods: pods, leaving: keys)) }
        }
    }

    private mutating func addWork(on nodes: [NodeState], _ view: ClusterView) {
        guard !nodes.isEmpty else { return }
        self.passing = view.passingNodes
        let passing: Set<NodeName> = Set(self.passing)
        var candidates: MoveCandidates = MoveCandidates(view)
        var seen: Set<PodKey> = []
        for pod in Self.duePods(on: nodes, view) where !seen.contains(pod.state.key) {
            let pods: [PodState] = (view.gangs.gang(of: pod.state).map(view.holders) ?? [pod]).map(\.state)
            seen.formUnion(pods.map(\.key))
            guard Self.isAtRest(pods, view), candidates.obstacle(to: pods, for: .drain) == nil else { continue }
            // No node is bought for more pods than may go at once.
            if pod.replica == nil { candidates.add(job: pods) }
            let leaving: [PodState] = pods.filter {
                $0.node.map { passing.contains($0) || view.nodes[$0]?.isClosed == true } == true
            }
            self.units.append(Unit(purpose: .drain, pods: pods, leaving: leaving.map(\.key)))
        }
    }

    /// The pods that would outlast their nodes. The smallest come first, so that a pod which fits nowhere does not use up its
    /// Job's retries. Equal ones are in the order of their drains.
    private static func duePods(on nodes: [NodeState], _ view: ClusterView) -> [ObservedPod] {
        nodes.flatMap { node in
            view.workPods(on: node.name).filter {
                !view.isLeaving($0) && $0.state.node != nil
                    && !node.departure.awaitsEnd(of: $0.state, atSeconds: view.wallSeconds)
            }.map { (rank: ($0.state.deviceCount, node.drainSeconds ?? Int64.max, node.name, $0.state.key), pod: $0) }
        }.sorted { $0.rank < $1.rank }.map(\.pod)
    }

    /// Whether nothing else happens to the pods' gang or nodes.
    private static func isAtRest(_ pods: [PodState], _ view: ClusterView) -> Bool {
        if let gang = pods.first.flatMap(view.gangs.gang), view.state(of: gang) != .whole {
            return false
        }
        return pods.compactMap(\.node).allSatisfy { name in
            // A member on a node that is down would not end, so its gang could not start again.
            !view.isTaken(name) && !view.fate(of: name).movesPods
                && view.nodes[name].map { !$0.isDown || view.isVacated($0) } == true
        }
    }

    /// The moves whose nodes are ready.
    func moves(
        _ found: @autoclosure () -> Prospects, _ plan: Plan, _ snapshot: ClusterSnapshot, _ view: ClusterView
    ) throws(RefusedPlan) -> [Move] {
        guard !self.units.isEmpty else { return [] }
        let prospects: Prospects = found()
        let ready: [PodKey: Assignment] = prospects.ready
        var (moves, indexByService): ([Move], [ServiceKey: Int]) = ([], [:])
        for unit in self.units where unit.leaving.allSatisfy({ ready[$0] != nil }) {
            var places: [Assignment] = unit.pods.compactMap { pod in
                ready[pod.key] ?? pod.node.map { Assignment(pod: pod.key, node: $0) }
            }
            // The replicas of a service get their turns together.
            if unit.purpose == .drain, let service = unit.pods[0].replica?.service {
                if let index = indexByService[service] {
                    places = moves[index].places + places
                    moves[index] = Move(purpose: .drain, places: places)
                    continue
                }
                indexByService[service] = moves.count
            }
            moves.append(Move(purpose: unit.purpose, places: places))
        }
        return moves.isEmpty ? try self.newPlacement(prospects, plan, snapshot, view).map { [$0] } ?? [] : moves
    }

    /// The move of a gang whose members on leaving nodes do not fit beside its other members, for example in their rack.
    private func newPlacement(
        _ prospects: Prospects, _ plan: Plan, _ snapshot: ClusterSnapshot, _ view: ClusterView
    ) throws(RefusedPlan) -> Move? {
        let unplaced: Set<PodKey> = prospects.unplaced
        let gangs: [Unit] = self.units.filter {
            $0.leaving.count < $0.pods.count && !unplaced.isDisjoint(with: $0.leaving)
        }
        guard !gangs.isEmpty else { return nil }
        let closed: Set<NodeName> = prospects.needed.union(self.passing)
        let settled: Trial = MoveTrials.settled(plan, snapshot, closing: closed, view)
        // Each minute begins with other gangs, so that all get their turn.
        let first: Int = Int((view.wallSeconds / 60).magnitude % UInt64(gangs.count))
        for unit in (gangs[first...] + gangs[..<first]).prefix(Self.trialLimit) {
            var trial: Trial = settled
            trial.move(Set(unit.pods.map(\.key)))
            let places: [Assignment] = try trial.starts()
            if Set(places.map(\.pod)) == Set(unit.pods.map(\.key)),
                !places.contains(where: { closed.contains($0.node) })
            {
                return Move(purpose: .drain, places: places)
            }
        }
        return nil
    }

    /// Evicts one drained replica that gets no node, if its successor can preempt work that is not dear.
    ///
    /// - Parameter stuck: The pods that neither fit nor get a new node.
    func evictionsForPreempting(
        among stuck: Set<PodKey>, _ plan: Plan, _ snapshot: ClusterSnapshot, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        // One at a time in the whole cluster, because nothing holds the victims' node until the successor exists.
        guard view.configuration.planner.preempts, plan.preemptions.isEmpty,
            !view.vacatedNodes.flatMap({ view.workPods(on: $0.name) }).contains(where: {
                $0.replica != nil && view.isLeaving($0)
            })
        else { return [] }
        let replicas: [Unit] = self.units.filter { unit in
            guard unit.purpose == .drain, stuck.isSuperset(of: unit.leaving),
                let service = unit.pods[0].replica?.service
            else { return false }
            // The service keeps other replicas, and all have their nodes.
            return view.cluster.pods(of: service).count > unit.pods.count
                && unit.pods.allSatisfy { $0.succession == .placedByBerth && $0.mayPreempt }
                && view.cluster.pods(of: service).allSatisfy { $0.state.node != nil && !view.isLeaving($0) }
        }
        guard !replicas.isEmpty else { return [] }
        let settled: Trial = MoveTrials.settled(plan, snapshot, closing: Set(self.passing), view)
        let first: Int = Int((view.wallSeconds / 60).magnitude % UInt64(replicas.count))
        for unit in (replicas[first...] + replicas[..<first]).prefix(Self.trialLimit) {
            var trial: Trial = settled
            trial.move(Set(unit.pods.map(\.key)))
            let victims: [PodState] = view.states(of: try trial.victims().joined())
            guard !victims.isEmpty, !victims.contains(where: { $0.replica != nil }),
                !view.configuration.planner.stopPrices.isDear(victims, atSeconds: view.wallSeconds),
                let node = unit.pods.compactMap(\.node).first(where: { view.nodes[$0].map(view.isDraining) == true })
            else { continue }
            let reasons: Eviction = unit.pods.reduce(into: [:]) { $0[$1.key] = .replaced(node) }
            return [.evict(reasons, groups: Set(unit.pods.compactMap(\.group)).sorted(), waiting: [])]
        }
        return []
    }

    /// Gives up the bought nodes that a drain has emptied, whatever their pools' minimums and delays are.
    static func scaleDowns(_ view: ClusterView) -> [Proposal] { Self.scaleDowns(of: view.vacatedNodes, view) }

    /// Gives up idle nodes ahead of their drains, if their pools are too full to buy for waiting pods.
    static func scaleDowns(for unserved: [UnservedPod], _ view: ClusterView) -> [Proposal] {
        guard !view.cluster.leavingNodes.isEmpty else { return [] }
        let fullPools: Set<String?> = Set(unserved.flatMap(\.fullPools).map(\.name))
        let idle: [NodeName] = view.scaleDowns.idleSince.filter { $1 + view.idleMillis(of: $0) <= view.now }.keys
            .sorted()
        let nodes: [NodeState] = idle.compactMap { view.nodes[$0] }.filter {
            $0.drainSeconds != nil && fullPools.contains(view.claim(of: $0)?.pool)
        }
        return Self.scaleDowns(of: nodes, view)
    }

    private static func scaleDowns(of nodes: [NodeState], _ view: ClusterView) -> [Proposal] {
        nodes.filter { node in
            view.claim(of: node)?.machines(.joined).contains { $0 == node.machine } == true && node.slice == nil
                && view.fate(of: node.name) == .stays
                && !node.refusesDisruption && view.proofForDeleting(node) != nil
        }.map { .drain($0.name, unused: []) }
    }
}
