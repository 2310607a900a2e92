public import SchedulingModel

/// Facts about all nodes together that decide what a pod's request means: how devices are shared, and which storage
/// drivers limit the number of volumes.
public struct DeviceOffers: Sendable {
    private var nodesWithWholeDevices: [ResourceName: Int] = [:]
    private var nodesWithParts: [ResourceName: Int] = [:]
    private var nodesWithSlots: [ResourceName: Int] = [:]
    private var nodesWithLimit: [String: Int] = [:]
    private var nodesWithKind: [DevicePool: Int] = [:]

    /// Starts with the nodes that the configured pools can buy, so that a request for a shared GPU is recognized before
    /// any such node exists.
    public init(_ configuration: BerthConfiguration) {
        let pools = NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools
        for pool in pools.flatMap(\.offerings).flatMap(\.template.devicePools) {
            self.nodesWithKind[pool.oneDevice, default: 0] += 1
            if pool.handsOutSlots { self.nodesWithSlots[pool.resource, default: 0] += 1 }
        }
    }

    public func adding(_ nodes: [NodeState]) -> DeviceOffers {
        var offers = self
        for node in nodes { offers.count(node, by: 1) }
        return offers
    }

    /// - Parameter delta: 1 for an added node, -1 for a removed one.
    mutating func count(_ node: NodeState, by delta: Int) {
        for pool in node.devicePools {
            self.nodesWithKind[pool.oneDevice, default: 0] += delta
            if case .shared(_, .declared) = pool.kind {
                self.nodesWithParts[pool.resource, default: 0] += delta
            } else {
                self.nodesWithWholeDevices[pool.resource, default: 0] += delta
            }
            if pool.handsOutSlots { self.nodesWithSlots[pool.resource, default: 0] += delta }
        }
        for driver in node.volumeLimits.keys { self.nodesWithLimit[driver, default: 0] += delta }
    }

    struct Summary: Hashable, Sendable {
        /// Resources whose GPUs are shared on every node, by the amount that each pod declares. A pod that requests
        /// only a count of such a resource gets whole GPUs.
        var onlyInParts: Set<ResourceName> = []
        /// Models of Ascend that nodes offer, but that no node's agent shares.
        var unsharedAscend: Set<ResourceName> = []
        /// Resources for which, on some node, one unit is a slot on a shared GPU or a MIG slice instead of a whole GPU.
        var slotResources: Set<ResourceName> = []
        /// CSI drivers that on some node can attach a limited number of volumes.
        var limitedDrivers: Set<String> = []
        /// One device of each kind.
        var kinds: Set<DevicePool> = []
    }

    var summary: Summary {
        Summary(
            onlyInParts: Set(
                self.nodesWithParts.filter { $0.value > 0 && self.nodesWithWholeDevices[$0.key, default: 0] == 0 }.keys),
            unsharedAscend: Set(
                self.nodesWithWholeDevices.filter {
                    $0.value > 0 && $0.key.isAscend && self.nodesWithParts[$0.key, default: 0] == 0
                }.keys),
            slotResources: Set(self.nodesWithSlots.filter { $0.value > 0 }.keys),
            limitedDrivers: Set(self.nodesWithLimit.filter { $0.value > 0 }.keys),
            kinds: Set(self.nodesWithKind.filter { $0.value > 0 }.keys))
    }
}

extension DevicePool {
    fileprivate var oneDevice: DevicePool {
        var pool = self
        (pool.deviceCount, pool.memoryMiBByDevice) = (1, [])
        return pool
    }

    /// Whether one unit of the resource is less than a whole GPU although its name does not say so.
    fileprivate var handsOutSlots: Bool {
        switch self.kind {
        case .shared(_, .timeSlicing), .shared(_, .mps): true
        case .shared(_, .declared): false
        case .exclusive: self.migProfile != nil && DevicePoolReader.migProfile(resource: self.resource) == nil
        }
    }
}
