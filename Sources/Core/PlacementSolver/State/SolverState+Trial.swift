import SchedulingModel

extension SolverState {
    /// A position in the log to which the state can be rolled back.
    public struct Checkpoint: Equatable, Sendable {
        fileprivate let length: Int

        /// Before all decisions.
        package static let start: Checkpoint = Checkpoint(length: 0)
    }

    /// Whether any decision can be rolled back: a pod was placed or released, or a domain was reserved, since the state
    /// was created or `forgetHistory` was called.
    public var hasDecisions: Bool { !self.log.isEmpty }

    public var checkpoint: Checkpoint { Checkpoint(length: self.log.count) }

    /// The pods that were placed or released.
    package var decidedPods: Set<Int> {
        Set(
            self.log.compactMap { entry in
                switch entry {
                case .placed(let pod), .released(let pod, _, _): pod
                case .claimed, .unclaimed: nil
                }
            })
    }

    /// The node of a bound or assumed pod.
    @inline(__always)
    public func node(of pod: Int) -> Int? {
        self.occupancy.places.nodeByPod[pod] >= 0 ? Int(self.occupancy.places.nodeByPod[pod]) : nil
    }

    /// Books `pod` on the node that a search found.
    ///
    /// - Precondition: The pod has no node. The caller must make sure that it still fits.
    /// - Complexity: O(*r* + *d* + *c*), *r* requested resources, *d* devices of the node, *c* affected counters.
    public mutating func assume(_ pod: Int, _ candidate: Candidate) {
        precondition(self.occupancy.places.nodeByPod[pod] < 0, "pod \(self.snapshot.pods[pod].key) has a node already")
        self.place(pod, on: candidate.node, candidate.held)
        self.reindex(candidate.node)
        self.log.append(.placed(pod: pod))
    }

    /// The current placement of a pod, so that it can be restored after a release.
    public func candidate(of pod: Int) -> Candidate? {
        self.node(of: pod).map { Candidate(node: $0, held: self.held(by: pod)) }
    }

    /// Frees the resources of a bound or assumed pod as if it were gone.
    public mutating func release(_ pod: Int) {
        guard let node = self.node(of: pod) else { return }
        let held = self.held(by: pod)
        self.displace(pod)
        self.reindex(node)
        self.log.append(.released(pod: pod, node: node, held: held))
    }

    /// Marks booked pods as waiting for other pods to leave, or removes the mark. While a marked pod is booked in a
    /// device plugin's pool, no other pod gets a device from that pool. The plugin's next choice depends on all pods
    /// that use the pool.
    ///
    /// - Precondition: None of the pods is released before the mark is removed.
    public mutating func expectLater(_ pods: [Int], _ isLater: Bool) {
        guard self.occupancy.devices.hasBudgets else { return }
        for pod in pods {
            guard let node = self.node(of: pod), self.hasPluginChoice(on: node) else { continue }
            let held: HeldDevices = self.occupancy.places.held(by: pod, in: self.snapshot.pods)
            self.occupancy.expect(held, on: node, sign: isLater ? 1 : -1)
        }
    }

    public mutating func rollback(to checkpoint: Checkpoint) {
        // A long log names most of its nodes several times, which pays for the set. With claims, a node's index can
        // depend on other nodes.
        if self.log.count - checkpoint.length > 16, self.claims.isEmpty {
            var nodes: NodeBitset = NodeBitset(capacity: self.nodeCount)
            while self.log.count > checkpoint.length {
                if let node = self.undoLast() { nodes.insert(node) }
            }
            nodes.forEach { self.reindex($0) }
        }
        while self.log.count > checkpoint.length {
            if let node = self.undoLast() { self.reindex(node) }
        }
    }

    /// - Returns: The node that needs `reindex`.
    @inline(__always)
    private mutating func undoLast() -> Int? {
        switch self.log.removeLast() {
        case .placed(let pod):
            let node: Int? = self.node(of: pod)
            self.displace(pod)
            return node
        case .released(let pod, let node, let held):
            self.place(pod, on: node, held)
            return node
        case .claimed(let domain): self.exclusiveOwners[domain] = nil
        case .unclaimed(let owners): self.exclusiveOwners = owners
        }
        return nil
    }

    /// Makes all decisions so far final. They can no longer be rolled back.
    public mutating func forgetHistory() { self.log.removeAll(keepingCapacity: true) }

    /// Pods that were assumed after a checkpoint and still have their nodes, in the order of the decisions.
    package func podsPlaced(since checkpoint: Checkpoint) -> [Int] {
        var placed: [Int] = []
        for entry in self.log[checkpoint.length...] {
            switch entry {
            case .placed(let pod): placed.append(pod)
            case .released(let pod, _, _): placed.removeAll { $0 == pod }
            case .claimed, .unclaimed: break
            }
        }
        return placed
    }

    mutating func claim(_ domain: ExclusiveDomain, for group: PodGroupKey) {
        guard self.exclusiveOwners[domain] == nil else { return }
        self.exclusiveOwners[domain] = group
        self.log.append(.claimed(domain))
    }

    // MARK: Booking

    /// `reindex` must follow this and `displace`.
    private mutating func place(_ pod: Int, on node: Int, _ held: HeldDevices) {
        if !self.counters.isEmpty { self.counters.count(pod, on: node, 1, in: self.snapshot) }
        self.occupancy.enter(pod, on: node, self.classes, self.cluster, self.snapshot)
        if !held.isEmpty { self.occupancy.hold(held, by: pod, on: node, self.classes, self.snapshot) }
        self.holdClaims(held.claimed, of: pod, on: node)
    }

    private mutating func displace(_ pod: Int) {
        let node = Int(self.occupancy.places.nodeByPod[pod])
        if !self.counters.isEmpty { self.counters.count(pod, on: node, -1, in: self.snapshot) }
        self.occupancy.leave(pod, from: node, self.classes, self.cluster, self.snapshot)
        self.releaseClaims(of: pod, on: node)
    }

    /// Updates the indexes with the node's current free capacity.
    mutating func reindex(_ node: Int) {
        let claimable = self.claims.isEmpty ? nil : self.claimableDeviceCounts(on: node)
        self.occupancy.reindex(node, self.cluster, claimable: claimable)
        if self.racks != nil, case let isEmpty = self.isEmpty(node) { self.racks?.update(node, isEmpty: isEmpty) }
        if !self.claimFailures.isEmpty { self.updateClaimFailures(on: node) }
    }
}
