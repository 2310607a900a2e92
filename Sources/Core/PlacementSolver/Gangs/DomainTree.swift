import SchedulingModel

/// Nested topology domains with the number of pods that fit in each. Finds the domains for a gang that needs several of
/// them.
///
/// The cost is the number of domains in use, summed over all divisions. If a ring of pods follows the tree, it crosses
/// between domains of a division as often as it uses domains there. The cost is therefore the ring's number of hops; a
/// hop between blocks also counts as one between racks.
struct DomainTree {
    /// The topology levels and NVLink domains that divide the nodes, widest first.
    let divisions: [AxisDomains]
    /// The number of pods that fit on each node.
    let capacity: [Int32]

    /// A set of the narrowest domains that together hold the pods.
    struct Choice: Equatable {
        /// One slice of nodes per narrowest domain, in tree order.
        var leaves: [ArraySlice<Int>]
        var capacity: Int
    }

    /// The smallest number of domains that hold `count` pods, summed over the divisions. Nil if all nodes together do
    /// not hold them.
    ///
    /// - Parameter nodes: In tree order, so that the nodes of one domain are adjacent on every division.
    /// - Complexity: O(*n* + *d* · *w*²), *d* domains with free capacity, *w* the maximum number of domains in use.
    func fewestDomains(holding count: Int, among nodes: ArraySlice<Int>) -> Int? {
        // Most calls are for one rack, which needs no knapsack.
        if count > 0, self.shareEveryDomain(nodes) { return self.sum(nodes) >= count ? self.divisions.count : nil }
        return self.most(nodes, depth: 0, cap: count).firstIndex { $0 >= count }
    }

    /// The fewest domains that hold `count` pods. The last of the narrowest domains is chosen to leave the least unused
    /// capacity. Ties go to the first in tree order.
    func choice(holding count: Int, among nodes: ArraySlice<Int>) -> Choice? {
        guard let cost = self.fewestDomains(holding: count, among: nodes) else { return nil }
        var leaves: [ArraySlice<Int>] = []
        self.collect(nodes, depth: 0, cap: count, cost: cost, into: &leaves)
        var choice = Choice(leaves: leaves, capacity: leaves.reduce(0) { $0 + self.sum($1) })
        if choice.capacity > count { self.tighten(&choice, to: count, self.siblings(nodes)) }
        return choice
    }

    // MARK: The knapsack

    /// Element *k* is the largest number of pods that fit on these nodes using *k* domains, counted from `depth` down.
    /// The array ends at the first element that reaches `cap`.
    ///
    /// The children are combined by (max, +) convolution. A child in use costs one more than the domains in use inside
    /// it.
    private func most(_ nodes: ArraySlice<Int>, depth: Int, cap: Int) -> [Int] {
        guard depth < self.divisions.count else { return [self.sum(nodes)] }
        return self.children(of: nodes, depth).reduce([0]) { most, child in
            Self.combined(most, [0] + self.most(child, depth: depth + 1, cap: cap), cap: cap)
        }
    }

    private static func combined(_ most: [Int], _ inside: [Int], cap: Int) -> [Int] {
        guard inside.last ?? 0 > 0 else { return most }
        var combined = [Int](repeating: 0, count: most.count + inside.count - 1)
        for (cost, pods) in most.enumerated() {
            for (further, more) in inside.enumerated() {
                combined[cost + further] = max(combined[cost + further], pods + more)
            }
        }
        if let enough = combined.firstIndex(where: { $0 >= cap }) { combined.removeSubrange((enough + 1)...) }
        return combined
    }

    /// The narrowest domains of a best set with this cost. Earlier domains are preferred.
    private func collect(
        _ nodes: ArraySlice<Int>, depth: Int, cap: Int, cost: Int, into leaves: inout [ArraySlice<Int>]
    ) {
        guard depth < self.divisions.count else { return leaves.append(nodes) }
        let children = self.children(of: nodes, depth)
        let insides = children.map { [0] + self.most($0, depth: depth + 1, cap: cap) }
        var tables = [[0]]
        for inside in insides { tables.append(Self.combined(tables[tables.count - 1], inside, cap: cap)) }
        var left = cost
        var chosen: [(child: Int, cost: Int)] = []
        for child in children.indices.reversed() {
            let (before, after, inside) = (tables[child], tables[child + 1], insides[child])
            let taken = inside.indices.first { taken in
                before.indices.contains(left - taken) && before[left - taken] + inside[taken] == after[left]
            }
            guard let taken, taken > 0 else { continue }
            chosen.append((child, taken - 1))
            left -= taken
        }
        for (child, cost) in chosen.reversed() {
            self.collect(children[child], depth: depth + 1, cap: cap, cost: cost, into: &leaves)
        }
    }

    // MARK: Unused capacity

    /// Replaces one narrowest domain by an unused sibling if that leaves less unused capacity.
    private func tighten(_ choice: inout Choice, to count: Int, _ families: [[ArraySlice<Int>]]) {
        let spare = choice.capacity - count
        let used = Set(choice.leaves.map(\.startIndex))
        var best: (position: Int, leaf: ArraySlice<Int>, saved: Int)?
        for (position, leaf) in choice.leaves.enumerated() {
            let capacity = self.sum(leaf)
            let family = families.first { $0.contains { $0.startIndex == leaf.startIndex } } ?? []
            for other in family where !used.contains(other.startIndex) {
                let saved = capacity - self.sum(other)
                if saved <= spare, saved > best?.saved ?? 0 { best = (position, other, saved) }
            }
        }
        guard let best else { return }
        choice.leaves[best.position] = best.leaf
        choice.capacity -= best.saved
    }

    /// The narrowest domains, grouped by their parent domain.
    private func siblings(_ nodes: ArraySlice<Int>, depth: Int = 0) -> [[ArraySlice<Int>]] {
        guard depth < self.divisions.count else { return [] }
        let children = self.children(of: nodes, depth)
        if depth + 1 == self.divisions.count { return [children] }
        return children.flatMap { self.siblings($0, depth: depth + 1) }
    }

    // MARK: Nodes

    /// The nodes, grouped by domain of a division.
    private func children(of nodes: ArraySlice<Int>, _ depth: Int) -> [ArraySlice<Int>] {
        Self.children(of: nodes, in: self.divisions[depth])
    }

    /// - Parameter nodes: In tree order.
    static func children(of nodes: ArraySlice<Int>, in division: AxisDomains) -> [ArraySlice<Int>] {
        let domains = division.domainByNode
        var children: [ArraySlice<Int>] = []
        var start = nodes.startIndex
        for position in nodes.indices.dropFirst() where domains[nodes[position]] != domains[nodes[position - 1]] {
            children.append(nodes[start..<position])
            start = position
        }
        if start < nodes.endIndex { children.append(nodes[start...]) }
        return children
    }

    private func shareEveryDomain(_ nodes: ArraySlice<Int>) -> Bool {
        self.divisions.indices.allSatisfy { depth in
            let domains: [Int32] = self.divisions[depth].domainByNode
            return nodes.allSatisfy { domains[$0] == domains[nodes[nodes.startIndex]] }
        }
    }

    private func sum(_ nodes: ArraySlice<Int>) -> Int { nodes.reduce(0) { $0 + Int(self.capacity[$1]) } }
}
