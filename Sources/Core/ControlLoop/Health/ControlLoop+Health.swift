import SchedulingModel

/// Every node passes through the `HealthTracker` before the rest of the loop sees it.
extension ControlLoop {
    /// The report of the node whose fault causes an eviction; nil if the eviction has another cause.
    package func fault(behind reason: EvictionReason) -> String? {
        if case .interrupted(let node) = reason { return self.interrupted.fault(on: node, self.cluster) }
        if case .gangMoves(_, let node) = reason { return self.interrupted.fault(on: node, self.cluster) }
        return nil
    }

    /// - Returns: Whether the node has changed.
    mutating func see(_ observed: NodeState, _ now: Instant) -> Bool {
        var node = self.health.judge(observed, known: self.nodes[observed.name], now)
        node.countNUMAPods(known: self.nodes[observed.name], self.pods(on: observed.name))
        let isNews = self.cluster.take(node)
        self.noteNode(node, now)
        if isNews { self.kept.noteChange(of: node.name) }
        return isNews
    }

    /// Chooses the spares and the gangs that may use nodes on probation, and finds the pods whose end cannot be expected.
    mutating func revisePrecautions() {
        let nominated = self.cluster.nominees.compactMap { self.pods[$0]?.state.nominatedNode }
        let promised = self.reservedNodes.union(nominated).union(self.holds.nominations.nodes.values)
        self.holds.spares = self.holds.spares.revised(besides: promised, self.view)
        self.probation = Probation(
            isActive: !self.health.nodesOnProbation.isEmpty, beside: self.holds.spares, self.view)
        self.idleHolders = IdleHolders(self.view)
    }

    /// A full list with the health of its nodes completed.
    mutating func judging(_ cluster: ObservedCluster, _ now: Instant) -> ObservedCluster {
        var cluster = cluster
        let listed = Set(cluster.nodes.map(\.name))
        for node in self.nodes.values where !listed.contains(node.name) { self.health.remove(node, now) }
        let hasNUMA = cluster.nodes.contains { $0.numa != nil }
        let podsByNode = hasNUMA ? Dictionary(grouping: cluster.pods, by: { $0.state.node ?? $0.pinnedNode }) : [:]
        cluster.nodes = cluster.nodes.map { listed in
            var node = self.health.judge(listed, known: self.nodes[listed.name], isFirstList: !self.hasSynced, now)
            node.countNUMAPods(known: self.nodes[listed.name], podsByNode[listed.name] ?? [])
            return node
        }
        return cluster
    }

    /// Updates the nodes whose health has changed with time or with other nodes, and stores the memory of faults.
    mutating func reviewHealth(_ now: Instant) {
        guard self.hasSynced else { return }
        self.judgeAgain(self.health.reviewRefusals(self.nodes, now), now)
        self.judgeAgain(self.health.takeStale(now), now)
        self.health.reviewOutage(nodeCount: self.nodes.count, now)
        if let call = self.health.takeStoreCall(isLeader: self.isLeader, now) { self.outbox.ask(.faults(call)) }
    }

    private mutating func judgeAgain(_ names: [NodeName], _ now: Instant) {
        for name in names {
            if let node = self.nodes[name], self.see(node, now) { self.outbox.requestCycle() }
        }
    }

    /// Call it after the pod has been removed.
    mutating func noteDeparture(of pod: PodState) {
        if var node = pod.node.flatMap({ self.nodes[$0] }), node.numa?.hasLostPods == false,
            !pod.requests.extended.isEmpty
        {
            node.numa?.hasLostPods = true
            if self.cluster.take(node) { self.kept.noteChange(of: node.name) }
        }
        guard let node = pod.node, self.health.refusals.verdicts[node] != nil, !pod.deviceRequests.isEmpty,
            // A refused pod is removed too, but it never held a device.
            pod.runTime.startSeconds != nil,
            !self.cluster.pods(on: node).contains(where: { !$0.state.deviceRequests.isEmpty })
        else { return }
        self.health.lastDevicePodLeft(node, self.now)
    }
}
