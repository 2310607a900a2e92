/// Devices of one kind on one node that are requested by one resource name.
///
/// Device indices run from 0 to `deviceCount - 1`. An index only tells devices apart: Kubernetes seldom reports which
/// physical device a pod uses. A client is a pod that uses a device.
public struct DevicePool: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// One pod per device, or several pods that declare fractions of it.
        case exclusive
        /// Each device is allocated up to `slotsPerDevice` times.
        case shared(slotsPerDevice: Int, isolation: Isolation)
    }

    public enum Isolation: Hashable, Sendable {
        /// Clients share memory without limits. A declared amount is not enforced.
        case timeSlicing
        /// Each client is limited to an equal share of the memory.
        case mps
        /// A node agent enforces what each client declares (HAMi, Volcano vGPU, gpushare).
        case declared
    }

    /// The component that picks the device for a pod, and its rule.
    public enum Chooser: Hashable, Sendable {
        /// The plugin picks the device with the fewest clients, and breaks ties by chance. This is its default for
        /// shared devices.
        case pluginDistributed
        /// The plugin picks the device with the most clients that has a free slot, and breaks ties by chance.
        case pluginPacked
        /// The planner picks the device, and the node's agent follows.
        case planner
    }

    public var resource: ResourceName
    public var kind: Kind
    /// The MIG profile if each device is a MIG slice, for example `1g.5gb`.
    public var migProfile: String?
    public var product: String?
    /// Healthy devices (cards, or slices for MIG).
    public var deviceCount: Int
    /// MiB on each device; nil if unknown.
    public var memoryMiBPerDevice: Int64?
    /// The memory of each device in MiB, by index. Empty if all devices have the same amount; otherwise
    /// `memoryMiBPerDevice` is the largest amount.
    public var memoryMiBByDevice: [Int64] = []
    public var chooser: Chooser

    public init(
        resource: ResourceName, kind: Kind, migProfile: String? = nil, product: String? = nil, deviceCount: Int,
        memoryMiBPerDevice: Int64? = nil, chooser: Chooser = .planner
    ) {
        self.resource = resource
        self.kind = kind
        self.migProfile = migProfile
        self.product = product
        self.deviceCount = deviceCount
        self.memoryMiBPerDevice = memoryMiBPerDevice
        self.chooser = chooser
    }

    /// How much less memory the device has than the largest of the pool.
    public func missingMiB(at index: Int) -> Int64 {
        guard let most = self.memoryMiBPerDevice, self.memoryMiBByDevice.indices.contains(index) else { return 0 }
        return max(0, most - self.memoryMiBByDevice[index])
    }

    /// The initial load of each device, when no pod uses the pool.
    public var idleLoads: [DeviceLoad] {
        var loads = Array(repeating: DeviceLoad(), count: max(0, self.deviceCount))
        for index in loads.indices where !self.memoryMiBByDevice.isEmpty {
            loads[index].missingMiB = self.missingMiB(at: index)
        }
        return loads
    }

    /// The maximum number of clients per device.
    public var slotsPerDevice: Int {
        switch self.kind {
        case .exclusive: 1
        case .shared(let slots, _): slots
        }
    }

    /// The memory counted for a client that declares none: an equal share of the device's memory.
    public var memoryMiBPerSlot: Int64? {
        self.memoryMiBPerDevice.map { $0 / Int64(max(1, self.slotsPerDevice)) }
    }

    /// The maximum memory that one client may use; nil if unknown.
    public var memoryMiBLimitPerClient: Int64? {
        switch self.kind {
        case .shared(_, .mps): self.memoryMiBPerSlot
        case .shared(_, .timeSlicing), .shared(_, .declared), .exclusive: self.memoryMiBPerDevice
        }
    }
}

