import SchedulingModel

/// Nodes stay sorted by name, because the searches break ties by index, and a dry run must choose as the controller
/// does. So a node that joins or leaves moves the later ones in each table. That takes a pass over a few
/// numbers for each node and one for each pod, but the other nodes and their pods are not compiled again.
extension SolverState {
    /// Each node that joins or leaves takes its own pass, so a larger batch is compiled instead.
    private static let turnoverLimit = 1000

    /// Carries out the changes that add or remove nodes. A node with other devices or domains leaves and joins.
    ///
    /// - Returns: False if the state must be compiled again. Only its snapshot is valid then.
    mutating func renumberNodes(for changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        let joining = changes.nodes.filter { !self.hasNode(shapedLike: $0) }
        if joining.isEmpty, changes.removedNodes.isEmpty { return true }
        let leaving = (joining.map(\.name) + changes.removedNodes).compactMap(self.snapshot.nodeIndex).sorted(by: >)
        guard self.snapshot.hasFixedSlots, joining.count + leaving.count <= Self.turnoverLimit,
            leaving.count < self.nodeCount,
            (joining + leaving.map { self.snapshot.nodes[$0] }).allSatisfy(self.claims.canInsertOrRemove)
        else { return false }

        var emptyNodes = self.racks.take()?.emptyNodes
        self.evacuate(leaving)
        for node in leaving {
            self.snapshot.removeNode(at: node)
            self.apply(IndexShift(removing: node), &emptyNodes)
        }
        for node in joining { self.apply(IndexShift(inserting: self.snapshot.insert(node)), &emptyNodes) }
        guard self.cluster.nodeKinds.poolResources == Set(self.cluster.poolRowByResource.keys),
            !self.claims.isDueForRenewal, !self.claims.hasContradictions
        else { return false }

        self.cluster.orderNodes(of: self.snapshot)
        self.indexRacks(emptyNodes: emptyNodes)
        self.settlePodsOfJoinedNodes(except: changed.named)
        for node in joining.map(\.name).compactMap(self.snapshot.nodeIndex) { self.reindex(node) }
        return true
    }

    private func hasNode(shapedLike node: NodeState) -> Bool {
        guard let known = self.snapshot.nodeIndex(of: node.name).map({ self.snapshot.nodes[$0] }) else { return false }
        return known.devicePools == node.devicePools && known.topologyPath == node.topologyPath
            && known.nvlinkDomain == node.nvlinkDomain && known.claimableDevices == node.claimableDevices
    }

    /// The nodes' pods stay in the snapshot, without a node.
    private mutating func evacuate(_ nodes: [Int]) {
        for node in nodes {
            self.counters.countHeldTerms(of: self.pods(on: node), on: node, -1, in: self.snapshot)
            self.releaseHeldClaims(of: node)
        }
        for resident in self.vacate(nodes, forgetting: []) { self.occupancy.forgetKind(of: resident.pod) }
    }

    /// Lets each table follow the snapshot.
    private mutating func apply(_ shift: IndexShift, _ emptyNodes: inout NodeBitset?) {
        self.nodeCount += shift.growth
        self.everyNode.apply(shift)
        if shift.isInsertion { self.everyNode.insert(shift.index) }
        self.cluster.apply(shift, self.snapshot.nodes)
        self.occupancy.apply(shift, self.snapshot.nodes, self.cluster)
        self.counters.apply(shift, self.snapshot.nodes)
        self.claims.apply(shift, self.snapshot.nodes)
        emptyNodes?.apply(shift)
    }

    /// - Parameter changed: Pods that `rebook` books. Until then their claims may name devices of a node's former list.
    private mutating func settlePodsOfJoinedNodes(except changed: Set<Int>) {
        let residents = self.podsWithoutNode().filter { !changed.contains($0) }.compactMap { pod in
            self.snapshot.pods[pod].node.flatMap(self.snapshot.nodeIndex).map { Resident(pod: pod, node: $0) }
        }
        self.settle(residents)
        for resident in residents {
            self.counters.countHeldTerms(of: [resident.pod], on: resident.node, 1, in: self.snapshot)
        }
    }
}
