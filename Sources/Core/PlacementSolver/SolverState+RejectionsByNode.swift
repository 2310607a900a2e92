import SchedulingModel

/// Why a pod may not run on each node. Equivalent nodes are checked once.
extension SolverState {
    /// `rejections` for every node. Nodes that do not differ in anything that the pod depends on are checked once.
    ///
    /// - Parameter others: Pods equal to this one. As many of them as fit are placed on each node first.
    /// - Complexity: O(*n*) to distinguish the nodes, plus one check per distinct kind.
    public mutating func rejectionsByNode(_ pod: Int, besides others: ArraySlice<Int> = []) -> NodeRejections {
        let shape = self.shape(of: pod)
        var rejections = NodeRejections(nodeCount: self.nodeCount)
        if self.needsNeighbourCheck(pod, shape) || self.classes.rules[shape].holdsPortsOrVolumes {
            for node in 0..<self.nodeCount { rejections.append(self.rejections(pod, on: node, besides: others)) }
            return rejections
        }
        let states = self.filterStates(of: pod, shape)
        var checked = CheckedNodes()
        for node in 0..<self.nodeCount {
            let key = RejectionKey(fingerprint: self.fingerprint(of: node), filterState: states[node])
            if let alike = checked.node(with: key) {
                rejections.append(answerOf: alike)
            } else {
                checked.insert(node, key)
                rejections.append(self.rejections(pod, on: node, besides: others))
            }
        }
        return rejections
    }

    private mutating func rejections(_ pod: Int, on node: Int, besides others: ArraySlice<Int>) -> [RejectionReason] {
        let start = self.checkpoint
        defer { self.rollback(to: start) }
        for other in others {
            guard let candidate = self.fit(other, on: node) else { break }
            self.assume(other, candidate)
        }
        return self.rejections(pod, on: node)
    }

    /// The properties of a node for one pod, except its free amounts and devices.
    private struct FilterState: Hashable {
        /// The same number for nodes with the same taints, kinds of devices, selector result and volumes for the shape.
        /// -1 if all of these allow the shape.
        var filterResult: Int32 = -1
        /// The same number for nodes on which the pod's own gang holds the same devices. 0 if it holds none.
        var siblings: Int32 = 0
    }

    /// All inputs of the answer for a node.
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

    private func filterStates(of pod: Int, _ shape: Int) -> [FilterState] {
        var states = [FilterState](repeating: FilterState(), count: self.nodeCount)
        let allowed = self.classes.shapes[shape].allowedNodes
        let constraints = self.classes.shapes[shape].constraints
        for node in states.indices where !allowed.contains(node) {
            var filterResult = self.cluster.nodeKinds.kindByNode[node] * 8
            if !constraints.selectsEveryNode, constraints.selects(self.snapshot.nodes[node]) { filterResult += 1 }
            if constraints.volumes != .none, constraints.volumes.allow(self.snapshot.nodes[node]) {
                filterResult += 2
            }
            if constraints.missingFeature(of: self.snapshot.nodes[node]) != nil { filterResult += 4 }
            states[node].filterResult = filterResult
        }
        self.numberSiblings(of: pod, in: &states)
        return states
    }

    private func numberSiblings(of pod: Int, in states: inout [FilterState]) {
        let top = self.groups.topGroupByPod[pod]
        guard top >= 0 else { return }
        var numbers: [[DeviceSet]: Int32] = [:]
        for member in self.groups.pods(below: top) {
            let node = Int(self.occupancy.places.nodeByPod[member])
            guard node >= 0, states[node].siblings == 0 else { continue }
            let held = self.occupancy.devices.pools(of: node).map { self.siblingDevices(of: pod, on: node, in: $0) }
            let number = numbers[held] ?? Int32(numbers.count) + 1
            numbers[held] = number
            states[node].siblings = number
        }
    }

    /// A hash of the node's free amounts and device loads. It is recomputed only after the node has changed.
    ///
    /// Different nodes can have the same hash by chance. In a cluster with a hundred thousand different nodes this
    /// happens once in some billions of clusters; one of the two nodes then gets the other's rejection reason.
    mutating func fingerprint(of node: Int) -> UInt64 {
        // A device that several nodes reach may be taken without a change to the other nodes, so the cached value
        // cannot be used.
        if self.claims.hasRemoteDevices { return self.computedFingerprint(of: node) }
        let known = self.occupancy.indexes.fingerprintByNode[node]
        if known != 0 { return known }
        let fingerprint = self.computedFingerprint(of: node)
        self.occupancy.keepFingerprint(fingerprint, of: node)
        return fingerprint
    }

    func computedFingerprint(of node: Int) -> UInt64 {
        var mixed: UInt64 = 0x9E37_79B9_7F4A_7C15
        func mix(_ word: Int64) {
            mixed = (mixed ^ UInt64(bitPattern: word)) &* 0xBF58_476D_1CE4_E5B9
            mixed ^= mixed >> 29
        }
        for place in node * self.cluster.rowCount..<(node + 1) * self.cluster.rowCount {
            mix(self.occupancy.free[place])
            mix(self.cluster.allocatable[place])
        }
        for pool in self.occupancy.devices.pools(of: node) {
            mix(Int64(self.occupancy.devices.kindByPool[pool]))
            for device in self.occupancy.devices.devices(of: pool) {
                let load = self.occupancy.devices.loads[device]
                mix(load.memoryMiB)
                mix(Int64(load.thousandths) << 32 ^ Int64(load.clientCount) << 8 ^ Int64(load.wholeCount))
            }
        }
        self.claims.mix(node, into: mix)
        return max(1, mixed)
    }
}
