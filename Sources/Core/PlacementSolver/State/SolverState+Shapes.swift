public import SchedulingModel

extension SolverState {
    /// The class of a pod. It is compiled when first needed.
    @inline(__always)
    mutating func shape(of pod: Int) -> Int {
        let known = self.classes.known(pod)
        return known >= 0 ? known : self.classify(pod)
    }

    /// Computes the classes of all pending pods, so that later copies of the state need not do it again.
    public mutating func compileShapesOfDemand() {
        for pod in self.demand() { _ = self.shape(of: pod) }
    }

    /// Indexes the pods by the labels that rules about other pods select by, so that later copies need not do it again.
    package mutating func indexSelectedLabels() {
        let pods: [PodState] = self.snapshot.pods
        var keys: Set<String> = []
        for pod in pods.indices where pods[pod].looksAtOtherPods && pods[pod].usesDevices {
            if pod == 0 || !pods[pod].sharesConstraints(with: pods[pod - 1]) {
                let rules: SchedulingConstraints = pods[pod].constraints
                let selectors: [LabelSelector?] =
                    rules.topologySpread.map(\.selector) + rules.requiredPodAntiAffinity.map(\.selector)
                keys.formUnion(selectors.flatMap { $0?.namedValues.map(\.key) ?? [] })
            }
        }
        for key in keys { _ = self.counters.pods(labelled: key, "", in: self.snapshot) }
    }

    /// Replaces a pending pod by a hypothetical one, so that questions about it can be answered without compiling the
    /// cluster again.
    ///
    /// - Returns: False, without any change, if the pod requests a resource that the state was not compiled for, or is
    ///   a member of a group. Such a pod needs its own state.
    public mutating func replacePod(at index: Int, with guest: PodState) -> Bool {
        precondition(self.node(of: index) == nil && self.groups.leafByPod[index] < 0, "the place is taken")
        let isKnown = guest.requests.entries.allSatisfy { self.cluster.rowByResource[$0.name] != nil }
        guard isKnown, guest.group == nil else { return false }
        self.counters.replace(index, self.snapshot.pods[index], by: guest)
        self.snapshot.replacePod(at: index, with: guest)
        self.classes.forget(index)
        self.occupancy.forgetKind(of: index)
        return true
    }

    private mutating func classify(_ pod: Int) -> Int {
        let kind = Int(self.occupancy.places.bookings[pod].kind)
        let shape = self.classes.find(pod, kind: kind, in: self.snapshot.pods) ?? self.compile(pod)
        self.classes.assign(shape, to: pod, kind: kind)
        return shape
    }

    private mutating func compile(_ pod: Int) -> Int {
        let key = PodDemand(self.snapshot.pods[pod])
        let constraints = key.constraints
        let claims =
            constraints.deviceClaims.isEmpty
            ? ShapeClaims.none : ShapeClaims(constraints.deviceClaims, on: self.claims.layouts)
        var nodes = self.cluster.allowedNodes(for: key, in: self.snapshot)
        let readNodes = nodes.allowed
        if !claims.isEmpty { nodes.restrict(to: self.nodes(in: nodes.allowed, serving: claims)) }
        let requests =
            [PodShape.Request(row: 0, amount: 1)]
            + key.requests.entries.compactMap { entry in
                guard entry.amount > 0, let row = self.cluster.rowByResource[entry.name] else { return nil }
                return PodShape.Request(row: row, amount: entry.amount)
            }
        var shape = PodShape(
            requests: requests, deviceRequests: key.deviceRequests,
            poolRow: key.deviceRequests.first.flatMap { self.cluster.poolRowByResource[$0.resource] },
            constraints: constraints, namespace: key.namespace, allowedNodes: nodes.allowed, sharedNodes: nodes.shared)
        shape.claims = claims
        shape.prefersEmptyNodes = nodes.wasMisaligned || key.deviceRequests.contains(where: \.prefersEmptyNodes)
        shape.meetsNUMAPolicies = nodes.meetNUMAPolicies
        self.addCounters(to: &shape, key)
        let number = self.classes.add(
            shape, key, fingerprint: PodDemand.fingerprint(of: pod, in: self.snapshot.pods),
            meetsSoftTaints: nodes.meetSoftTaints, hasCoupledClaims: self.isCoupled(claims),
            levelRow: self.cluster.levelRow)
        if let row = shape.poolRow, self.classes.rules[number].isFraction { self.occupancy.indexParts(of: row) }
        if !claims.isEmpty { self.findClaimFailures(of: number, on: readNodes) }
        return number
    }

    /// Adds the counters that tell whether other pods allow the shape on a node.
    private mutating func addCounters(to shape: inout PodShape, _ key: PodDemand) {
        let nodeByPod = self.occupancy.places.nodeByPod
        let constraints = key.constraints
        shape.affinityCounters = constraints.requiredPodAffinity.map { term in
            self.counters.counter(
                matching: constraints.requiredPodAffinity, topologyKey: term.topologyKey, nodeByPod, in: self.snapshot)
        }
        shape.antiAffinityCounters = constraints.requiredPodAntiAffinity.map { term in
            self.counters.counter(matching: [term], topologyKey: term.topologyKey, nodeByPod, in: self.snapshot)
        }
        shape.spreadCounters = constraints.topologySpread.map {
            self.counters.spreadCounter($0, of: key, nodeByPod, in: self.snapshot, &self.cluster.nodeSets)
        }
    }

    /// Computes the hashes that distinguish nodes, and the domains for gangs, so that later copies of the state need
    /// not do it again.
    public mutating func compileForCopies() {
        for node in 0..<self.nodeCount { _ = self.deviceFingerprint(of: node) }
        if !self.groups.groups.isEmpty { self.prepareForGangs() }
    }
}
