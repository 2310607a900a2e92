import SchedulingModel

/// The clients of one device, and how much of it they use.
package struct DeviceLoad {
    /// Pod indices, one entry per client.
    package internal(set) var clients: [Int] = []
    package internal(set) var memoryMiB: Int64 = 0
    package internal(set) var thousandths = 0
    /// Whether a client holds the whole device. Every client of an exclusive device does, unless it requests a
    /// fraction.
    package internal(set) var isTakenWhole = false

    mutating func add(_ device: DeviceAssignment, of pod: Int, in pool: DevicePool) {
        self.clients.append(pod)
        self.memoryMiB = self.memoryMiB.addingSaturated(device.memoryMiB ?? 0)
        self.thousandths += min(max(device.thousandths ?? 0, 0), 1_000_000)
        if device.kind != .fraction && pool.kind == .exclusive { self.isTakenWhole = true }
    }
}
