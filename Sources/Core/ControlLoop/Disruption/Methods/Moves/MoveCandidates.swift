import CapacityPlanner
import SchedulingModel

/// Says which pods may be moved, beside the moves that have been added. Every method asks here.
///
/// Keep it only for one call, like the view in it.
struct MoveCandidates {
    private let view: ClusterView
    private var ledger: EvictionLedger
    /// How many more nodes each pool with a disruption budget may lose.
    private var budgets: [String: Int]
    private var driftBudgets: [String: Int]
    private(set) var going: Set<PodKey> = []

    init(_ view: ClusterView) {
        self.view = view
        self.ledger = view.ledger()
        self.budgets = view.scaleDownLimits(for: .underutilized).nodeBudgets
        self.driftBudgets = view.scaleDownLimits(for: .drifted).nodeBudgets
    }

    /// Counts nodes whose pods another move will take away.
    mutating func add(_ nodes: [NodeName]) {
        let pods: [PodState] = self.view.podsRestarting(on: nodes).filter { !self.view.isLeaving($0) }.map(\.state)
        self.ledger.spend(pods)
        self.going.formUnion(pods.map(\.key))
        for pool in self.pools(ofOpen: nodes) {
            self.budgets[pool]? -= 1
            self.driftBudgets[pool]? -= 1
        }
    }

    /// Counts a job's pods against its retries and its PodDisruptionBudget.
    mutating func add(job pods: [PodState]) { self.ledger.spend(pods) }

    /// - Parameter nodes: Those that count against their pools' budgets. By default, all nodes of the pods.
    func obstacle(to pods: [PodState], for purpose: MovePurpose, leaving nodes: [NodeName]? = nil) -> MoveObstacle? {
        for kind in purpose.respects {
            let obstacle: MoveObstacle? =
                switch kind {
                case .protection: self.protection(of: pods, for: purpose)
                case .keptNode: self.view.obstacle(onNodesOf: pods, allowsDrift: purpose == .drift || purpose == .drain)
                case .poolBudget: self.budgetsAllow(nodes ?? pods.compactMap(\.node), for: purpose) ? nil : .poolBudget
                case .quota: self.view.quotasAllowSuccessors(of: pods) ? nil : .quota
                case .rest: self.rest(of: pods, for: purpose)
                case .otherScheduler:
                    pods.allSatisfy { self.placesSuccessor(of: $0) || purpose == .drain && !self.mayReturn($0) }
                        ? nil : .otherScheduler
                }
            if let obstacle { return obstacle }
        }
        return nil
    }

    /// For reports: the obstacles of the pods on bought or leaving nodes, and of those that could move for a gang.
    func obstacles() -> [PodKey: MoveObstacle] {
        let bought: Set<NodeName> = self.view.boughtNodes
        var obstacles: [PodKey: MoveObstacle] = [:]
        var shared: [StandIn.Workload: MoveObstacle?] = [:]
        let left: [NodeName] = self.view.cluster.leavingNodes.filter { name in
            self.view.nodes[name].map { $0.drainSeconds != nil || self.view.isVacated($0) } == true
        }
        let drained: Set<PodKey> = Set(self.view.podsRestarting(on: left).map(\.state.key))
        let running: [PodState] = self.view.pods.values.map(\.state).filter {
            $0.node.map(bought.contains) == true && !$0.isDaemonOrStaticPod || drained.contains($0.key)
                || MovesForGangs.resumes($0, self.view)
        }
        for pod in self.view.stayingPods(running.map(\.key).sorted()) {
            let purpose: MovePurpose =
                drained.contains(pod.key)
                ? .drain
                : self.view.isOnDriftedNode(pod)
                    ? .drift : pod.node.map(bought.contains) == true ? .cheaperNodes : .gang
            let workload: StandIn.Workload = StandIn.Workload(of: pod, self.view.gangs)
            if purpose == .drain, pod.group == nil {
                obstacles[pod.key] = self.obstacle(to: [pod], for: purpose)
                continue
            }
            // One member answers for a gang or a service, or the time would be quadratic.
            let obstacle: MoveObstacle? =
                self.view.obstacle(onNodesOf: [pod])
                ?? shared[
                    workload,
                    default: self.obstacle(
                        to: workload.gang.map(self.view.holders)?.map(\.state) ?? [pod], for: purpose)]
            if pod.group != nil || pod.replica != nil && obstacle != .keptNode { shared[workload] = obstacle }
            obstacles[pod.key] = obstacle
        }
        for pod in self.podsKeptByLimit() where obstacles[pod] == nil { obstacles[pod] = .poolLimit }
        return obstacles
    }

    private func podsKeptByLimit() -> [PodKey] {
        let pools: [NodePool] = self.view.countedPools.blocking(
            self.view.launches.backoff.blocked(atSeconds: self.view.now.seconds))
        // How many nodes of any type each pool may still buy.
        let rooms: [String: Int] = pools.reduce(into: [:]) {
            $0[$1.name] = $1.offerings.map($1.countWithinLimits).reduce($1.headroom, min)
        }
        let leaving: [String: Int] = self.view.leavingCounts
        // The limit counts the nodes that have been bought for a move.
        var seen: Set<NodeName> = Set(
            self.view.launches.all.filter(self.view.awaitsMove).compactMap(\.claim.replaces).flatMap(
                self.view.nodesRestarting))
        return (self.view.driftedNodes.map(\.name) + self.view.nodesWithCheaperOfferings).flatMap { name -> [PodKey] in
            guard !seen.contains(name), let pool = self.view.nodes[name].flatMap(self.view.claim)?.pool else {
                return []
            }
            let nodes: [NodeName] = self.view.nodesRestarting(with: name)
            seen.formUnion(nodes)
            guard rooms[pool] ?? .max < nodes.count, self.view.isKeptByLimit(on: name, in: pools, leaving: leaving)
            else { return [] }
            return nodes.flatMap(self.view.workPods).map(\.state.key)
        }
    }

