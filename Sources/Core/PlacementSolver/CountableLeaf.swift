import SchedulingModel

/// Pods of one shape that only need free capacity: how many fit on a node does not depend on other nodes.
struct CountableLeaf {
    /// In ring order.
    let pods: [Int]
    let shape: Int
}

extension SolverState {
    /// The pending members of a leaf, if they are interchangeable.
    mutating func countableLeaf(_ group: Int) -> CountableLeaf? {
        let runs = self.shapeRuns(group)
        guard runs.count == 1 else { return nil }
        return self.countable(runs[0])
    }

    mutating func countable(_ run: [Int]) -> CountableLeaf? {
        guard let first = run.first else { return nil }
        let shape = self.shape(of: first)
        guard !self.classes.rules[shape].isCoupledAcrossNodes, !run.contains(where: self.mayBeKeptAway) else {
            return nil
        }
        return CountableLeaf(pods: run, shape: shape)
    }

    /// The pending members of a leaf group, grouped by shape. Shapes with required affinity to other kinds of pods come
    /// last. Otherwise the order is: most selective claims, most devices, most device memory, most CPU, most memory.
    /// Pods of one shape are in ring order.
    mutating func shapeRuns(_ group: Int) -> [[Int]] {
        var runs: [(shape: Int, pods: [Int])] = []
        var positions: [Int: Int] = [:]
        for pod in self.groups.membersByGroup[group] where self.isPlaceable(pod) {
            let shape = self.shape(of: pod)
            // Most members have the same shape as the previous one.
            if runs.last?.shape == shape {
                runs[runs.count - 1].pods.append(pod)
            } else if let known = positions[shape] {
                runs[known].pods.append(pod)
            } else {
                positions[shape] = runs.count
                runs.append((shape, [pod]))
            }
        }
        if runs.count == 1 { return [runs[0].pods] }
        let sizes = runs.map { self.size(of: $0.pods[0]) }
        return runs.indices.sorted { lhs, rhs in
            sizes[lhs] != sizes[rhs] ? sizes[lhs].precedes(sizes[rhs]) : runs[lhs].shape < runs[rhs].shape
        }.map { runs[$0].pods }
    }

    private struct MemberSize: Equatable {
        let followsOthers: Int
        /// The number of selectors and constraints in the member's claims. Selective members go first, because a member
        /// that accepts any device could take the only one that suits another member.
        let conditions: Int
        let devices: Int
        let deviceMemory: Int64
        let cpuMillis: Int64
        let memoryBytes: Int64

        func precedes(_ other: MemberSize) -> Bool {
            (
                self.followsOthers, -self.conditions, -self.devices, -self.deviceMemory, -self.cpuMillis,
                -self.memoryBytes
            )
                < (
                    other.followsOthers, -other.conditions, -other.devices, -other.deviceMemory, -other.cpuMillis,
                    -other.memoryBytes
                )
        }
    }

    private func size(of pod: Int) -> MemberSize {
        let state = self.snapshot.pods[pod]
        let isNearItself = state.constraints.requiredPodAffinity.allSatisfy {
            $0.matches(namespace: state.key.namespace, labels: state.labels)
        }
        return MemberSize(
            followsOthers: isNearItself ? 0 : 1,
            conditions: state.constraints.deviceClaims.reduce(0) { $0 + $1.conditionCount },
            devices: state.deviceCount,
            deviceMemory: state.deviceRequests.compactMap(\.memoryMiBPerDevice).max() ?? 0,
            cpuMillis: state.requests[.cpu], memoryBytes: state.requests[.memory])
    }

    // MARK: Counting

    /// How many such pods currently fit on each node. If trial placements are needed to count them, the result is at
    /// most the number of pods in `leaf`.
    mutating func capacity(for leaf: CountableLeaf, in allowed: NodeBitset) -> [Int32] {
        var nodes = self.classes.shapes[leaf.shape].allowedNodes
        nodes.formIntersection(allowed)
        if self.classes.shapes[leaf.shape].isCountable { return self.countedCapacity(for: leaf, in: nodes) }
        if self.classes.rules[leaf.shape].claimsDevices { return self.claimCapacity(for: leaf, in: nodes) }
        var capacity = [Int32](repeating: 0, count: self.nodeCount)
        var list: [Int] = []
        nodes.forEach { list.append($0) }
        for node in list { capacity[node] = Int32(self.countByTrial(leaf, on: node)) }
        return capacity
    }

    /// Looks only at nodes with free devices, of which a full cluster has few.
    private func countedCapacity(for leaf: CountableLeaf, in nodes: NodeBitset) -> [Int32] {
        var capacity = [Int32](repeating: 0, count: self.nodeCount)
        let rule = self.classes.rules[leaf.shape]
        let row = Int(rule.poolRow)
        let index = row < 0 ? self.occupancy.indexes.bystanders : self.occupancy.indexes.units[row]
        _ = index.firstFit(units: Int(rule.unitsNeeded), level: Int(rule.level), allowed: nodes) { node in
            var count = Int64(Int16.max)
            for position in rule.requests {
                let free = self.occupancy.free[
                    node * self.cluster.rowCount + Int(self.classes.requestRows[Int(position)])]
                count = min(count, max(0, free) / self.classes.requestAmounts[Int(position)])
            }
            if row >= 0 {
                count = min(
                    count,
                    Int64(self.occupancy.indexes.freeUnits[row * self.nodeCount + node] / max(1, rule.unitsNeeded)))
            }
            capacity[node] = Int32(count)
            return false
        }
        return capacity
    }

