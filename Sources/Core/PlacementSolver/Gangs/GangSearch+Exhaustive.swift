import SchedulingModel

extension GangSearch {
    /// Tries assignments of the group's pending members to `nodes` until one satisfies the whole subtree.
    ///
    /// The search is depth-first: large members first, nodes in index order. It places at least `wantedCount` members.
    /// Interchangeable members of a leaf group go to nodes in ascending order, so that each combination is tried once.
    /// The search ends when `state.stepsLeft` is used up.
    func placeExhaustively(_ group: Int, in nodes: NodeBitset, _ state: inout SolverState) -> Bool {
        let leaves = state.groups.subtree(of: group).filter { state.groups.childrenByGroup[$0].isEmpty }
        var members: [ExhaustiveMember] = []
        for leaf in leaves {
            for run in MemberOrder.runs(of: leaf, &state) {
                for (position, pod) in run.enumerated() {
                    members.append(
                        ExhaustiveMember(pod: pod, leaf: leaf, previousOfRun: position > 0 ? run[position - 1] : nil))
                }
            }
        }
        var candidates: [Int] = []
        nodes.forEach { candidates.append($0) }
        let goal = state.placedCount(below: group) + self.wantedCount
        return self.descend(members[...], candidates, group, &state, goal: goal)
    }

    private struct ExhaustiveMember {
        let pod: Int
        let leaf: Int
        /// The previous member if it is interchangeable with this one.
        let previousOfRun: Int?
    }

    private func descend(
        _ members: ArraySlice<ExhaustiveMember>, _ nodes: [Int], _ group: Int, _ state: inout SolverState, goal: Int
    ) -> Bool {
        guard let member = members.first else {
            return state.placedCount(below: group) >= goal && self.isConsistent(group, &state)
        }
        let previous = member.previousOfRun
        let previousNode = previous.flatMap { state.node(of: $0) }
        let isRunSkipped = previous != nil && previousNode == nil
        if !isRunSkipped {
            for node in nodes where node >= previousNode ?? 0 {
                state.stepsLeft -= 1
                if state.stepsLeft <= 0 { return false }
                guard self.subgroupsAllow(node, leaf: member.leaf, upTo: group, &state),
                    let candidate = state.fit(member.pod, on: node)
                else { continue }
                let start = state.checkpoint
                state.assume(member.pod, candidate)
                if self.descend(members.dropFirst(), nodes, group, &state, goal: goal) { return true }
                state.rollback(to: start)
            }
        }
        return self.mode == .atLeastMinimum
            && self.descend(members.dropFirst(), nodes, group, &state, goal: goal)
    }

    /// Whether a member of `leaf` may use `node` without violating the required and exclusive domains of its groups
    /// below `top`.
    private func subgroupsAllow(_ node: Int, leaf: Int, upTo top: Int, _ state: inout SolverState) -> Bool {
        var group = leaf
        while group >= 0 {
            if self.nodesOutsideDomains(group, &state).contains(where: { $0.contains(node) }) { return false }
            for axis in self.requiredAxes(group, state) {
                let domains = state.domainNumbers(axis)
                let placed = state.groups.pods(below: group).compactMap { state.node(of: $0) }
                if !placed.isEmpty, !placed.contains(where: { domains[$0] == domains[node] }) { return false }
                let owner = state.exclusiveOwners[ExclusiveDomain(axis: axis, domain: domains[node])]
                if axis == state.groups.groups[group].exclusiveAxis, let owner, owner != state.groups.groups[group].key
                {
                    return false
                }
            }
            if group == top { break }
            group = state.groups.parentByGroup[group]
        }
        return true
    }

    /// Whether the group and every subgroup with newly placed members are satisfied, and siblings share no exclusive
    /// domain.
    private func isConsistent(_ group: Int, _ state: inout SolverState) -> Bool {
        for below in state.groups.subtree(of: group).dropFirst() {
            let hasNew = state.groups.pods(below: below).contains { pod in
                state.occupancy.places.nodeByPod[pod] >= 0 && state.snapshot.pods[pod].schedulingPhase == .pending
            }
            if hasNew, !self.isSatisfied(below, state) { return false }
        }
        return self.isSatisfied(group, state) && self.exclusiveDomainsAreDisjoint(group, &state)
    }

    func isSatisfied(_ group: Int, _ state: SolverState) -> Bool {
        let children = state.groups.childrenByGroup[group]
        let count = children.isEmpty ? state.boundCount(group) : children.count { self.isSatisfied($0, state) }
        return count >= self.minimum(of: group, state.groups) && self.hasEnoughPods(group, state)
    }

    /// Whether at least `minPods` pods of the group and its subgroups have nodes.
    func hasEnoughPods(_ group: Int, _ state: SolverState) -> Bool {
        let minimum = state.groups.groups[group].minPods
        return minimum == 0 || state.placedCount(below: group) >= minimum
    }

    private func exclusiveDomainsAreDisjoint(_ group: Int, _ state: inout SolverState) -> Bool {
        var owners: [ExclusiveDomain: Int] = [:]
        for below in state.groups.subtree(of: group) {
            guard let axis = state.groups.groups[below].exclusiveAxis else { continue }
            let domains = state.domainNumbers(axis)
            for node in state.groups.pods(below: below).compactMap({ state.node(of: $0) }) {
                let domain = ExclusiveDomain(axis: axis, domain: domains[node])
                if let owner = owners[domain], owner != below { return false }
                owners[domain] = below
            }
        }
        return true
    }
}
