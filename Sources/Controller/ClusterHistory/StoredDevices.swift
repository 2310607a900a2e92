import SchedulingModel

// The stored forms of devices and amounts. A file may hold any number, so each is clamped when it is read.

private let deviceCounts = 1...4096
private let memoryMiBs: ClosedRange<Int64> = 1...1 << 30

struct StoredDevicePool: Codable, Equatable, Sendable {
    private static let isolations: [DevicePool.Isolation: String] = [
        .timeSlicing: "timeSlicing", .mps: "mps", .declared: "declared",
    ]
    private static let choosers: [DevicePool.Chooser: String] = [
        .pluginDistributed: "distributed", .pluginPacked: "packed",
    ]

    var resource: String
    var count: Int
    var product: String?
    var migProfile: String?
    var memoryMiB: Int64?
    var slots: Int
    /// Nil unless the devices are shared.
    var isolation: String?
    /// Nil if the planner chooses.
    var chooser: String?

    init(_ pool: DevicePool) {
        (self.resource, self.count, self.slots) = (pool.resource.rawValue, pool.deviceCount, pool.slotsPerDevice)
        (self.product, self.migProfile, self.memoryMiB) = (pool.product, pool.migProfile, pool.memoryMiBPerDevice)
        if case .shared(_, let isolation) = pool.kind { self.isolation = Self.isolations[isolation] }
        self.chooser = Self.choosers[pool.chooser]
    }

    var value: DevicePool {
        let isolation = Self.isolations.first { $0.value == self.isolation }?.key
        let slots = self.slots.clamped(to: deviceCounts)
        return DevicePool(
            resource: ResourceName(self.resource),
            kind: isolation.map { .shared(slotsPerDevice: slots, isolation: $0) } ?? .exclusive,
            migProfile: self.migProfile, product: self.product,
            deviceCount: self.count.clamped(to: 0...deviceCounts.upperBound),
            memoryMiBPerDevice: self.memoryMiB?.clamped(to: memoryMiBs),
            chooser: Self.choosers.first { $0.value == self.chooser }?.key ?? .planner)
    }
}

struct StoredDeviceRequest: Codable, Hashable, Sendable {
    private static let kinds: [DeviceRequest.Kind: String] = [.whole: "whole", .slot: "slot", .fraction: "fraction"]

    var resource: String
    /// One of `kinds`, or a MIG profile.
    var kind: String
    var count: Int
    var memoryMiB: Int64?
    var thousandths: Int?

    init(_ request: DeviceRequest) {
        (self.resource, self.count) = (request.resource.rawValue, request.count)
        self.kind = if case .mig(let profile) = request.kind { profile } else { Self.kinds[request.kind] ?? "" }
        (self.memoryMiB, self.thousandths) = (request.memoryMiBPerDevice, request.thousandthsPerDevice)
    }

    var value: DeviceRequest {
        DeviceRequest(
            resource: ResourceName(self.resource),
            kind: Self.kinds.first { $0.value == self.kind }?.key ?? .mig(profile: self.kind),
            count: self.count.clamped(to: deviceCounts), memoryMiBPerDevice: self.memoryMiB?.clamped(to: memoryMiBs),
            thousandthsPerDevice: self.thousandths?.clamped(to: 0...1000))
    }
}

extension ResourceAmounts {
    init(stored: [String: Int64]) {
        self.init(Dictionary(uniqueKeysWithValues: stored.map { (ResourceName($0.key), max(0, $0.value)) }))
    }

    var stored: [String: Int64] { Dictionary(uniqueKeysWithValues: self.entries.map { ($0.name.rawValue, $0.amount) }) }
}

extension Comparable {
    func clamped(to range: ClosedRange<Self>) -> Self { min(max(self, range.lowerBound), range.upperBound) }
}