    mutating func countByTrial(_ leaf: CountableLeaf, on node: Int) -> Int {
        let start = self.checkpoint
        defer { self.rollback(to: start) }
        var count = 0
        for pod in leaf.pods {
            guard let candidate = self.fit(pod, on: node) else { break }
            self.assume(pod, candidate)
            count += 1
        }
        return count
    }

    // MARK: Filling

    /// Places the first `count` pods on nodes of a cell. They use the fewest domains, in ring order along the topology
    /// tree.
    mutating func fill(
        _ leaf: CountableLeaf, count: Int, cell: Int, _ cells: TopologyCells, _ capacity: [Int32]
    ) -> Bool {
        let nodes = self.cluster.nodesAlongTree.filter { capacity[$0] > 0 && cells.cellByNode[$0] == Int32(cell) }
        let slots = self.shares(of: count, of: leaf.shape, nodes: nodes, capacity: capacity)
            .sorted { self.cluster.treePosition[$0.node] < self.cluster.treePosition[$1.node] }
            .flatMap { Array(repeating: $0.node, count: $0.count) }
        guard slots.count == count else { return false }
        for (pod, node) in zip(leaf.pods, slots) {
            guard let candidate = self.fit(pod, on: node) else { return false }
            self.assume(pod, candidate)
        }
        return true
    }

    struct Share: Hashable {
        let node: Int
        let count: Int
    }

    /// The number of pods for each node. Uses the fewest domains; the one with the least capacity takes the remainder.
    private mutating func shares(of count: Int, of shape: Int, nodes: [Int], capacity: [Int32]) -> [Share] {
        guard let choice = self.domainTree(capacity).choice(holding: count, among: nodes[...]) else { return [] }
        let capacities = choice.leaves.map { $0.reduce(0) { $0 + Int(capacity[$1]) } }
        let last = capacities.indices.reversed().min { capacities[$0] < capacities[$1] }
        return choice.leaves.indices.flatMap { leaf in
            let spare = leaf == last ? choice.capacity - count : 0
            return self.divideAmongNodes(
                capacities[leaf] - spare, of: shape, nodes: Array(choice.leaves[leaf]), capacity: capacity)
        }
    }

    mutating func domainTree(_ capacity: [Int32]) -> DomainTree {
        DomainTree(divisions: self.domainDivisions(), capacity: capacity)
    }

    /// Levels from wide to narrow. The NVLink domains come before the narrowest level.
    mutating func domainDivisions() -> [AxisDomains] {
        var divisions = self.snapshot.topology.levels.indices.map { self.axisDomains(.level($0)) }
        if self.cluster.hasNVLinkDomains {
            divisions.insert(self.axisDomains(.nvlink), at: max(0, divisions.count - 1))
        }
        return divisions
    }

    private func divideAmongNodes(_ count: Int, of shape: Int, nodes: [Int], capacity: [Int32]) -> [Share] {
        // Among nodes with equal capacity for these pods: the preferred node, then the fuller one, then the earlier one
        // in the tree.
        let preferences = nodes.map { self.classes.rules[shape].hasPreferences ? self.nodePreference(shape, $0) : 0 }
        let ordered = nodes.indices.sorted { lhs, rhs in
            let (left, right) = (nodes[lhs], nodes[rhs])
            return (-preferences[lhs], self.bystanderUnits(node: left), self.cluster.treePosition[left])
                < (-preferences[rhs], self.bystanderUnits(node: right), self.cluster.treePosition[right])
        }.map { nodes[$0] }
        return Self.fewest(count, of: ordered.map { Int(capacity[$0]) }).map {
            Share(node: ordered[$0.part], count: $0.count)
        }
    }

    /// The fewest parts that hold `count`: the largest parts are filled, and the remainder goes to the smallest part
    /// that holds it.
    static func fewest(_ count: Int, of capacities: [Int]) -> [(part: Int, count: Int)] {
        let descending = capacities.indices.sorted { (-capacities[$0], $0) < (-capacities[$1], $1) }
        var chosen: [(part: Int, count: Int)] = []
        var left = count
        for (position, part) in descending.enumerated() where left > 0 {
            if capacities[part] >= left {
                let smallest = descending[position...].last { capacities[$0] >= left } ?? part
                let tightest = descending[position...].first { capacities[$0] == capacities[smallest] } ?? smallest
                chosen.append((tightest, left))
                left = 0
            } else {
                chosen.append((part, capacities[part]))
                left -= capacities[part]
            }
        }
        return chosen
    }
}
