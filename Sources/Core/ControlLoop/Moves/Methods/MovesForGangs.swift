import SchedulingCycle
import SchedulingModel

/// The moves that make room for gangs, and for single pods as gangs of one. `MovesForGangs+Survey.swift` finds them.
///
/// 1. A gang that would start spread is delayed until the next survey has searched for a move.
/// 2. The gang reserves the nodes that are cleared, and `Holds` keeps other capacity for the moved pods' successors.
/// 3. If a plan cannot reserve all of that before a pod has stopped, the move ends, and the gang starts as it would have.
struct MovesForGangs: Sendable {
    private struct Progress {
        let move: GangMove
        /// The gang's pods without a node, and the node that each will get.
        let members: Set<PodKey>
        let nodes: [PodKey: NodeName]
        /// When the gang stops reserving the nodes, if it has not started by then.
        var end: Instant
        var hasEvicted: Bool = false
    }

    private var active: [PodGroupKey: Progress] = [:]
    /// Until when each gang that would start spread waits for the search.
    private var delays: [PodGroupKey: Instant] = [:]
    /// Until when no further pods are moved for each gang.
    private var pauses: [PodGroupKey: Instant] = [:]
    var turns: SearchTurns = SearchTurns()

    /// The longest wait for a search.
    private static let delayMillis: Int64 = 15_000

    var isIdle: Bool { self.active.isEmpty && self.delays.isEmpty }
    var deadlines: [Instant] { self.isIdle ? [] : self.active.values.map(\.end) + self.delays.values }
    var awaiting: [PodKey] { self.active.values.flatMap(\.members) }
    var inProgress: [GangMove] { self.active.values.map(\.move).sorted { $0.gang < $1.gang } }

    func isMoving(for gang: PodGroupKey, _ now: Instant) -> Bool { now < self.active[gang]?.end ?? .min }

    func isPaused(_ gang: PodGroupKey, _ now: Instant) -> Bool { now < self.pauses[gang] ?? .min }

    func delayedGangs(_ now: Instant) -> [PodGroupKey] { self.delays.filter { now < $0.value }.keys.sorted() }

    /// Nominates a pod for which others are moved to its future node.
    func apply(to pod: inout PodState, _ now: Instant) {
        guard !self.active.isEmpty,
            let progress = self.active.values.first(where: { now < $0.end && $0.members.contains(pod.key) })
        else { return }
        (pod.queueStanding, pod.nominatedNode) = (.awaitsMoves, progress.nodes[pod.key])
    }

    // MARK: Each cycle

    /// Ends the moves that are over, or for which the plan has no room.
    ///
    /// - Returns: Whether any has ended.
    mutating func review(_ plan: Plan, _ view: ClusterView) -> Bool {
        let count = self.active.count
        self.active = self.active.filter { gang, progress in
            guard view.now < progress.end,
                let held = plan.reservations.first(where: { $0.gangForMoves == gang && $0.standIn == nil })
            else { return false }
            return progress.hasEvicted
                || Set(held.nodes) == Set(progress.nodes.values) && Self.keepsRoom(for: progress.move, plan, view)
        }
        return self.active.count < count
    }

    private static func keepsRoom(for move: GangMove, _ plan: Plan, _ view: ClusterView) -> Bool {
        let pods = move.steps.compactMap { view.pods[$0.pod]?.state }
        return Dictionary(grouping: pods) { Holds.moved($0, view.gangs.gang(of: $0)) }.allSatisfy { standIn, pods in
            plan.reservations.contains { $0.standIn == standIn && $0.places.count >= pods.count }
        }
    }

    /// Removes and returns the assignments of the gangs that wait for a search.
    mutating func delay(_ plan: inout Plan, _ view: ClusterView) -> [Assignment] {
        self.delays = self.delays.filter { plan.spreadGangs.contains($0.key) }
        let new = plan.spreadGangs.filter { self.delays[$0] == nil }
        let hasHope = !new.isEmpty && view.pods.values.contains { Self.resumes($0.state, view) }
        for gang in new {
            self.delays[gang] =
                view.now + (hasHope && self.isWorthGathering(gang, in: plan, view) ? Self.delayMillis : 0)
        }
        let pods = Set(self.delayedGangs(view.now).flatMap(view.stayingMembers).map(\.state.key))
        defer { plan.assignments.removeAll { pods.contains($0.pod) } }
        return plan.assignments.filter { pods.contains($0.pod) }
    }

    // MARK: Events

    /// Lets these gangs start, because no move helps them.
    mutating func endDelay(of gangs: [PodGroupKey]) {
        for gang in gangs where self.delays[gang] != nil { self.delays[gang] = .min }
    }

    /// Notes that pods are about to be evicted for the gang.
    mutating func begin(_ move: GangMove, _ view: ClusterView) {
        let end = view.now + view.configuration.leavingMillis
        self.pauses = self.pauses.filter { $0.value > view.now }
        (self.pauses[move.gang], self.delays[move.gang]) = (end, nil)
        let members: [PodState] =
            move.after == nil
            ? view.stayingPods(move.places.map(\.pod)) : view.stayingMembers(of: move.gang).map(\.state)
        self.active[move.gang] = Progress(
            move: move, members: Set(members.filter { $0.node == nil }.map(\.key)),
            nodes: Dictionary(move.places.map { ($0.pod, $0.node) }) { $1 }, end: end)
    }

    /// Ends the reservation of the gang, because a pod is not moved after all.
    mutating func cancel(for gang: PodGroupKey) { self.active[gang] = nil }

    /// The gang keeps its reservation while pods go in turns.
    mutating func noteEviction(for gang: PodGroupKey, _ configuration: ControlLoopConfiguration, _ now: Instant) {
        self.active[gang]?.end = now + configuration.leavingMillis
        self.active[gang]?.hasEvicted = true
        self.pauses[gang] = now + configuration.restMillis
    }
}
