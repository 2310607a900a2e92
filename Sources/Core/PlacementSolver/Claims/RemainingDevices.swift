import SchedulingModel

/// What is left of one node's devices. Searches change their own copy.
struct RemainingDevices: Equatable {
    /// For each device, the number of claims that hold it.
    var holders: [Int32]
    /// What is left of each counter of the inventory.
    var counters: [Int64]
    /// What is left of each capacity. `InventoryLayout.firstCapacity` gives the first one of a device.
    var capacities: [Int64]

    /// The state with no device in use.
    init(_ layout: InventoryLayout) {
        self.holders = Array(repeating: 0, count: layout.deviceCount)
        self.counters = layout.inventory.counters.map(\.amount)
        self.capacities = layout.inventory.devices.flatMap { $0.capacities.map(\.amount) }
    }

    init(holders: [Int32], counters: [Int64], capacities: [Int64]) {
        self.holders = holders
        self.counters = counters
        self.capacities = capacities
    }

    /// Books the device for a claim, or frees it if `sign` is -1.
    mutating func book(_ device: Int, _ amounts: [Int64], sign: Int64, _ layout: InventoryLayout) {
        let before = self.holders[device]
        self.holders[device] += Int32(sign)
        // A device reduces its shared counters only once, however many claims hold it.
        if before == 0 || self.holders[device] == 0 {
            for draw in layout.inventory.devices[device].draws {
                self.counters[draw.counter] = self.counters[draw.counter].subtractingSaturated(sign * draw.amount)
            }
        }
        let first = layout.firstCapacity[device]
        for (offset, amount) in amounts.enumerated() {
            self.capacities[first + offset] = self.capacities[first + offset].subtractingSaturated(sign * amount)
        }
    }

    /// Whether the shared counters have enough left for the device.
    @inline(__always)
    func canDraw(_ device: Int, _ layout: InventoryLayout) -> Bool {
        for draw in layout.inventory.devices[device].draws where self.counters[draw.counter] < draw.amount {
            return false
        }
        return true
    }
}
