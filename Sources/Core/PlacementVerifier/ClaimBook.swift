import SchedulingModel

/// The claimed devices that are in use.
struct ClaimBook {
    /// Identifies a device or shared counter: by node and position if it belongs to one node, or by name if several
    /// nodes can use it.
    struct Item: Hashable {
        private let node: Int
        private let position: Int
        private let name: String

        init(device position: Int, of inventory: DeviceInventory, on node: Int, _ state: NodeState) {
            let device = inventory.devices[position]
            let isLocal = !device.isReachedByOthers
            self.node = isLocal ? node : -1
            self.position = isLocal ? position : -1
            self.name = isLocal ? "" : "\(device.driver)/\(device.pool ?? state.name.rawValue)/\(device.name)"
        }

        init(counter position: Int, of inventory: DeviceInventory, on node: Int) {
            let counter = inventory.counters[position]
            self.node = counter.isReachedByOthers ? -1 : node
            self.position = counter.isReachedByOthers ? -1 : position
            self.name = counter.isReachedByOthers ? counter.name : ""
        }
    }

    private(set) var holderCounts: [Item: Int] = [:]
    /// The consumed amount of each capacity of a shareable device, by position.
    private(set) var amounts: [Item: [Int64]] = [:]
    /// The amount drawn from each counter.
    private(set) var draws: [Item: Int64] = [:]
    /// The devices of claims that several pods share.
    private(set) var sharedClaims: [String: [Item]] = [:]

    /// Books the devices of one claim.
    ///
    /// - Parameter sharedName: The name of a claim that several pods share. Its devices are booked only once.
    mutating func take(_ devices: [ClaimedDevice], sharedName: String?, on node: Int, _ state: NodeState) {
        // The node may no longer publish any of the devices. The claim then holds nothing.
        guard let inventory = state.claimableDevices,
            devices.contains(where: { inventory.devices.indices.contains($0.device) })
        else { return }
        if let sharedName {
            guard self.sharedClaims[sharedName] == nil else { return }
            self.sharedClaims[sharedName] = devices.filter { inventory.devices.indices.contains($0.device) }
                .map { Item(device: $0.device, of: inventory, on: node, state) }
        }
        for held in devices where !held.hasAdminAccess && inventory.devices.indices.contains(held.device) {
            let item = Item(device: held.device, of: inventory, on: node, state)
            let holderCount = self.holderCounts[item] ?? 0
            self.holderCounts[item] = holderCount + 1
            let device = inventory.devices[held.device]
            for draw in device.draws where holderCount == 0 {
                let counter = Item(counter: draw.counter, of: inventory, on: node)
                self.draws[counter] = (self.draws[counter] ?? 0).addingSaturated(draw.amount)
            }
            if device.servesSeveralClaims { self.add(held.amounts, to: item, device.capacities.count) }
        }
    }

    private mutating func add(_ amounts: [Int64], to item: Item, _ count: Int) {
        let taken = self.amounts[item] ?? Array(repeating: 0, count: count)
        self.amounts[item] = taken.indices.map { index in
            amounts.indices.contains(index) ? taken[index].addingSaturated(amounts[index]) : taken[index]
        }
    }
}
