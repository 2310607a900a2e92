import CapacityPlanner
import SchedulingModel

/// Predicts the next node of each offering. It starts from the node that the settings and the catalogue describe,
/// corrects it by existing and earlier nodes of the pool, and subtracts what DaemonSets request.
///
/// Deleted nodes are remembered until the pool's settings or DaemonSets change: a pod that did not fit on a deleted
/// node would not fit on the next node either.
struct PoolTemplates: Sendable {
    /// The pools as the settings and the catalogue describe them.
    private(set) var declared: [NodePool] = []
    /// The ends of the offerings that have one, in the pools' order.
    private(set) var blockEnds: [Int64] = []
    /// The pools as their new nodes are expected to be.
    private(set) var pools: [NodePool] = []
    /// The newest known node of each kind.
    private(set) var seen: [SeenNode.Kind: SeenNode] = [:]
    /// The newest known node of each kind whose start-up deadline has passed.
    private var settled: [SeenNode.Kind: SeenNode] = [:]
    /// The devices of the newest complete node of each machine type.
    private var devices: [SeenDevices.Key: SeenDevices] = [:]
    private var overheads: [NodeOffering.ID: ResourceAmounts] = [:]
    /// The nodes from which there was nothing more to learn. Most surveys see the same ones again.
    private var studied: [SeenNode] = []

    mutating func declare(_ pools: [NodePool]) {
        let before = (pools: self.declared, texts: self.texts)
        self.declared = pools
        self.blockEnds = pools.flatMap { $0.offerings.compactMap(\.endSeconds) }
        self.texts = Dictionary(pools.map { ($0.name, Self.text(of: $0)) }) { $1 }
        for pool in pools {
            let old = before.pools.first { $0.name == pool.name }
            if old?.daemons != pool.daemons || before.texts[pool.name] != self.texts[pool.name] {
                self.revisions[pool.name, default: 0] += 1
                self.seen = self.seen.filter { $0.key.pool != pool.name }
                self.settled = self.settled.filter { $0.key.pool != pool.name }
                self.devices = self.devices.filter { $0.key.pool != pool.name }
            }
        }
        self.describe()
    }

    /// A digest of the operator's settings for the pool's nodes. Equal settings give an equal digest in every process.
    private static func text(of pool: NodePool) -> String {
        SnapshotDigest.text(
            of: NodeState(
                name: NodeName(pool.name), labels: pool.declaredLabels,
                taints: pool.offerings.first?.template.taints ?? [], allocatable: pool.declaredAllocatable))
    }

    /// - Parameter present: The nodes that the pools have now.
    mutating func learn(from present: [SeenNode]) {
        guard !present.isEmpty, present != self.studied else { return }
        var most: [SeenNode.Kind: OwnedPods] = self.seen.mapValues(\.owned)
        for node in present { most[node.kind, default: OwnedPods()].formMaximum(node.owned) }
        var nodes = present.map { self.withAllDaemons($0, most) }.sorted { $0.isOlder(than: $1) }
        let devices: [SeenDevices.Key: SeenDevices] = self.devices
        // What an incomplete node lacks, such as the labels of its GPUs, is still expected on the next one.
        for index in nodes.indices where !self.learnDevices(from: nodes[index]) { nodes[index].isSettled = false }
        var newest: [SeenNode.Kind: SeenNode] = [:]
        var (seen, settled) = (self.seen.mapValues { self.withAllDaemons($0, most) }, self.settled)
        for node in nodes {
            newest[node.kind] = newest[node.kind]?.updated(by: node) ?? node
            seen[node.kind]?.correctAge(by: node)
            settled[node.kind]?.correctAge(by: node)
        }
        seen.merge(newest) { $0.updated(by: $1) }
        for node in nodes where node.isSettled { settled[node.kind] = settled[node.kind]?.updated(by: node) ?? node }
        guard seen != self.seen || settled != self.settled || devices != self.devices else {
            return self.studied = present
        }
        self.seen = seen
        self.settled = settled
        self.describe()
    }

