import SchedulingCycle
import SchedulingModel

/// The one owner of voluntary moves. A method only searches among the `MoveCandidates`, and prices the gain.
///
/// 1. A method may first have nodes bought or closed. It proposes its `Move` when they are ready.
/// 2. `begin` has `Holds` keep the successors' places, and passes the pods to `Evictions`.
/// 3. `Evictions` asks `isWanted` after the notice, and before each replica's turn.
/// 4. `step` gives up the old nodes, or opens them again if the move has failed.
///
/// Claims, taints and the stored holds record each step, so a restarted process goes on.
struct Moves: Sendable {
    var history: WorkHistory = WorkHistory()
    // The methods that remember their searches. `AnchorMoves` does not.
    var emptying: Consolidation = Consolidation()
    var replacements: Replacements = Replacements()
    var forGangs: MovesForGangs = MovesForGangs()
    private var nextSweep: Instant = .min

    /// How long a service is left alone, in case its anchor went to spot after all.
    private static let servicePauseMillis: Int64 = 3_600_000
    /// For how many times `restMillis` pods are left alone after a move that saved nothing.
    private static let futileRests: Int64 = 7

    mutating func begin(_ move: Move, _ holds: inout Holds, _ nodes: inout ScaleDowns, _ view: ClusterView) -> [Command]
    {
        let pods: [PodState] = view.stayingPods(move.pods)
        func evict(_ reason: (NodeName) -> EvictionReason) -> [Command] {
            [.evict([pods.reduce(into: Eviction()) { $0[$1.key] = $1.node.map(reason) }])]
        }
        func pause(_ pods: [PodState], forMillis millis: Int64) {
            self.history.pause(
                pods.map { StandIn.Workload(of: $0, view.gangs) }, from: move.purpose,
                until: view.configuration.wallTime(at: view.now + millis))
        }
        switch move.purpose {
        case .emptying:
            guard let node = move.nodes.first, case .emptying(var emptying)? = nodes[node] else { return [] }
            emptying.begin(move, view)
            nodes.empty(node, emptying)
            // A replica that others stand in for loses nothing, and needs no rest.
            pause(
                pods.filter { $0.replica.map { view.impliedBudget(of: $0.service).replicaCount < 2 } ?? true },
                forMillis: view.configuration.restMillis)
            holds.keep(move.places, view)
            return evict { _ in .consolidated(node) }
        case .cheaperNodes, .drift:
            let replacement: Replacement = Replacement(end: view.now + Replacement.millis)
            for node in move.nodes { nodes.replace(node, replacement) }
            holds.keep(move.places, view)
            return [.requestCycle]
        case .gang:
            guard let room = move.room else { return [] }
            self.forGangs.begin(room, view)
            holds.keep(move.places, view)
            return [.requestCycle] + evict { _ in .moved(for: room.gang) }
        case .drain:
            // Members on nodes that stay name the node for whose sake they go.
            let left: [NodeName] = pods.compactMap(\.node).filter { view.nodes[$0].map(view.isVacated) == true }
            guard let first = left.first else { return [] }
            holds.keep(move.places, view)
            return [.requestCycle] + evict { .replaced(left.contains($0) ? $0 : first) }
        case .offSpot:
            pause(pods, forMillis: Self.servicePauseMillis)
            holds.keep(move.places, view)
            return evict(EvictionReason.leavesSpot)
        }
    }

    /// Whether the move's purpose still holds, and its destinations are open. See also `destinationsFit`.
    func isWanted(_ reason: EvictionReason, of pods: [PodState], _ holds: Holds, _ view: ClusterView) -> Bool {
        guard holds.areDestinationsOpen(of: pods, view) else { return false }
        if Self.followGang(pods, for: reason, view) { return true }
        // An elastic gang may have grown during the notice, even onto the places that were kept for its successors.
        let whole: Set<PodGroupKey> = Set(pods.compactMap(view.gangs.gang)).filter(holds.awaitsMove)
        guard whole.allSatisfy({ view.holders(of: $0).isEmpty }) else { return false }
        let destinations: [NodeName] = pods.compactMap { holds.destination(of: $0, in: view.gangs.gang(of: $0)) }
        // The successors of earlier turns use a service's quota for a moment.
        guard view.obstacle(onNodesOf: pods) == nil, view.quotasAllowSuccessors(of: pods.filter { $0.replica == nil }),
            !destinations.contains(where: view.scaleDowns.isReplaced),
            destinations.allSatisfy({ view.nodes[$0]?.drainSeconds == nil })
        else { return false }
        if case .moved(let gang) = reason { return self.forGangs.isMoving(for: gang, view.now) }
        guard let node = reason.vacatedNode else { return !view.launches.market.reclaiming.isEmpty }
        if view.fate(of: node).movesPods || view.isTaken(node) { return true }
        return view.nodes[node].map(view.isVacated) == true
    }

    /// The rest of a gang follows the members that have exited during the notice.
    private static func followGang(_ pods: [PodState], for reason: EvictionReason, _ view: ClusterView) -> Bool {
        reason.vacatedNode != nil && pods.allSatisfy { $0.group != nil }
            && Set(pods.compactMap(view.gangs.gang)).allSatisfy {
                view.state(of: $0, keeping: Set(view.decisions.evictions.keys)) != .whole
            }
    }

