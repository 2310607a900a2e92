/// The terms on which a cloud provides a machine.
public enum CapacityType: String, Hashable, Comparable, CaseIterable, Sendable {
    /// Already paid for, as long as the reservation lasts.
    case reserved
    /// Cheap, but the cloud can reclaim it at any time.
    case spot
    case onDemand = "on-demand"

    public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// One machine type in one zone with one capacity type. Clouds run out of capacity per offering, so back-off is also
/// kept per offering.
public struct OfferingKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let instanceType: String
    public let zone: String
    public let capacityType: CapacityType

    public init(instanceType: String, zone: String, capacityType: CapacityType) {
        self.instanceType = instanceType
        self.zone = zone
        self.capacityType = capacityType
    }

    /// The instance type in a node's labels. The catalogue's name also has the attached GPUs, as in `n1-standard-4+1xT4`.
    package static func labelValue(ofType name: String) -> String { String(name.prefix { $0 != "+" }) }

    package var labeledType: String { Self.labelValue(ofType: self.instanceType) }

    public var description: String { "\(self.instanceType) \(self.capacityType.rawValue) in \(self.zone)" }

    public static func < (lhs: Self, rhs: Self) -> Bool {
        if lhs.instanceType != rhs.instanceType { return lhs.instanceType < rhs.instanceType }
        return lhs.zone != rhs.zone ? lhs.zone < rhs.zone : lhs.capacityType < rhs.capacityType
    }
}

/// A machine that can be bought, with the node that it would become.
public struct NodeOffering: Hashable, Sendable {
    public var pool: String
    public var key: OfferingKey
    /// Millionths of a US dollar for one node and hour.
    public var pricePerHourMicroUSD: Int64
    /// Expected interruptions of one node per hour; 0 if the cloud does not reclaim it.
    public var interruptionsPerHour: Double
    /// The node as it will be once its device plugin has registered. Its name is never used.
    public var template: NodeState
    /// The machine's total capacity, including the part that is not allocatable. It counts towards the pool's limits.
    public var capacity = ResourceAmounts()
    /// The number of accelerators in the machine. If `capacity` states none, those of the template's device pools.
    package var deviceCount: Int {
        self.capacity.entries.first { $0.name.isExtended }.map { Int(clamping: $0.amount) } ?? self.template.cardCount
    }
    /// Whether Berth currently must not buy this offering, for example because the last launch was refused.
    package var isBlocked = false
    /// Whether the price is a guess, or that of another region or year.
    package var isPriceEstimated = false
    /// The price of the same machine on demand, even if the pool may not buy that. Nil if unknown.
    package var onDemandPerHourMicroUSD: Int64?
    /// How many more machines the offering can supply at most: what its capacity reservation holds, or fewer than it has just
    /// refused. Nil if unknown.
    package var supplyLimit: Int?
    /// When the cloud begins to terminate the machines of a Capacity Block, in seconds since 1970.
    package var endSeconds: Int64?
    /// Nil unless Berth's own machines have corrected `interruptionsPerHour`.
    package var lesson: Lesson?

    public init(
        pool: String, key: OfferingKey, pricePerHourMicroUSD: Int64, interruptionsPerHour: Double = 0,
        template: NodeState
    ) {
        self.pool = pool
        self.key = key
        self.pricePerHourMicroUSD = pricePerHourMicroUSD
        self.interruptionsPerHour = interruptionsPerHour
        self.template = template
        self.template.isSpot = key.capacityType == .spot
    }
}

/// Offerings that share a name and a node limit.
public struct NodePool: Hashable, Sendable {
    /// The label with the pool's name on nodes that were bought for it.
    public static let label = "berth.dev/pool"
    /// The label with the client token of a node's launch. Not every provider sets it.
    package static let launchLabel: String = "berth.dev/launch"

