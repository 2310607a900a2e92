public import SchedulingModel

/// A call to the provider or the API server about bought nodes. The caller reports the result with
/// `Event.poolFinished`. Performing an action twice is safe.
public struct PoolAction: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// Writes the claim: creates it if its version is 0, otherwise replaces that version. Answered with
        /// `.recorded`.
        case record(LaunchClaim)
        /// Buys the machines of the claim, with its token. Answered with `.launched`, `.underWay` or `.refused`.
        case launch(LaunchClaim)
        /// Removes the claim. Precondition: its version.
        case forget(LaunchClaim)
        /// Deletes machines.
        case delete(pool: String, [MachineID])
        /// Lists the provider's machines in a pool. Answered with `.machines`.
        case list(pool: String)
        /// Adds the taint to the node, replacing one with the same key, or removes it.
        case taint(NodeName, Taint, isPresent: Bool)
        /// Notifies a pod that its node, or a node of its gang, will be interrupted. Writes the annotation
        /// `berth.dev/checkpoint-by` and an event. Precondition: UID.
        case mark(PodTarget, CheckpointMark)
    }

    public let id: ActionID
    public let kind: Kind
    /// For `.delete`, the proof for each machine.
    package var deletions: [MachineDeletion] = []

    public init(id: ActionID, kind: Kind) {
        self.id = id
        self.kind = kind
    }
}

/// Notifies a training pod that a node will be interrupted, so that the pod can write a checkpoint in time.
public struct CheckpointMark: Hashable, Sendable {
    /// The node that is reclaimed or stopped.
    public var node: NodeName
    /// When the node's pods are evicted or, if `comesBack` is set, when the machine stops. In milliseconds since 1970;
    /// nil if unknown.
    public var byMillis: Int64?
    /// Whether the stop is temporary (a reboot or maintenance). The node's pods are then not evicted; they end when the
    /// machine stops.
    public var comesBack: Bool
    /// The node's report, if the cause is a fault and not the cloud.
    package var fault: String?
    /// Set if the node stays, and Berth evicts the pod for this reason.
    package var eviction: EvictionReason?
    /// Whether an operator's drain causes that eviction.
    package var isForDrain: Bool = false
    /// Set if the pod's service loses its last ready replica: the pod for which a guarantee is taken back.
    package var stopsServiceFor: PodTarget?
    /// The same if the pod's disruption budget holds only until then.
    package var passesBudgetFor: PodTarget?

    public init(node: NodeName, byMillis: Int64?, comesBack: Bool = false) {
        self.node = node
        self.byMillis = byMillis
        self.comesBack = comesBack
    }
}

public enum PoolResult: Hashable, Sendable {
    case succeeded
    /// The claim is written and now has this version.
    case recorded(version: UInt64)
    case launched([MachineID])
    case refused(LaunchRefusal)
    /// The answer to a launch whose machines are still being created.
    case underWay
    /// Sorted by ID, without machines that are being deleted.
    case machines([ListedMachine])
    case notFound
    /// Another client has changed the object since it was read.
    case conflict
    /// The server refused the request.
    case rejected(String)
    /// The action was not performed.
    case unavailable
    /// The action may have been performed, or may still be.
    case unknown
}

/// Why a provider bought nothing. No machine of the launch remains.
public enum LaunchRefusal: String, Hashable, CaseIterable, Sendable {
    case noCapacity
    /// The account's limit is reached. Another zone does not help.
    case quota
    /// Credentials or permissions are missing. Another offering of the pool does not help.
    case denied
    case invalid
}

/// A machine as the provider lists it.
public struct ListedMachine: Hashable, Sendable {
    public var id: MachineID
    public var offering: OfferingKey
    /// The client token of the launch that created the machine; nil if the launch is unknown. Berth leaves a machine
    /// without a token alone, unless a node group created it to replace one of Berth's machines.
    public var token: String?

    public init(id: MachineID, offering: OfferingKey, token: String?) {
        self.id = id
        self.offering = offering
        self.token = token
    }
}

/// What happened to bought machines, for metrics. A process reports only what it has seen itself.
public struct MachineEvent: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// The provider has created the machines. Also reported if the machines are too few and the launch is undone.
        case launched
        /// The node is usable, this long after its launch.
        case joined(afterMillis: Int64)
        /// The first interruption notice for the node has arrived.
        case interrupted
        case givenBack
        /// The machine is gone, and Berth did not delete it.
        case lost
    }

    public var kind: Kind
    public var pool: String
    public var offering: OfferingKey
    public var count: Int
}

/// The machines of one pool and capacity type, and their price per hour.
public struct HeldMachines: Hashable, Sendable {
    public var pool: String
    public var capacityType: CapacityType
    public var count = 0
    /// The total price of the machines at current prices, in millionths of a dollar. A machine whose offering the pool
    /// no longer has counts at the price of its launch.
    public var pricePerHourMicroUSD: Int64 = 0
    /// Their price on demand. Their own price counts if that is unknown.
    package var onDemandPerHourMicroUSD: Int64 = 0

    public init(pool: String, capacityType: CapacityType) {
        self.pool = pool
        self.capacityType = capacityType
    }
}

extension Taint {
    /// Marks a node that is being scaled down: no new pod is scheduled there, and the machine is deleted once the node
    /// is empty.
    public static let scaleDown = Taint(key: Taint.statusPrefix + "berth-giving-back", effect: .noSchedule)

    /// Marks a node that the cloud is about to reclaim. The value is the interruption time in seconds since 1970, or
    /// empty.
    public static func interruption(atSeconds seconds: Int64?) -> Taint {
        Taint(key: Self.interruptionKey, value: seconds.map(String.init) ?? "", effect: .noSchedule)
    }

    public static let interruptionKey = Taint.statusPrefix + "berth-interruption"
}