/// What a pod requests of the devices of one resource name.
public struct DeviceRequest: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// Whole devices, not shared with other pods.
        case whole
        /// A slot on a device that other pods may use too. A whole device also satisfies the request.
        case slot
        /// A MIG slice of this profile.
        case mig(profile: String)
        /// A declared part of a device, in memory or thousandths.
        case fraction
    }

    public var resource: ResourceName
    public var kind: Kind
    /// The number of devices, slots, slices or fractions, each on a different device.
    public var count: Int
    /// Declared memory on each device; nil if the pod declares none.
    public var memoryMiBPerDevice: Int64?
    /// Declared thousandths of each device; nil if the pod declares none.
    public var thousandthsPerDevice: Int?
    /// Whether the pod needs unused devices although it takes only a part of them. Other pods may join later.
    public var needsIdleDevices = false
    /// Whether the node must have exactly one device. Only such a node of GKE gives a container several MPS shares.
    package var needsSingleDevice: Bool = false
    /// Whether the pod accepts a slot only because it has not forbidden one.
    package var prefersWholeDevices: Bool = false
    /// Whether the pod asks for the emptiest device of its node, not the fullest.
    package var prefersEmptyDevices: Bool = false
    /// Whether the pod asks for the node with the most free devices.
    package var prefersEmptyNodes: Bool = false

    public init(
        resource: ResourceName, kind: Kind, count: Int, memoryMiBPerDevice: Int64? = nil,
        thousandthsPerDevice: Int? = nil
    ) {
        self.resource = resource
        self.kind = kind
        self.count = count
        self.memoryMiBPerDevice = memoryMiBPerDevice
        self.thousandthsPerDevice = thousandthsPerDevice
    }

    /// Whether devices of `pool` can serve this request at all, regardless of their current load.
    ///
    /// - A whole-device request is never served by a shared device or a MIG slice.
    /// - A slot request is served by any kind of device, with two exceptions. A request for several slots is refused if
    ///   a plugin picks among shared devices, because the plugin may allocate one device twice. A request that declares
    ///   neither memory nor thousandths is refused if a node agent enforces fractions, because the agent would give the
    ///   pod the whole card.
    /// - A fraction is served by a device whose node agent enforces fractions, or by an exclusive device. An exclusive
    ///   device is then shared only with other fractions.
    public func isServed(by pool: DevicePool) -> Bool {
        guard self.resource == pool.resource, !self.needsSingleDevice || pool.deviceCount == 1 else { return false }
        switch (self.kind, pool.kind) {
        case (.whole, .exclusive): return pool.migProfile == nil
        case (.whole, .shared): return false
        case (.slot, .exclusive): return true
        case (.slot, .shared(_, .declared)):
            return self.memoryMiBPerDevice != nil || self.thousandthsPerDevice != nil
        case (.slot, .shared): return self.count == 1 || pool.chooser == .planner
        case (.mig(let profile), .exclusive): return pool.migProfile == profile
        case (.mig(let profile), .shared):
            return pool.migProfile == profile && (self.count == 1 || pool.chooser == .planner)
        case (.fraction, .exclusive): return pool.migProfile == nil
        case (.fraction, .shared(_, .declared)): return true
        case (.fraction, .shared(_, .timeSlicing)), (.fraction, .shared(_, .mps)): return false
        }
    }

    /// The memory that this request takes on a device of `pool`; nil if the pool's memory is unknown.
    ///
    /// - Parameter index: The index of the device; nil for the device with the most memory.
    public func memoryMiB(on pool: DevicePool, at index: Int? = nil) -> Int64? {
        if let declared = self.memoryMiBPerDevice { return declared }
        guard let largest = pool.memoryMiBPerDevice else { return nil }
        let memory = largest - (index.map(pool.missingMiB) ?? 0)
        if let thousandths = self.thousandthsPerDevice {
            let product = memory.multipliedFullWidth(by: Int64(min(max(thousandths, 0), 1000)))
            return Int64(1000).dividingFullWidth(product).quotient
        }
        return memory / Int64(max(1, pool.slotsPerDevice))
    }
}

/// One device assigned to one pod.
public struct DeviceAssignment: Hashable, Sendable {
    public var resource: ResourceName
    public var index: Int
    public var kind: DeviceRequest.Kind
    /// The memory that the pod takes on the device; nil for a whole device, or if unknown.
    public var memoryMiB: Int64?
    public var thousandths: Int?
    /// Whether `index` is only a guess. False if the API reports the device, or if the node's agent follows the
    /// planner's choice.
    public var isAssumed: Bool

    public init(
        resource: ResourceName, index: Int, kind: DeviceRequest.Kind, memoryMiB: Int64? = nil,
        thousandths: Int? = nil, isAssumed: Bool = true
    ) {
        self.resource = resource
        self.index = index
        self.kind = kind
        self.memoryMiB = memoryMiB
        self.thousandths = thousandths
        self.isAssumed = isAssumed
    }
}
