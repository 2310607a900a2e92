import SchedulingCycle
import SchedulingModel

/// The moves that make room for gangs, and for single pods as gangs of one. `MovesForGangs+Survey.swift` finds them.
///
/// 1. A gang that would start spread is delayed until the next survey has searched for a move.
/// 2. The gang reserves the nodes that are cleared, and `Holds` keeps other capacity for the moved pods' successors.
/// 3. If the move is called off, the gang starts as it would have.
struct MovesForGangs: Sendable {
    /// Until when each gang that would start spread waits for the search.
    private var delays: [PodGroupKey: Instant] = [:]
    /// Until when no further pods are moved for each gang.
    private var pauses: [PodGroupKey: Instant] = [:]
    var turns: SearchTurns = SearchTurns()

    /// The longest wait for a search.
    private static let delayMillis: Int64 = 15_000

    var isIdle: Bool { self.delays.isEmpty }

    var deadlines: [Instant] { Array(self.delays.values) }

    func isPaused(_ gang: PodGroupKey, _ now: Instant) -> Bool { now < self.pauses[gang] ?? .min }

    func delayedGangs(_ now: Instant) -> [PodGroupKey] { self.delays.filter { now < $0.value }.keys.sorted() }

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

    /// Lets these gangs start, because no move helps them.
    mutating func endDelay(of gangs: [PodGroupKey]) {
        for gang in gangs where self.delays[gang] != nil { self.delays[gang] = .min }
    }

    /// Call it when pods are moved for the gang.
    mutating func pause(_ gang: PodGroupKey, until end: Instant, _ now: Instant) {
        self.pauses = self.pauses.filter { $0.value > now }
        (self.pauses[gang], self.delays[gang]) = (end, nil)
    }
}
