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
        let standings = self.standings(of: pod, shape)
        var judged = JudgedNodes()
        for node in 0..<self.nodeCount {
            let sight = RejectionKey(offer: self.offer(of: node), standing: standings[node])
            if let alike = judged.node(with: sight) {
                rejections.append(answerOf: alike)
            } else {
                judged.insert(node, sight)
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
    private struct Standing: Hashable {
        /// The same number for nodes with the same taints, kinds of devices, selector result and volumes for the shape. -1 if all of these
        /// allow the shape.
        var openness: Int32 = -1
        /// The same number for nodes on which the pod's own gang holds the same devices. 0 if it holds none.
        var siblings: Int32 = 0
    }

    /// All inputs of the answer for a node.
    private struct RejectionKey: Hashable {
        let offer: UInt64
        let standing: Standing
    }

    /// The first checked node for each distinct `RejectionKey`. Recent entries are searched first.
    private struct JudgedNodes {
        private static let recentCount = 4
        private var recent: [(sight: RejectionKey, node: Int)] = []
        private var oldest = 0
        private var nodes: [RejectionKey: Int] = [:]

        mutating func node(with sight: RejectionKey) -> Int? {
            for judged in self.recent where judged.sight == sight { return judged.node }
            guard let node = self.nodes[sight] else { return nil }
            self.remember(node, sight)
            return node
        }

        mutating func insert(_ node: Int, _ sight: RejectionKey) {
            self.nodes[sight] = node
            self.remember(node, sight)
        }

        private mutating func remember(_ node: Int, _ sight: RejectionKey) {
            if self.recent.count < Self.recentCount { return self.recent.append((sight, node)) }
            self.recent[self.oldest] = (sight, node)
            self.oldest = (self.oldest + 1) % Self.recentCount
        }
    }

    private func standings(of pod: Int, _ shape: Int) -> [Standing] {
        var standings = [Standing](repeating: Standing(), count: self.nodeCount)
        let allowed = self.classes.shapes[shape].allowedNodes
        let constraints = self.classes.shapes[shape].constraints
        for node in standings.indices where !allowed.contains(node) {
            var openness = self.cluster.nodeKinds.kindByNode[node] * 8
            if !constraints.selectsEveryNode, constraints.selects(self.snapshot.nodes[node]) { openness += 1 }
            if constraints.volumes != .none, constraints.volumes.allow(self.snapshot.nodes[node]) {
                openness += 2
            }
            if constraints.missingFeature(of: self.snapshot.nodes[node]) != nil { openness += 4 }
            standings[node].openness = openness
        }
        self.numberSiblings(of: pod, in: &standings)
        return standings
    }

    private func numberSiblings(of pod: Int, in standings: inout [Standing]) {
        let top = self.groups.topGroupByPod[pod]
        guard top >= 0 else { return }
        var numbers: [[DeviceSet]: Int32] = [:]
        for member in self.groups.pods(below: top) {
            let node = Int(self.occupancy.places.nodeByPod[member])
            guard node >= 0, standings[node].siblings == 0 else { continue }
            let held = self.occupancy.devices.pools(of: node).map { self.siblingDevices(of: pod, on: node, in: $0) }
            let number = numbers[held] ?? Int32(numbers.count) + 1
            numbers[held] = number
            standings[node].siblings = number
        }
    }

    /// A hash of the node's free amounts and device loads. It is recomputed only after the node has changed.
    ///
    /// Different nodes can have the same hash by chance. In a cluster with a hundred thousand different nodes this happens once in some
    /// billions of clusters; one of the two nodes then gets the other's rejection reason.
    mutating func offer(of node: Int) -> UInt64 {
        // A device that several nodes reach may be taken without a change to the other nodes, so the cached value cannot be used.
        if self.claims.hasRemoteDevices { return self.countedOffer(of: node) }
        let known = self.occupancy.indexes.offerByNode[node]
        if known != 0 { return known }
        let offer = self.countedOffer(of: node)
        self.occupancy.keepOffer(offer, of: node)
        return offer
    }

    func countedOffer(of node: Int) -> UInt64 {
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
