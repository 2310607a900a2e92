import CapacityPlanner
import SchedulingModel

/// A node that has joined and still lacks something, such as labels or devices.
struct StartingNode {
    /// The node as it will be once it is complete.
    var state: NodeState
    /// The launch that the node belongs to; nil for a node that was usable before, or that Berth did not launch.
    var token: String?
    /// The node's start-up deadline. The node counts as starting until then.
    var untilMillis: Instant
}

/// Nodes that have joined and still lack labels or devices, or whose driver is being upgraded. Until their deadline,
/// purchases are planned as if they lacked nothing.
extension ClusterView {
    // MARK: Starting

    /// - Complexity: O(*n*), *n* nodes and pods, if any node is starting.
    func startingNodes(_ snapshot: ClusterSnapshot) -> [NodeName: StartingNode] {
        var found: [NodeName: (offering: NodeOffering, node: StartingNode)] = [:]
        var claimed: Set<NodeName> = []
        // Only clusters with security groups for pods add this resource, shortly after a node has joined.
        lazy var needsInterfaces = snapshot.pods.contains { $0.node == nil && $0.requests[.podENI] > 0 }
        func isIncomplete(_ node: NodeState, _ offering: NodeOffering) -> Bool {
            self.templates.isIncomplete(node, offering)
                || offering.template.allocatable[.podENI] > 0 && node.allocatable[.podENI] == 0 && needsInterfaces
        }
        for launch in self.launches.all {
            let (claim, until) = (launch.claim, self.launches.joinDeadline(launch))
            let offering = self.templates.offering(claim.offering, in: claim.pool)
            for machine in claim.machines {
                guard let node = self.cluster.node(of: machine.id) else { continue }
                claimed.insert(node.name)
                guard let offering, claim.phase == .launched, machine.phase != .leaving else { continue }
                // An unreachable node does not count as starting.
                guard node.health.state != .unreachable else { continue }
                let isExpected = machine.phase == .expected
                let mayStart =
                    self.now < until && self.fate(of: node.name) == .stays && !node.taints.contains(.unschedulable)
                guard isExpected || mayStart && isIncomplete(node, offering) else { continue }
                found[node.name] = (
                    offering, StartingNode(state: node, token: isExpected ? claim.token : nil, untilMillis: until)
                )
            }
        }
        let early: Set<NodeName> = EarlyNodes(of: self.launches, self.poolView).all
        for node in snapshot.nodes where node.creationSeconds > 0 {
            let until = self.startEnd(of: node)
            guard self.now < until, until - self.configuration.joinMillis <= self.now || early.contains(node.name),
                node.health.state != .unreachable,
                !claimed.contains(node.name), let offering = self.templates.offering(of: node),
                !self.templates.isUsable(node, offering.key, in: offering.pool)
                    || early.contains(node.name) && isIncomplete(node, offering)
            else { continue }
            found[node.name] = (offering, StartingNode(state: node, token: nil, untilMillis: until))
        }
        for node in snapshot.nodes {
            guard let seconds = node.healthFacts.upgradeEndSeconds, node.health.state != .unreachable,
                found[node.name] == nil, self.fate(of: node.name) == .stays,
                let offering = self.claim(of: node).flatMap({ self.templates.offering($0.offering, in: $0.pool) })
                    ?? self.templates.offering(of: node), self.isInPool(node, offering.pool)
            else { continue }
            let until: Instant = self.configuration.instant(at: WallTime(seconds: seconds))
            found[node.name] = (offering, StartingNode(state: node, token: nil, untilMillis: until))
        }
        guard !found.isEmpty else { return [:] }
        let owned = Self.owned(on: Set(found.keys), snapshot)
        let beyondLimit: Set<NodeName> = self.nodesBeyondMonthlyLimit
        return found.mapValues { offering, starting in
            var starting = starting
            starting.state.isBeyondMonthlyLimit = beyondLimit.contains(starting.state.name)
            starting.state.complete(
                by: offering.template, overhead: self.templates.overhead(of: offering.key, in: offering.pool),
                owned: owned[starting.state.name]?.requests ?? ResourceAmounts())
            return starting
        }
    }

    /// A node of the same type outside the pool has labels and taints of its own.
    private func isInPool(_ node: NodeState, _ name: String) -> Bool {
        self.claim(of: node) != nil || node.labels[NodePool.label] == name
            || self.templates.pool(named: name).map { !$0.peerLabels.isEmpty && $0.hasPeer(node) } == true
    }

    /// The start-up deadline of a node that Berth did not launch.
    private func startEnd(of node: NodeState) -> Instant {
        self.configuration.instant(at: WallTime(seconds: node.creationSeconds)) + self.configuration.joinMillis
    }

    private static func owned(on nodes: Set<NodeName>, _ snapshot: ClusterSnapshot) -> [NodeName: OwnedPods] {
        var owned: [NodeName: OwnedPods] = [:]
        for pod in snapshot.pods where pod.isDaemonOrStaticPod && !pod.isTerminating {
            if let node = pod.node, nodes.contains(node) { owned[node, default: OwnedPods()].add(pod) }
        }
        return owned
    }

    // MARK: Learning

