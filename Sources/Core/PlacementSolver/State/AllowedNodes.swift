import SchedulingModel

/// The nodes whose taints, health, labels, volumes and kinds of devices allow a pod, regardless of their free capacity.
struct AllowedNodes: NodeAnswer {
    private(set) var allowed: NodeBitset
    /// The allowed nodes on which the pod's requested devices are configured for sharing.
    private(set) var shared: NodeBitset
    /// Whether any allowed node has a soft taint that the pod does not tolerate.
    var meetSoftTaints: Bool { !self.softlyTainted.isEmpty }
    /// Whether the kubelet of any allowed node may have to align the pod's devices.
    var meetNUMAPolicies: Bool { !self.aligning.isEmpty }
    /// Whether a node that the pod could use has recently refused such a pod because of its NUMA policy.
    var wasMisaligned: Bool { !self.misaligned.isEmpty }
    private var softlyTainted: NodeBitset
    private var aligning: NodeBitset
    private var misaligned: NodeBitset

    /// - Complexity: One check per kind of nodes. Volumes and node features are checked for each node.
    init(_ key: PodDemand, _ nodes: [NodeState], _ kinds: NodeKinds, _ sets: inout NodeSets) {
        let constraints = key.constraints
        let judgements = kinds.examples.map { KindJudgement(key, $0) }
        let looksAtEachNode = constraints.volumes != .none || !constraints.nodeFeatures.isEmpty
        let none = NodeBitset(capacity: nodes.count)
        (self.allowed, self.shared, self.softlyTainted, self.aligning, self.misaligned) = (none, none, none, none, none)
        sets.selected(by: constraints.selection, nodes).forEach { node in
            let judgement = judgements[Int(kinds.kindByNode[node])]
            if judgement.wasMisaligned { self.misaligned.insert(node) }
            if judgement.isAllowed, !looksAtEachNode || Self.suits(nodes[node], constraints) {
                self.allow(node, judgement)
            }
        }
    }

    private static func suits(_ node: NodeState, _ constraints: SchedulingConstraints) -> Bool {
        constraints.volumes.allow(node) && constraints.missingFeature(of: node) == nil
    }

    @inline(__always)
    private mutating func allow(_ node: Int, _ judgement: KindJudgement) {
        self.allowed.insert(node)
        if judgement.isShared { self.shared.insert(node) }
        if judgement.hasSoftTaint { self.softlyTainted.insert(node) }
        if judgement.isAligned { self.aligning.insert(node) }
    }

    /// `update` must follow for an inserted node.
    mutating func apply(_ shift: IndexShift) { self.changeEachSet { $0.apply(shift) } }

    /// Judges one node again.
    mutating func update(_ index: Int, to node: NodeState, for key: PodDemand) {
        self.changeEachSet { $0.set(index, to: false) }
        guard key.constraints.selects(node) else { return }
        let judgement = KindJudgement(key, node)
        if judgement.wasMisaligned { self.misaligned.insert(index) }
        if judgement.isAllowed, Self.suits(node, key.constraints) { self.allow(index, judgement) }
    }

    private mutating func changeEachSet(_ change: (inout NodeBitset) -> Void) {
        change(&self.allowed)
        change(&self.shared)
        change(&self.softlyTainted)
        change(&self.aligning)
        change(&self.misaligned)
    }

    /// Removes all nodes that are not in `nodes`.
    mutating func restrict(to nodes: NodeBitset) {
        self.allowed.formIntersection(nodes)
        self.shared.formIntersection(nodes)
    }

    /// The result of the checks for all nodes of one kind.
    private struct KindJudgement {
        let isAllowed: Bool
        let isShared: Bool
        let hasSoftTaint: Bool
        let isAligned: Bool
        let wasMisaligned: Bool

        init(_ key: PodDemand, _ node: NodeState) {
            self.isAllowed =
                key.constraints.untoleratedTaint(of: node) == nil && !key.example.avoids(node)
                && key.deviceRequests.allSatisfy { request in
                    node.pool(for: request.resource).map { Self.canServe(request, $0) }
                        ?? key.constraints.deviceClaims.contains { $0.replacedResource == request.resource }
                }
            self.isShared = key.deviceRequests.contains { request in
                node.pool(for: request.resource).map { $0.kind != .exclusive || $0.migProfile != nil } ?? false
            }
            self.isAligned = node.numa != nil && !key.requests.extended.isEmpty
            self.wasMisaligned =
                key.example.wasMisaligned(on: node) && key.constraints.untoleratedTaint(of: node) == nil
            self.hasSoftTaint = node.taints.contains { taint in
                !taint.isHard && !key.constraints.tolerations.contains { $0.tolerates(taint) }
            }
        }

        /// Whether the pool's devices can serve the request and are large enough, regardless of their current load.
        private static func canServe(_ request: DeviceRequest, _ pool: DevicePool) -> Bool {
            guard request.isServed(by: pool) else { return false }
            guard let declared = request.memoryMiBPerDevice else { return true }
            return pool.memoryMiBLimitPerClient.map { declared <= $0 } ?? false
        }
    }
}
