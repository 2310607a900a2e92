import SchedulingModel

/// The accelerators of a node that pods can claim through DRA. The HTML page shows them as one more device pool, after
/// the pools of device plugins.
struct ClaimedCards {
    /// The driver of the first device, used as the pool's name.
    let driver: String
    let count: Int
    let product: String?
    private let memoryMiB: Int64?
    /// For each device of the node's DRA inventory, the index of its physical accelerator; nil for other devices.
    private let places: [Int?]

    /// Nil if the node has no accelerators to claim.
    init?(_ node: NodeState) {
        guard let inventory = node.claimableDevices,
            let first = inventory.devices.first(where: \.isAccelerator)
        else { return nil }
        self.driver = first.driver
        self.product = first.product
        // The largest amount is that of a whole card, if the driver also publishes partitions.
        let capacities = inventory.devices.filter(\.isAccelerator).flatMap(\.capacities)
        self.memoryMiB = capacities.filter { $0.name == "memory" || $0.name.hasSuffix("/memory") }.map(\.amount).max()
            .map { ($0 / 1000) >> 20 }
        var numbers: [Int: Int] = [:]
        self.places = zip(inventory.devices, inventory.cards).map { device, card in
            guard device.isAccelerator else { return nil }
            let place = numbers[card] ?? numbers.count
            numbers[card] = place
            return place
        }
        self.count = numbers.count
    }

    var value: ReportValue {
        .object([
            .init("resource", .string(self.driver)), .init("product", .optional(self.product)),
            .init("memoryMiB", .optional(self.memoryMiB)),
            .init("mig", .null), .init("devices", .integer(self.count)), .init("slots", .integer(1)),
        ])
    }

    /// The physical devices that a pod uses, each once, as pairs of pool and device.
    ///
    /// - Parameter pool: The position of this pool among the node's pools.
    func places(of devices: [ClaimedDevice], pool: Int) -> [ReportValue] {
        self.cards(of: devices).map { .array([.integer(pool), .integer($0)]) }
    }

    func cards(of devices: [ClaimedDevice]) -> [Int] {
        let held = devices.filter { !$0.hasAdminAccess && self.places.indices.contains($0.device) }
        return Set(held.compactMap { self.places[$0.device] }).sorted()
    }
}
