import SchedulingModel

/// An existing node of a pool, used to predict the next one of its kind.
struct SeenNode: Hashable {
    /// Nodes with equal values here are expected to be identical.
    struct Kind: Hashable {
        var pool: String
        var instanceType: String
        var zone: String
        /// Nil if the node has no label that shows its capacity type.
        var capacityType: CapacityType?
    }

    var kind: Kind
    var node: NodeState
    var owned = OwnedPods()
    /// The taints that the node kept after it had joined.
    var taints: [Taint] = []
    /// When the node was launched, as far as known. The newest node of a kind is used for predictions.
    var sinceMillis: Int64 = 0
    /// The digest of the pool's node settings at the time this node was launched; empty if unknown.
    var template = ""
    /// Whether the node's start-up deadline has passed. Labels or devices that are still missing are no longer
    /// expected.
    var isSettled = true
    /// Labels that the node lacked at the end of its start-up, but had earlier or later.
    private(set) var passingLabels: [String: String] = [:]

    init(kind: Kind, node: NodeState) {
        self.kind = kind
        self.node = node
    }

    /// Returns the newer of two nodes. For the same node, keeps the values from the end of its start-up, because other
    /// clients may change a running node. Only its DaemonSet and static pods and `passingLabels` are updated.
    func updated(by other: SeenNode) -> SeenNode {
        guard self.node.name == other.node.name, self.sinceMillis == other.sinceMillis else {
            return other.isOlder(than: self) ? self : other.awaitingAgents(of: self)
        }
        var updated = self.isSettled ? self : other.awaitingAgents(of: self)
        if self.isSettled { updated.owned = other.owned }
        updated.passingLabels = self.passingLabels
        for (key, value) in (self.isSettled ? other : self).node.labels where updated.node.labels[key] == nil {
            updated.passingLabels[key] = value
        }
        return updated
    }

    /// A starting node may not have all its DaemonSet pods and GPU labels yet, so it is assumed to get those of the
    /// previous node.
    private func awaitingAgents(of before: SeenNode) -> SeenNode {
        guard !self.isSettled else { return self }
        var node = self
        node.owned.formMaximum(before.owned)
        for (key, value) in before.node.labels where node.node.labels[key] == nil && key.hasPrefix("nvidia.com/") {
            node.node.labels[key] = value
        }
        return node
    }

    /// Takes the age of `other` if that is the same node. One that registers before its launch is answered gets another
    /// age from its claim.
    mutating func correctAge(by other: SeenNode) {
        guard self.node.name == other.node.name, self.node.creationSeconds > 0,
            self.node.creationSeconds == other.node.creationSeconds
        else { return }
        self.sinceMillis = other.sinceMillis
    }

    func isOlder(than other: SeenNode) -> Bool {
        (self.sinceMillis, self.node.name) < (other.sinceMillis, other.node.name)
    }
}

/// The requests and host ports of a node's DaemonSet and static pods.
struct OwnedPods: Hashable {
    /// The summed requests. The resource `pods` holds the number of pods.
    var requests = ResourceAmounts()
    var ports: Set<HostPort> = []
    /// How many of the pods belong to DaemonSets.
    private(set) var daemonCount: Int = 0

    mutating func add(_ pod: PodState) {
        self.requests.addPod(pod)
        // A static pod's controller is its node.
        if pod.node == nil || pod.controllerName != pod.node?.rawValue { self.daemonCount += 1 }
        if pod.hasHostPorts { self.ports.formUnion(pod.constraints.hostPorts) }
    }

    mutating func formMaximum(_ other: OwnedPods) {
        self.requests.formMaximum(other.requests)
        self.ports.formUnion(other.ports)
        self.daemonCount = max(self.daemonCount, other.daemonCount)
    }
}

extension NodeOffering {
    /// Whether a node of this kind may belong to the offering.
    func isOf(_ kind: SeenNode.Kind) -> Bool {
        kind.pool == self.pool && kind.instanceType == self.key.instanceType && kind.zone == self.key.zone
            && kind.capacityType ?? self.key.capacityType == self.key.capacityType
    }
}

extension NodeState {
    /// The machine type, zone and capacity type, from the labels that clouds and node managers write.
    func kind(in pool: String) -> SeenNode.Kind? {
        let type = self.labels["node.kubernetes.io/instance-type"] ?? self.labels["beta.kubernetes.io/instance-type"]
        let zone =
            self.labels["topology.kubernetes.io/zone"] ?? self.labels["failure-domain.beta.kubernetes.io/zone"]
        guard let type, let zone else { return nil }
        return SeenNode.Kind(pool: pool, instanceType: type, zone: zone, capacityType: self.capacityType)
    }

    private var capacityType: CapacityType? {
        if let text = self.labels["karpenter.sh/capacity-type"] { return CapacityType(rawValue: text) }
        if let text = self.labels["eks.amazonaws.com/capacityType"] {
            return ["SPOT": .spot, "ON_DEMAND": .onDemand, "CAPACITY_BLOCK": .reserved][text]
        }
        return NodeState.isSpot(self.labels) ? .spot : nil
    }
}
