import SchedulingModel

/// Updates the bookings of nodes that an update affects.
extension SolverState {
    /// Takes out each pod that changes or gets another position, updates the snapshot, and books these pods again.
    mutating func rebook(_ changes: SnapshotChanges, _ changed: ChangedPositions) {
        let named = changed.named
        let displaced = changed.displacedPods.filter { !named.contains($0) }
        let (leaving, arriving) = (displaced + named, changes.pods + displaced.map { self.snapshot.pods[$0] })
        let targets = arriving.map { $0.node.flatMap { self.snapshot.nodeIndex(of: $0) } }
        let nodes = self.snapshot.nodeIndexes(of: changes.nodes.map(\.name)).compactMap(\.self)
        let touched = Set(nodes + targets.compactMap(\.self) + leaving.compactMap { self.node(of: $0) }).sorted()
        for (index, node) in zip(nodes, changes.nodes) {
            self.counters.update(index, to: node, pods: self.pods(on: index), in: self.snapshot)
        }
        let detached = self.groups.detach(leaving, before: changes, in: self.snapshot)
        for node in nodes { self.releaseHeldClaims(of: node) }
        var residents = self.vacate(touched, forgetting: leaving)
        self.snapshot.apply(changes)
        if changes.budgets != nil { self.budgets.update(to: self.snapshot.budgets) }
        self.occupancy.resize(podCount: self.snapshot.pods.count)
        self.classes.removeAll(podCount: self.snapshot.pods.count)

        let pods = self.snapshot.podIndexes(of: arriving.map(\.key)).compactMap(\.self)
        self.groups.attach(detached, pods, in: self.snapshot)
        for node in nodes { self.refreshNode(node) }
        for case (let pod, let node?) in zip(pods, targets) { residents.append(Resident(pod: pod, node: node)) }
        self.settle(residents)
        for node in touched { self.reindex(node) }
        for pod in pods { self.counters.add(pod, self.occupancy.places.nodeByPod, in: self.snapshot) }
        self.exclusiveOwners = [:]
        self.claimFactsOfExclusiveGroups()
    }

    /// Removes all pods from these nodes. The caller must update the indexes.
    ///
    /// - Returns: The removed pods that are not forgotten.
    mutating func vacate(_ nodes: [Int], forgetting pods: [Int]) -> [Resident] {
        for node in nodes {
            var pod = self.occupancy.places.firstPodOnNode[node]
            while pod >= 0 {
                if let kind = self.occupancy.places.kind(of: Int(pod)) { self.countInMix(kind, on: node, sign: -1) }
                pod = self.occupancy.places.bookings[Int(pod)].next
            }
        }
        for pod in pods {
            self.counters.remove(pod, self.occupancy.places.nodeByPod, in: self.snapshot)
            self.occupancy.forgetKind(of: pod)
        }
        if !self.claimedByPod.isEmpty || !self.strandedClaims.isEmpty {
            for node in nodes {
                for pod in self.pods(on: node) {
                    self.releaseClaims(of: pod, on: node)
                    self.strandedClaims[self.snapshot.pods[pod].key] = nil
                }
            }
        }
        return self.occupancy.clear(nodes, self.cluster)
    }

    mutating func releaseHeldClaims(of node: Int) {
        if !self.snapshot.nodes[node].heldClaims.isEmpty { self.claims.release(self.snapshot.nodes[node].heldClaims) }
    }

    private mutating func refreshNode(_ node: Int) {
        self.cluster.refresh(node, in: self.snapshot.nodes)
        self.occupancy.freeAmounts(of: node, self.cluster)
        if !self.claims.isEmpty { self.claims.hold(self.snapshot.nodes[node].heldClaims, on: node) }
    }
}
