public import SchedulingModel

/// A node pool as configured in `berth.yaml`.
public struct PoolSettings: Hashable, Sendable {
    public var name: String
    public var instanceTypes: [String]
    public var zones: [String]
    public var capacityTypes: [CapacityType] = [.spot, .onDemand]
    public var minNodes = 0
    public var maxNodes = 1000
    /// False for a written pool without `maxNodes`.
    package var statesMaxNodes: Bool = true
    /// Limits for the total resources of the pool's machines, in the units of `ResourceAmounts`.
    public var limits: [ResourceName: Int64] = [:]
    /// Pools with the same `limitGroup` count their machines together towards `limits`.
    public var limitGroup: String?
    /// The limit on the hourly price of the pool's machines, in millionths of a dollar; nil for none.
    public var maxPerHourMicroUSD: Int64?
    /// Pools of higher priority are used first, whatever they cost.
    public var priority = 0
    /// The number of empty nodes to keep ready.
    public var warmNodes = 0
    public var consolidation = Consolidation.whenUnderUsed
    /// The least time for which a node's pods must not have changed before the node is scaled down or emptied.
    public var consolidateAfterSeconds: Int64 = 0
    public var schedules: [ScheduledMinimum] = []
    /// Seconds from a machine's launch to a ready node. The default is what AWS uses for scheduled capacity.
    public var bootSeconds: Int64 = 300
    public var disruptionBudgets: [NodeDisruptionBudget] = []
    public var labels: [String: String] = [:]
    public var taints: [Taint] = []
    /// Takes precedence over the amounts derived from the machine type.
    public var allocatable = ResourceAmounts()
    /// What the system reserves on each node in addition to the default estimate.
    public var reserved = ResourceAmounts()
    /// Later entries take precedence.
    package var overlays: [NodeOverlay] = []
    /// The offerings that the cloud does not sell, by Karpenter's metrics.
    package var unavailable: Set<OfferingKey> = []
    /// If there are any, only they are offered as the capacity type `reserved`.
    package var reservations: [CapacityReservation] = []
    package var catalog = InstanceCatalog()
    /// The topology domain that all machines of one launch share: a level's name, or `nvlink`. Nil means the zone.
    public var launchShares: String?
    public var prices: [PriceSetting] = []
    /// What the account pays in its region, as a multiple of the catalogue's prices.
    package var priceFactors: [CapacityType: Double] = [:]
    public var machineTypes: [MachineSetting] = []
    /// How the pool's machines are bought. If nil, plans show what to buy, but Berth buys nothing.
    public var provider: ProviderSetting?

    /// When nodes are scaled down.
    public enum Consolidation: String, Hashable, CaseIterable, Sendable {
        case whenEmpty
        /// Scales down empty nodes, and also nodes whose pods fit on other nodes. Berth moves those pods.
        case whenUnderUsed
    }

    public init(name: String, instanceTypes: [String], zones: [String]) {
        self.name = name
        self.instanceTypes = instanceTypes
        self.zones = zones
    }

    /// A price set by the user, for one zone or for all.
    public struct PriceSetting: Hashable, Sendable {
        public var instanceType: String
        public var capacityType: CapacityType
        public var zone: String?
        public var microUSDPerHour: Int64
        /// Whether the price is a guess, which plans mark.
        package var isEstimate = false

        public init(instanceType: String, capacityType: CapacityType, zone: String? = nil, microUSDPerHour: Int64) {
            self.instanceType = instanceType
            self.capacityType = capacityType
            self.zone = zone
            self.microUSDPerHour = microUSDPerHour
        }
    }

    /// A machine type that the catalogue lacks or that the user overrides.
    public struct MachineSetting: Hashable, Sendable {
        public var name: String
        public var cpuCount: Int64
        public var memoryMiB: Int64
        public var deviceResource: ResourceName
        public var deviceCount: Int
        /// The DRA driver that publishes the devices in place of a device plugin; nil if none is named.
        public var deviceDriver: String?
        /// Nil if unknown.
        public var memoryMiBPerDevice: Int64?
        public var architecture: String
        public var monthlyInterruptionPercent: Double?

        public init(
            name: String, cpuCount: Int64, memoryMiB: Int64, deviceResource: ResourceName = .nvidiaGPU,
            deviceCount: Int = 0, memoryMiBPerDevice: Int64? = nil, architecture: String = "amd64",
            monthlyInterruptionPercent: Double? = nil
        ) {
            self.name = name
            self.cpuCount = cpuCount
            self.memoryMiB = memoryMiB
            self.deviceResource = deviceResource
            self.deviceCount = deviceCount
            self.memoryMiBPerDevice = memoryMiBPerDevice
            self.architecture = architecture
            self.monthlyInterruptionPercent = monthlyInterruptionPercent
        }
    }
}

/// Settings for all pools: estimates of lost work and restart time, delays before scale-down, and hours of use per
/// week.
public struct CapacitySettings: Hashable, Sendable {
    public var lostWorkHours = 0.25
    /// Whether all work that gets a new pod counts as resuming.
    package var jobsResume: Bool = false
    /// Whether a job that would repeat and states no run time gets one try on spot. Nil for the default.
    package var triesSpotOnce: Bool?
    public var restartHours = 0.2
    /// How long a bought node has to be empty before it is removed.
    public var emptyDelaySeconds = 300.0
    /// How long a bought node may be unreachable or not ready before its machine is deleted.
    public var unreadyDelaySeconds = 1200.0
    /// How long the pods on a bought node have to stay the same before they may be moved.
    public var consolidateAfterSeconds = 600.0
    /// Hours of use per week, for the monthly cost.
    public var hoursPerWeek = 168.0
    /// The limit on the hourly price of all bought machines, in millionths of a dollar; nil for none.
    public var maxPerHourMicroUSD: Int64?
    /// The limit on the cost of all bought machines in a calendar month (UTC), in millionths of a dollar; nil for none.
    public var maxPerMonthMicroUSD: Int64?
    /// Whether a gated pod that only another autoscaler can get a node for loses its gate.
    package var leavesPodsToAutoscaler: Bool = true

    public init() {}
}
