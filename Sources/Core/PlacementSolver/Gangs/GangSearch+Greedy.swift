import SchedulingModel

extension GangSearch {
    // MARK: Members that differ or depend on each other

    func placeGreedily(
        _ group: Int, on axis: TopologyAxis?, _ cells: TopologyCells, _ bound: CapacityBound, _ state: inout SolverState
    ) -> Bool {
        let (most, least) = (bound.mostMembers(in: cells), self.leastMembers(of: group, state))
        let ring: RingSearch? = self.ringSearch(group, below: axis, &state)
        guard ring != nil || most.contains(where: { $0 >= least }) else { return false }
        let demand = state.groups.pods(below: group).filter { state.isPlaceable($0) }
        let order = self.cellOrder(cells, demand: demand, &state)
        let start = state.checkpoint
        let goal = state.placedCount(below: group) + self.wantedCount
        if let ring, ring.place(in: cells, order, &state) {
            state.claimExclusive(group)
            return true
        }
        let able = order.filter { most[$0] >= least }
        for cell in able {
            let nodes = cells.nodes(of: cell)
            if self.placeContents(group, in: nodes, &state), state.placedCount(below: group) >= goal {
                state.claimExclusive(group)
                return true
            }
            state.rollback(to: start)
        }
        guard !able.isEmpty, !self.hasEqualSegments(group, &state) else { return false }
        for cell in able where state.stepsLeft > 0 {
            let nodes = cells.nodes(of: cell)
            if self.placeExhaustively(group, in: nodes, &state) {
                state.claimExclusive(group)
                return true
            }
            state.rollback(to: start)
        }
        return false
    }

    /// Whether all subgroups must be placed, and have equally many equal pods and the same rules. The greedy search is then exact.
    private func hasEqualSegments(_ group: Int, _ state: inout SolverState) -> Bool {
        let (tree, children) = (state.groups, state.groups.childrenByGroup[group])
        guard self.mode == .all, let first = children.first, let pattern = CountableLeaf(group: first, &state) else {
            return false
        }
        return children.allSatisfy { child in
            tree.groups[child].topology == tree.groups[first].topology && tree.groups[child].exclusiveAxis == nil
                && state.boundCount(child) == 0
                && CountableLeaf(group: child, &state).map {
                    $0.shape == pattern.shape && $0.pods.count == pattern.pods.count
                } == true
        }
    }

    /// The cells whose free units may be enough for the demand. Fewest free units first if all members must fit,
    /// otherwise most free units first.
    func cellOrder(_ cells: TopologyCells, demand: [Int], _ state: inout SolverState) -> [Int] {
        var unitsByRow: [Int: Int] = [:]
        for pod in demand {
            for request in state.snapshot.pods[pod].deviceRequests where request.kind != .fraction {
                if let row = state.cluster.poolRowByResource[request.resource] {
                    unitsByRow[row, default: 0] += request.count
                } else if self.mode == .all {
                    return []
                }
            }
        }
        let rows = unitsByRow.keys.sorted()
        let mustHoldAll = self.mode == .all
        var free = [Int](repeating: 0, count: cells.count)
        var suffices = [Bool](repeating: true, count: cells.count)
        for row in rows {
            var sums = [Int](repeating: 0, count: cells.count)
            for (node, cell) in cells.cellByNode.enumerated() where cell >= 0 {
                sums[Int(cell)] += Int(state.occupancy.indexes.freeUnits[row * state.nodeCount + node])
            }
            for cell in sums.indices {
                free[cell] += sums[cell]
                if mustHoldAll, sums[cell] < unitsByRow[row] ?? 0 { suffices[cell] = false }
            }
        }
        let order = free.indices.filter { suffices[$0] && !cells.isExcluded($0) }
        return mustHoldAll
            ? order.sorted { (free[$0], $0) < (free[$1], $1) } : order.sorted { (-free[$0], $0) < (-free[$1], $1) }
    }

    func placeContents(_ group: Int, in nodes: NodeBitset, _ state: inout SolverState) -> Bool {
        let children = state.groups.childrenByGroup[group]
        if children.isEmpty { return self.placeLeaf(group, in: nodes, &state) }
        var satisfied = 0
        for child in self.byDemand(children, state) {
            let start = state.checkpoint
            var inner = self
            inner.mode = .all
            inner.wantedCount = 0
            var isPlaced = inner.place(child, in: nodes, &state)
            if !isPlaced, self.mode == .atLeastMinimum, self.isElastic(child, state) {
                state.rollback(to: start)
                inner.mode = .atLeastMinimum
                isPlaced = inner.place(child, in: nodes, &state)
            }
            if isPlaced {
                satisfied += 1
            } else {
                state.rollback(to: start)
                if self.mode == .all { return false }
            }
        }
        return satisfied >= self.minimum(of: group, state.groups) && self.hasEnoughPods(group, state)
    }

    private func placeLeaf(_ group: Int, in nodes: NodeBitset, _ state: inout SolverState) -> Bool {
        var placed = state.boundCount(group)
        for run in MemberOrder.runs(of: group, &state) {
            if let leaf = CountableLeaf(run: run, &state) {
                let capacity = leaf.capacity(in: nodes, &state)
                let total = capacity.reduce(0) { $0 + Int($1) }
                if self.mode == .all, total < run.count { return false }
                let cells = TopologyCells(everything: nodes, nodeCount: state.nodeCount)
                guard leaf.fill(count: min(total, run.count), cell: 0, cells, capacity, &state) else { return false }
                placed += min(total, run.count)
                continue
            }
            for pod in run {
                if let candidate = state.bestNode(for: pod, in: nodes) {
                    state.assume(pod, candidate)
                    placed += 1
                } else if self.mode == .all {
                    return false
                }
            }
        }
        return placed >= self.minimum(of: group, state.groups)
    }

    /// Sorts subgroups for placement. Those with required pod affinity or topology spread come last. Otherwise the
    /// order is: most requested devices, most CPU, most pods.
    func byDemand(_ children: [Int], _ state: SolverState) -> [Int] {
        let demand = children.map { child in
            state.groups.pods(below: child).reduce(into: (follows: 0, devices: 0, cpuMillis: Int64(0), pods: 0)) {
                sum, pod in
                let member = state.snapshot.pods[pod]
                if member.followsOtherPods { sum.follows = 1 }
                sum.devices += member.deviceCount
                sum.cpuMillis = sum.cpuMillis.addingReportingOverflow(member.requests[.cpu]).partialValue
                sum.pods += 1
            }
        }
        return children.indices.sorted { lhs, rhs in
            let (left, right) = (demand[lhs], demand[rhs])
            if left.follows != right.follows { return left.follows < right.follows }
            return (right.devices, right.cpuMillis, right.pods, lhs) < (left.devices, left.cpuMillis, left.pods, rhs)
        }.map { children[$0] }
    }
}