    private func protection(of pods: [PodState], for purpose: MovePurpose) -> MoveObstacle? {
        if self.view.mayEvict(pods, for: .move, self.ledger, going: self.going, purpose: purpose) {
            // Only a gang that waits is worth the repeated work, and only if `queue.moves` says so.
            return purpose != .gang && pods.contains(where: \.repeatsWork) ? .finishesFirst : nil
        }
        if let protection = self.ledger.obstacle(to: pods, for: .move) { return .protected(protection) }
        guard pods.allSatisfy({ self.view.canMove($0.key) }) else { return .cannotLeave }
        return self.view.isOnlyReplicaThatStays(pods, for: purpose) ? .onlyReplica : .protected(.impliedBudget)
    }

    private func budgetsAllow(_ nodes: [NodeName], for purpose: MovePurpose) -> Bool {
        let budgets: [String: Int] = purpose == .drift ? self.driftBudgets : self.budgets
        return budgets.isEmpty
            || Dictionary(grouping: self.pools(ofOpen: nodes)) { $0 }.allSatisfy {
                $1.count <= budgets[$0] ?? .max
            }
    }

    /// The pool of each bought node that the budgets have not counted yet.
    private func pools(ofOpen nodes: [NodeName]) -> [String] {
        Set(nodes).filter { !self.view.fate(of: $0).isClosed }
            .compactMap { self.view.nodes[$0].flatMap(self.view.claim)?.pool }
    }

    private func rest(of pods: [PodState], for purpose: MovePurpose) -> MoveObstacle? {
        let end: Instant = self.view.restEnd(of: pods, for: purpose)
        return end > self.view.now ? .rest(untilSeconds: self.view.configuration.wallTime(at: end).seconds) : nil
    }

    /// Whether the pod's node is to be left, and no taint keeps kube-scheduler from putting the successor there.
    private func mayReturn(_ pod: PodState) -> Bool {
        guard let node = pod.node.flatMap({ self.view.nodes[$0] }), node.departure.plannedSeconds != nil else {
            return false
        }
        return pod.constraints.untoleratedTaint(of: node) == nil
    }

    private func placesSuccessor(of pod: PodState) -> Bool {
        self.view.configuration.foreignPods == nil
            ? self.view.pods[pod.key]?.wasPlacedByUs == true : pod.succession == .placedByBerth
    }
}

extension ClusterView {
    func obstacle(onNodesOf pods: [PodState], allowsDrift: Bool = true) -> MoveObstacle? {
        lazy var mustLeave: Bool = allowsDrift && pods.contains(where: self.isOnLeavingNode)
        for node in pods.compactMap({ $0.node.flatMap { self.nodes[$0] } }) {
            if node.refusesDisruption { return .keptNode }
            guard let pool = self.claim(of: node)?.pool else { continue }
            if self.templates.pool(named: pool)?.movesPods != true, !mustLeave { return .whenEmpty }
        }
        return nil
    }

    /// If a quota has room for the successors now, no pod of their size waits for it.
    func quotasAllowSuccessors(of pods: [PodState]) -> Bool {
        self.cluster.quotaRoom.isEmpty
            || Dictionary(grouping: pods, by: \.key.namespace).allSatisfy { namespace, pods in
                let needed: ResourceAmounts = pods.reduce(into: ResourceAmounts()) { $0.addPod($1) }
                return self.cluster.quotaRoom[namespace, default: [:]].allSatisfy { needed[$0.key] <= $0.value }
            }
    }

    /// Until when these pods are not moved.
    ///
    /// Replicas lose no work, so they rest only from moves for gangs. A gang's rest ends when an interruption replaces a
    /// member, so that it can return to spot.
    func restEnd(of pods: [PodState], for purpose: MovePurpose) -> Instant {
        func end(_ pod: ObservedPod) -> Instant {
            guard pod.followsMove || self.history.succeedsMovedPod(pod.state, self.gangs, self.configuration) else {
                return .min
            }
            return self.configuration.instant(at: WallTime(seconds: pod.state.creationSeconds))
                + self.configuration.restMillis
        }
        var ends: [Instant] = []
        for (workload, own) in Dictionary(grouping: pods, by: { StandIn.Workload(of: $0, self.gangs) }) {
            if let pause = self.history.pauses[.init(of: workload, from: purpose)] {
                ends.append(self.configuration.instant(at: WallTime(seconds: pause)))
            }
            if let gang = workload.gang, purpose != .gang {
                ends.append(self.holders(of: gang).filter(\.state.usesDevices).map(end).min() ?? .min)
            } else if own[0].replica == nil || purpose == .gang {
                ends += own.compactMap { self.pods[$0.key] }.map(end)
            }
        }
        return ends.max() ?? .min
    }
}
