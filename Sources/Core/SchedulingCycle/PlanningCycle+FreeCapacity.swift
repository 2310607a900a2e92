import PlacementSolver
import SchedulingModel

/// Reports which of the remaining free devices pending pods could use.
extension PlanningCycle {
    /// The maximum number of distinct pending pods that are examined.
    private static let examinedPods = 256

    /// Adds to the plan the nodes on which members of pending gangs would fit. Also counts the free devices that cannot
    /// be used, because their node is closed, or because no pending pod fits there.
    ///
    /// - Parameter pods: The positions of `plan.pending` in the snapshot.
    mutating func addFreeCapacity(for pods: [Int], to plan: inout Plan) {
        let closedNodes = self.state.closedNodes
        self.addClosed(closedNodes, to: &plan)
        var usable = self.addFittingNodes(of: pods, to: &plan)
        // Each use of `self.state` in a loop would copy it.
        let state = self.state
        guard pods.contains(where: { state.snapshot.pods[$0].deviceCount > 0 }) else { return }
        // Capacity is already reserved for these pods.
        usable.reservedNodes = Set(
            plan.preemptions.flatMap(\.reservations).compactMap { state.snapshot.nodeIndex(of: $0.node) })
        for node in 0..<state.nodeCount where !closedNodes.contains(node) && state.deviceCounts(on: node).idle > 0 {
            for (resource, idle) in state.idleDevicesByResource(on: node) where !usable.contains(resource, on: node) {
                plan.summary.unusableAccelerators += idle
            }
        }
    }

    private func addClosed(_ nodes: NodeBitset, to plan: inout Plan) {
        nodes.forEach { index in
            let (node, (idle, all)) = (self.snapshot.nodes[index], self.state.deviceCounts(on: index))
            guard all > 0 else { return }
            var closed = ClosedNode(
                node: node.name, isReady: !node.isDown, acceleratorCount: all, freeAccelerators: idle)
            closed.isUnhealthy = node.closingReport != nil
            plan.closedNodes.append(closed)
            plan.summary.closedAccelerators += idle
        }
    }

    /// Only gang members are examined. A pending single pod fits nowhere, but a member may fit and be waiting for the
    /// rest of its gang.
    private mutating func addFittingNodes(of pods: [Int], to plan: inout Plan) -> UsableDevices {
        let (snapshot, topByPod) = (self.snapshot, self.state.groups.topGroupByPod)
        var usable = UsableDevices()
        var known: [RefusalKey: NodeBitset] = [:]
        var nodesByGroup: [PodGroupKey: NodeBitset] = [:]
        var nodesByDomain: [TopologyDomain: NodeBitset] = [:]
        var previous: (top: Int, shape: Int, explanation: Int)?
        for (position, pod) in pods.enumerated() {
            guard topByPod[pod] >= 0, snapshot.pods[pod].schedulingPhase == .pending else { continue }
            if let shape = self.state.independentShape(of: pod), let number = self.explainer.explanationNumber(of: pod)
            {
                if let previous, previous == (topByPod[pod], shape, number) { continue }
                previous = (topByPod[pod], shape, number)
            }
            let key = RefusalKey(pod, &self.state)
            if known[key] == nil {
                guard known.count < Self.examinedPods else { continue }
                let nodes = self.state.fittingNodes(of: pod)
                known[key] = nodes
                usable.add(nodes, for: snapshot.pods[pod])
            }
            guard var nodes = known[key], let group = plan.pending[position].group else { continue }
            if let domain = plan.pending[position].evidence.domains.first?.domain, !nodes.isEmpty,
                let inDomain = nodesByDomain[domain] ?? self.state.nodes(in: domain)
            {
                nodesByDomain[domain] = inDomain
                nodes.formIntersection(inDomain)
            }
            nodesByGroup[group, default: NodeBitset(capacity: self.state.nodeCount)].formUnion(nodes)
        }
        for index in plan.groups.indices {
            guard let nodes = nodesByGroup[plan.groups[index].group] else { continue }
            plan.groups[index].fittingNodeCount = nodes.count
            nodes.forEach { node in
                guard plan.groups[index].fittingNodes.count < Plan.listedNodeLimit else { return }
                plan.groups[index].fittingNodes.append(snapshot.nodes[node].name)
            }
        }
        return usable
    }
}

/// Nodes on which waiting pods can use devices of a resource.
private struct UsableDevices {
    var reservedNodes: Set<Int> = []
    /// The key nil stands for devices that pods get through ResourceClaims.
    private var nodesByResource: [ResourceName?: NodeBitset] = [:]

    mutating func add(_ nodes: NodeBitset, for pod: PodState) {
        var resources: Set<ResourceName?> = Set(pod.deviceRequests.map(\.resource))
        if pod.claimedDeviceCount > 0 { resources.insert(nil) }
        for resource in resources {
            self.nodesByResource[resource, default: NodeBitset(capacity: nodes.capacity)].formUnion(nodes)
        }
    }

    func contains(_ resource: ResourceName?, on node: Int) -> Bool {
        self.reservedNodes.contains(node) || self.nodesByResource[resource]?.contains(node) ?? false
    }
}
