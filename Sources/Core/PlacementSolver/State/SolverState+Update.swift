public import SchedulingModel

extension SolverState {
    /// How a state was updated.
    public enum UpdateResult: Sendable {
        /// The cost was proportional to the changes.
        case inPlace
        /// The whole state was compiled again, because a change affected too much of it.
        case compiledAnew
    }

    /// Updates a state without decisions to a newer snapshot. It then gives the same answers as `SolverState(newer)`.
    ///
    /// The bookings of a node are recomputed if the node changed, or if pods were added to it or removed. Shapes and
    /// counters are compiled again when first needed. The whole state is compiled again in these cases: nodes were
    /// added or removed, a node's devices or topology domain changed, or the set of requested resources changed.
    ///
    /// The update happens in the storage of this value. If an older copy still exists, the changed parts are copied
    /// first and the older value stays unchanged. A caller that needs an older state while the next one is computed
    /// should keep two and update them in turn.
    ///
    /// - Precondition: No pod is assumed.
    /// - Complexity: O(*c* log *n*), *c* changed objects and pods on their nodes. One pass over all pods if a pod was
    ///   added or removed, has required anti-affinity, or if a group has changed.
    @discardableResult
    public mutating func update(_ changes: SnapshotChanges) -> UpdateResult { self.update(changes, to: nil) }

    /// Updates to a newer snapshot if the caller does not know what has changed.
    ///
    /// - Complexity: As `update(_:)`, plus a comparison of every node and pod with the previous one.
    @discardableResult
    public mutating func update(to newer: ClusterSnapshot) -> UpdateResult {
        self.update(self.snapshot.changes(to: newer), to: newer)
    }

    /// Updates the state if the caller has both the changes and the newer snapshot.
    ///
    /// - Parameter newer: The updated snapshot, if available. The state keeps it.
    @discardableResult
    public mutating func update(_ changes: SnapshotChanges, to newer: ClusterSnapshot?) -> UpdateResult {
        precondition(self.log.isEmpty, "cannot update with \(self.log.count) decisions in the log")
        let changed = self.positions(of: changes)
        guard self.canUpdateInPlace(changes, changed) else {
            if newer == nil { self.snapshot.apply(changes) }
            self = SolverState(newer ?? self.snapshot)
            return .compiledAnew
        }
        let hadHeldTerms = self.counters.hasHeldTerms
        self.forgetCompiled(nodesChanged: !changes.nodes.isEmpty)
        let regroups = self.regroups(changes, changed)
        let touched = self.touchedNodes(changed)
        let residents = self.apply(changes, changed, newer, vacating: touched)
        if regroups {
            let pods = self.snapshot.podIndexes(of: changes.pods.map(\.key)).compactMap(\.self)
            self.groups.update(pods, groupsChanged: changes.changesGroups, in: self.snapshot)
        }
        for node in changed.nodes { if let node { self.refreshNode(node) } }
        self.settle(residents)
        // If pods contradict each other, the result depends on the order of booking, which is different in an update.
        if self.claims.hasContradictions {
            self = SolverState(self.snapshot)
            return .compiledAnew
        }
        for node in touched { self.reindex(node) }
        if hadHeldTerms || changes.pods.indices.contains(where: { changes.pods[$0].keepsOthersAway }) {
            self.counters.compileHeldTerms(self.occupancy.places.nodeByPod, in: self.snapshot)
        }
        if self.groups.hasExclusiveGroups { self.claimFactsOfExclusiveGroups() }
        return .inPlace
    }

    // MARK: What an update affects

    /// The positions of the changed objects before the update.
    struct ChangedPositions {
        /// Nil for a new node.
        let nodes: [Int?]
        /// Nil for a new pod.
        let pods: [Int?]
        /// For each changed pod its node after the update.
        let nodeByPod: [Int?]
        let removedPods: [Int]

        /// Whether no pod is added or removed.
        var keepsPods: Bool { self.removedPods.isEmpty && !self.pods.contains(nil) }
    }