    /// - Returns: False if the node is incomplete, or its devices are being changed.
    private mutating func learnDevices(from seen: SeenNode) -> Bool {
        let key: SeenDevices.Key = SeenDevices.Key(pool: seen.kind.pool, instanceType: seen.kind.instanceType)
        guard let pool = self.declared.firstIndex(where: { $0.name == key.pool }),
            let index = self.declared[pool].offerings.firstIndex(where: { $0.key.instanceType == key.instanceType })
        else { return true }
        guard seen.node.isComplete(as: self.declared[pool].offerings[index]), !seen.node.isUpgrading,
            seen.node.labels["nvidia.com/mig.config.state"] ?? "success" == "success"
        else { return false }
        let known: SeenNode? = self.devices[key]?.source
        if let known, seen.isOlder(than: known), seen.node.name != known.node.name { return true }
        // An administrator may have reconfigured only this node.
        if let known, known.isSettled, seen.node.name == known.node.name,
            known.node.devicePools.contains(where: { seen.node.allocatable[$0.resource] == 0 })
        {
            return true
        }
        let expected: [NodeState] = [self.pools[pool].offerings[index].template, known?.node].compactMap(\.self)
        if seen.isSettled || !expected.contains(where: seen.node.hasFewerDevices) {
            self.devices[key] = SeenDevices(of: seen)
        }
        return true
    }

    mutating func learn(from market: MarketMemory) { self.pools.learn(from: market) }

    /// Takes over what a survey has learned about the same pools.
    mutating func adoptLessons(of surveyed: PoolTemplates) {
        if surveyed.revisions == self.revisions { self = surveyed }
    }

    /// A node briefly lacks a DaemonSet pod while that pod is replaced, and may be deleted before it gets one. Such a
    /// node gets the DaemonSet requests of other or earlier nodes of its kind.
    ///
    /// - Parameter most: The largest requests of each kind.
    private func withAllDaemons(_ node: SeenNode, _ most: [SeenNode.Kind: OwnedPods]) -> SeenNode {
        guard let known = most[node.kind], node.owned.daemonCount < known.daemonCount,
            node.owned.daemonCount < self.pool(named: node.kind.pool)?.daemons(on: node.node).count ?? 0
        else { return node }
        var node: SeenNode = node
        node.owned = known
        return node
    }

    /// The digest of each pool's settings for its nodes.
    private var texts: [String: String] = [:]
    /// Increases with each change to the pool's settings or DaemonSets that affects new nodes.
    private(set) var revisions: [String: Int] = [:]

    func pool(named name: String) -> NodePool? { self.pools.first { $0.name == name } }

    func offering(_ key: OfferingKey, in pool: String) -> NodeOffering? {
        self.position(of: key, in: pool).map { self.pools[$0.pool].offerings[$0.offering] }
    }

    /// Searches by index, because pools and offerings are large values.
    private func position(of key: OfferingKey, in name: String) -> (pool: Int, offering: Int)? {
        for pool in self.pools.indices where self.pools[pool].name == name {
            let offerings: [NodeOffering] = self.pools[pool].offerings
            for offering in offerings.indices where offerings[offering].key == key { return (pool, offering) }
        }
        return nil
    }

    /// The current price of a running machine; nil if the pool no longer has a price for it. A machine whose
    /// reservation has ended runs on demand.
    func price(of key: OfferingKey, in pool: String) -> Int64? {
        if let at = self.position(of: key, in: pool) {
            return self.pools[at.pool].offerings[at.offering].pricePerHourMicroUSD
        }
        guard key.capacityType == .reserved else { return nil }
        let onDemand = OfferingKey(instanceType: key.instanceType, zone: key.zone, capacityType: .onDemand)
        return self.offering(onDemand, in: pool)?.pricePerHourMicroUSD
    }

    /// The offering that matches the node's labels. Searches the pool that the node's pool label names, or all pools if
    /// the label is missing or names an unknown pool.
    func offering(of node: NodeState) -> NodeOffering? {
        let own = self.pools.filter { $0.name == node.labels[NodePool.label] }
        let likely: [NodePool] = own.isEmpty ? self.pools.filter { $0.mayOwn(node) } + self.pools : own
        return likely.lazy.compactMap { pool in
            node.kind(in: pool.name).flatMap { kind in pool.offerings.first { $0.describes(node, of: kind) } }
        }.first
    }

    func text(of pool: String) -> String { self.texts[pool] ?? "" }

    /// The expected node according to the settings and the catalogue alone, without corrections from existing nodes.
    func declaredNode(of claim: LaunchClaim, as name: NodeName) -> NodeState? {
        self.declared.first { $0.name == claim.pool }?
            .expectedNode(claim.offering, as: name, launch: claim.token, labels: claim.labels)
    }

    /// The known node that predicts a new one of the offering best.
    func seenNode(like offering: NodeOffering) -> NodeName? {
        let likes = self.seen.values.filter {
            $0.kind.pool == offering.pool && $0.kind.instanceType == offering.key.instanceType
        }
        return
            (likes.filter { offering.isOf($0.kind) }.max { $0.isOlder(than: $1) } ?? likes.max { $0.isOlder(than: $1) })?
            .node.name
    }

