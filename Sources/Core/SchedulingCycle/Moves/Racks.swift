import PlacementSolver
import SchedulingModel

/// The racks or cliques that a kind of pod can use.
struct Racks {
    let byNode: [Int32]
    /// The most suitable nodes in one rack.
    let size: Int

    /// Nil if nothing divides the nodes into racks.
    ///
    /// - Complexity: O(nodes).
    init?(for pod: Int, _ state: inout SolverState) {
        guard let byNode = state.rackByNode else { return nil }
        var sizes = [Int](repeating: 0, count: Int(byNode.max() ?? 0) + 1)
        state.suitableNodes(of: pod).forEach { sizes[Int(byNode[$0])] += 1 }
        (self.byNode, self.size) = (byNode, max(1, sizes.max() ?? 1))
    }

    /// Whether the nodes are in more racks than their number needs.
    func areSpread(_ nodes: [Int]) -> Bool {
        (Set(nodes.map { self.byNode[$0] }).count - 1) * self.size >= Set(nodes).count
    }
}

extension SolverState {
    /// Whether these members of one gang are in more racks than they need. A gang with segments has said what must be close.
    ///
    /// - Parameter racks: Nil if they are not known yet.
    mutating func isSpread(_ members: [Int], over racks: Racks? = nil) -> Bool {
        guard members.count > 1, let rackByNode = self.rackByNode else { return false }
        let workers = members.filter { self.snapshot.pods[$0].deviceCount > 0 }
        let nodes = workers.compactMap { self.node(of: $0) }
        guard nodes.contains(where: { rackByNode[$0] != rackByNode[nodes[0]] }),
            self.groups.segments(of: self.groups.topGroupByPod[workers[0]]).isEmpty
        else { return false }
        return (racks ?? Racks(for: workers[0], &self))?.areSpread(nodes) ?? false
    }
}

extension GroupTree {
    /// The innermost subgroups that each require one domain. An only subgroup is the gang itself, and no segment.
    func segments(of top: Int) -> [Int] {
        func innermost(_ group: Int) -> [Int] {
            let inner = self.childrenByGroup[group].flatMap(innermost)
            return inner.isEmpty && self.groups[group].requiredAxis != nil ? [group] : inner
        }
        let found = innermost(top)
        return found.count > 1 ? found : []
    }
}
