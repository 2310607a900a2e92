import SchedulingModel

/// A search for nodes for one top-level group. Its functions assume members on nodes in the `SolverState` that they
/// receive.
///
/// Recursive calls use copies of the search with other parameters, such as another `mode`.
struct GangSearch {
    enum Mode {
        /// Every pending member gets a node.
        case all
        /// As many members as fit, if that is enough for the group.
        case atLeastMinimum
    }

    let query: GangQuery
    let top: Int
    var mode = Mode.all
    /// For mode `atLeastMinimum`: the number of members that the widest domain can hold. Narrower domains must hold as
    /// many.
    var wantedCount = 0
    /// For each group the number of preferred levels that are treated as required, counted from the first.
    var honouredWishes: [Int: Int] = [:]

    init(query: GangQuery, top: Int) {
        self.query = query
        self.top = top
    }

    func minimum(of group: Int, _ tree: GroupTree) -> Int {
        let isOnlyLeaf = tree.childrenByGroup[self.top].isEmpty
        if let override = self.query.minMember, group == self.top, isOnlyLeaf { return override }
        return tree.groups[group].minMember
    }
}

extension GangSearch {
    /// The shortage of members if the tree could not be satisfied even with every pending member placed. Nil otherwise.
    fileprivate func memberShortage(_ group: Int, _ state: SolverState) -> GangOutcome? {
        let minimum = self.minimum(of: group, state.groups)
        let children = state.groups.childrenByGroup[group]
        let existing: Int
        if children.isEmpty {
            existing = state.groups.membersByGroup[group].count {
                state.occupancy.places.nodeByPod[$0] >= 0 || state.isPlaceable($0)
            }
        } else {
            let shortages = children.compactMap { self.memberShortage($0, state) }
            existing = children.count - shortages.count
            if existing < minimum, let first = shortages.first { return first }
            let pods = state.groups.pods(below: group).count {
                state.occupancy.places.nodeByPod[$0] >= 0 || state.isPlaceable($0)
            }
            let needed = state.groups.groups[group].minPods
            if pods < needed { return .tooFewMembers(existing: pods, needed: needed) }
        }
        return existing < minimum ? .tooFewMembers(existing: existing, needed: minimum) : nil
    }

    /// Whether the group could be satisfied without some of its members.
    func isElastic(_ group: Int, _ state: SolverState) -> Bool {
        let children = state.groups.childrenByGroup[group]
        let all = children.isEmpty ? state.groups.membersByGroup[group].count : children.count
        return self.minimum(of: group, state.groups) < all || children.contains { self.isElastic($0, state) }
    }

    // MARK: The tree

    /// Places a group within `allowed` and within its own topology constraints. Returns false and changes nothing if
    /// that is impossible.
    ///
    /// Preferred levels are first treated as required, then dropped one by one, starting with the last. If the group
    /// can run without some members, placing more members is more important than a preferred level.
    func place(_ group: Int, in allowed: NodeBitset, _ state: inout SolverState) -> Bool {
        var search = self
        let wishes = state.groups.groups[group].topology.count { !$0.isRequired }
        let start = state.checkpoint
        var best: (honoured: Int, placed: Int)?
        for honoured in stride(from: wishes, through: 0, by: -1) {
            search.honouredWishes[group] = honoured
            guard search.placeHonouringWishes(group, in: allowed, &state) else { continue }
            if search.mode == .all || wishes == 0 { return true }
            let placed = state.podsPlaced(since: start).count
            if placed > best?.placed ?? -1 { best = (honoured, placed) }
            state.rollback(to: start)
        }
        guard let best else { return false }
        search.honouredWishes[group] = best.honoured
        return search.placeHonouringWishes(group, in: allowed, &state)
    }

    private func placeHonouringWishes(_ group: Int, in allowed: NodeBitset, _ state: inout SolverState) -> Bool {
        let isLeaf = state.groups.childrenByGroup[group].isEmpty
        if isLeaf, let leaf = CountableLeaf(group: group, &state) {
            return self.placeCounted(leaf, group, in: allowed, &state)
        }
        var search = self
        let bound = CapacityBound(of: group, in: allowed, &state)
        let required = search.requiredCells(group, in: allowed, &state)
        search.wantedCount = self.mode == .all ? self.wantedCount : 0
        guard bound.mostMembers(in: required).max() ?? 0 >= search.leastMembers(of: group, state) else { return false }
        if search.mode == .atLeastMinimum {
            guard let most = search.mostPlaceable(group, in: allowed, &state) else { return false }
            search.wantedCount = most
        }
        for axis in search.axisOrder(group, state) {
            guard let cells = self.cells(of: group, on: axis, within: required, &state) else { continue }
            if search.placeGreedily(group, on: axis, cells, bound, &state) { return true }
        }
        return false
    }

