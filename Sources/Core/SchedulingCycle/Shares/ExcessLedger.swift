package import SchedulingModel

/// Counts victims against what their owners hold above their guarantees.
///
/// The last victim may take its owner below the guarantee. Otherwise one gang on the whole cluster could never be evicted. Each
/// eviction lowers the sum of the excesses, so owners cannot evict each other in turn.
package struct ExcessLedger {
    private struct Account {
        let excess: Int
        var taken: Int = 0
        var largest: Int = 0

        /// - Parameter whole: The size of the victim of which these thousandths are a part.
        /// - Returns: Whether the owner would still exceed its guarantee if its largest victim stayed.
        mutating func spend(_ thousandths: Int, of whole: Int) -> Bool {
            self.taken += thousandths
            self.largest = max(self.largest, whole)
            return self.taken - self.largest < self.excess
        }
    }

    private let policy: QueuePolicy
    private var accounts: [String: Account] = [:]
    /// For the owners whose services are above the guarantee even without their jobs.
    private var serviceAccounts: [String: Account] = [:]
    private var takenByGang: [Int: Int] = [:]

    init(_ shares: OwnerShares) {
        // No work is evicted because its owner keeps a node empty.
        let shares: OwnerShares = shares.withoutSpares
        self.policy = shares.policy
        for share in shares.all where share.borrowed > 0 {
            self.accounts[share.owner] = Account(excess: share.borrowed)
            let excess = shares.heldFirst(by: share.owner) - share.guaranteed
            if excess > 0 { self.serviceAccounts[share.owner] = Account(excess: excess) }
        }
    }

    var isEmpty: Bool { self.accounts.isEmpty }

    /// Whether these pods of one workload hold borrowed devices, and may be stopped.
    func covers(_ pods: [PodState]) -> Bool {
        pods.contains(where: \.usesDevices)
            && pods.allSatisfy {
                $0.yieldsToGuarantees
                    && ($0.yieldsAfterJobs ? self.serviceAccounts : self.accounts)[self.policy.owner(of: $0)] != nil
            }
    }

    /// Counts the pods of one unit, unless their owner would lose more than it must.
    ///
    /// - Parameter gang: Their gang if it is evicted as a whole.
    mutating func spend(_ pods: [PodState], of gang: Int? = nil) -> Bool {
        guard let owner = pods.first.map(self.policy.owner(of:)), var account = self.accounts[owner] else {
            return false
        }
        let size = pods.reduce(0) { $0 + $1.cardThousandths }
        let whole = size + (gang.flatMap { self.takenByGang[$0] } ?? 0)
        guard account.spend(size, of: whole) else { return false }
        if pods.contains(where: \.yieldsAfterJobs) {
            guard var services = self.serviceAccounts[owner], services.spend(size, of: whole) else { return false }
            self.serviceAccounts[owner] = services
        }
        self.accounts[owner] = account
        if let gang { self.takenByGang[gang] = whole }
        return true
    }
}

extension ExcessLedger {
    /// Whether the victims of a planned take-back are still borrowers.
    ///
    /// - Parameter holders: The pods of their owners that have a node, with the victims.
    package static func allows(
        evicting victims: Set<PodKey>, among holders: [PodState], _ gangs: GangDirectory, budgets: [DisruptionBudget],
        _ policy: QueuePolicy
    ) -> Bool {
        var shares: OwnerShares = OwnerShares(policy)
        for pod in holders { shares.count(placed: pod, sign: 1) }
        let firm: FirmPods = FirmPods(
            pods: holders, budgets: budgets, podCountByJob: shares.podCountByJob, group: { gangs.groups[$0] },
            gang: { gangs.gang(of: holders[$0]) })
        let leaving: [PodState] = holders.filter { victims.contains($0.key) }
        if leaving.contains(where: \.yieldsAfterJobs) {
            for pod in firm.all(among: holders.indices) { shares.countAsFirm(holders[pod]) }
        }

        var ledger: ExcessLedger = ExcessLedger(shares)
        let staying: Set<PodGroupKey> = Set(
            holders.lazy.filter { !victims.contains($0.key) }.compactMap(gangs.gang(of:)))
        return Dictionary(grouping: leaving, by: gangs.gang(of:)).allSatisfy {
            gang, pods in
            let goesWhole: Bool =
                gang.map { !staying.contains($0) && gangs.groups[$0]?.isEvictedSingly != true } ?? false
            return goesWhole ? ledger.spend(pods) : pods.allSatisfy { ledger.spend([$0]) }
        }
    }
}
