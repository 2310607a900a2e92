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

    private struct Holder: Hashable {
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

    let purpose: Purpose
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

    /// Whether these pods of one workload may be victims, if there are no others.
    func covers(_ pods: [PodState]) -> Bool {
        guard self.purpose != .takeBack || pods.allSatisfy({ $0.obstacleToReturn == nil }) else { return false }
        if self.isExempt(pods) { return true }
        return self.parts(of: pods).contains { part in
            self.accounts[part.holder]?.contains { $0.rank == part.rank } == true
        }
    }

    /// Counts the pods of one unit, unless their owner would lose more than it must. A gang on several models borrows if
    /// it does so on one of them.
    ///
    /// - Parameter gang: Their gang if it is evicted as a whole, and counted in several calls.
    mutating func spend(_ pods: [PodState], of gang: Int? = nil) -> Bool {
        guard let spent = self.accounts(after: pods, of: gang) else { return false }
        for (holder, whole, accounts) in spent {
            self.accounts[holder] = accounts
            if let gang { self.takenByGang[gang, default: [:]][holder] = whole }
        }
        return true
    }

    /// Whether `spend` would count the pods.
    func allows(_ pods: [PodState], of gang: Int?) -> Bool { self.accounts(after: pods, of: gang) != nil }

    /// One holder's accounts, and the size of the victim so far.
    private typealias Spent = (holder: Holder, whole: Int, accounts: [Entry]?)

    /// Nil if the pods may not go.
    private func accounts(after pods: [PodState], of gang: Int?) -> [Spent]? {
        if self.isExempt(pods) { return [] }
        var isBorrower: Bool = false
        let spent: [Spent] = self.parts(of: pods).map { holder, size, rank in
            let whole: Int = size + (gang.flatMap { self.takenByGang[$0]?[holder] } ?? 0)
            guard var entries = self.accounts[holder] else { return (holder, whole, nil) }
            var borrows: Bool = entries.contains { $0.rank == rank }
            for index in entries.indices where entries[index].rank <= rank {
                if !entries[index].account.spend(size, of: whole, for: self.purpose) { borrows = false }
            }
            isBorrower = isBorrower || borrows
            return (holder, whole, entries)
        }
        // A member without devices frees nothing that could be guaranteed.
        return isBorrower || spent.isEmpty ? spent : nil
    }

    private func isExempt(_ pods: [PodState]) -> Bool {
        guard case .preemption(let team) = self.purpose else { return false }
        return !pods.contains { self.policy.mayGuarantee($0, against: team) }
    }

    /// What pods that stop together hold of one model, and the highest of their ranks.
    private typealias Part = (holder: Holder, thousandths: Int, rank: FillRank)

    /// Nearly always one, so a list is quicker than a dictionary.
    private func parts(of pods: [PodState]) -> [Part] {
        var parts: [Part] = []
        for pod in pods where pod.usesDevices {
            let holder: Holder = Holder(owner: self.policy.owner(of: pod), model: self.models[pod.node])
            let rank: FillRank = self.firmPods.keys.contains(pod.key) ? .firm : pod.fillRank
            if let known = parts.firstIndex(where: { $0.holder == holder }) {
                parts[known] = (holder, parts[known].thousandths + pod.cardThousandths, max(parts[known].rank, rank))
            } else {
                parts.append((holder, pod.cardThousandths, rank))
            }
        }
        return parts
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