    private func positions(of changes: SnapshotChanges) -> ChangedPositions {
        let pods = self.snapshot.podIndexes(of: changes.pods.indices.map { changes.pods[$0].key })
        var names = changes.nodes.indices.map { changes.nodes[$0].name }
        var nodeByPod = [Int?](repeating: nil, count: pods.count)
        var movers: [Int] = []
        for position in pods.indices {
            guard let name = changes.pods[position].node else { continue }
            // Most changed pods stay on their nodes.
            if let old = pods[position], let node = self.node(of: old), self.snapshot.nodes[node].name == name {
                nodeByPod[position] = node
            } else {
                movers.append(position)
                names.append(name)
            }
        }
        let nodes = self.snapshot.nodeIndexes(of: names)
        for (mover, node) in zip(movers, nodes[changes.nodes.count...]) { nodeByPod[mover] = node }
        return ChangedPositions(
            nodes: Array(nodes[..<changes.nodes.count]), pods: pods, nodeByPod: nodeByPod,
            removedPods: self.snapshot.podIndexes(of: changes.removedPods).compactMap(\.self))
    }

    private mutating func canUpdateInPlace(_ changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        guard changes.topology == nil, changes.removedNodes.isEmpty, !self.claims.hasContradictions else {
            return false
        }
        let nodesKeepTheirShape = changed.nodes.indices.allSatisfy { position in
            guard let index = changed.nodes[position] else { return false }
            return self.snapshot.nodes[index].devicePools == changes.nodes[position].devicePools
                && self.snapshot.nodes[index].topologyPath == changes.nodes[position].topologyPath
                && self.snapshot.nodes[index].nvlinkDomain == changes.nodes[position].nvlinkDomain
                && self.snapshot.nodes[index].claimableDevices == changes.nodes[position].claimableDevices
        }
        return nodesKeepTheirShape && self.keepsReplacedResources(changes, changed)
            && self.keepsResources(changes, changed)
    }

    private func keepsReplacedResources(_ changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        if self.claims.isEmpty { return true }
        return changes.pods.indices.allSatisfy { position in
            let replaced = changes.pods[position].replacedResources
            let before = changed.pods[position].map { self.snapshot.pods[$0].replacedResources } ?? replaced
            return before == replaced && self.cluster.replacedResources.isSuperset(of: replaced)
        }
    }

    /// Whether the set of requested resources is unchanged. If so, updates the number of pods that request each.
    private mutating func keepsResources(_ changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        let different = changed.pods.indices.filter { position in
            guard let old = changed.pods[position] else { return true }
            return self.snapshot.pods[old].requests != changes.pods[position].requests
        }
        if different.isEmpty, changed.removedPods.isEmpty { return true }
        return self.cluster.keepsResources(
            adding: different.map { changes.pods[$0].requests },
            removing: different.compactMap { changed.pods[$0] } + changed.removedPods, in: self.snapshot.pods)
    }

    /// Whether a pod is new or changes its group or rank, or a group itself changes.
    private func regroups(_ changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        changes.changesGroups
            || changed.pods.indices.contains { position in
                guard let old = changed.pods[position] else { return true }
                return self.snapshot.pods[old].group != changes.pods[position].group
                    || self.snapshot.pods[old].rank != changes.pods[position].rank
            }
    }

    /// Nodes whose bookings change, ascending.
    private func touchedNodes(_ changed: ChangedPositions) -> [Int] {
        var nodes: [Int] = []
        nodes.reserveCapacity(changed.nodes.count + 2 * changed.pods.count + changed.removedPods.count)
        for case let node? in changed.nodes { nodes.append(node) }
        for case let node? in changed.nodeByPod { nodes.append(node) }
        for case let pod? in changed.pods where self.occupancy.places.nodeByPod[pod] >= 0 {
            nodes.append(Int(self.occupancy.places.nodeByPod[pod]))
        }
        for pod in changed.removedPods where self.occupancy.places.nodeByPod[pod] >= 0 {
            nodes.append(Int(self.occupancy.places.nodeByPod[pod]))
        }
        nodes.sort()
        var count = 0
        for node in nodes where count == 0 || nodes[count - 1] != node {
            nodes[count] = node
            count += 1
        }
        nodes.removeSubrange(count...)
        return nodes
    }

    /// Drops the parts that are compiled when first needed.
    private mutating func forgetCompiled(nodesChanged: Bool) {
        if !self.classes.shapes.isEmpty {
            self.classes.removeAll(podCount: self.snapshot.pods.count)
            self.claimFailures = [:]
            self.occupancy.forgetParts()
        }
        if nodesChanged {
            self.counters = PodCounters()
            self.cluster.forgetLabelAxes()
        } else if !self.counters.isEmpty {
            self.counters.removeCounters()
        }
        if !self.exclusiveOwners.isEmpty { self.exclusiveOwners = [:] }
        self.fillPlan = .none
        self.searchLimitReached = false
    }
}
