import PlacementSolver
import SchedulingModel

/// Reports which of the remaining free devices pending pods could use.
extension PlanningCycle {
    /// The maximum number of distinct pending pods that are examined.
    private static let examinedPods = 256

    /// Adds to the plan the nodes on which members of pending gangs would fit. Also counts the free devices that cannot
    /// be used, because their node is closed, or because no pending pod fits there.
    mutating func addFreeCapacity(to plan: inout Plan) {
        let snapshot = self.snapshot
        let closedNodes = NodeBitset(capacity: self.state.nodeCount) { snapshot.nodes[$0].isClosed }
        for index in snapshot.nodes.indices where closedNodes.contains(index) {
            let node = snapshot.nodes[index]
            let (idle, all) = self.state.deviceCounts(on: index)
            guard all > 0 else { continue }
            var closed = ClosedNode(
                node: node.name, isReady: !node.isDown, acceleratorCount: all, freeAccelerators: idle)
            closed.isUnhealthy = node.closingReport != nil
            plan.closedNodes.append(closed)
            plan.summary.closedAccelerators += idle
        }
        let pods = self.snapshot.podIndexes(of: plan.pending.map(\.pod))
        var usable = UsableDevices()
        // Capacity is already reserved for these pods.
        for reservation in plan.preemptions.flatMap(\.reservations) {
            if let node = self.snapshot.nodeIndex(of: reservation.node) { usable.reservedNodes.insert(node) }
        }
        var known: [RefusalKey: NodeBitset] = [:]
        var nodesByGroup: [PodGroupKey: NodeBitset] = [:]
        var nodesByDomain: [TopologyDomain: NodeBitset] = [:]
        var previous: (group: PodGroupKey, key: RefusalKey, domain: TopologyDomain?)?
        // Only gang members are examined. A pending single pod fits nowhere, but a member may fit and be waiting for
        // the rest of its gang.
        for (position, pod) in pods.enumerated() {
            guard let group = plan.pending[position].group, let pod, snapshot.pods[pod].schedulingPhase == .pending
            else {
                continue
            }
            let key = RefusalKey(pod, &self.state)
            let domain = plan.pending[position].evidence.domains.first?.domain
            if let previous, previous == (group, key, domain) { continue }
            previous = (group, key, domain)
            if known[key] == nil {
                guard known.count < Self.examinedPods else { continue }
                let nodes = self.state.fittingNodes(of: pod)
                known[key] = nodes
                usable.add(nodes, for: self.snapshot.pods[pod])
            }
            guard var nodes = known[key] else { continue }
            if let domain, !nodes.isEmpty, let inDomain = nodesByDomain[domain] ?? self.state.nodes(in: domain) {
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
        guard pods.contains(where: { $0.map { snapshot.pods[$0].deviceCount > 0 } ?? false }) else { return }
        // Each use of `self.state` in the loop would copy it.
        let state = self.state
        for index in snapshot.nodes.indices
        where !closedNodes.contains(index) && state.deviceCounts(on: index).idle > 0 {
            for (resource, idle) in state.idleDevicesByResource(on: index)
            where !usable.contains(resource, on: index) {
                plan.summary.unusableAccelerators += idle
            }
        }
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
