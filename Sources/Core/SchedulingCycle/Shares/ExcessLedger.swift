package import SchedulingModel

/// Counts victims against what their owners hold above their guarantees, for each GPU model by itself.
///
/// In a take-back, the last victim may take its owner below the guarantee. Otherwise one gang on the whole cluster could
/// never be evicted. Each take-back lowers the sum of the excesses, so owners cannot evict each other in turn.
package struct ExcessLedger {
    package enum Purpose: Hashable, Sendable {
        /// The owner must exceed its guarantee even if only its largest victim stays.
        case takeBack
        /// A higher priority preempts other teams' work. A team keeps its guarantee, unless each victim alone exceeds that.
        case preemption(by: String)
    }

    fileprivate struct Holder: Hashable {
        let owner: String
        let model: String?

        /// An owner has few models.
        func hash(into hasher: inout Hasher) { hasher.combine(self.owner) }
    }

    private struct Account {
        let excess: Int
        let guaranteed: Int
        var taken: Int = 0
        /// The size of the victim that counts as the last.
        var last: Int?

        /// - Parameter whole: The size of the victim of which these thousandths are a part.
        /// - Returns: Whether the owner may lose all victims so far. Their order does not matter.
        mutating func spend(_ thousandths: Int, of whole: Int, for purpose: Purpose) -> Bool {
            let last: Int = purpose == .takeBack ? max(self.last ?? whole, whole) : min(self.last ?? whole, whole)
            (self.taken, self.last) = (self.taken + thousandths, last)
            guard self.taken - last < self.excess else { return false }
            return purpose == .takeBack || self.taken <= self.excess || last > self.guaranteed
        }
    }

    private typealias Entry = (rank: FillRank, account: Account)

    var purpose: Purpose
    /// Whether a waiting workload counts as running, and so takes its owner above the guarantee.
    var isEnlarged: Bool = false
    private let policy: QueuePolicy
    private let models: GPUModels
    /// An account for each rank whose work exceeds the guarantee together with that of the higher ranks.
    private var accounts: [Holder: [Entry]] = [:]
    private var firmPods: [PodKey: PodState] = [:]
    private var takenByGang: [Int: [Holder: Int]] = [:]

    /// - Parameter shares: One for each model.
    init(for purpose: Purpose, _ shares: [OwnerShares], _ models: GPUModels, _ policy: QueuePolicy) {
        (self.purpose, self.models, self.policy) = (purpose, models, policy)
        // No work is evicted because its owner keeps a node empty.
        for shares in shares.map(\.withoutSpares) {
            self.firmPods = self.firmPods.isEmpty ? shares.firmPods : self.firmPods.merging(shares.firmPods) { $1 }
            for share in shares.all where share.borrowed > 0 {
                let holder: Holder = Holder(owner: share.owner, model: share.model)
                for rank in (shares.thousandthsByRank[share.owner] ?? [:]).keys + [FillRank.firm] {
                    let excess: Int = shares.held(by: share.owner, from: rank) - share.guaranteed
                    guard excess > 0 else { continue }
                    self.accounts[holder, default: []].append(
                        (rank, Account(excess: excess, guaranteed: share.guaranteed)))
                }
            }
        }
    }

    var isEmpty: Bool { self.accounts.isEmpty }

    /// Whether the pods may be victims, if there are no others.
    func covers(_ pods: Footprint) -> Bool {
        guard self.purpose != .takeBack || pods.mayReturn else { return false }
        return self.isExempt(pods)
            || pods.parts.contains { part in self.accounts[part.holder]?.contains { $0.rank == part.rank } == true }
    }

    /// Whether the owner of one unit may lose it beside the earlier victims. A gang on several models borrows if it does so
    /// on one of them.
    ///
    /// - Parameter gang: The unit's gang if it is evicted as a whole, and counted in several calls.
    func allows(_ pods: Footprint, of gang: Int? = nil) -> Bool {
        // A member without devices frees nothing that could be guaranteed.
        if pods.parts.isEmpty || self.isExempt(pods) { return true }
        return pods.parts.contains { part in
            guard let entries = self.accounts[part.holder], entries.contains(where: { $0.rank == part.rank }) else {
                return false
            }
            let whole: Int = self.size(of: part, with: gang)
            return entries.allSatisfy { rank, before in
                var account: Account = before
                return rank > part.rank || account.spend(part.thousandths, of: whole, for: self.purpose)
            }
        }
    }

    /// Counts the unit, if `allows` does.
    @discardableResult
    mutating func spend(_ pods: Footprint, of gang: Int? = nil) -> Bool {
        guard self.allows(pods, of: gang) else { return false }
        for part in pods.parts where !self.isExempt(pods) {
            let whole: Int = self.size(of: part, with: gang)
            if let gang { self.takenByGang[gang, default: [:]][part.holder] = whole }
            guard var entries = self.accounts[part.holder] else { continue }
            for index in entries.indices where entries[index].rank <= part.rank {
                _ = entries[index].account.spend(part.thousandths, of: whole, for: self.purpose)
            }
            self.accounts[part.holder] = entries
        }
        return true
    }

    mutating func spend(_ pods: [PodState]) -> Bool { self.spend(self.footprint(of: pods)) }

    /// The size of the victim so far.
    private func size(of part: Part, with gang: Int?) -> Int {
        part.thousandths + (gang.flatMap { self.takenByGang[$0]?[part.holder] } ?? 0)
    }

    private func isExempt(_ pods: Footprint) -> Bool {
        guard case .preemption(let team) = self.purpose else { return false }
        return pods.parts.allSatisfy { !$0.hasGuarantee || $0.holder.owner == team }
    }

    // MARK: Footprints

    /// What pods that stop together hold. It is the same for all ledgers of a plan in which some owner borrows.
    struct Footprint {
        /// Nearly always one, so a list is quicker than a dictionary.
        fileprivate var parts: [Part] = []
        fileprivate let mayReturn: Bool
        /// False if a ledger without borrowers made it, which need not know the firm pods. Another ledger makes it again.
        fileprivate let hasRanks: Bool
    }

    /// What the pods hold of one model, and the highest of their ranks.
    fileprivate struct Part {
        let holder: Holder
        let hasGuarantee: Bool
        var thousandths: Int
        var rank: FillRank
    }

    /// Makes the footprint only if the unit has none yet, because each search reads thousands of units.
    func footprint(of unit: VictimUnit) -> Footprint {
        if let known = unit.footprint, known.hasRanks || self.isEmpty { return known }
        let footprint: Footprint = self.footprint(of: unit.states)
        unit.footprint = footprint
        return footprint
    }

    func footprint(of pods: [PodState]) -> Footprint {
        var footprint: Footprint = Footprint(
            mayReturn: pods.allSatisfy { $0.obstacleToReturn == nil }, hasRanks: !self.isEmpty)
        for pod in pods where pod.usesDevices {
            let holder: Holder = Holder(owner: self.policy.owner(of: pod), model: self.models[pod.node])
            let rank: FillRank = self.firmPods.keys.contains(pod.key) ? .firm : pod.fillRank
            if let known = footprint.parts.firstIndex(where: { $0.holder == holder }) {
                footprint.parts[known].thousandths += pod.cardThousandths
                footprint.parts[known].rank = max(footprint.parts[known].rank, rank)
            } else {
                footprint.parts.append(
                    Part(
                        holder: holder, hasGuarantee: self.policy.guarantees[holder.owner, default: 0] > 0,
                        thousandths: pod.cardThousandths, rank: rank))
            }
        }
        return footprint
    }
}

