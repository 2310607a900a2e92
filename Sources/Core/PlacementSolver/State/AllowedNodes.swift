import SchedulingModel

/// The nodes whose taints, health, labels, volumes and kinds of devices allow a pod, regardless of their free capacity.
struct AllowedNodes {
    private(set) var allowed: NodeBitset
    /// The allowed nodes on which the pod's requested devices are configured for sharing.
    private(set) var shared: NodeBitset
    /// Whether any allowed node has a soft taint that the pod does not tolerate.
    private(set) var meetSoftTaints = false
    /// Whether the kubelet of any allowed node may have to align the pod's devices.
    private(set) var meetNUMAPolicies = false
    /// Whether a node that the pod could use has recently refused such a pod because of its NUMA policy.
    let wasMisaligned: Bool

    /// - Complexity: One check per kind of nodes. Selectors, volumes and node features are checked for each node.
    init(_ key: PodDemand, _ nodes: [NodeState], _ kinds: NodeKinds) {
        let constraints = key.constraints
        let judgements = kinds.examples.map { KindJudgement(key, $0) }
        let looksAtEachNode =
            !constraints.selectsEveryNode || constraints.volumes != .none || !constraints.nodeFeatures.isEmpty
        self.wasMisaligned =
            judgements.contains(where: \.wasMisaligned)
            && nodes.indices.contains {
                judgements[Int(kinds.kindByNode[$0])].wasMisaligned && constraints.selects(nodes[$0])
            }
        self.allowed = NodeBitset(capacity: nodes.count)
        self.shared = NodeBitset(capacity: nodes.count)
        for (node, kind) in kinds.kindByNode.enumerated() where judgements[Int(kind)].isAllowed {
            if looksAtEachNode {
                let state = nodes[node]
                guard constraints.selects(state), constraints.volumes.allow(state),
                    constraints.missingFeature(of: state) == nil
                else { continue }
            }
            self.allowed.insert(node)
            if judgements[Int(kind)].isShared { self.shared.insert(node) }
            self.meetSoftTaints = self.meetSoftTaints || judgements[Int(kind)].hasSoftTaint
            if judgements[Int(kind)].isAligned { self.meetNUMAPolicies = true }
        }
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
