import SchedulingModel

/// Why a pod may not run on each node. Equivalent nodes are checked once.
extension RejectionSearch {
    /// See `SolverState.rejectionsByNode`.
    func rejectionsByNode(besides others: ArraySlice<Int>, _ state: inout SolverState) -> NodeRejections {
        var rejections = NodeRejections(nodeCount: state.nodeCount)
        let hasNeighbours = state.needsNeighbourCheck(self.pod, self.shape)
        if hasNeighbours && !others.isEmpty || state.classes.rules[self.shape].holdsPortsOrVolumes
            || state.classes.rules[self.shape].choosesDevices
            || state.isCoupled(state.classes.shapes[self.shape].claims)
        {
            for node in 0..<state.nodeCount { rejections.append(self.rejectionsAfterPlacing(others, on: node, &state)) }
            return rejections
        }
        var states = self.filterStates(&state)
        if hasNeighbours { self.numberNeighbours(in: &states, state) }
        var checked = CheckedNodes()
        for node in 0..<state.nodeCount {
            // What a node has beyond the pod's needs matters only if the others are placed there first.
            let mayTakeOthers: Bool =
                !others.isEmpty && states[node].filterResult < 0 && state.amountsFit(self.shape, on: node)
            let key: RejectionKey = RejectionKey(
                fingerprint: mayTakeOthers
                    ? state.fingerprint(of: node) : state.fingerprint(of: node, lackingFor: self.shape),
                filterState: states[node])
            if let alike = checked.node(with: key) {
                rejections.append(answerOf: alike)
            } else {
                checked.insert(node, key)
                rejections.append(self.rejectionsAfterPlacing(others, on: node, &state))
            }
        }
        return rejections
    }

    private func rejectionsAfterPlacing(
        _ others: ArraySlice<Int>, on node: Int, _ state: inout SolverState
    ) -> [RejectionReason] {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        for other in others {
            guard let candidate = state.fit(other, on: node) else { break }
            state.assume(other, candidate)
        }
        return self.rejections(on: node, state)
    }

    /// The properties of a node for one pod, except its free amounts and devices.
    private struct FilterState: Hashable {
        /// The same number for nodes with the same taints, kinds of devices, selector result and volumes for the shape.
        /// -1 if all of these allow the shape.
        var filterResult: Int32 = -1
        /// The same number for nodes on which the pod's own gang holds the same devices. 0 if it holds none.
        var siblings: Int32 = 0
        /// The same number for nodes that topology spread and pod affinity reject for the same reasons. 0 if they do not.
        var neighbours: Int32 = 0
    }

    /// Everything that determines the pod's rejection reasons on a node.
    private struct RejectionKey: Hashable {
        let fingerprint: UInt64
        let filterState: FilterState
    }

    /// The first checked node for each distinct `RejectionKey`. Recent entries are searched first.
    private struct CheckedNodes {
        private static let recentCount = 4
        private var recent: [(key: RejectionKey, node: Int)] = []
        private var oldest = 0
        private var nodes: [RejectionKey: Int] = [:]

        mutating func node(with key: RejectionKey) -> Int? {
            for checked in self.recent where checked.key == key { return checked.node }
            guard let node = self.nodes[key] else { return nil }
            self.remember(node, key)
            return node
        }

        mutating func insert(_ node: Int, _ key: RejectionKey) {
            self.nodes[key] = node
            self.remember(node, key)
        }

        private mutating func remember(_ node: Int, _ key: RejectionKey) {
            if self.recent.count < Self.recentCount { return self.recent.append((key, node)) }
            self.recent[self.oldest] = (key, node)
            self.oldest = (self.oldest + 1) % Self.recentCount
        }
    }

    private func filterStates(_ state: inout SolverState) -> [FilterState] {
        var states = [FilterState](repeating: FilterState(), count: state.nodeCount)
        let allowed = state.classes.shapes[self.shape].allowedNodes
        let constraints = state.classes.shapes[self.shape].constraints
        let selected: NodeBitset = state.cluster.nodeSets.selected(by: constraints.selection, state.snapshot.nodes)
        let (hasVolumes, needsFeatures): (Bool, Bool) = (
            constraints.volumes != .none, !constraints.nodeFeatures.isEmpty
        )
        for node in states.indices where !allowed.contains(node) {
            var filterResult = state.cluster.nodeKinds.kindByNode[node] * 8
            if selected.contains(node) { filterResult += 1 }
            if hasVolumes, constraints.volumes.allow(state.snapshot.nodes[node]) {
                filterResult += 2
            }
            if needsFeatures, constraints.missingFeature(of: state.snapshot.nodes[node]) != nil { filterResult += 4 }
            states[node].filterResult = filterResult
        }
        self.numberSiblings(in: &states, state)
        return states
    }

    private func numberNeighbours(in states: inout [FilterState], _ state: SolverState) {
        if state.counters.allowEveryNode(state.snapshot.pods[self.pod], state.classes.shapes[self.shape]) { return }
        var known: [(spread: RejectionReason?, affinity: RejectionReason?)] = [(nil, nil)]
        for node in states.indices {
            let reasons = (
                state.spreadRejection(self.pod, self.shape, on: node),
                state.affinityRejection(self.pod, self.shape, on: node)
            )
            let number = known.firstIndex { $0 == reasons } ?? known.count
            if number == known.count { known.append(reasons) }
            states[node].neighbours = Int32(number)
        }
    }

    private func numberSiblings(in states: inout [FilterState], _ state: SolverState) {
        let top = state.groups.topGroupByPod[self.pod]
        guard top >= 0 else { return }
        var numbers: [[DeviceSet]: Int32] = [:]
        for member in state.groups.pods(below: top) {
            let node = Int(state.occupancy.places.nodeByPod[member])
            guard node >= 0, states[node].siblings == 0 else { continue }
            let held = state.occupancy.devices.pools(of: node).map {
                state.siblingDevices(of: self.pod, on: node, in: $0)
            }
            let number = numbers[held] ?? Int32(numbers.count) + 1
            numbers[held] = number
            states[node].siblings = number
        }
    }
}