extension ExcessLedger {
    /// Whether the victims of a planned eviction are still borrowers.
    ///
    /// - Parameter holders: The pods of their owners that have a node, with the victims. In a take-back, also the pods
    ///   for which it is, on their future nodes.
    package static func allows(
        evicting victims: Set<PodKey>, for purpose: Purpose, among holders: [PodState], _ gangs: GangDirectory,
        budgets: BudgetIndex, _ models: GPUModels, _ policy: QueuePolicy
    ) -> Bool {
        let leaving: [PodState] = holders.filter { victims.contains($0.key) }
        let rule: TakeBackRule = TakeBackRule(
            .always, budgets: budgets, podCountByJob: OwnerShares(policy, of: holders).podCountByJob)
        let firm: [PodState] = rule.firmPods(
            holders.indices, in: holders, gang: { gangs.gang(of: holders[$0]) }, group: { gangs.groups[$0] }
        ).keys.map { holders[$0] }
        let shares: [OwnerShares] = models.all.map { model in
            var shares: OwnerShares = OwnerShares(
                models.policy, of: holders.filter { models[$0.node] == model }, model: model)
            shares.countAsFirm(FirmPods(firm.filter { models[$0.node] == model }, models.policy))
            return shares
        }
        var ledger: ExcessLedger = ExcessLedger(for: purpose, shares, models, policy)
        let staying: Set<PodGroupKey> = Set(
            holders.lazy.filter { !victims.contains($0.key) }.compactMap(gangs.gang(of:)))
        let units: [[PodState]] = Dictionary(grouping: leaving, by: gangs.gang(of:)).flatMap { gang, pods in
            let isSuspended: Bool = pods.contains {
                purpose == .takeBack ? $0.isSuspendedToStop : $0.isSuspendedForPreemptor
            }
            let goesWhole: Bool =
                gang.map { !staying.contains($0) && (isSuspended || gangs.groups[$0]?.isEvictedSingly != true) }
                ?? false
            return goesWhole ? [pods] : pods.map { [$0] }
        }
        return units.sorted { $0[0].key < $1[0].key }.allSatisfy { ledger.spend($0) }
    }
}

extension QueuePolicy {
    /// Whether the pod may hold GPUs that are guaranteed to another team than this one.
    package func mayGuarantee(_ pod: PodState, against team: String) -> Bool {
        guard pod.usesDevices, case let owner = self.owner(of: pod), owner != team else { return false }
        return self.guarantees[owner, default: 0] > 0
    }
}
