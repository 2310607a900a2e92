/// The memory budget of shared devices that a device plugin picks. It holds whichever devices the plugin picked.
///
/// The API does not report a client's device, but the plugin's rule limits how many clients a new one can find there.
/// With *n* other clients on *c* devices of *s* slots, the number of these *companions* is at most
///
/// - min(*s* − 1, ⌊*n* / *c*⌋) under `distributed`, because the device with the fewest clients has at most the mean;
/// - min(*s* − 1, *n*) under `packed`, and under any other rule.
///
/// A client is admitted if it and every other client that has not started fit beside that many of the largest others.
///
/// Proof that no client starts on a device with too little memory: take the last admission before its start. The client
/// had not started then, so it was checked. All clients that run at its start were counted then, and some may have
/// ended since. Fewer clients allow neither more companions nor larger ones, so the check still holds.
///
/// So the order of starts does not matter, and removing clients, as trials of preemption and consolidation do, keeps an
/// admitted set valid. If a device holds *q* clients of one size, `distributed` admits *c* · *q* of them.
///
/// The proof assumes that every new client is admitted here, and that no device fails before a client starts.
package struct SlotBudget: Hashable, Sendable {
    /// One slot that is in use or promised.
    package struct Client: Hashable, Sendable {
        /// In the unit of `capacity`.
        package let size: Int64
        /// The device, if the API reports it. The client is then a companion on no other device.
        package let device: Int?
        /// Whether the plugin has already given the client a device.
        package let hasStarted: Bool

        fileprivate var order: (Int64, Int, Int) { (-self.size, self.device ?? -1, self.hasStarted ? 1 : 0) }
    }

    /// Largest first.
    package private(set) var clients: [Client] = []
    private let rule: DeviceRule
    private let deviceCount: Int
    /// MiB of the smallest device. If the memory is unknown, sizes are thousandths and this is 1000.
    private let capacity: Int64

    /// The most slots that count for one request. The import splits larger requests.
    private static let slotLimit = 1024

    /// Nil unless a plugin picks the pool's devices.
    package init?(_ pool: DevicePool) {
        self.rule = DeviceRule(pool)
        guard self.rule.isPickedByPlugin, pool.deviceCount > 0 else { return nil }
        self.deviceCount = pool.deviceCount
        self.capacity = pool.memoryMiBPerDevice.map { pool.memoryMiBByDevice.min() ?? $0 } ?? 1000
    }

    // MARK: Admission

    /// Whether one more client of `request` has enough memory, and leaves enough. Free slots are not checked.
    ///
    /// - Complexity: O(*n*) without allocation, and O(*n* · *c*) if the API reports a client's device.
    package func admits(_ request: DeviceDemandRule) -> Bool {
        let worst = self.worstCase
        return worst.startingClientsFit && self.size(of: request) <= worst.free
    }

    /// What one more client finds free beside the largest possible companions. Negative if these overfill a device.
    package var leastFree: Int64 { self.worstCase.free }

    /// `startingClientsFit`: whether the clients that have not started still fit if one more starts before them.
    private typealias WorstCase = (free: Int64, startingClientsFit: Bool)

    private var worstCase: WorstCase {
        var worst = self.worstCase(on: 0)
        guard self.clients.contains(where: { $0.device != nil }) else { return worst }
        for device in 1..<self.deviceCount {
            let other = self.worstCase(on: device)
            worst = (min(worst.free, other.free), worst.startingClientsFit && other.startingClientsFit)
        }
        return worst
    }

    private func worstCase(on device: Int) -> WorstCase {
        let others = self.rule.isPacked ? self.clients.count : self.clients.count / self.deviceCount
        let companionCount = min(Int(self.rule.slotsPerDevice) - 1, others)
        var (left, seenCount) = (self.capacity, 0)
        var (next, largestStarting): (Int64, Int64) = (0, 0)
        for client in self.clients where client.device ?? device == device {
            if seenCount < companionCount { left = left.subtractingSaturated(client.size) }
            if seenCount == companionCount { next = client.size }
            if !client.hasStarted { largestStarting = max(largestStarting, client.size) }
            seenCount += 1
        }
        // A starting client needs its own size beside the largest. If it is one of them, the next one takes its place.
        // Its companions may include the new client, but that sum is at most the one of the new client's own check.
        return (left, min(largestStarting, next) <= left)
    }

    /// How many clients are in another size class than `request`. Clients are in one class if equally many of each fit
    /// on a device, so they never cost each other a slot (harmonic packing; Lee and Lee, JACM 1985).
    ///
    /// - Returns: A share of the clients, from 0 to 1. It is 0 for a single device, where the budget is exact.
    package func dissimilarity(to request: DeviceDemandRule) -> Double {
        guard self.deviceCount > 1, !self.clients.isEmpty else { return 0 }
        func sizeClass(_ size: Int64) -> Int64 { min(Int64(self.rule.slotsPerDevice), self.capacity / max(1, size)) }
        let own = sizeClass(self.size(of: request))
        return Double(self.clients.count { sizeClass($0.size) != own }) / Double(self.clients.count)
    }

    private func size(of request: DeviceDemandRule) -> Int64 {
        self.size(memoryMiB: self.rule.memoryMiB(of: request), thousandths: Int64(request.thousandthsPerDevice))
    }

    private func size(memoryMiB: Int64, thousandths: Int64) -> Int64 {
        max(0, self.rule.memoryMiBPerDevice >= 0 ? memoryMiB : thousandths)
    }

    // MARK: Booking

    /// Adds a client for each slot that the pod requests of `resource`, or removes them if `sign` is -1.
    ///
    /// - Parameter isBoundHere: Whether the snapshot has the pod on this node. A pod that a trial moves here has not
    ///   started, and its known devices are those of another node.
    package mutating func book(_ pod: PodState, of resource: ResourceName, isBoundHere: Bool, sign: Int) {
        let hasStarted = isBoundHere && pod.runTime.startSeconds != nil
        var known = pod.knownDevices.lazy.filter { isBoundHere && $0.resource == resource }.makeIterator()
        for request in pod.deviceRequests where request.resource == resource {
            let size = self.size(of: DeviceDemandRule(request))
            for _ in 0..<min(max(0, request.count), Self.slotLimit) {
                let device = known.next().flatMap(self.reportedDevice(of:))
                self.book(Client(size: size, device: device, hasStarted: hasStarted || device != nil), sign: sign)
            }
        }
    }

    /// Adds or removes the client of an assignment. It counts as started only if its device is reported.
    package mutating func book(_ assignment: DeviceAssignment, sign: Int) {
        let size = self.size(memoryMiB: assignment.memoryMiB ?? 0, thousandths: Int64(assignment.thousandths ?? 0))
        let device = self.reportedDevice(of: assignment)
        self.book(Client(size: size, device: device, hasStarted: device != nil), sign: sign)
    }

    package mutating func removeAll() { self.clients.removeAll(keepingCapacity: true) }

    private func reportedDevice(of assignment: DeviceAssignment) -> Int? {
        !assignment.isAssumed && (0..<self.deviceCount).contains(assignment.index) ? assignment.index : nil
    }

    private mutating func book(_ client: Client, sign: Int) {
        if sign > 0 {
            let position = self.clients.firstIndex { $0.order > client.order } ?? self.clients.count
            self.clients.insert(client, at: position)
        } else if let position = self.clients.firstIndex(of: client) {
            self.clients.remove(at: position)
        }
    }
}
