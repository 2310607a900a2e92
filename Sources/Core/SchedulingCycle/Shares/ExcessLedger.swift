package import SchedulingModel

/// Counts victims against what their owners hold above their guarantees, for each GPU model by itself.
///
/// In a take-back, the last victim may take its owner below the guarantee. Otherwise one gang on the whole cluster could
/// never be evicted. Each take-back lowers the sum of the excesses, so owners cannot evict each other in turn.
package struct ExcessLedger {
    package enum Purpose: Hashable, Sendable {
        /// The owner must exceed its guarantee even if only its largest victim stays.
        case takeBack
        /// A job preempts other teams' work. A team keeps its guarantee, unless each victim alone exceeds that.
        case preemption(by: String)
    }

    private struct Holder: Hashable {
        let owner: String
        let model: String?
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

    let purpose: Purpose
    private let policy: QueuePolicy
    private let models: GPUModels
    private var accounts: [Holder: Account] = [:]
    /// For the owners whose services and firm work are above the guarantee even without their other jobs.
    private var firstAccounts: [Holder: Account] = [:]
    private var firmPods: Set<PodKey> = []
    private var takenByGang: [Int: [Holder: Int]] = [:]

    /// - Parameter shares: One for each model.
    init(for purpose: Purpose, _ shares: [OwnerShares], _ models: GPUModels, _ policy: QueuePolicy) {
        (self.purpose, self.models, self.policy) = (purpose, models, policy)
        // No work is evicted because its owner keeps a node empty.
        for shares in shares.map(\.withoutSpares) {
            self.firmPods.formUnion(shares.firmPods)
            for share in shares.all where share.borrowed > 0 {
                let holder: Holder = Holder(owner: share.owner, model: share.model)
                self.accounts[holder] = Account(excess: share.borrowed, guaranteed: share.guaranteed)
                let excess: Int = shares.heldFirst(by: share.owner) - share.guaranteed
                if excess > 0 { self.firstAccounts[holder] = Account(excess: excess, guaranteed: share.guaranteed) }
            }
        }
    }

    var isEmpty: Bool { self.accounts.isEmpty }

    /// Whether these pods of one workload may be victims, if there are no others.
    func covers(_ pods: [PodState]) -> Bool {
        guard self.purpose != .takeBack || pods.allSatisfy(\.yieldsToGuarantees) else { return false }
        if self.isExempt(pods) { return true }
        let accounts: [Holder: Account] = pods.contains(where: self.fillsFirst) ? self.firstAccounts : self.accounts
        return pods.contains { $0.usesDevices && accounts[self.holder(of: $0)] != nil }
    }

    /// Counts the pods of one unit, unless their owner would lose more than it must. A gang on several models borrows if
    /// it does so on one of them.
    ///
    /// - Parameter gang: Their gang if it is evicted as a whole, and counted in several calls.
    mutating func spend(_ pods: [PodState], of gang: Int? = nil) -> Bool {
        if self.isExempt(pods) { return true }
        var sizes: [Holder: Int] = [:]
        for pod in pods where pod.usesDevices { sizes[self.holder(of: pod), default: 0] += pod.cardThousandths }
        // A member without devices frees nothing that could be guaranteed.
        guard !sizes.isEmpty else { return true }
        var (after, isBorrower) = (self, false)
        let isFirst: Bool = pods.contains(where: self.fillsFirst)
        for (holder, size) in sizes {
            let whole: Int = size + (gang.flatMap { self.takenByGang[$0]?[holder] } ?? 0)
            var borrows: Bool = after.accounts[holder]?.spend(size, of: whole, for: self.purpose) ?? false
            if isFirst, after.firstAccounts[holder]?.spend(size, of: whole, for: self.purpose) != true {
                borrows = false
            }
            if let gang { after.takenByGang[gang, default: [:]][holder] = whole }
            isBorrower = isBorrower || borrows
        }
        if isBorrower { self = after }
        return isBorrower
    }

    private func isExempt(_ pods: [PodState]) -> Bool {
        guard case .preemption(let team) = self.purpose else { return false }
        return !pods.contains { self.policy.mayGuarantee($0, against: team) }
    }

    private func holder(of pod: PodState) -> Holder {
        Holder(owner: self.policy.owner(of: pod), model: self.models[pod.node])
    }

    /// Whether the pod borrows only if its owner's guarantee is too small even without the stoppable jobs.
    private func fillsFirst(_ pod: PodState) -> Bool {
        pod.yieldsAfterJobs
            || self.purpose != .takeBack && pod.usesDevices
                && (!pod.yieldsToGuarantees && !pod.isBriefJob || self.firmPods.contains(pod.key))
    }
}

extension ExcessLedger {
    /// Whether the victims of a planned eviction are still borrowers.
    ///
    /// - Parameter holders: The pods of their owners that have a node, with the victims.
    package static func allows(
        evicting victims: Set<PodKey>, for purpose: Purpose, among holders: [PodState], _ gangs: GangDirectory,
        budgets: [DisruptionBudget], _ models: GPUModels, _ policy: QueuePolicy
    ) -> Bool {
        let leaving: [PodState] = holders.filter { victims.contains($0.key) }
        var firm: [PodState] = []
        if purpose != .takeBack || leaving.contains(where: \.yieldsAfterJobs) {
            let rule: TakeBackRule = TakeBackRule(
                .always, budgets: budgets, podCountByJob: OwnerShares(policy, of: holders).podCountByJob)
            firm = rule.firmPods(
                holders.indices, in: holders, gang: { gangs.gang(of: holders[$0]) }, group: { gangs.groups[$0] }
            ).keys.map { holders[$0] }
        }
        let shares: [OwnerShares] = models.all.map { model in
            var shares: OwnerShares = OwnerShares(
                models.policy, of: holders.filter { models[$0.node] == model }, model: model)
            for pod in firm where models[pod.node] == model { shares.countAsFirm(pod) }
            return shares
        }
        var ledger: ExcessLedger = ExcessLedger(for: purpose, shares, models, policy)
        let staying: Set<PodGroupKey> = Set(
            holders.lazy.filter { !victims.contains($0.key) }.compactMap(gangs.gang(of:)))
        let units: [[PodState]] = Dictionary(grouping: leaving, by: gangs.gang(of:)).flatMap { gang, pods in
            let isSuspended: Bool = purpose == .takeBack && pods.contains(where: \.isSuspendedForTakeBack)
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
