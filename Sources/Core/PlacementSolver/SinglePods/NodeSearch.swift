import SchedulingModel

/// A search for the best node for one pod. Its functions undo any trial placements in the `SolverState` that they
/// receive.
struct NodeSearch {
    let pod: Int
    /// The pod's position in `PodClasses.shapes`.
    let shape: Int

    /// `placeGroup` weighs the other wishes for a gang as a whole.
    private static let memberWishes: [Wish] = [.stated, .emptyNodes, .cardKind]

    /// See `SolverState.bestNode`.
    func bestNode(in allowed: NodeBitset?, _ state: inout SolverState) -> Candidate? {
        if let name = state.snapshot.pods[self.pod].nominatedNode, let nominated = state.snapshot.nodeIndex(of: name),
            allowed?.contains(nominated) ?? true, let candidate = state.fit(self.pod, on: nominated)
        {
            return candidate
        }
        var nodes: NodeBitset = state.classes.shapes[self.shape].allowedNodes
        if let allowed { nodes.formIntersection(allowed) }
        let isMember: Bool = state.groups.topGroupByPod[self.pod] >= 0
        Wishes(of: self.pod, shape: self.shape).narrow(&nodes, by: isMember ? Self.memberWishes : nil, &state) {
            self.fullestNode(in: $0.nodes, $1) != nil
        }
        if state.classes.shapes[self.shape].claims.tellNodesApart { return self.nodeByClaims(in: nodes, &state) }
        return isMember ? self.fullestNode(in: nodes, state) : self.cheapestNode(in: nodes, &state)
    }
}

extension SolverState {
    /// The best node for one pod, or nil if it currently fits on none.
    ///
    /// A pod with a nominated node goes there if it fits. Otherwise its wishes narrow the nodes; see `Wish`. Of those that are
    /// left, a single pod takes the node with the lowest `PackingCost`, and a member of a gang the fullest node. A pod without
    /// devices uses nodes without devices first.
    ///
    /// - Parameter allowed: The nodes to consider; nil for all.
    /// - Complexity: A few nodes for each bucket of an index, once the pod has fitted one. O(*n*) with preferences.
    public mutating func bestNode(for pod: Int, in allowed: NodeBitset? = nil) -> Candidate? {
        NodeSearch(pod: pod, shape: self.shape(of: pod)).bestNode(in: allowed, &self)
    }
}