    /// Whether the kept nodes still have what the successors request. Another scheduler may have put a pod there,
    /// or the kubelet may have refused a similar one.
    ///
    /// The pods of all reasons count together: they leave each other's places, and may need the same new one.
    static func destinationsFit(for eviction: Eviction, _ holds: Holds, _ view: ClusterView) -> Bool {
        let moves: Eviction = eviction.filter { view.cause(of: $0.value) == .move }
        let moving: [EvictionReason: [PodState]] = Dictionary(grouping: moves, by: \.value)
            .mapValues { $0.compactMap { view.pods[$0.key]?.state } }.filter { !Self.followGang($1, for: $0, view) }
        let pods: [PodState] = moving.values.joined().sorted { $0.key < $1.key }
        // A saving is worth neither a preemption, nor a wait for pods that may never end.
        let isSaving: Bool = moving.allSatisfy { Self.isSaving($0, $1, view) }
        let moved: Set<PodKey> = Set(pods.map(\.key))
        let gangs: Set<PodGroupKey> = Set(pods.compactMap(view.gangs.gang))
        // A single call is checked without the gang's other members, which go with the same move.
        func isMovedMember(_ pod: PodState) -> Bool {
            view.gangs.gang(of: pod).map { gangs.contains($0) && holds.destination(of: pod, in: $0) != nil } ?? false
        }
        func makesRoom(_ pod: ObservedPod) -> Bool { view.isLeaving(pod) && (!isSaving || isMovedMember(pod.state)) }
        return Dictionary(grouping: pods) { holds.destination(of: $0, in: view.gangs.gang(of: $0)) }.allSatisfy {
            name, coming in
            guard let node = name.flatMap({ view.nodes[$0] }) else { return name == nil }
            // Move plans ignore the refusals of one controller's pods, so this must too. It would cancel every plan.
            func avoidsNode(_ pod: PodState) -> Bool {
                var successor: PodState = pod
                successor.startAgain()
                return successor.avoids(node)
            }
            guard !coming.contains(where: avoidsNode) else { return false }
            func isBorrower(_ pod: PodState) -> Bool {
                !isSaving && view.configuration.planner.preempts && pod.isEvictable
                    && coming.allSatisfy { $0.mayPreempt && $0.priority > pod.priority }
            }
            let staying: [ObservedPod] = view.pods(on: node.name).filter {
                view.takesCapacity($0) && !makesRoom($0) && !moved.contains($0.state.key) && !isBorrower($0.state)
            }
            if coming.contains(where: \.claimsDevices) {
                return view.fits(successorsOf: coming, on: node.name, beside: staying)
            }
            return coming.allSatisfy(
                FreeCapacity(on: node, beside: staying + coming.compactMap { view.pods[$0.key] }).covers)
        }
    }

    /// Whether the pods move only to save money, and could as well stay.
    private static func isSaving(_ reason: EvictionReason, _ pods: [PodState], _ view: ClusterView) -> Bool {
        if case .consolidated = reason { return true }
        guard case .replaced = reason else { return false }
        return !pods.contains { view.isOnLeavingNode($0) || $0.node.flatMap { view.fate(of: $0).notice } != nil }
    }

    /// Call it when a pod is evicted for a move.
    mutating func noteEviction(of pod: PodState, _ reason: EvictionReason, _ view: ClusterView) {
        self.history.noteMove(of: pod, view)
        if case .moved(let gang) = reason { self.forGangs.noteEviction(for: gang, view.configuration, view.now) }
    }

    /// Opens the node again, because its pods stay or have to return.
    mutating func cancel(on name: NodeName, _ nodes: inout ScaleDowns, _ view: ClusterView) -> [Command] {
        guard let step = nodes[name], step.movesPods else { return [] }
        nodes.cancel(name)
        if case .emptying(let emptying) = step {
            self.emptying.state.failed(waitMillis: view.configuration.consolidateMillis, view.now)
            self.history.pause(
                Array(emptying.workloads), from: .emptying,
                until: view.configuration.wallTime(at: view.now + Self.futileRests * view.configuration.restMillis))
        }
        return [.requestCycle]
    }

    /// Continues the moves that give up a node.
    mutating func step(_ nodes: inout ScaleDowns, _ holds: inout Holds, _ view: ClusterView) -> [Command] {
        var commands: [Command] = []
        // In one batch, so that the replicas of a service get their turns together.
        var evictions: [Eviction] = []
        for node in nodes.steps.keys.sorted().compactMap({ view.nodes[$0] }) {
            var progress: Progress = .waits
            if case .emptying(var emptying)? = nodes[node.name] {
                progress = emptying.advance(on: node, awaiting: holds.successors(from: node.name), view)
                nodes.empty(node.name, emptying)
                if case .isDone = progress { self.emptying.state.succeeded() }
            } else if case .replaced(var replacement)? = nodes[node.name] {
                progress = replacement.advance(on: node, besides: evictions, holds, view)
                nodes.replace(node.name, replacement)
            }
            switch progress {
            case .waits: break
            case .needsSurvey: commands.append(.requestCycle)
            case .evicts(let eviction): evictions.append(eviction)
            case .hasFailed: commands += self.cancel(on: node.name, &nodes, view)
            case .isDone: commands += nodes.delete(node, view)
            }
        }
        return commands + [.evict(evictions)]
    }

    mutating func sweep(_ configuration: ControlLoopConfiguration, _ now: Instant) {
        guard now >= self.nextSweep else { return }
        self.history.sweep(configuration, configuration.wallTime(at: now))
        self.nextSweep = now + configuration.leavingMillis
    }

    /// How the move off one node goes on.
    enum Progress {
        case waits
        case needsSurvey
        case evicts(Eviction)
        case hasFailed
        /// The node's machine can be deleted.
        case isDone
    }
}

extension EvictionReason {
    /// The node that is given up after this move.
    var vacatedNode: NodeName? {
        if case .consolidated(let node) = self { node } else if case .replaced(let node) = self { node } else { nil }
    }
}