    /// A number of pending members that every successful placement of the group reaches.
    func leastMembers(of group: Int, _ state: SolverState) -> Int {
        if self.mode == .all { return state.groups.pods(below: group).count { state.isPlaceable($0) } }
        let isLeaf = state.groups.childrenByGroup[group].isEmpty
        let minimum = isLeaf ? self.minimum(of: group, state.groups) : state.groups.podMinimum(of: group)
        return max(self.wantedCount, minimum - state.placedCount(below: group))
    }

    /// The number of members that fit without a common domain beyond the required ones. Nil if that is too few.
    ///
    /// Starts with the best greedy result in any cell, then raises it one by one while the exhaustive search succeeds.
    private func mostPlaceable(_ group: Int, in allowed: NodeBitset, _ state: inout SolverState) -> Int? {
        let required = self.requiredCells(group, in: allowed, &state)
        guard let cells = self.cells(of: group, on: nil, within: required, &state) else { return nil }
        let demand = state.groups.pods(below: group).filter { state.isPlaceable($0) }
        let order = self.cellOrder(cells, demand: demand, &state)
        let start = state.checkpoint
        let before = state.placedCount(below: group)
        var most: Int?
        for cell in order where most ?? 0 < demand.count {
            if self.placeContents(group, in: cells.nodes(of: cell), &state) {
                most = max(most ?? 0, state.placedCount(below: group) - before)
            }
            state.rollback(to: start)
        }
        for cell in order {
            let nodes = cells.nodes(of: cell)
            while most ?? -1 < demand.count, state.stepsLeft > 0 {
                var further = self
                further.wantedCount = most.map { $0 + 1 } ?? 0
                let isFound = further.placeExhaustively(group, in: nodes, &state)
                if isFound { most = state.placedCount(below: group) - before }
                state.rollback(to: start)
                if !isFound { break }
            }
        }
        return most
    }
}

extension SolverState {
    /// Places the pending members of a top-level group and assumes them. Changes nothing if that is impossible.
    ///
    /// If all members fit somewhere, all are placed. Otherwise the domain that holds the most members is used, if that
    /// is enough for the group. The narrowest axis on which they fit wins: node, NVLink domain, then the levels from
    /// narrow to wide, then no common domain.
    ///
    /// Among several domains on one axis, interchangeable members use the one in which they need the fewest smaller
    /// domains (`DomainTree`), then the one with the least unused capacity, then the first in domain order. This choice
    /// is exact. Other members use the domain with the least capacity and are placed greedily, largest first, then
    /// exhaustively within `query.stepLimit`.
    ///
    /// - Complexity: O(*a* · *n*) for interchangeable members, *a* axes and *n* nodes.
    public mutating func placeGroup(_ top: Int, _ query: GangQuery = GangQuery()) -> GangOutcome {
        self.stepsLeft = query.stepLimit
        let pods = self.groups.pods(below: top)
        for group in self.groups.subtree(of: top) {
            if let problem = self.groups.groups[group].problem { return .broken(problem) }
        }
        let pending = pods.filter { self.isPlaceable($0) }
        var search = GangSearch(query: query, top: top)
        if let shortage = search.memberShortage(top, self) { return shortage }
        guard !pending.isEmpty else { return .satisfied(placed: []) }
        if !self.groups.childrenByGroup[top].isEmpty, GangCounter.fits(top, query, &self) == false { return .noRoom }
        for mode in search.isElastic(top, self) ? [GangSearch.Mode.all, .atLeastMinimum] : [.all] {
            search.mode = mode
            let start = self.checkpoint
            let allowed = query.nodes ?? self.everyNode
            if search.place(top, in: allowed, &self) {
                if query.followsWishes { search.followWishes(since: start, in: allowed, &self) }
                let decided = self.podsPlaced(since: start)
                return .satisfied(placed: self.counters.isEmpty ? RingOrder.straighten(decided, &self) : decided)
            }
            self.rollback(to: start)
        }
        if self.stepsLeft <= 0 { self.searchLimitReached = true }
        return .noRoom
    }

    package func isPlaceable(_ pod: Int) -> Bool {
        self.occupancy.places.nodeByPod[pod] < 0 && self.snapshot.pods[pod].schedulingPhase == .pending
    }

    func placedCount(below group: Int) -> Int {
        self.groups.pods(below: group).count { self.occupancy.places.nodeByPod[$0] >= 0 }
    }

    func boundCount(_ group: Int) -> Int {
        self.groups.membersByGroup[group].count { self.occupancy.places.nodeByPod[$0] >= 0 }
    }
}