    func declaredOffering(_ key: OfferingKey, in pool: String) -> NodeOffering? {
        self.declared.first { $0.name == pool }?.offerings.first { $0.key == key }
    }

    /// What DaemonSet and static pods request on a new node.
    func overhead(of key: OfferingKey, in pool: String) -> ResourceAmounts {
        self.overheads[NodeOffering.ID(pool: pool, key: key)] ?? ResourceAmounts()
    }

    // MARK: Describing

    private mutating func describe() {
        (self.overheads, self.studied) = ([:], [])
        self.pools = self.declared.map { pool in
            var pool = pool
            for index in pool.offerings.indices { self.describe(&pool.offerings[index], of: pool) }
            return pool
        }
    }

    private mutating func describe(_ offering: inout NodeOffering, of pool: NodePool) {
        let likes = self.seen.values.filter {
            $0.kind.pool == pool.name && $0.kind.instanceType == offering.key.instanceType
        }
        let settled = self.settled.values.filter { $0.kind.pool == pool.name }
        let sameType = settled.filter { $0.kind.instanceType == offering.key.instanceType }
        let like = likes.max { $0.isOlder(than: $1) }
        let isCurrent = like.map { $0.template == self.text(of: pool.name) } ?? false
        if let settled = sameType.max(by: { $0.isOlder(than: $1) }), settled.node.name != like?.node.name {
            let isCurrent = settled.template == self.text(of: pool.name)
            offering.template.takeAmounts(of: settled, pool, isCurrent: isCurrent)
        }
        if let like { offering.template.takeAmounts(of: like, pool, isCurrent: isCurrent) }
        if let devices = self.devices[SeenDevices.Key(pool: pool.name, instanceType: offering.key.instanceType)] {
            devices.apply(
                to: &offering.template, of: pool, isCurrent: devices.source.template == self.text(of: pool.name))
        }
        let peers = self.seen.values.filter { $0.kind.pool == pool.name }
        if let peer = peers.max(by: { $0.isOlder(than: $1) }), peer.template == self.text(of: pool.name) {
            offering.template.declaredFeatures = peer.node.declaredFeatures
        }
        if let twin = likes.filter({ offering.isOf($0.kind) }).max(by: { $0.isOlder(than: $1) }) {
            offering.template.takeLabels(of: twin, besides: peers)
            offering.template.takeTaints(twin.taints)
        } else {
            // Most taints that a pool's nodes start with are the same for all its offerings.
            for peer in peers.sorted(by: { $0.isOlder(than: $1) }) { offering.template.takeTaints(peer.taints) }
        }
        if let peer = (sameType.isEmpty ? settled : sameType).max(by: { $0.isOlder(than: $1) }) {
            offering.template.dropLabels(
                missingOn: peer, pool, isCurrent: peer.template == self.text(of: pool.name),
                isSameType: !sameType.isEmpty, presentOn: peers)
        }
        for label in pool.openLabels { offering.template.labels[label.key] = nil }
        var owned = pool.daemons(on: offering.template).reduce(into: OwnedPods()) { $0.add($1) }
        // The newest node may lack pods that nodes in other zones have: while it starts, or if they come late.
        let mayLackPods: Bool =
            like.map { !$0.isSettled || $0.owned.daemonCount < pool.daemons(on: $0.node).count } ?? false
        for node in likes where mayLackPods || node == like { owned.formMaximum(node.owned) }
        if likes.isEmpty {
            // Host ports that no DaemonSet declares were added by a webhook or belong to static pods. They are expected
            // on every instance type of the pool.
            owned.ports.formUnion(
                Set(peers.flatMap(\.owned.ports)).subtracting(pool.daemons.flatMap(\.constraints.hostPorts)))
        }
        offering.template.reservedPorts = owned.ports.sorted {
            ($0.port, $0.transport, $0.address) < ($1.port, $1.transport, $1.address)
        }
        guard !owned.requests.isEmpty else { return }
        self.overheads[NodeOffering.ID(pool: pool.name, key: offering.key)] = owned.requests
        offering.template.allocatable.reduce(by: owned.requests)
    }
}

