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

/// What one cycle decided about nodes.
struct CapacityDecision: Sendable {
    /// Nil if there was nothing to decide.
    var purchases: PurchasePlan?
    /// For each pending pod that waits for a new node, the offering that is being bought or launched.
    var newNodes: [PodKey: OfferingKey] = [:]
    /// For those of these pods whose launch has begun, its token.
    var tokens: [PodKey: String] = [:]
    /// See `RecentRefusals.failures`.
    var launchFailures: [PodKey: LaunchFailure] = [:]
    var keptNodes: [KeptNode] = []
    var unownedEmptyNodes: [NodeName] = []
    var podsWithoutDestination: Set<PodKey> = []
    /// Whether each bought node is to have `Taint.kept`.
    var isHiddenByNode: [NodeName: Bool] = [:]
    /// In a dry run: what a leader would move.
    var gangMove: GangMove?
    /// For each pod that waits for a node that has joined but is still starting, that node.
    var startingNodes: [PodKey: NodeName] = [:]
    /// The pods that a guarantee will keep waiting once the others have started on their new nodes.
    var aboveGuarantee: [PendingPod] = []
    /// Why the verifier rejected a trial, which is a bug in Berth. The survey ended there.
    var violations: [Violation] = []

    /// The plan with the reasons of `aboveGuarantee`. More nodes would not help these pods.
    func explaining(_ plan: Plan) -> Plan {
        guard !self.aboveGuarantee.isEmpty else { return plan }
        let refused: [PodKey: PendingPod] = Dictionary(self.aboveGuarantee.map { ($0.pod, $0) }) { $1 }
        var plan: Plan = plan
        plan.pending = plan.pending.map { $0.reason.isForLackOfNodes ? refused[$0.pod] ?? $0 : $0 }
        for (index, entry) in plan.queue.enumerated() where entry.start == .unknown(.doesNotFit) {
            if entry.pods.contains(where: refused.keys.contains) { plan.queue[index].start = .unknown(.awaitsOwnShare) }
        }
        return plan
    }

    /// Corrects the report of a purchase that was reduced to `bought`, or dropped.
    mutating func correct(_ planned: Purchase, to bought: Purchase?) {
        for pod in Set(planned.pods).subtracting(bought?.pods ?? []) { self.newNodes[pod] = nil }
        let index = self.purchases?.purchases.firstIndex(of: planned)
        if let index { self.purchases?.purchases.replaceSubrange(index...index, with: bought.map { [$0] } ?? []) }
    }
}
