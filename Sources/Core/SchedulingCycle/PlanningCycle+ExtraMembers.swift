import PlacementSolver
import SchedulingModel

/// Gangs of one priority that this plan has given more members than their minimum.
struct ExtraMembers {
    /// The gangs, in the order in which they were placed.
    private(set) var gangs: [(group: Int, pods: [Int])] = []
    private var groups: Set<Int> = []
    /// How many more times the cycle may try to place a gang by removing extra members. Each trial places the pods of
    /// `gangs` again.
    var trialsLeft = 32

    /// A gang may have two turns: one on the nodes that are reserved for it, and one in the order.
    mutating func add(_ group: Int, _ pods: [Int]) {
        if self.groups.insert(group).inserted { self.gangs.append((group, pods)) }
    }

    mutating func removeAll() { (self.gangs, self.groups) = ([], []) }
}

extension PlanningCycle {
    /// Tries again to place a gang that did not fit, after removing the extra members of other gangs with the same
    /// priority. Extra members are those above a gang's minimum. The remaining capacity then goes to extra members
    /// again, gang by gang. Changes nothing if the gang still does not reach its minimum.
    mutating func placeInsteadOfExtraMembers(_ group: Int, _ pods: [Int]) {
        guard self.mayMoveExtraMembers(for: pods) else { return }
        self.extraMembers.trialsLeft -= 1
        let start = self.state.checkpoint
        let before = self
        for gang in self.extraMembers.gangs { self.releaseExtraMembers(of: gang.group) }
        guard case .satisfied = self.state.placeGroup(group, self.gangQuery) else {
            return self.state.rollback(to: start)
        }
        self.releaseExtraMembers(of: group)
        self.explainer.forget(pods.filter { self.state.node(of: $0) != nil })
        self.explainer.forgetRefusals()
        self.extraMembers.add(group, pods)
        for gang in self.extraMembers.gangs { self.placeGroup(gang.group, gang.pods) }
        // The plan lists the members of a gang together.
        let moved = self.extraMembers.gangs.flatMap(\.pods)
        guard !moved.contains(where: self.hasCardOfPlugin) else { return self = before }
        let members = Set(moved)
        self.placedPods.removeAll { members.contains($0) }
        self.placedPods += moved.filter { self.state.node(of: $0) != nil }
    }

    /// Whether extra members may be removed and placed again. This changes the order of placement, so the affected pods
    /// must not have required pod affinity or topology spread, and no device plugin may have picked their cards.
    private func mayMoveExtraMembers(for pods: [Int]) -> Bool {
        guard let first = self.extraMembers.gangs.first, self.extraMembers.trialsLeft > 0 else { return false }
        guard !self.extraMembers.gangs.flatMap(\.pods).contains(where: self.hasCardOfPlugin) else { return false }
        let members = Set(first.pods)
        let start = self.placedPods.firstIndex(where: members.contains) ?? 0
        return !(self.placedPods[start...] + pods).contains { self.snapshot.pods[$0].followsOtherPods }
    }

    /// Removes the last members that this plan has placed beyond the gang's minimum.
    private mutating func releaseExtraMembers(of group: Int) {
        for pod in self.extraMembers(of: group) { self.state.release(pod) }
    }

    /// The members that this plan has placed beyond the gang's minimum; these are the last in rank order. Empty for a
    /// gang with subgroups, because its extra members would depend on each subgroup's minimum.
    func extraMembers(of group: Int) -> [Int] {
        let groups = self.state.groups
        guard groups.childrenByGroup[group].isEmpty else { return [] }
        let members = groups.membersByGroup[group].filter { self.state.node(of: $0) != nil }
        let extra = max(0, members.count - groups.groups[group].minMember)
        return members.filter { self.snapshot.pods[$0].schedulingPhase == .pending }.suffix(extra)
    }

    private func hasCardOfPlugin(_ pod: Int) -> Bool {
        self.state.node(of: pod).map(self.state.hasPluginChoice(on:)) ?? false && !self.state.devices(of: pod).isEmpty
    }
}
