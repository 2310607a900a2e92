import SchedulingModel

/// Tells by counting whether a gang fits, without a trial placement.
///
/// It suits the usual training job: all members are equal, pending and needed, and they are one segment or several equal
/// ones. A segment may require one domain. Subgroups without requirements count as one segment, however deep they are.
package struct GangCounter {
    private let rule: ShapeRule
    private let segmentSize: Int
    /// One cell must hold each segment.
    private let cells: TopologyCells
    private var capacityByNode: [Int32]
    private var capacityByCell: [Int]
    /// Negative if more segments would fit.
    private var missingSegmentCount: Int

    /// Nil if only a search can tell.
    ///
    /// - Complexity: O(*m* + *n*) for *m* members and *n* nodes.
    package init?(_ top: Int, _ query: GangQuery = GangQuery(), _ state: inout SolverState) {
        self.init(top, query, triesNodes: false, &state)
    }

    /// Whether the gang fits; nil if only a search can tell. It also answers for members that must be tried on each node,
    /// such as those that may share a card.
    package static func fits(_ top: Int, _ query: GangQuery, _ state: inout SolverState) -> Bool? {
        GangCounter(top, query, triesNodes: true, &state)?.fits
    }

    /// - Parameter triesNodes: If set, `recount` must not be called.
    private init?(_ top: Int, _ query: GangQuery, triesNodes: Bool, _ state: inout SolverState) {
        guard query.minMember == nil, let segments = Self.segments(of: top, in: state.groups),
            case let pods = state.groups.pods(below: top), pods.allSatisfy({ state.isPlaceable($0) }),
            let leaf = CountableLeaf(run: pods, &state), pods.allSatisfy({ state.shape(of: $0) == leaf.shape }),
            triesNodes || state.classes.shapes[leaf.shape].isCountable,
            // A shared MIG device may have a free slot, but no free memory.
            !state.snapshot.pods[pods[0]].deviceRequests.contains(where: \.kind.isMIG)
        else { return nil }
        var nodes: NodeBitset = state.classes.shapes[leaf.shape].allowedNodes
        if let allowed = query.nodes { nodes.formIntersection(allowed) }
        self.rule = state.classes.rules[leaf.shape]
        self.segmentSize = pods.count / segments.count
        self.cells = GangSearch(query: query, top: top).requiredCells(segments[0], in: nodes, &state)
        self.capacityByNode = leaf.capacity(in: nodes, &state)
        self.capacityByCell = self.cells.sums(of: self.capacityByNode)
        self.missingSegmentCount = segments.count
        for capacity in self.capacityByCell { self.missingSegmentCount -= capacity / self.segmentSize }
    }

    /// Nil unless all members are needed, and the segments are equal.
    private static func segments(of top: Int, in tree: GroupTree) -> [Int]? {
        let all: [Int] = Array(tree.subtree(of: top))
        for group in all {
            let (children, members): (Int, Int) = (tree.childrenByGroup[group].count, tree.membersByGroup[group].count)
            guard children == 0 || members == 0, tree.groups[group].minMember == children + members,
                tree.groups[group].problem == nil, tree.groups[group].exclusiveAxis == nil,
                children == 0 || tree.groups[group].minPods <= tree.pods(below: group).count
            else { return nil }
        }
        if all.allSatisfy({ $0 == top || tree.groups[$0].requiredAxis == nil }) { return [top] }
        let segments: [Int] = tree.childrenByGroup[top]
        let areEqual: Bool = segments.allSatisfy {
            tree.childrenByGroup[$0].isEmpty && tree.groups[$0].minMember == tree.groups[segments[0]].minMember
                && tree.groups[$0].topology == tree.groups[segments[0]].topology
        }
        return areEqual && tree.groups[top].requiredAxis == nil ? segments : nil
    }

    package var fits: Bool { self.missingSegmentCount <= 0 }

    /// Follows a change of the node's pods.
    package mutating func recount(_ node: Int, _ state: borrowing SolverState) {
        let cell: Int = Int(self.cells.cellByNode[node])
        guard cell >= 0 else { return }
        let capacity: Int32 = Int32(state.countedCapacity(of: self.rule, on: node))
        self.missingSegmentCount += self.capacityByCell[cell] / self.segmentSize
        self.capacityByCell[cell] += Int(capacity - exchange(&self.capacityByNode[node], with: capacity))
        self.missingSegmentCount -= self.capacityByCell[cell] / self.segmentSize
    }
}
