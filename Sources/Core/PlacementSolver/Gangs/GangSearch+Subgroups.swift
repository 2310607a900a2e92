import SchedulingModel

/// Why a gang with subgroups does not fit, and how many of its members do.
extension GangSearch {
    /// The maximum number of subgroups that are tried for one gang.
    private static let subgroupTrials = 32

    fileprivate func subgroupWithoutRoom(below group: Int, _ state: inout SolverState) -> Int? {
        var known: [SubgroupForm: Bool] = [:]
        var without: [Int] = []
        for child in state.groups.childrenByGroup[group] {
            let form = self.form(of: child, &state)
            if let form, let hasRoom = known[form] {
                if !hasRoom { without.append(child) }
                continue
            }
            guard known.count < Self.subgroupTrials else { break }
            let hasRoom = self.hasRoomAlone(child, &state)
            if let form { known[form] = hasRoom }
            if !hasRoom { without.append(child) }
        }
        let left = state.groups.childrenByGroup[group].count - without.count
        guard let first = without.first, left < self.minimum(of: group, state.groups) else { return nil }
        return self.subgroupWithoutRoom(below: first, &state) ?? first
    }

    private func hasRoomAlone(_ group: Int, _ state: inout SolverState) -> Bool {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        return self.placeWhatFits(group, in: state.everyNode, &state)
    }

    /// Places all members of the group, or as many as fit if they reach the group's minimum.
    private func placeWhatFits(_ group: Int, in nodes: NodeBitset, _ state: inout SolverState) -> Bool {
        var search = self
        for mode in [Mode.all, .atLeastMinimum] {
            search.mode = mode
            let start = state.checkpoint
            if search.place(group, in: nodes, &state) { return true }
            state.rollback(to: start)
        }
        return false
    }

    /// A cache key. Subgroups with equal pending pods and constraints get the same result.
    private struct SubgroupForm: Hashable {
        let group: PodGroup
        let shapes: [Int]
    }

    /// Places all members that fit, subgroup by subgroup.
    func fill(_ group: Int, in nodes: NodeBitset, _ state: inout SolverState) {
        let children = state.groups.childrenByGroup[group]
        if children.isEmpty {
            for pod in MemberOrder.runs(of: group, &state).joined() {
                if let candidate = state.bestNode(for: pod, in: nodes) { state.assume(pod, candidate) }
            }
            return
        }
        for child in self.byDemand(children, state) where !self.placeWhatFits(child, in: nodes, &state) {
            // Some children of a subgroup may fit although the subgroup as a whole does not.
            if !state.groups.childrenByGroup[child].isEmpty { self.fill(child, in: nodes, &state) }
        }
    }

    private func form(of group: Int, _ state: inout SolverState) -> SubgroupForm? {
        let members = state.groups.membersByGroup[group]
        guard state.groups.childrenByGroup[group].isEmpty, !state.looksAtOtherPods,
            members.allSatisfy({ state.isPlaceable($0) })
        else { return nil }
        var nameless = state.groups.groups[group]
        nameless.key = PodGroupKey(namespace: "", name: "")
        return SubgroupForm(group: nameless, shapes: members.map { state.shape(of: $0) })
    }
}

extension SolverState {
    /// The first subgroup that the gang needs and that does not fit even alone. If that subgroup has subgroups itself,
    /// returns the innermost subgroup that does not fit.
    public mutating func subgroupWithoutRoom(below top: Int, _ query: GangQuery) -> Int? {
        guard !self.groups.childrenByGroup[top].isEmpty else { return nil }
        self.stepsLeft = query.stepLimit
        return GangSearch(query: query, top: top).subgroupWithoutRoom(below: top, &self)
    }
}
