import SchedulingModel

/// Compares the basis of a survey with the pools and launches of the present, before any of its steps is carried out.
struct BasisCheck {
    private let hasSamePools: Bool
    private let mayBuy: Bool
    /// The offerings that have been blocked since the survey began.
    private let blocked: Set<NodeOffering.ID>
    private let formerLeeways: [String: PoolLeeway]
    private let leeways: [String: PoolLeeway]

    init(_ basis: CapacitySurvey.Basis, hasSamePools: Bool, _ view: ClusterView, _ now: Instant) {
        self.hasSamePools = hasSamePools
        self.mayBuy =
            hasSamePools && view.launches.tokenCount == basis.tokenCount
            && view.launches.byToken.keys.allSatisfy(basis.tokens.contains)
        self.blocked = view.launches.backoff.blocked(atSeconds: now.seconds).subtracting(basis.blocked)
        self.formerLeeways = basis.leeways
        self.leeways = basis.leeways.isEmpty ? [:] : view.leeways
    }

    /// What still holds of the step, given the basis and the step's own grounds; nil if nothing does.
    func revised(_ step: CapacitySurvey.Step, _ view: ClusterView) -> Proposal? {
        self.allows(step.proposal, view) ? view.revised(step) : nil
    }

    private func allows(_ proposal: Proposal, _ view: ClusterView) -> Bool {
        switch proposal {
        case .buy(let purchase, _):
            self.mayBuy && !self.blocked.contains(NodeOffering.ID(pool: purchase.pool, key: purchase.offering))
        case .buyReplacement(_, let offering, _): self.mayBuy && !self.blocked.contains(offering)
        case .drain(let node, _): self.mayGiveUp(node, view)
        case .move(let move): move.nodes.allSatisfy { self.mayGiveUp($0, view) }
        case .confirmLaunch, .dropLaunch, .retryUnusableOfferings, .noteIdle, .keep, .cancelMove,
            .postponeNotices, .answer, .moveGang, .evict, .cleanUp:
            true
        }
    }

    private func mayGiveUp(_ name: NodeName, _ view: ClusterView) -> Bool {
        guard self.hasSamePools, let pool = view.nodes[name].flatMap(view.claim)?.pool else { return false }
        return self.formerLeeways[pool].map { self.leeways[pool]?.covers($0) ?? false } ?? true
    }
}
