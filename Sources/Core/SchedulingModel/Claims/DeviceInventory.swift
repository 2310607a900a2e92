/// The devices that drivers publish for the pods of one node to claim (`ResourceSlice`).
///
/// Immutable and shared by all nodes with an equal inventory. To make that possible, names that contain the node's own
/// name are left out, and attribute values are numbers: within one inventory, equal values have equal numbers.
public final class DeviceInventory: Hashable, Sendable {
    /// In kube-scheduler's order: by driver, pool, slice, then the position in the slice.
    public let devices: [ClaimableDevice]
    /// Amounts that several devices draw from, such as the memory of one GPU that its partitions share.
    public let counters: [SharedCounter]
    /// The matching devices for each selection that claims use.
    public let selections: [DeviceSelection: SelectedDevices]
    /// Drivers that have a pool with missing slices, sorted. `devices` contains no device of such a pool.
    public let incompleteDrivers: [String]

    public init(
        devices: [ClaimableDevice], counters: [SharedCounter] = [],
        selections: [DeviceSelection: SelectedDevices] = [:], incompleteDrivers: [String] = []
    ) {
        self.devices = devices
        self.counters = counters
        self.selections = selections
        self.incompleteDrivers = incompleteDrivers
    }

    public static func == (lhs: DeviceInventory, rhs: DeviceInventory) -> Bool {
        lhs === rhs
            || lhs.devices == rhs.devices && lhs.counters == rhs.counters && lhs.selections == rhs.selections
                && lhs.incompleteDrivers == rhs.incompleteDrivers
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(self.devices)
        hasher.combine(self.counters)
        hasher.combine(self.selections)
        hasher.combine(self.incompleteDrivers)
    }
}

/// One device that pods can claim.
public struct ClaimableDevice: Hashable, Sendable {
    /// One capacity of a device, such as its memory. A shareable device divides the amount among its claims. A device
    /// that is not shareable must have at least the amount that a claim requests.
    public struct Capacity: Hashable, Sendable {
        /// The name as the driver publishes it, with or without a domain prefix: `memory`.
        public var name: String
        /// In thousandths of its unit.
        public var amount: Int64
        public var rounding: CapacityRounding

        public init(name: String, amount: Int64, rounding: CapacityRounding = CapacityRounding()) {
            self.name = name
            self.amount = amount
            self.rounding = rounding
        }
    }

    /// The amount that the device draws from a counter while it is allocated.
    public struct Draw: Hashable, Sendable {
        /// A position in the inventory's `counters`.
        public var counter: Int
        /// In thousandths of the counter's unit.
        public var amount: Int64

        public init(counter: Int, amount: Int64) {
            self.counter = counter
            self.amount = amount
        }
    }

    public var driver: String
    /// The name of the device's resource pool; nil if it equals the node's name.
    public var pool: String?
    public var name: String
    /// The model of an accelerator as its driver publishes it, such as `NVIDIA H100 80GB HBM3`.
    package var product: String?
    /// Whether other nodes can use the same device. If so, `driver`, `pool` and `name` identify the device across
    /// nodes.
    public var isReachedByOthers = false
    /// Each attribute's value, encoded as a number, by the attribute's full name. Within one inventory, equal numbers
    /// mean equal values.
    public var attributes: [String: Int] = [:]
    /// Sorted by name.
    public var capacities: [Capacity] = []
    /// Whether several claims may hold the device at once, within its capacities.
    public var servesSeveralClaims = false
    /// False if a claim holds the device but no complete pool lists it, for example while its driver restarts. No other
    /// claim can get such a device.
    public var isPublished = true
    public var draws: [Draw] = []
    /// Device taints. A claim must tolerate them to get the device.
    public var taints: [Taint] = []

    public init(driver: String, pool: String? = nil, name: String) {
        self.driver = driver
        self.pool = pool
        self.name = name
    }
}

/// An amount that several devices of a pool draw from.
public struct SharedCounter: Hashable, Sendable {
    /// `driver/set/counter`, or `driver/pool/set/counter` if devices of other nodes draw from it too.
    public var name: String
    /// In thousandths of its unit.
    public var amount: Int64
    public var isReachedByOthers: Bool

    public init(name: String, amount: Int64, isReachedByOthers: Bool = false) {
        self.name = name
        self.amount = amount
        self.isReachedByOthers = isReachedByOthers
    }
}

/// The devices that a claim accepts: those of a device class that meet further conditions.
public struct DeviceSelection: Hashable, Comparable, Sendable {
    package static let channelClass: String = "compute-domain-default-channel.nvidia.com"

    public var deviceClass: String
    /// CEL expressions, kept for messages. The inventories list the devices that match.
    public var conditions: [String]

    public init(deviceClass: String, conditions: [String] = []) {
        self.deviceClass = deviceClass
        self.conditions = conditions
    }

    public static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.deviceClass != rhs.deviceClass
            ? lhs.deviceClass < rhs.deviceClass : lhs.conditions.lexicographicallyPrecedes(rhs.conditions)
    }
}

/// The devices of an inventory that match one selection, by position.
public struct SelectedDevices: Hashable, Sendable {
    /// The positions of the matching devices, ascending.
    public var matching: [Int]
    /// Devices for which evaluating a condition fails, ascending. kube-scheduler then stops scheduling the pod.
    public var failing: [Int]
    /// The error on the first failing device.
    public var error: String?
    /// Whether Berth cannot evaluate the condition although it may be valid.
    public var isUndecided = false

    public init(matching: [Int], failing: [Int] = [], error: String? = nil) {
        self.matching = matching
        self.failing = failing
        self.error = error
    }
}
