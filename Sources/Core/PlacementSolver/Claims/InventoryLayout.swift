import SchedulingModel

/// An inventory in the form that the search for devices needs: arrays of numbers, indexed by device.
///
/// Immutable. Nodes with equal inventories share one layout.
final class InventoryLayout: Sendable {
    let inventory: DeviceInventory
    /// The position of each device's first capacity among those of all devices, with one more entry for the end.
    let firstCapacity: [Int]
    /// The smallest hardware unit that the device belongs to, such as a PCIe root or a partitioned GPU; -1 if unknown.
    let nearGroup: [Int]
    /// The NUMA node of each device: the larger unit around `nearGroup`.
    let wideGroup: [Int]
    /// The device's total capacity. The smallest suitable device is preferred.
    let size: [Int64]
    /// Devices with the same number are equal except for their names.
    let twins: [Int]
    /// For each device, those that use the same shared counters.
    let rivals: [[Int]]
    /// Physical accelerators that only this node can use, each with the devices that are partitions of it.
    let cards: [[Int]]
    /// Whether all devices belong to this node only and are allocated to one claim at a time.
    let isPlain: Bool
    /// Whether `isPlain` holds and no device uses shared counters, so that each device is simply free or taken.
    let hasOnlyWholeDevices: Bool

    var deviceCount: Int { self.inventory.devices.count }
    var capacityCount: Int { self.firstCapacity.last ?? 0 }

    init(_ inventory: DeviceInventory) {
        self.inventory = inventory
        let devices = inventory.devices
        var first = [0]
        for device in devices { first.append(first[first.count - 1] + device.capacities.count) }
        self.firstCapacity = first
        self.nearGroup = Self.groups(of: devices, by: ["parentUUID", "pcieRoot", "pciRoot"])
        self.wideGroup = Self.groups(of: devices, by: ["numaNode", "numa"])
        self.size = devices.map { $0.capacities.reduce(0) { $0.addingSaturated($1.amount) } }
        self.isPlain = devices.allSatisfy { !$0.isReachedByOthers && !$0.servesSeveralClaims }
        self.hasOnlyWholeDevices = self.isPlain && devices.allSatisfy(\.draws.isEmpty)
        let cards = inventory.cards
        let counted = devices.indices.filter { devices[$0].isAccelerator && !devices[$0].isReachedByOthers }
        self.cards = Dictionary(grouping: counted) { cards[$0] }.sorted { $0.key < $1.key }.map(\.value)
        self.twins = Self.twins(inventory)
        self.rivals = Self.rivals(inventory)
    }

    /// Groups devices by the first of these attributes that each has. Equal values get the same number.
    private static func groups(of devices: [ClaimableDevice], by names: [String]) -> [Int] {
        var numbers: [String: Int] = [:]
        return devices.map { device in
            for name in names {
                let found = device.attributes.filter { $0.key.hasSuffix("/\(name)") }.min { $0.key < $1.key }
                guard let found else { continue }
                let value = "\(name) \(found.value)"
                let number = numbers[value] ?? numbers.count
                numbers[value] = number
                return number
            }
            return -1
        }
    }

    private struct Twin: Hashable {
        let device: ClaimableDevice
        let selections: [Int]
    }

    private static func twins(_ inventory: DeviceInventory) -> [Int] {
        var selections = [[Int]](repeating: [], count: inventory.devices.count)
        for (number, selection) in inventory.selections.sorted(by: { $0.key < $1.key }).enumerated() {
            for device in selection.value.matching { selections[device].append(number) }
        }
        var numbers: [Twin: Int] = [:]
        return inventory.devices.indices.map { position in
            var device = inventory.devices[position]
            // Devices that other nodes can use, or that share hardware, keep their name, so that no other device equals
            // them.
            if !device.isReachedByOthers, device.draws.isEmpty { device.name = "" }
            let twin = Twin(device: device, selections: selections[position])
            let number = numbers[twin] ?? numbers.count
            numbers[twin] = number
            return number
        }
    }

    private static func rivals(_ inventory: DeviceInventory) -> [[Int]] {
        var devicesByCounter = [[Int]](repeating: [], count: inventory.counters.count)
        for (position, device) in inventory.devices.enumerated() {
            for draw in device.draws where draw.amount > 0 { devicesByCounter[draw.counter].append(position) }
        }
        return inventory.devices.enumerated().map { position, device in
            let all = Set(device.draws.filter { $0.amount > 0 }.flatMap { devicesByCounter[$0.counter] })
            return all.subtracting([position]).sorted()
        }
    }
}
