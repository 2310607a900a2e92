import SchedulingModel

/// The nodes for the wishes of one pod that concern other pods.
extension Wishes {
    /// The siblings may not exist yet, so their number is unknown.
    func roomiestDomains(among nodes: NodeBitset, _ state: SolverState) -> [NodeBitset] {
        let rule: ShapeRule = state.classes.rules[self.shape]
        guard rule.isCoupledAcrossNodes, self.takesFreeNode,
            let counter = state.classes.shapes[self.shape].affinityCounters.first.map({ state.counters.counters[$0] }),
            counter.total == 0
        else { return [] }
        let domains: [Int32] = state.counters.labelDomains[counter.labelRow].domainByNode
        var room: [Int32: Int] = [:]
        nodes.forEach { node in
            guard domains[node] >= 0 else { return }
            let claimable: Int =
                rule.claimedUnits > 0 ? state.deviceCounts(on: node).idle / Int(rule.claimedUnits) : .max
            room[domains[node], default: 0] += min(claimable, state.countedCapacity(of: rule, on: node))
        }
        guard let most = room.values.max() else { return [] }
        return [NodeBitset(capacity: state.nodeCount) { room[domains[$0]] == most }]
    }

    func nodesWithoutSibling(_ state: inout SolverState) -> [NodeBitset] {
        guard self.gang.isEmpty, state.snapshot.pods[self.lead].usesHostNetwork else { return [] }
        let top: Int = state.groups.topGroupByPod[self.lead]
        var nodes: NodeBitset = state.everyNode
        for other in top >= 0 ? state.groups.pods(below: top) : state.siblings(of: self.lead)
        where state.snapshot.pods[other].usesHostNetwork {
            if let node = state.node(of: other) { nodes.remove(node) }
        }
        return [nodes]
    }

    /// No machine is kept on demand for this. Spot machines of one zone often go together, so another zone comes first.
    func secondMachines(_ state: inout SolverState) -> [NodeBitset] {
        guard state.snapshot.pods[self.lead].replica != nil,
            state.snapshot.pods[self.lead].usesDevices,
            let only = state.nodesOfReplicas(like: self.lead, fewerThan: 2, besides: self.gang).first
        else { return [] }
        let all: [NodeState] = state.snapshot.nodes
        var others: NodeBitset = state.everyNode
        others.subtract(state.cluster.nodeSets.boughtOnDemand(all))
        others.remove(only)
        guard all[only].isSpot, let zone = all[only].zone else { return [others] }
        return [NodeBitset(capacity: all.count) { others.contains($0) && all[$0].zone != zone }, others]
    }

    /// Without the nodes of all waiting work, and then of ever fewer: the work that has waited longest is spared last.
    func unneededNodes(among nodes: NodeBitset, _ state: SolverState) -> [NodeBitset] {
        guard !state.spared.neededNodes.isEmpty, state.snapshot.pods[self.lead].usesDevices,
            self.gang.reduce(0, { $0 + state.snapshot.pods[$1].deviceCount }) < RiskTiers.smallDeviceCount
        else {
            return []
        }
        var (left, choices): (NodeBitset, [NodeBitset]) = (nodes, [])
        for needed in state.spared.neededNodes where !left.isSubset(of: needed) && !left.isDisjoint(with: needed) {
            left.subtract(needed)
            choices.append(left)
        }
        return choices.reversed()
    }
}

extension SolverState {
    /// The pods of the same controller and revision that are not terminating, in no order. Empty for a pod without labels,
    /// and for one with so many siblings that each would cost a pass over them.
    fileprivate mutating func siblings(of pod: Int) -> [Int] {
        let controller: ControllerKey = self.snapshot.pods[pod].controller
        guard case let pods = self.podsLabelled(like: pod), pods.count <= 1024 else { return [] }
        return pods.filter {
            self.snapshot.pods[$0].controller == controller && !self.snapshot.pods[$0].isTerminating
        }
    }

    /// The nodes of the pod's revision of its service. Empty unless they are fewer than `limit`.
    ///
    /// - Parameter own: Pods that do not count.
    mutating func nodesOfReplicas(like pod: Int, fewerThan limit: Int, besides own: [Int] = []) -> [Int] {
        let own: Set<Int> = Set(own)
        let service: ServiceKey? = self.snapshot.pods[pod].replica?.service
        var nodes: [Int] = []
        for other in self.podsLabelled(like: pod) {
            guard let node = self.node(of: other), !nodes.contains(node), !self.snapshot.pods[other].isTerminating,
                self.snapshot.pods[other].replica?.service == service, !own.contains(other)
            else { continue }
            nodes.append(node)
            if nodes.count >= limit { return [] }
        }
        return nodes
    }

    private static let revisionLabels: [String] = [
        "pod-template-hash", "leaderworkerset.sigs.k8s.io/name", "controller-revision-hash",
        "batch.kubernetes.io/job-name",
    ]

    /// The pods that share a label which all pods of the pod's template have.
    private mutating func podsLabelled(like pod: Int) -> Set<Int> {
        let labels: [String: String] = self.snapshot.pods[pod].labels
        guard
            let key = Self.revisionLabels.first(where: { labels[$0] != nil })
                ?? labels.keys.filter({ !$0.hasSuffix("-index") && !$0.hasSuffix("/pod-name") }).min(),
            let value = labels[key]
        else { return [] }
        return self.counters.pods(labelled: key, value, in: self.snapshot)
    }
}
