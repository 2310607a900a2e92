import SchedulingModel

/// Pods that Berth stops for one cause, and the nodes that it gives up afterwards. It counts on no other eviction.
///
/// While it lasts, plans count its pods as leaving, `Holds` keeps the places of their successors, and its nodes are closed.
struct Disruption: Sendable {
    /// The stages in their order. A wave skips those that it does not need.
    enum Stage: Hashable {
        /// The wave has not begun. If a node is emptied, it waits here until no binding to that node can be in progress.
        case closing
        /// A replica waits until its service can spare it.
        case turn
        /// The API server is asked whether it would evict the pods, and whether a service keeps a replica. This is repeated
        /// after a notice.
        case dryRuns
        /// A job writes a checkpoint, or the team of a service looks for other GPUs.
        case notice(until: Instant)
        /// The evictions have been requested. Refused ones are repeated until this time at most.
        case calls(until: Instant)
    }

    /// Pods that stop at the same moment. A moved replica is a wave of its own, and all other pods are one.
    struct Wave: Sendable {
        var pods: Eviction
        var stage: Stage
        /// Set for a replica that is moved.
        var service: ServiceKey?
        /// The calls that have yet to pass: a dry run for each of `pods`, or a read of a replica that stays.
        var checks: [PodKey: RetryState] = [:]
        /// The replicas that a read has found serving.
        var confirmed: Set<PodKey> = []
        var needsNotice: Bool = false
        var hasWarnedService: Bool = false
        /// The pods whose disruption budgets hold only until the end of the warning.
        var warnedOfBudgets: Set<PodKey> = []
        /// Whether the pods may stop because of the disruption: they have had a checkpoint notice, or a call.
        var hasBegun: Bool = false

        var isCalled: Bool { if case .calls = self.stage { true } else { false } }
    }

    /// A node whose machine is deleted once its pods have gone.
    struct FreedNode: Hashable {
        /// Since when the watch has shown its taint.
        var taintedSince: Instant?
        var emptySince: Instant?
    }

    /// The gang for which the pods make room. It reserves its future nodes until it starts.
    struct Room: Sendable {
        let move: GangMove
        /// The gang's pods without a node, and the node that each will get.
        let members: Set<PodKey>
        let nodes: [PodKey: NodeName]
        var end: Instant
    }

    static let noticeMillis: Int64 = StopPrices.noticeSeconds * 1000
    /// The time for a team to find other GPUs, before a take-back evicts the last ready replica of its service, or
    /// passes a disruption budget.
    static let warningMillis: Int64 = 3_600_000

    let cause: EvictionCause
    /// What a method has proposed, if the cause is a move. `Holds` knows where the successors are expected now.
    let move: Move?
    let since: Instant
    /// The UIDs of all its pods, also of those that have stopped.
    let uids: Set<String>
    var waves: [Wave]
    var frees: [NodeName: FreedNode] = [:]
    var room: Room?
    /// When the replicas begin to go, and when their budgets are looked at next. Readiness starts no cycle, so it is polled.
    var turns: (start: Instant, next: Instant) = (.max, .max)
    var isClosing: Bool = false
    /// The gangs of which a member has stopped after its wave had begun.
    var struck: Set<PodGroupKey> = []
    /// Whether it lasts only for the calls in progress, and for the notices that jobs may still obey.
    var isCalledOff: Bool = false
    /// The workloads with places, and the bought nodes that were idle. Nothing is saved if a successor takes such a node.
    var workloads: [StandIn.Workload] = []
    var idleNodes: Set<NodeName> = []
    var savesNothing: Bool = false

    /// An eviction whose pods get no places.
    init(_ pods: Eviction, _ view: ClusterView) {
        self.cause = pods.values.map(view.cause).min { $0.urgency > $1.urgency } ?? .restart
        (self.move, self.since) = (nil, view.now)
        self.uids = Set(pods.keys.compactMap { view.pods[$0]?.uid })
        self.waves = [Wave(pods: pods, stage: .closing)]
    }

