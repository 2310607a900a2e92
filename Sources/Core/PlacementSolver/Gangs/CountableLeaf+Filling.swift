import SchedulingModel

extension CountableLeaf {
    /// Places the first `count` pods on nodes of a cell. The pods use the fewest topology domains, and their ring order
    /// follows the order of the nodes in the topology tree.
    func fill(count: Int, cell: Int, _ cells: TopologyCells, _ capacity: [Int32], _ state: inout SolverState) -> Bool {
        let nodes = state.cluster.nodesAlongTree.filter { capacity[$0] > 0 && cells.cellByNode[$0] == Int32(cell) }
        let slots = self.shares(of: count, nodes: nodes, capacity: capacity, &state)
            .sorted { state.cluster.treePosition[$0.node] < state.cluster.treePosition[$1.node] }
            .flatMap { repeatElement($0.node, count: $0.count) }
        guard slots.count == count else { return false }
        for (pod, node) in zip(self.pods, slots) {
            guard let candidate = state.fit(pod, on: node) else { return false }
            state.assume(pod, candidate)
        }
        return true
    }

    private struct Share {
        let node: Int
        let count: Int
    }

    /// The number of pods for each node. Uses the fewest domains; the one with the least capacity takes the remainder.
    private func shares(of count: Int, nodes: [Int], capacity: [Int32], _ state: inout SolverState) -> [Share] {
        // A busy cluster often leaves no choice.
        if nodes.reduce(0, { $0 + Int(capacity[$1]) }) == count {
            return nodes.map { Share(node: $0, count: Int(capacity[$0])) }
        }
        let tree = DomainTree(divisions: state.domainDivisions(), capacity: capacity)
        guard let choice = tree.choice(holding: count, among: nodes[...]) else { return [] }
        if let even = self.evenShares(of: count, insteadOf: choice, nodes: nodes, tree, &state) { return even }
        let capacities = choice.leaves.map { $0.reduce(0) { $0 + Int(capacity[$1]) } }
        let last = capacities.indices.reversed().min { capacities[$0] < capacities[$1] }
        return choice.leaves.indices.flatMap { domain in
            let spare = domain == last ? choice.capacity - count : 0
            return self.divideAmongNodes(
                capacities[domain] - spare, nodes: Array(choice.leaves[domain]), capacity: capacity, &state)
        }
    }

    /// Equal parts in as many cliques as `choice` has. Nil if it has only one, or if such parts need more domains.
    ///
    /// Parallel layouts map their ranks to equal groups, and each group should stay on NVLink.
    private func evenShares(
        of count: Int, insteadOf choice: DomainTree.Choice, nodes: [Int], _ tree: DomainTree, _ state: inout SolverState
    ) -> [Share]? {
        guard choice.leaves.count > 1, let racks = state.racks, choice.leaves.joined().allSatisfy(racks.isInClique)
        else { return nil }
        let cliques = state.axisDomains(.nvlink)
        let used = Set(choice.leaves.joined().map { cliques.domainByNode[$0] })
        guard used.count > 1, count.isMultiple(of: used.count) else { return nil }
        let part = count / used.count
        var capacity = [Int32](repeating: 0, count: tree.capacity.count)
        for clique in DomainTree.children(of: nodes[...], in: cliques)
        where clique.reduce(0, { $0 + Int(tree.capacity[$1]) }) >= part {
            for share in self.divideAmongNodes(part, nodes: Array(clique), capacity: tree.capacity, &state) {
                capacity[share.node] = Int32(share.count)
            }
        }
        let even = DomainTree(divisions: tree.divisions, capacity: capacity)
        let cost = tree.fewestDomains(holding: count, among: nodes[...])
        for among in [nodes.filter { used.contains(cliques.domainByNode[$0]) }, nodes]
        where even.fewestDomains(holding: count, among: among[...]) == cost {
            guard let found = even.choice(holding: count, among: among[...]), found.capacity == count else { continue }
            return found.leaves.joined().map { Share(node: $0, count: Int(capacity[$0])) }
        }
        return nil
    }

    private func divideAmongNodes(_ count: Int, nodes: [Int], capacity: [Int32], _ state: inout SolverState) -> [Share]
    {
        // Among nodes with equal capacity for these pods: the fuller one, then the earlier one in the tree.
        let ranks = nodes.map { (state.bystanderUnits(node: $0), state.cluster.treePosition[$0]) }
        let ordered = nodes.indices.sorted { ranks[$0] < ranks[$1] }.map { nodes[$0] }
        if state.classes.shapes[self.shape].prefersEmptyNodes {
            var left = count
            return ordered.sorted { state.bystanderUnits(node: $0) > state.bystanderUnits(node: $1) }.map { node in
                let share = min(left, Int(capacity[node]))
                left -= share
                return Share(node: node, count: share)
            }
        }
        return Self.fewest(count, of: ordered.map { Int(capacity[$0]) }).map {
            Share(node: ordered[$0.part], count: $0.count)
        }
    }

    /// Divides `count` pods among the fewest entries (parts) of `capacities`. The largest parts are filled first, and
    /// the remainder goes to the smallest part that holds it.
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
