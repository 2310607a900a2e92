/// A pod's use of a volume that can limit where other pods run.
public enum VolumeUse: Hashable, Sendable {
    /// Volumes that only this pod uses. A node can attach a limited number of volumes per CSI driver.
    case attached(driver: String, count: Int)
    /// A volume that several pods use. A node attaches it once for all of them.
    case shared(volume: String, driver: String)
    /// A claim with access mode `ReadWriteOncePod`: only one pod in the whole cluster may use it at a time.
    case onePod(claim: String)
    /// A disk declared in the pod's own spec. Pods on one node can share it only if all of them mount it read-only.
    case inlineDisk(name: String, isReadOnly: Bool)
    /// A claim that will bind to the first of these volumes that the node can reach and that no other claim uses.
    case takesOne(of: [FreeVolume], storageClass: String)

    /// The claim that takes a free volume for several pods; nil for all other uses.
    package var sharedClaim: String? {
        if case .takesOne(let volumes, _) = self { volumes.first?.sharedClaim } else { nil }
    }

    /// Whether the use on one node affects pods on other nodes.
    public var isDecidedClusterWide: Bool {
        switch self {
        case .onePod, .takesOne: true
        case .attached, .shared, .inlineDisk: false
        }
    }
}

/// A volume that exists and is bound to no claim.
public struct FreeVolume: Hashable, Sendable {
    public var name: String
    /// The node must match all of these.
    public var nodes: [NodeSelector]
    /// `namespace/name` of the claim that wants the volume, if several pods use that claim. They all get one volume.
    package var sharedClaim: String?

    public init(name: String, nodes: [NodeSelector]) {
        self.name = name
        self.nodes = nodes
    }

    public func isReachable(from node: NodeState) -> Bool {
        self.nodes.allSatisfy { $0.matches(name: node.name, labels: node.labels) }
    }
}

/// Where a pod's requests come from, for messages. No decision depends on it.
public struct DemandOrigins: Hashable, Sendable {
    /// A claim that restricts the pod to some nodes.
    public struct Volume: Hashable, Sendable {
        public var claim: String
        /// Nil if the volume does not exist yet.
        public var volume: String?
        /// The node must match all of these.
        public var nodes: [NodeSelector]

        public init(claim: String, volume: String?, nodes: [NodeSelector]) {
            self.claim = claim
            self.volume = volume
            self.nodes = nodes
        }
    }

    /// What one container requests of a resource.
    public struct Share: Hashable, Sendable {
        public var container: String
        public var resource: ResourceName
        public var count: Int64

        public init(container: String, resource: ResourceName, count: Int64) {
            self.container = container
            self.resource = resource
            self.count = count
        }
    }

    public var volumes: [Volume] = []
    /// Claims that will bind to one of the existing free volumes.
    package var unboundClaims: [String] = []
    /// The accelerator requests of each container. Empty unless several containers request accelerators.
    public var shares: [Share] = []
    /// The overhead that the runtime class adds to the containers' requests.
    public var overhead = ResourceAmounts()
    /// Whether a running pod's requests include an increase that its kubelet has deferred.
    package var hasDeferredResize = false
    package var invalidCause: InvalidCause?

    public init() {}

    public var isEmpty: Bool {
        self.volumes.isEmpty && self.unboundClaims.isEmpty && self.shares.isEmpty && self.overhead.isEmpty
            && !self.hasDeferredResize && self.invalidCause == nil
    }
}

/// Holds `DemandOrigins` on the heap. Most pods have none, so a reference keeps `PodState` small.
final class DemandOriginsBox: Hashable, Sendable {
    let value: DemandOrigins

    /// Returns nil if `value` is empty.
    init?(_ value: DemandOrigins) {
        if value.isEmpty { return nil }
        self.value = value
    }

    static func == (lhs: DemandOriginsBox, rhs: DemandOriginsBox) -> Bool { lhs === rhs || lhs.value == rhs.value }

    func hash(into hasher: inout Hasher) { hasher.combine(self.value) }
}
