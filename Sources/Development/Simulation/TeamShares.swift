import SchedulingModel

/// The auditor's own count of who borrows. It shares no code with the planner's.
struct TeamShares {
    /// The pods that hold devices.
    var holders: [PodState]
    let policy: QueuePolicy
    var nodes: [NodeName: NodeState] = [:]
    var budgets: [DisruptionBudget] = []
    var groups: [PodGroupKey: PodGroup] = [:]

    /// Nil if all models count alike. A simulated product is the name of its model.
    func model(of node: NodeName?) -> String? {
        self.policy.guaranteesByModel.isEmpty
            ? nil : node.flatMap { self.nodes[$0]?.devicePools.first?.product } ?? "other"
    }

    func pods(of team: String, on model: String?) -> [PodState] {
        self.holders.filter { self.policy.owner(of: $0) == team && self.model(of: $0.node) == model }
    }

    func guaranteed(to team: String, on model: String?) -> Int {
        1000 * self.policy.guarantees(of: model)[team, default: 0]
    }

    /// Whether the pod's team exceeds its guarantee for the model of the pod, or of another member of its gang.
    func borrows(_ pod: PodState) -> Bool {
        let team: String = self.policy.owner(of: pod)
        let own: [PodState] = [pod] + self.holders.filter { pod.group != nil && $0.group == pod.group }
        return Set(own.map { self.model(of: $0.node) }).contains { model in
            self.pods(of: team, on: model).cardThousandths > self.guaranteed(to: team, on: model)
        }
    }

    /// Whether Berth can stop the job, and its team's work that comes no later exceeds the guarantee.
    func certainlyBorrows(_ job: PodState) -> Bool {
        let (team, model) = (self.policy.owner(of: job), self.model(of: job.node))
        var unmarked: PodState = job
        if job.stopCost.startTerms == .stoppable { unmarked.refusesDisruption = false }
        let first: [PodState] = self.pods(of: team, on: model).filter {
            job.refusesDisruption ? $0.refusesDisruption && !$0.stopCost.hasConsent : $0.priority >= job.priority
        }
        return !unmarked.isFirm(among: self.holders, self.budgets)
            && first.cardThousandths > self.guaranteed(to: team, on: model)
    }

    /// Whether the firm work of the pod's team exceeds the guarantee by itself.
    func borrowsWhileFirm(_ pod: PodState) -> Bool {
        var firm: TeamShares = self
        firm.holders.removeAll { !$0.isFirm(among: self.holders, self.budgets) }
        return firm.borrows(pod)
    }

    /// Whether the guarantee of the pod's team is too small even without the work that comes after the pod.
    func borrowsInOrder(_ pod: PodState) -> Bool {
        let team: String = self.policy.owner(of: pod)
        let own: [PodState] = [pod] + self.holders.filter { pod.group != nil && $0.group == pod.group }
        return Set(own.map { self.model(of: $0.node) }).contains { model in
            let pods: [PodState] = self.pods(of: team, on: model)
            let firm: [PodState] = pods.filter { $0.comes(after: pod) && $0.isFirm(among: self.holders, self.budgets) }
            let first: [PodState] =
                pods.filter { !$0.comes(after: pod) } + firm.withoutExtraMembers(of: self.groups, self.budgets)
            return first.cardThousandths > self.guaranteed(to: team, on: model)
        }
    }
}

extension PodState {
    var isPlainJob: Bool {
        self.stopCost.ownCause == .noCheckpoints || self.stopCost.checkpointSeconds != nil
            || !self.runTime.isService && self.stopCost.kind != .serves
    }

    private var isStoppableReplica: Bool { self.stopCost.kind == .serves && !self.stopCost.hasConsent }

    /// Whether this pod fills their team's guarantee after the other, unless it is firm.
    fileprivate func comes(after other: PodState) -> Bool {
        self.priority < other.priority
            || self.priority == other.priority && other.isStoppableReplica && !self.isStoppableReplica
    }
}

extension [PodState] {
    var cardThousandths: Int { self.reduce(0) { $0 + $1.cardThousandths } }

    /// Leaves out the unprotected members of jobs that their gang can do without.
    fileprivate func withoutExtraMembers(
        of groups: [PodGroupKey: PodGroup], _ budgets: [DisruptionBudget]
    ) -> [PodState] {
        Dictionary(grouping: self, by: \.group).flatMap { key, members -> [PodState] in
            guard let gang = key.flatMap({ groups[$0] }), !gang.isEvictedWhole else { return members }
            var members: [PodState] = members
            let keptCount: Int = members.partition { $0.replica == nil && !$0.isProtected(among: self, budgets) }
            return Array(members.prefix(Swift.max(keptCount, gang.minMember)))
        }
    }
}

extension PodState {
    /// Whether a take-back may not stop the pod. One protected member protects its gang.
    func isFirm(among pods: [PodState], _ budgets: [DisruptionBudget]) -> Bool {
        let peers: [PodState] = self.group == nil ? [] : pods.filter { $0.group == self.group }
        return ([self] + peers).contains { $0.isProtected(among: pods, budgets) }
    }

    fileprivate func isProtected(among pods: [PodState], _ budgets: [DisruptionBudget]) -> Bool {
        if self.stopCost.startTerms == .protected || budgets.contains(where: { $0.covers(self) }) { return true }
        let count: Int = pods.count { $0.controller == self.controller }
        let lacksRetries: Bool = self.jobRetries?.evictionsLeft ?? .max < count + (self.group == nil ? 1 : count)
        return !self.stopCost.hasConsent && (self.stopCost.kind == .ends || self.refusesDisruption || lacksRetries)
    }

    func fillsGuaranteeFirst(among pods: [PodState], _ budgets: [DisruptionBudget]) -> Bool {
        self.isStoppableReplica || self.isFirm(among: pods, budgets)
    }
}
