import PlacementSolver
import SchedulingModel

/// Says on which terms the pods of a plan start.
extension PlanningCycle {
    /// Sets `isAboveGuarantee` and `startTerms`.
    ///
    /// - Parameter assignments: Those of `placedPods`.
    mutating func addTerms(to assignments: inout [Assignment]) {
        guard !self.rules.policy.guarantees.isEmpty, !assignments.isEmpty else { return }
        self.markBorrowers(among: &assignments)
        let (pods, tree) = (self.snapshot.pods, self.state.groups)
        let counts: [ControllerKey: Int] = self.sharesAfterPreemption().podCountByJob
        let rule: TakeBackRule = TakeBackRule(.always, budgets: self.state.budgets, podCountByJob: counts)
        let peers: [Int] = self.state.runningPeers(of: self.placedPods)
        let firm: Set<Int> = Set(self.state.firmPods(among: self.placedPods + peers, podCountByJob: counts))
        // A member that joins a borrowing gang must not protect it.
        let needed: [Int] = peers.filter { pods[$0].usesDevices && pods[$0].stopCost.peerLoss != .goesOn }
        let borrowing: [Int: Bool] = Dictionary(needed.map { (tree.topGroupByPod[$0], pods[$0].mustReturnLoan) }) {
            $0 && $1
        }
        let firmGangs: Set<Int> = Set(firm.map { tree.topGroupByPod[$0] })
        for (index, pod) in self.placedPods.enumerated() where !pods[pod].isOutsideGuarantees {
            let top: Int = tree.topGroupByPod[pod]
            guard pods[pod].usesDevices || top >= 0 else { continue }
            let isFirm: Bool =
                pods[pod].usesDevices
                ? firm.contains(pod) : firmGangs.contains(top) || rule.obstacle(to: [pods[pod]]) != nil
            assignments[index].startTerms =
                borrowing[top] == true ? .stoppable : pods[pod].isBriefJob ? .brief : isFirm ? .protected : .stoppable
        }
    }

    private mutating func markBorrowers(among assignments: inout [Assignment]) {
        var gangs: Set<Int> = []
        for scope in self.scopes() {
            var shares: OwnerShares = self.sharesBeforePlan(in: scope)
            for (index, pod) in self.placedPods.enumerated() where self.runs(pod, on: scope.model) {
                let state: PodState = self.snapshot.pods[pod]
                defer { shares.count(placed: state, sign: 1) }
                guard state.usesDevices, state.yieldsToGuarantees, !state.isOutsideGuarantees,
                    !shares.guarantees(
                        state.cardThousandths, to: self.rules.policy.owner(of: state), from: state.fillRank)
                else { continue }
                assignments[index].isAboveGuarantee = true
                gangs.insert(self.state.groups.topGroupByPod[pod])
            }
        }
        gangs.remove(-1)
        for (index, pod) in self.placedPods.enumerated() where gangs.contains(self.state.groups.topGroupByPod[pod]) {
            assignments[index].isAboveGuarantee = true
        }
    }
}