extension NodePool {
    /// The DaemonSets of the node that request an accelerator of which `reasons` report a shortage.
    func daemonSets(causing reasons: [RejectionReason], on node: NodeState) -> [PodKey] {
        var short: [ResourceName] = []
        for case .insufficient(let resource, _, _, _) in reasons where resource.isAccelerator { short.append(resource) }
        return self.daemons(on: node).filter { daemon in short.contains { daemon.requests[$0] > 0 } }.map(\.key)
    }

    fileprivate func daemons(on node: NodeState) -> [PodState] {
        self.daemons.filter { $0.constraints.selects(node) && $0.constraints.untoleratedTaint(of: node) == nil }
    }
}

extension ResourceAmounts {
    mutating func addPod(_ pod: PodState) {
        self.add(pod.requests)
        self[.pods] = self[.pods].addingSaturated(1)
    }

    /// Subtracts the amounts; no result is below 0.
    mutating func reduce(by other: ResourceAmounts) {
        for entry in other.entries { self[entry.name] = max(0, self[entry.name].subtractingSaturated(entry.amount)) }
    }
}

extension NodeState {
    /// Copies the amounts of all resources but devices.
    ///
    /// - Parameter isCurrent: Whether the pool had the same settings when the node was launched. If not, the operator's
    ///   settings take precedence over the node.
    fileprivate mutating func takeAmounts(of seen: SeenNode, _ pool: NodePool, isCurrent: Bool) {
        let real = seen.node
        guard !real.allocatable.isEmpty else { return }
        let devices = Set((self.devicePools + real.devicePools).map(\.resource))
        for name in Set((self.allocatable.entries + real.allocatable.entries).map(\.name)).subtracting(devices) {
            guard isCurrent || pool.declaredAllocatable[name] == 0 else { continue }
            if name == .efa, pool.attachesEFAOnRequest, real.allocatable[name] == 0 { continue }
            let isLate = name.isExtended && !seen.isSettled && real.allocatable[name] < self.allocatable[name]
            if !isLate { self.allocatable[name] = real.allocatable[name] }
        }
    }

    /// Adds labels that nodes of this offering have, and corrects expected values that no node of the pool has.
    fileprivate mutating func takeLabels(of seen: SeenNode, besides peers: [SeenNode]) {
        for (key, value) in seen.node.labels where self.labels[key] != value {
            if let expected = self.labels[key], peers.contains(where: { $0.node.labels[key] == expected }) { continue }
            if !Self.isOfOneNode(key, value, seen.node) { self.labels[key] = value }
        }
    }

    fileprivate mutating func takeTaints(_ taints: [Taint]) {
        for taint in taints where !self.taints.contains(where: { $0.key == taint.key && $0.effect == taint.effect }) {
            self.taints.append(taint)
        }
    }

    /// Drops expected labels that the node `seen` never got. If `seen` has another instance type, only labels from the
    /// pool's settings are dropped.
    ///
    /// - Parameter peers: Nodes of the pool. A label that any of these nodes has is kept: new nodes do get the label,
    ///   and it was only removed from `seen`.
    fileprivate mutating func dropLabels(
        missingOn seen: SeenNode, _ pool: NodePool, isCurrent: Bool, isSameType: Bool, presentOn peers: [SeenNode]
    ) {
        for (key, value) in self.labels where seen.node.labels[key] == nil && seen.passingLabels[key] != value {
            let isDeclared = pool.declaredLabels[key] != nil
            guard isDeclared ? isCurrent : isSameType,
                !peers.contains(where: { $0.node.labels[key] != nil || $0.passingLabels[key] == value })
            else {
                continue
            }
            // The node may be of another capacity type.
            if isDeclared || !Self.capacityLabels.contains(where: { key.contains($0) }) { self.labels[key] = nil }
        }
    }

    /// Whether the label's value is specific to one node, such as its name, its machine or its rack.
    private static func isOfOneNode(_ key: String, _ value: String, _ node: NodeState) -> Bool {
        if value == node.name.rawValue || node.machine.map({ value.contains($0.rawValue) }) ?? false { return true }
        return node.topologyPath.contains(value) || value == node.nvlinkDomain
            || Self.ownLabels.contains { key.contains($0) }
    }

    private static let capacityLabels = ["capacity-reservation", "gke-spot", "scalesetpriority"]

    private static let ownLabels = [
        "hostname", "instance-id", "timestamp", "network-node", "gce-topology", "clique", "/host", "rack", "block",
        "serial", "reservation",
        "berth.dev/",
    ]
}

extension NodePool {
    /// False for a node of another node group, which may have the same machine type.
    func mayOwn(_ node: NodeState) -> Bool { self.groupLabels.allSatisfy { node.labels[$0.key] == $0.value } }
}
