import KubernetesAPI
import SchedulingModel

/// One driver's pool of devices, read from the ResourceSlices of its newest generation.
struct PublishedPool {
    struct ID: Hashable, Comparable {
        let driver: String
        let name: String

        static func < (lhs: Self, rhs: Self) -> Bool { (lhs.driver, lhs.name) < (rhs.driver, rhs.name) }
    }

    struct Device {
        let published: PublishedDevice
        let reach: ResourceSlice.Reach
    }

    let id: ID
    /// In kube-scheduler's order of allocation: by slice, then by position in the slice.
    let devices: [Device]
    let counterSets: [ResourceSlice.CounterSet]
    /// Whether all slices exist and are readable. Devices of an incomplete pool cannot be allocated.
    let isComplete: Bool
    /// Whether some devices have to be prepared before a pod is bound. kube-scheduler tries such pools last.
    let hasBindingConditions: Bool
    /// The nodes that the slices name explicitly with `nodeName`.
    let nodeNames: Set<String>
    /// Whether several nodes can use some of the devices.
    let reachesSeveralNodes: Bool

    /// - Parameter slices: All slices of the pool, including old generations.
    init(_ id: ID, _ slices: [ResourceSlice]) {
        self.id = id
        let newest = slices.map(\.pool.generation).max() ?? 0
        let current = slices.filter { $0.pool.generation == newest }.sorted { $0.metadata.name < $1.metadata.name }
        self.devices = current.flatMap { slice in
            slice.devices.compactMap { device in
                (slice.reach ?? device.reach).map { Device(published: device, reach: $0) }
            }
        }
        self.counterSets = current.flatMap(\.sharedCounters)
        let names = self.devices.map(\.published.name)
        self.isComplete =
            current.count == Int(clamping: current.first?.pool.sliceCount ?? 0) && !current.contains(where: \.hasErrors)
            && Set(names).count == names.count
        self.hasBindingConditions = self.devices.contains { !$0.published.bindingConditions.isEmpty }
        var nodeNames: Set<String> = []
        var reachesSeveral = false
        for reach in self.devices.map(\.reach) + current.compactMap(\.reach) {
            if case .node(let name) = reach { nodeNames.insert(name) } else { reachesSeveral = true }
        }
        self.nodeNames = nodeNames
        self.reachesSeveralNodes = reachesSeveral
    }
}

extension ResourceSlice.Reach {
    func includes(_ name: NodeName, _ labels: [String: String]) -> Bool {
        switch self {
        case .node(let only): only == name.rawValue
        case .nodes(let selector): NodeSelector(selector).matches(name: name, labels: labels)
        case .allNodes: true
        }
    }

    var isOneNode: Bool { if case .node = self { true } else { false } }
}
