import CapacityPlanner
import PlacementVerifier
import SchedulingModel

/// The result of the slow half of a cycle: what to buy, scale down and evict. It describes the cluster as it was when
/// the survey began; `ControlLoop.act(on:_:)` carries out what still holds.
struct CapacitySurvey: Sendable {
    struct Step: Sendable {
        var proposal: Proposal
        var grounds: Grounds
        /// The pods that the proposal is meant to help. It stays useful while some of them still wait.
        var served: [PodKey: PodFacts] = [:]

        typealias PodFacts = (facts: Grounds.Pod, state: PodState)
    }

    /// The loop's state that a survey carries on: timers, and what it has learned and tried.
    struct Memory: Sendable {
        var templates: PoolTemplates
        var purchasing: Purchasing
        var methods: MoveMethods
        var recovery: GangRecovery
        var startTimeouts: StartTimeouts
        var placeholders: Placeholders
        /// The delayed gangs that no move helps.
        var searchedGangs: [PodGroupKey]
    }

    /// The state on which all purchases and scale-downs of the survey rest.
    struct Basis: Sendable {
        var pools: [NodePool]
        var budgets: [DisruptionBudget]
        /// The launches that existed, and how many this process had begun.
        var tokens: Set<String>
        var tokenCount: Int
        var blocked: Set<NodeOffering.ID>
        var leeways: [String: PoolLeeway]
    }

    /// What to report if every step is carried out.
    var decision = CapacityDecision()
    var steps: [Step] = []
    /// Nil on a replica that does not lead, whose survey is only reported.
    var lead: (basis: Basis, memory: Memory)?
}