    /// - Parameter move: It has no pods if an earlier leader has closed its node.
    init(_ move: Move, _ view: ClusterView) {
        let pods: [PodState] = view.stayingPods(move.pods.sorted())
        let eviction: Eviction = move.eviction(of: pods, view)
        func part(_ members: [PodState]) -> Eviction { members.reduce(into: [:]) { $0[$1.key] = eviction[$1.key] } }
        let (replicas, jobs) = view.replicas(among: pods)
        (self.cause, self.move, self.since) = (.move, move, view.now)
        self.uids = Set(pods.compactMap { view.pods[$0.key]?.uid })
        // A gang is one wave, also if only some of its members are a replica.
        var others: [PodGroupKey?: [PodState]] = Dictionary(grouping: jobs, by: view.gangs.gang)
        let turns: [Wave] = replicas.map { replica, members in
            let rest: [PodState] = view.gangs.gang(of: members[0]).flatMap { others.removeValue(forKey: $0) } ?? []
            return Wave(pods: part(members + rest), stage: .turn, service: replica.service)
        }
        self.waves = [Wave(pods: part(others.values.flatMap(\.self)), stage: .closing)] + turns
        self.waves.removeAll(where: \.pods.isEmpty)
        self.frees = move.nodes.reduce(into: [:]) { $0[$1] = FreedNode() }
        self.isClosing = move.purpose == .emptying
        // The taint of a replaced node announces its end, as for spot. Jobs spend that time on their notice.
        let waits: Bool =
            self.fateOfNodes == .replacing && !move.nodes.isEmpty && pods.allSatisfy { $0.stopCost.kind == .serves }
        let start: Instant = self.isClosing ? .max : view.now + (waits ? Self.noticeMillis : 0)
        self.turns = (start, start)
        if move.purpose == .emptying {
            self.workloads = view.stayingPods(move.places.map(\.pod)).map { StandIn.Workload(of: $0, view.gangs) }
            self.idleNodes = view.emptyBoughtNodes
        }
        guard let room = move.room else { return }
        let members: [PodState] =
            room.after == nil
            ? view.stayingPods(room.places.map(\.pod)) : view.stayingMembers(of: room.gang).map(\.state)
        self.room = Room(
            move: room, members: Set(members.filter { $0.node == nil }.map(\.key)),
            nodes: Dictionary(room.places.map { ($0.pod, $0.node) }) { $1 },
            end: view.now + view.configuration.leavingMillis)
    }

    /// The pods that have not stopped.
    var pods: Eviction { Eviction(self.waves.flatMap(\.pods)) { $1 } }

    var isOver: Bool { self.waves.isEmpty && self.frees.isEmpty && self.room == nil }

    var fateOfNodes: NodeFate { self.move?.purpose == .emptying ? .emptying : .replacing }

    /// When a move is given up whose taints have not settled. Others may be waiting for its pods.
    func closingEnd(_ configuration: ControlLoopConfiguration) -> Instant? {
        self.isClosing ? self.since + configuration.settleMillis + configuration.doubtMillis : nil
    }

    /// Whether this disruption is called off for the other one. No preemptor waits for the hour of a service's warning.
    func yields(to other: Disruption) -> Bool {
        self.cause.urgency < other.cause.urgency
            || other.cause == .preemption && self.waves.contains(where: \.hasWarnedService)
    }

    /// The positions of the waves that can take their next stage.
    func dueWaves(_ view: ClusterView) -> [Int] {
        self.waves.indices.filter { index in
            switch self.waves[index].stage {
            case .closing: !self.isClosing
            case .turn: self.turns.next <= view.now && !view.isBlind
            case .dryRuns: self.waves[index].checks.isEmpty
            case .notice(let end): end <= view.now
            case .calls: false
            }
        }
    }

    func deadlines(_ configuration: ControlLoopConfiguration) -> [Instant] {
        var times: [Instant?] = [self.room?.end, self.closingEnd(configuration)]
        for wave in self.waves {
            times += wave.checks.values.map(\.deadline)
            if case .notice(let end) = wave.stage { times.append(end) }
            if wave.stage == .turn || wave.awaitsBudgets { times.append(self.turns.next) }
        }
        for node in self.frees.values {
            times += [
                node.taintedSince.map { $0 + configuration.settleMillis },
                node.emptySince.map { $0 + configuration.returnMillis },
            ]
        }
        return times.compactMap(\.self)
    }

    /// The point of commitment: the pods whose gangs have lost a member to this disruption, and cannot go on without it.
    /// They follow even if the cause has ended, so that no half of a gang is left.
    func committed(among pods: Eviction, _ view: ClusterView) -> Set<PodKey> {
        guard !self.struck.isEmpty else { return [] }
        let members: [PodGroupKey?: [PodKey]] = Dictionary(grouping: pods.keys) { view.gang(of: $0) }
        return Set(
            self.struck.flatMap { gang -> [PodKey] in
                guard let own = members[gang] else { return [] }
                let goesOn: Bool =
                    view.groups[gang]?.isEvictedSingly == true || view.state(of: gang, keeping: Set(own)) == .whole
                return goesOn ? [] : own
            })
    }
}

extension EvictionCause {
    /// A disruption calls off those of a lower urgency that concern its gangs.
    var urgency: Int {
        switch self {
        case .reclaimedNode: 4
        case .repair, .retiredNode: 3
        case .preemption, .lateBorrower, .guarantee: 2
        case .move: 1
        case .restart, .failedStart, .lostPin, .brokenGang, .advice: 0
        }
    }
}

extension Move {
    fileprivate func eviction(of pods: [PodState], _ view: ClusterView) -> Eviction {
        // Members on nodes that stay name the node for whose sake they go.
        let left: [NodeName] =
            self.purpose == .drain
            ? pods.compactMap(\.node).filter { view.nodes[$0].map(view.isVacated) == true } : self.nodes.sorted()
        return pods.reduce(into: [:]) { eviction, pod in
            let node: NodeName? = left.first { $0 == pod.node } ?? left.first
            eviction[pod.key] =
                switch self.purpose {
                case .emptying: node.map(EvictionReason.consolidated)
                case .cheaperNodes, .drift, .drain: node.map(EvictionReason.replaced)
                case .gang: self.room.map { .moved(for: $0.gang) }
                case .offSpot: pod.node.map(EvictionReason.leavesSpot)
                }
        }
    }
}
