public import SchedulingModel

/// The contents of `berth.yaml`. Every field has a default, so an empty file is valid.
public struct BerthConfiguration: Hashable, Sendable {
    /// The `schedulerName` of pods that Berth's controller binds itself, without kube-scheduler.
    public static let bindingSchedulerName = "berth"

    /// Berth places pods whose `schedulerName` is one of these.
    public var schedulerNames = ["default-scheduler", Self.bindingSchedulerName, "berth-extended"]
    /// The entries of `schedulerNames` that are kube-schedulers with Berth's extender. Berth assumes that they bind
    /// pods according to its plan.
    public var extendedSchedulerNames = ["berth-extended"]
    /// The scheduling gate of pods that wait for Berth to release them.
    public var placementGate = "berth.dev/placement"
    public var topology = TopologySettings()
    public var allReduce = AllReduceModel()
    public var sharedDevicesAllocationPolicy = SharedDevicesAllocationPolicy.distributed
    /// Whether a container that requests one GPU, without any annotation about sharing, may be placed on a shared GPU.
    public var gpuSharing = GPUSharingRule.allowed
    /// Memory in MiB by GPU product, spelled as in the node label. Takes precedence over labels and the built-in table.
    public var deviceMemoryMiB: [String: Int64] = [:]
    /// The size of one unit of `aliyun.com/gpu-mem`.
    public var gpushareMemoryUnit = GPUShareMemoryUnit.gibibytes
    /// DRA drivers whose devices only Berth allocates (`resource.k8s.io`). The controller binds a pod with claims only
    /// if all drivers of its devices are listed here.
    public var ownedDeviceDrivers: Set<String> = []
    package var health = HealthSettings()
    public var limits = Limits()
    public var preemption = Preemption.enabled
    public var nominations = Nominations.released
    package var queue = QueuePolicy.standard
    /// Whether a plan has no settings, and only advises on the pools that it finds.
    package var isUnwritten: Bool = false
    /// Whether Berth may suspend Jobs. Not a setting: the controller clears it if it lacks the right.
    package var maySuspendJobs: Bool = true
    /// Whether a take-back may delete pods, and so pass their disruption budgets. Not a setting either.
    package var mayPassBudgets: Bool = true
    /// The node pools to buy from for pending pods.
    public var pools: [PoolSettings] = []
    /// Whether the pools are derived from the cluster's own objects (`pools: auto`).
    public var findsPools = false
    public var capacity = CapacitySettings()
    package var catalog = InstanceCatalog()
    public var aws: AWSSettings?
    /// Nil: Berth does not read from Prometheus.
    public var prometheus: PrometheusSettings?

    public init() {}

    public struct TopologySettings: Hashable, Sendable {
        public var preset = TopologyPreset.auto
        /// Widest first. Nil: the levels of the preset.
        public var levels: [TopologyLevel]?
        /// The label keys that name an NVLink domain, most specific first. Only the first key that any node has is
        /// used.
        public var nvlinkLabelKeys = TopologyPreset.nvlinkLabelKeys

        public init() {}
    }

    /// The device plugin's flag `--shared-devices-allocation-policy`. No node label shows its value.
    public enum SharedDevicesAllocationPolicy: String, Hashable, Sendable, CaseIterable {
        case distributed
        case packed

        package var chooser: DevicePool.Chooser {
            switch self {
            case .distributed: .pluginDistributed
            case .packed: .pluginPacked
            }
        }
    }

    /// The default for pods without the annotation `berth.dev/gpu-sharing`.
    public enum GPUSharingRule: String, Hashable, Sendable, CaseIterable {
        case allowed
        case forbidden
    }

    /// Whether pods may preempt pods of lower priority.
    public enum Preemption: String, Hashable, Sendable, CaseIterable {
        case enabled
        case never
    }

    /// Which pods get `status.nominatedNodeName`, so that kube-scheduler reserves their node against pods of the same
    /// or lower priority. Each case also includes the pods of the cases above it.
    public enum Nominations: String, Hashable, Sendable, CaseIterable {
        /// Pods for which other pods are evicted.
        case preemptors
        /// Pods whose scheduling gate is about to be removed, and gated members that keep the nodes bought for their gang.
        case released
        /// Also single pods without a gate, which kube-scheduler places by itself.
        case planned
    }

    /// The gpushare device plugin's flag `--memory-unit`.
    public enum GPUShareMemoryUnit: String, Hashable, Sendable, CaseIterable {
        case gibibytes = "GiB"
        case mebibytes = "MiB"

        package var inMiB: Int64 {
            switch self {
            case .gibibytes: 1024
            case .mebibytes: 1
            }
        }
    }

    public struct Limits: Hashable, Sendable {
        /// The number of steps that the search for one gang may take; nil for the planner's default.
        public var searchSteps: Int?

        public init() {}
    }
}

extension BerthConfiguration {
    /// Whether the controller buys nodes, as far as the settings tell.
    package var buysNodes: Bool { self.findsPools || self.pools.contains { $0.provider != nil } }

    /// Whether the settings limit the pool's purchases. A discovered pool has the limits of its source.
    package func limitsPurchases(of pool: PoolSettings) -> Bool {
        // A limit on an accelerator that the machines lack limits nothing.
        let devices: Set<ResourceName?> = Set(pool.instanceTypes.map { pool.machine($0)?.deviceResource })
        let hasLimit: Bool = pool.limits.keys.contains {
            !$0.isAccelerator || devices.contains($0) || devices.contains(nil)
        }
        return pool.statesMaxNodes || hasLimit
            || pool.maxPerHourMicroUSD ?? self.capacity.maxPerHourMicroUSD ?? self.capacity.maxPerMonthMicroUSD != nil
    }

    package static let limitHint: String =
        "a line such as `maxNodes: 8`, `limits: {nvidia.com/gpu: 64}` or `maxUSDPerHour: 100`"

    /// Names of levels that every cluster has.
    package static let reservedLevelNames = ["host", "kubernetes.io/hostname", "nvlink"]

    /// 1 EiB. Larger values are clamped to this limit, so that sums over a thousand devices cannot overflow.
    package static let deviceMemoryMiBLimit: Int64 = 1 << 40
}

extension BerthConfiguration {
    /// The minimum timeout for a machine to become a usable node: the largest `bootSeconds` of any pool plus five
    /// minutes.
    package var joinSeconds: Int64 { (self.pools.map(\.bootSeconds).max() ?? 0) + 300 }
}