    /// The `nodeSelector` labels of the pods on each node. The node had these labels when the pods were bound, even if
    /// the labels have been removed since.
    private static func selectedLabels(
        on nodes: Set<NodeName>, _ snapshot: ClusterSnapshot
    ) -> [NodeName: [String: String]] {
        var labels: [NodeName: [String: String]] = [:]
        for pod in snapshot.pods.indices {
            guard let node = snapshot.pods[pod].node, nodes.contains(node) else { continue }
            for (key, value) in snapshot.pods[pod].constraints.nodeSelector { labels[node, default: [:]][key] = value }
        }
        return labels
    }

    /// The pools' existing nodes, from which their templates are corrected.
    func seenNodes(_ snapshot: ClusterSnapshot) -> [SeenNode] {
        var seen: [SeenNode] = []
        var claimed: Set<NodeName> = []
        for launch in self.launches.all {
            let (claim, key) = (launch.claim, launch.claim.offering)
            for machine in claim.machines {
                guard let node = self.cluster.node(of: machine.id) else { continue }
                claimed.insert(node.name)
                let kind = SeenNode.Kind(
                    pool: claim.pool, instanceType: key.instanceType, zone: key.zone, capacityType: key.capacityType)
                if let type = node.kind(in: claim.pool)?.instanceType, type != key.labeledType { continue }
                var like = SeenNode(kind: kind, node: node)
                like.taints = claim.taints
                like.sinceMillis = claim.sinceMillis
                like.template = claim.template
                // A claim that was written again is younger than its nodes.
                like.isSettled =
                    self.now >= self.launches.joinDeadline(launch)
                    || claim.phase == .closing && node.creationSeconds > 0 && self.now >= self.startEnd(of: node)
                seen.append(like)
            }
        }
        let shared = self.templates.pools.filter { !$0.peerLabels.isEmpty }
        for node in snapshot.nodes where !claimed.contains(node.name) {
            let isPeer = node.labels[NodePool.label] == nil
            guard let pool = node.labels[NodePool.label] ?? shared.first(where: { $0.hasPeer(node) })?.name,
                let kind = node.kind(in: pool), !isPeer || !node.isClosed
            else { continue }
            var like = SeenNode(kind: kind, node: node)
            like.node.labels[NodePool.label] = pool
            like.isSettled = node.creationSeconds == 0 || self.now >= self.startEnd(of: node)
            // The pool's settings have the taints of its owner's template. A peer's other taints are its own.
            if like.isSettled, !isPeer { like.taints = node.taints.filter(\.staysOnNodes) }
            like.sinceMillis = node.creationSeconds.multipliedSaturated(by: 1000)
            seen.append(like)
        }
        // The node of a deleted machine may stay for a while, without the pods of its DaemonSets.
        seen.removeAll { $0.node.machine.map(self.launches.tombstones.isGone) ?? false }
        guard !seen.isEmpty else { return [] }
        let owned = Self.owned(on: Set(seen.map(\.node.name)), snapshot)
        let selected = Self.selectedLabels(on: Set(seen.map(\.node.name)), snapshot)
        for index in seen.indices {
            let name = seen[index].node.name
            seen[index].owned = owned[name] ?? OwnedPods()
            if let labels = selected[name] { seen[index].node.labels.merge(labels) { real, _ in real } }
        }
        return seen
    }
}

extension NodeState {
    /// Completes a node that has registered: adds the missing labels and devices, reserves capacity for the missing
    /// DaemonSet and static pods, and removes the start-up taints.
    ///
    /// - Parameters:
    ///   - template: The offering's expected node, without DaemonSet and static pods.
    ///   - overhead: The total requests of all DaemonSet and static pods that the node is expected to run.
    ///   - owned: The total requests of the DaemonSet and static pods that are already on the node.
    fileprivate mutating func complete(by template: NodeState, overhead: ResourceAmounts, owned: ResourceAmounts) {
        self.labels.merge(template.labels) { real, _ in real }
        self.taints.removeAll { $0.isOfStart(besides: template) || $0.key == Taint.notReady.key }
        // Agents report faults while the drivers are still being installed.
        self.healthFacts.reports = []
        for level in template.topologyPath.indices where level < self.topologyPath.count {
            self.topologyPath[level] = self.topologyPath[level] ?? template.topologyPath[level]
        }
        let hasAmounts = self.allocatable[.pods] > 0
        for entry in template.allocatable.entries where entry.name.isExtended || !hasAmounts {
            self.allocatable[entry.name] = max(self.allocatable[entry.name], entry.amount)
        }
        if let expected = template.claimableDevices,
            !self.hasDrivers(of: template) || self.claimableDevices?.devices.count ?? 0 < expected.devices.count
        {
            // Held claims name positions in the old inventory.
            (self.claimableDevices, self.heldClaims) = (expected, [])
        }
        for pool in template.devicePools {
            let slotCount: Int = self.pool(for: pool.resource).map { $0.deviceCount * $0.slotsPerDevice } ?? 0
            guard slotCount < pool.deviceCount * pool.slotsPerDevice else { continue }
            self.devicePools.removeAll { $0.resource == pool.resource }
            self.devicePools.append(pool)
        }
        self.reservedPorts = template.reservedPorts
        self.volumeLimits = self.volumeLimits.filter { $0.value > 0 }
        self.isSpot = template.isSpot
        guard hasAmounts else { return }
        var missing = overhead
        missing.reduce(by: owned)
        self.allocatable.reduce(by: missing)
    }
}
