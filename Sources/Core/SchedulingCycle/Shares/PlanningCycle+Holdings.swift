import PlacementSolver
import SchedulingModel

/// The counts that follow from a plan's decisions. Each is kept until the next decision, because every waiting workload
/// asks for them, and most decide nothing.
struct Holdings {
    /// The pods that a plan starts or clears nodes for, their nodes, and the pods that leave for them.
    fileprivate struct Decisions: Equatable {
        var placed: [Int] = []
        var waiting: [Int] = []
        var victims: [Int] = []
        /// Empty if all models count alike.
        var nodes: [Int?] = []

        var starting: [Int] { self.placed + self.waiting }

        /// What these decisions add to earlier ones; nil if they may also have changed some.
        func added(to earlier: Decisions) -> Decisions? {
            guard self.nodes.isEmpty, earlier.nodes.isEmpty, self.placed.starts(with: earlier.placed),
                self.waiting.starts(with: earlier.waiting), self.victims.starts(with: earlier.victims)
            else { return nil }
            return Decisions(
                placed: Array(self.placed.dropFirst(earlier.placed.count)),
                waiting: Array(self.waiting.dropFirst(earlier.waiting.count)),
                victims: Array(self.victims.dropFirst(earlier.victims.count)))
        }
    }

    fileprivate var decisions: Decisions = Decisions()
    /// By model, as of `decisions`.
    fileprivate var shares: [String?: OwnerShares] = [:]
    fileprivate var firm: [String?: FirmPods] = [:]
    /// What the pods that wait for victims will hold, by model, owner and rank.
    fileprivate var waiting: [String?: [String: [FillRank: Int]]] = [:]
    fileprivate var excess: ExcessLedger?
    /// By model, before any decision.
    fileprivate var runningFirm: [String?: FirmPods] = [:]

    init() {}

    fileprivate init(decisions: Decisions, runningFirm: [String?: FirmPods]) {
        (self.decisions, self.runningFirm) = (decisions, runningFirm)
    }
}

/// Counts what the owners hold once the decisions so far are carried out.
extension PlanningCycle {
    /// The shares once this plan's victims are gone, and the pods that wait only for that have started.
    ///
    /// - Parameter scope: Nil for all GPUs.
    mutating func sharesAfterPreemption(in scope: GuaranteeScope? = nil) -> OwnerShares {
        let decisions: Holdings.Decisions = self.reviewHoldings()
        if let known = self.guarantees.holdings.shares[scope?.model] { return known }
        var shares: OwnerShares = self.sharesBeforePlan(in: scope ?? .allModels)
        self.count(decisions, in: &shares)
        self.guarantees.holdings.shares[scope?.model] = shares
        return shares
    }

    private func count(_ decisions: Holdings.Decisions, in shares: inout OwnerShares) {
        for pod in decisions.starting where self.runs(pod, on: shares.model) {
            shares.count(placed: self.snapshot.pods[pod], sign: 1)
        }
        for pod in decisions.victims where self.runs(pod, on: shares.model) {
            shares.count(self.snapshot.pods[pod], sign: -1)
        }
    }

    /// Who borrows once this plan's victims are gone. A team borrows only by what runs: its pods that still wait for
    /// victims may never start.
    ///
    /// - Parameter claimant: Counts as running, as do its team's other waiting pods, so that the team's work of a lower
    ///   rank may have to give way.
    mutating func excess(for purpose: ExcessLedger.Purpose, claimant: DemandUnit? = nil) -> ExcessLedger {
        var shares: [OwnerShares] = self.sharesOfEachModel()
        var enlarged: Set<String?> = []
        for (index, before) in shares.enumerated() {
            guard let claimant,
                case (let size, let team) = (self.leastThousandths(of: claimant), claimant.ticket.owner),
                before.held(by: team) + size > before.guarantee(of: team), self.isGuaranteed(claimant, before)
            else { continue }
            shares[index].add(size, to: team, at: claimant.ticket.rank)
            enlarged.insert(before.model)
        }
        if enlarged.isEmpty, var known = self.guarantees.holdings.excess {
            known.purpose = purpose
            return known
        }
        if shares.contains(where: { own in own.thousandthsByOwner.contains { $0.value > own.guarantee(of: $0.key) } }) {
            shares = shares.map {
                self.countingRunningPods(
                    in: $0, andWaitingOf: enlarged.contains($0.model) ? claimant?.ticket.owner : nil)
            }
        }
        var ledger: ExcessLedger = ExcessLedger(for: purpose, shares, self.guarantees.models, self.rules.policy)
        ledger.isEnlarged = !enlarged.isEmpty
        if enlarged.isEmpty { self.guarantees.holdings.excess = ledger }
        return ledger
    }