    public var name: String
    public var offerings: [NodeOffering]
    /// Current nodes of the pool, including those that have not joined yet.
    public var nodeCount: Int
    /// The pool is not scaled down below this number.
    public var minNodes: Int
    /// No more nodes are bought beyond this number.
    public var maxNodes: Int
    /// The narrowest topology level that all nodes of one launch are guaranteed to share. Nil guarantees only the zone.
    public var launchLevel: Int?
    /// Whether all nodes of one launch are guaranteed to share one NVLink domain.
    public var launchSharesNVLink: Bool
    /// If several pools could run the same workload, nodes are bought from the one with the highest priority, whatever
    /// it costs.
    public var priority = 0
    /// Empty nodes that the pool keeps ready for future pods, in addition to nodes in use.
    public var warmNodes = 0
    /// Whether pods may be moved off under-used nodes so that these can be scaled down. Empty nodes are scaled down in
    /// any case.
    public var movesPods = true
    /// Minimum node counts for certain times, in any order. At any time, the pool's minimum is the largest of
    /// `minNodes` and the active schedules.
    public var schedules: [ScheduledMinimum] = []
    /// The time from a machine's launch to a usable node. Nodes for a schedule are bought this long before its window
    /// opens.
    public var bootSeconds: Int64 = 0
    /// How long the provider may wait for capacity before it abandons a launch; 0 if the provider accepts or refuses a
    /// launch immediately.
    public var launchWaitSeconds: Int64 = 0
    /// The node labels that identify the pool's cluster-autoscaler node group among groups with the same machine type.
    /// Set only for pools that use ProvisioningRequests.
    package var groupLabels: [String: String] = [:]
    /// See `LaunchClaim.provider`.
    package var providerText: String = ""
    /// Limits on how many nodes may be disrupted at once. If several budgets are active, the most restrictive applies.
    public var disruptionBudgets: [NodeDisruptionBudget] = []
    /// Whether the machines belong to a group that automatically replaces each lost machine.
    public var replacesLostMachines = false
    /// Whether a launch can still fail after the provider has returned the machines' names, as with Karpenter
    /// NodeClaims. The provider's list of machines shows such a failure at once, and the gang's other machines are then
    /// deleted.
    public var launchesFailLate = false
    /// The maximum total capacity of the pool's machines, by resource.
    public var limits: [ResourceName: Int64] = [:]
    /// The machines of all pools with the same `limitGroup` count together towards `limits`.
    public var limitGroup: String?
    /// The total capacity of the current machines of this pool and of the other pools in its `limitGroup`.
    public var used = ResourceAmounts()
    /// The pods that DaemonSets will create on new nodes. Each pod runs only on nodes that it selects and whose taints
    /// it tolerates. The offerings' node templates do not include these pods.
    public var daemons: [PodState] = []
    /// The labels and allocatable amounts that the pool's settings declare for every node, as opposed to values from a
    /// machine catalogue. The offerings' node templates include them.
    public var declaredLabels: [String: String] = [:]
    public var declaredAllocatable = ResourceAmounts()
    /// The limits on spending that apply to the pool. Every pool has a copy of those that cover all pools.
    public var spendLimits: [SpendLimit] = []
    /// Whether Karpenter or cluster-autoscaler creates the machines. That autoscaler also buys for ordinary pods.
    package var isBesideAutoscaler = false
    /// Whether Karpenter launches the machines, so that a launch may allow an `OfferingRange`.
    package var usesNodeClaims: Bool = false
    /// Whether the pool's zones are only those that Berth has discovered, so that its NodePool may have more.
    package var mayHaveOtherZones: Bool = false
    /// Whether a machine gets EFA interfaces only if its launch asks for them.
    package var attachesEFAOnRequest = false
    /// Whether a deleted machine stays until cluster-autoscaler removes it, and may be used again until then.
    package var reusesLeavingNodes = false
    /// The labels of nodes that others have added to the same NodePool or node group. They predict the pool's nodes.
    package var peerLabels: [String: String] = [:]
    /// The age at which the provider ends a machine; nil for none.
    package var nodeLifeSeconds: Int64?
    /// The least time for which a node's pods must not have changed before the node is scaled down or emptied.
    package var consolidateAfterSeconds: Int64 = 0
    /// The conditions on labels whose values each launch chooses for its pods. The templates do not have these labels.
    package var openLabels: [LabelRequirement] = []

    public init(
        name: String, offerings: [NodeOffering], nodeCount: Int = 0, minNodes: Int = 0, maxNodes: Int = 1000,
        launchLevel: Int? = nil, launchSharesNVLink: Bool = false
    ) {
        self.name = name
        self.offerings = offerings
        self.nodeCount = nodeCount
        self.minNodes = minNodes
        self.maxNodes = maxNodes
        self.launchLevel = launchLevel
        self.launchSharesNVLink = launchSharesNVLink
    }

    /// How many more nodes may be bought.
    public var headroom: Int { max(0, self.maxNodes - self.nodeCount) }

    /// The minimum number of nodes at a time, in seconds since 1970. Includes nodes that must be ready when a window
    /// opens.
    public func minNodes(atSeconds seconds: Int64) -> Int {
        let open = self.schedules.filter { $0.window.contains(atSeconds: seconds, leadSeconds: self.bootSeconds) }
            .map(\.minNodes)
        return min(self.maxNodes, max(self.minNodes, open.max() ?? 0))
    }

    /// How many of the pool's nodes may be disrupted simultaneously at this time, in seconds since 1970. Nil: any
    /// number.
    public func disruptionLimit(atSeconds seconds: Int64) -> Int? {
        NodeDisruptionBudget.Reason.allCases.compactMap { self.disruptionLimit(for: $0, atSeconds: seconds) }.min()
    }

    /// Like `disruptionLimit(atSeconds:)`, for one reason.
    package func disruptionLimit(for reason: NodeDisruptionBudget.Reason, atSeconds seconds: Int64) -> Int? {
        self.disruptionBudgets.filter { $0.reasons.contains(reason) && $0.window?.contains(atSeconds: seconds) ?? true }
            .map { $0.allowed(of: self.nodeCount) }.min()
    }

    /// The next time at which a schedule or budget begins or ends.
    public func nextChange(afterSeconds seconds: Int64) -> Int64? {
        let minimums = self.schedules.map {
            $0.window.nextChange(afterSeconds: seconds, leadSeconds: self.bootSeconds)
        }
        let budgets = self.disruptionBudgets.map { $0.window?.nextChange(afterSeconds: seconds) }
        return (minimums + budgets).compactMap(\.self).min()
    }
}

extension NodeOffering {
    /// Identifies an offering across all pools.
    package struct ID: Hashable, Sendable {
        package var pool: String
        package var key: OfferingKey

        package init(pool: String, key: OfferingKey) {
            self.pool = pool
            self.key = key
        }
    }

    package var id: ID { ID(pool: self.pool, key: self.key) }
}
