import SchedulingModel

/// Upper bounds on how many pending members of a gang fit on some nodes. They rule out hopeless searches, which would
/// otherwise use up their step limit.
///
/// Each shape of members is counted alone, as if the other members needed no capacity.
struct CapacityBound {
    private struct Run {
        var count = 0
        /// The most such members that fit on each node. Nil if only trial placements could tell.
        var capacity: [Int32]?
        /// If two such members cannot share a domain of some label, each node's domain; -1 for a node without one.
        /// The numbers have gaps after nodes have left.
        var exclusiveDomains: [Int32]?
    }

    private var runs: [Run] = []

    /// Further shapes are assumed to fit.
    private static let shapeLimit = 8

    /// - Complexity: O(*m* + *n*) for *m* members and *n* nodes.
    init(of group: Int, in allowed: NodeBitset, _ state: inout SolverState) {
        var positions: [Int: Int] = [:]
        var last: (shape: Int, position: Int) = (-1, 0)
        for pod in state.groups.pods(below: group) where state.isPlaceable(pod) {
            let shape = state.shape(of: pod)
            if shape != last.shape { last = (shape, positions[shape] ?? self.runs.count) }
            if last.position == self.runs.count {
                positions[shape] = self.runs.count
                self.runs.append(self.runs.count < Self.shapeLimit ? Self.run(like: pod, in: allowed, &state) : Run())
            }
            self.runs[last.position].count += 1
        }
    }

    private static func run(like pod: Int, in allowed: NodeBitset, _ state: inout SolverState) -> Run {
        let shape = state.shape(of: pod)
        guard state.classes.shapes[shape].isBoundedByCount else { return Run() }
        var nodes = state.classes.shapes[shape].allowedNodes
        nodes.formIntersection(allowed)
        return Run(
            capacity: CountableLeaf(pods: [pod], shape: shape).countedCapacity(in: nodes, state),
            exclusiveDomains: state.counters.domainsOfOne(state.snapshot.pods[pod], state.classes.shapes[shape]))
    }

    /// For each cell, a number of members that no placement within the cell exceeds.
    func mostMembers(in cells: TopologyCells) -> [Int] {
        var most = [Int](repeating: 0, count: cells.count)
        for run in self.runs {
            var sums = [Int](repeating: run.capacity == nil ? run.count : 0, count: cells.count)
            // A domain may be counted again after a node of another cell; that only makes the bound weaker.
            var lastCell = [Int32](repeating: -1, count: Int(run.exclusiveDomains?.max() ?? -1) + 1)
            for (node, count) in (run.capacity ?? []).enumerated() where count > 0 && cells.cellByNode[node] >= 0 {
                let cell = cells.cellByNode[node]
                guard let domain = run.exclusiveDomains?[node], domain >= 0 else {
                    sums[Int(cell)] += Int(count)
                    continue
                }
                if lastCell[Int(domain)] != cell { sums[Int(cell)] += 1 }
                lastCell[Int(domain)] = cell
            }
            for cell in most.indices { most[cell] += min(run.count, sums[cell]) }
        }
        return most
    }
}
