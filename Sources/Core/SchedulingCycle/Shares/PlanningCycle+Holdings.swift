import PlacementSolver
import SchedulingModel

/// The counts that follow from a plan's decisions. Each is kept until the next decision, because every waiting workload
/// asks for them, and most decide nothing.
struct Holdings {
    /// The pods that a plan starts or clears nodes for, their nodes, and the pods that leave for them.
    fileprivate struct Decisions: Equatable {
        var starting: [Int] = []
        var nodes: [Int?] = []
        var victims: [Int] = []
    }

    fileprivate var decisions: Decisions = Decisions()
    /// By model, as of `decisions`.
    fileprivate var shares: [String?: OwnerShares] = [:]
    fileprivate var firm: [String?: FirmPods] = [:]
    /// By model, before any decision.
    fileprivate var runningFirm: [String?: FirmPods] = [:]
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
        for pod in decisions.starting where self.runs(pod, on: shares.model) {
            shares.count(placed: self.snapshot.pods[pod], sign: 1)
        }
        for pod in decisions.victims where self.runs(pod, on: shares.model) {
            shares.count(self.snapshot.pods[pod], sign: -1)
        }
        self.guarantees.holdings.shares[scope?.model] = shares
        return shares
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

    /// Drops the counts that a decision has outdated.
    private mutating func reviewHoldings() -> Holdings.Decisions {
        var decisions: Holdings.Decisions = Holdings.Decisions(starting: self.placedPods)
        for index in self.holds.all.indices where self.holds.all[index].cause.isBeingCleared {
            decisions.starting += self.holds.all[index].pods
            decisions.victims += self.holds.all[index].awaited
        }
        if !self.guarantees.modelByNode.isEmpty {
            decisions.nodes = (decisions.starting + decisions.victims).map(self.state.node(of:))
        }
        if decisions != self.guarantees.holdings.decisions {
            self.guarantees.holdings.decisions = decisions
            (self.guarantees.holdings.shares, self.guarantees.holdings.firm) = ([:], [:])
        }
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