    /// Like `countingFirmPods`, without the pods of other teams that wait for victims.
    private mutating func countingRunningPods(in before: OwnerShares, andWaitingOf team: String?) -> OwnerShares {
        var shares: OwnerShares = self.countingFirmPods(in: before)
        let waiting: [String: [FillRank: Int]] =
            self.guarantees.holdings.waiting[shares.model] ?? self.waitingThousandths(in: shares)
        self.guarantees.holdings.waiting[shares.model] = waiting
        for (owner, ranks) in waiting where owner != team {
            for (rank, size) in ranks { shares.add(-size, to: owner, at: rank) }
        }
        return shares
    }

    private func waitingThousandths(in shares: OwnerShares) -> [String: [FillRank: Int]] {
        var sizes: [String: [FillRank: Int]] = [:]
        for index in self.guarantees.holdings.decisions.waiting where self.runs(index, on: shares.model) {
            let pod: PodState = self.snapshot.pods[index]
            let rank: FillRank = shares.firmPods.keys.contains(pod.key) ? .firm : pod.fillRank
            sizes[self.rules.policy.owner(of: pod), default: [:]][rank, default: 0] += pod.cardThousandths
        }
        return sizes
    }

    /// Also counts the pods as firm that only a budget, too few retries or their gang protects.
    mutating func countingFirmPods(in before: OwnerShares) -> OwnerShares {
        guard !self.snapshot.budgets.isEmpty || !before.podCountByJob.isEmpty || !self.state.groups.groups.isEmpty
        else { return before }
        let decisions: Holdings.Decisions = self.reviewHoldings()
        let firm: FirmPods =
            self.guarantees.holdings.firm[before.model] ?? self.firmPods(on: before.model, after: decisions)
        self.guarantees.holdings.firm[before.model] = firm
        var shares: OwnerShares = before
        shares.countAsFirm(firm)
        return shares
    }

    /// Brings the shares up to date, and drops the other counts that a decision has outdated.
    private mutating func reviewHoldings() -> Holdings.Decisions {
        var decisions: Holdings.Decisions = Holdings.Decisions(placed: self.placedPods)
        for index in self.holds.all.indices where self.holds.all[index].cause.isBeingCleared {
            decisions.waiting += self.holds.all[index].pods
            decisions.victims += self.holds.all[index].awaited
        }
        if !self.guarantees.modelByNode.isEmpty {
            decisions.nodes = (decisions.starting + decisions.victims).map(self.state.node(of:))
        }
        guard decisions != self.guarantees.holdings.decisions else { return decisions }
        var holdings: Holdings = Holdings(decisions: decisions, runningFirm: self.guarantees.holdings.runningFirm)
        if let added = decisions.added(to: self.guarantees.holdings.decisions),
            var shares = self.guarantees.holdings.shares[nil]
        {
            self.count(added, in: &shares)
            holdings.shares[nil] = shares
        }
        self.guarantees.holdings = holdings
        return decisions
    }

    private mutating func firmPods(on model: String?, after decisions: Holdings.Decisions) -> FirmPods {
        let (pods, policy): ([PodState], QueuePolicy) = (self.snapshot.pods, self.rules.policy)
        var firm: FirmPods = self.runningFirmPods(on: model)
        // A gang that gets members is judged again as a whole.
        let peers: [Int] = self.state.runningPeers(of: decisions.starting)
        let victims: Set<Int> = Set(decisions.victims)
        for pod in victims.union(peers) { firm.remove(pods[pod].key, policy) }
        // A Job may have pods on several models.
        let counts: [ControllerKey: Int] = self.sharesAfterPreemption().podCountByJob
        for pod in self.state.firmPods(among: decisions.starting + peers, podCountByJob: counts)
        where self.runs(pod, on: model) && !victims.contains(pod) {
            firm.insert(pods[pod], policy)
        }
        return firm
    }

    private mutating func runningFirmPods(on model: String?) -> FirmPods {
        if let known = self.guarantees.holdings.runningFirm[model] { return known }
        let shares: OwnerShares = self.sharesBeforePlan(in: .allModels)
        let all: FirmPods = self.memory.firmPods ?? RunningFirmPods(in: self.state, shares).firm
        let models: GPUModels = self.guarantees.models
        let own: FirmPods =
            model == nil ? all : FirmPods(all.pods.values.filter { models[$0.node] == model }, shares.policy)
        (self.memory.firmPods, self.guarantees.holdings.runningFirm[model]) = (all, own)
        return own
    }
}
