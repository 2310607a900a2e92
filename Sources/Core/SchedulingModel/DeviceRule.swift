/// The load on one device. A client is a pod that uses the device.
public struct DeviceLoad: Hashable, Sendable {
    /// Declared or assumed memory of all clients. Running pods may exceed the device's memory; the planner's decisions
    /// never do.
    public var memoryMiB: Int64 = 0
    public var thousandths: Int32 = 0
    public var clientCount: Int32 = 0
    /// The number of clients that hold the whole device. It exceeds 1 only while the device is reserved for a pod that
    /// waits for the current client to terminate.
    public var wholeCount: Int32 = 0
    /// The number of clients that have capacity reserved on the device and wait for other pods to terminate.
    public var comingCount: Int32 = 0
    /// How much less memory this device has than the largest device of the pool. Constant: clients do not affect it.
    public var missingMiB: Int64 = 0
    /// Whether one client holds the whole device, so that no other may use it.
    public var isTakenWhole: Bool { self.wholeCount > 0 }

    public init() {}

    public var isIdle: Bool { self.clientCount == 0 }
}

/// A device request reduced to numbers, without names: the input for choosing and booking devices.
public struct DeviceDemandRule: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        case whole
        case slot
        case mig
        case fraction
    }

    public let kind: Kind
    public let count: Int32
    /// -1 if the pod declares none.
    public let memoryMiBPerDevice: Int64
    /// -1 if the pod declares none.
    public let thousandthsPerDevice: Int32
    public let needsIdleDevices: Bool
    let prefersEmptyDevices: Bool

    public init(_ request: DeviceRequest) {
        switch request.kind {
        case .whole: self.kind = .whole
        case .slot: self.kind = .slot
        case .mig: self.kind = .mig
        case .fraction: self.kind = .fraction
        }
        self.count = Int32(clamping: request.count)
        self.memoryMiBPerDevice = request.memoryMiBPerDevice.map { max(0, $0) } ?? -1
        self.needsIdleDevices = request.needsIdleDevices
        self.prefersEmptyDevices = request.prefersEmptyDevices
        self.thousandthsPerDevice = request.thousandthsPerDevice.map { Int32(clamping: max(0, $0)) } ?? -1
    }
}

/// How the devices of one pool are allocated, reduced to numbers.
///
/// The rule has no state: the caller keeps the loads and passes them in. `DeviceLedger` and the solver's table of all
/// nodes can therefore use the same code.
public struct DeviceRule: Hashable, Sendable {
    /// Each device serves one client, or several that declare fractions.
    public let isExclusive: Bool
    public let isMIG: Bool
    /// Whether a device plugin, not the planner, decides which device a client of this pool gets. The loads of the
    /// devices are then a guess, and `SlotBudget` protects their memory. False for exclusive pools: all whole devices
    /// are equal, whichever the plugin chooses.
    public let isPickedByPlugin: Bool
    /// Whether the plugin chooses the device with the most clients, not the fewest.
    public let isPacked: Bool
    public let slotsPerDevice: Int32
    /// -1 if unknown.
    public let memoryMiBPerDevice: Int64
    /// The maximum memory that one client may use; -1 if unknown.
    public let memoryMiBLimitPerClient: Int64

    public init(_ pool: DevicePool) {
        self.isExclusive = pool.kind == .exclusive
        self.isMIG = pool.migProfile != nil
        self.isPickedByPlugin = pool.kind != .exclusive && pool.chooser != .planner
        self.isPacked = pool.chooser == .pluginPacked
        self.slotsPerDevice = Int32(clamping: pool.slotsPerDevice)
        self.memoryMiBPerDevice = pool.memoryMiBPerDevice ?? -1
        self.memoryMiBLimitPerClient = pool.memoryMiBLimitPerClient ?? -1
    }

    /// The memory that a request takes on a device of this pool; -1 if unknown.
    ///
    /// - Parameter missing: How many MiB less the device has than the largest device of the pool.
    @inline(__always)
    public func memoryMiB(of request: DeviceDemandRule, missing: Int64 = 0) -> Int64 {
        if request.memoryMiBPerDevice >= 0 { return request.memoryMiBPerDevice }
        guard self.memoryMiBPerDevice >= 0 else { return -1 }
        let memory = self.memoryMiBPerDevice - missing
        if request.thousandthsPerDevice >= 0 {
            let thousandths = Int64(min(request.thousandthsPerDevice, 1000))
            let (whole, rest) = memory.quotientAndRemainder(dividingBy: 1000)
            return whole * thousandths + rest * thousandths / 1000
        }
        return memory / Int64(max(1, self.slotsPerDevice))
    }

    // MARK: Capacity

    /// Whether one more client of `request` fits on a device with this load.
    @inline(__always)
    public func hasRoom(for request: DeviceDemandRule, beside load: DeviceLoad) -> Bool {
        // A device whose 1000 thousandths are all allocated accepts no other pod, however little the pod requests.
        if load.isTakenWhole || load.thousandths >= 1000 || request.needsIdleDevices && !load.isIdle { return false }
        let thousandths = request.thousandthsPerDevice
        switch (request.kind, self.isExclusive) {
        case (.whole, _), (.mig, true), (.slot, true):
            return load.isIdle && self.memoryFits(request, beside: 0, missing: load.missingMiB)
        case (.slot, false), (.mig, false), (.fraction, false):
            return load.clientCount < self.slotsPerDevice && max(0, thousandths) <= 1000 - load.thousandths
                && self.memoryFits(request, beside: load.memoryMiB, missing: load.missingMiB)
        case (.fraction, true):
            return max(0, thousandths) <= 1000 - load.thousandths
                && self.memoryFits(request, beside: load.memoryMiB, missing: load.missingMiB)
        }
    }

    @inline(__always)
    private func memoryFits(_ request: DeviceDemandRule, beside used: Int64, missing: Int64) -> Bool {
        guard self.memoryMiBPerDevice >= 0 else { return request.memoryMiBPerDevice < 0 }
        let total = self.memoryMiBPerDevice - missing
        if request.kind == .whole { return request.memoryMiBPerDevice <= total }
        let asked = self.memoryMiB(of: request, missing: missing)
        let limit = self.memoryMiBLimitPerClient >= 0 ? self.memoryMiBLimitPerClient : total
        return asked <= limit && used.addingSaturated(asked) <= total
    }

    // MARK: Choosing

    /// The devices that `request` would get, or nil if it does not fit. The caller checks whether the pool serves such
    /// requests at all.
    ///
    /// If a plugin picks the device, the request must fit on every device that the plugin may pick with these loads.
    /// The result is the lowest index among these. It is a guess: `DeviceLedger.choose` also checks that the memory
    /// suffices if the guess is wrong. If the planner picks, it takes the fullest device on which the request fits,
    /// or the emptiest if the request prefers that. Ties go to the lowest index.
    ///
    /// - Parameters:
    ///   - range: The positions of the pool's devices in `loads`.
    ///   - avoided: Devices held by members of the same group. Never chosen.
    /// - Complexity: O(*d* · `request.count`), *d* devices in the pool. Whole devices cost O(*d*).
    public func choose(
        _ request: DeviceDemandRule, from loads: [DeviceLoad], _ range: Range<Int>,
        avoiding avoided: DeviceSet = DeviceSet()
    ) -> DeviceSet? {
        guard request.count > 0, Int(request.count) <= range.count else { return nil }
        var chosen = DeviceSet()
        if !self.isPickedByPlugin, self.isExclusive, request.kind != .fraction {
            var missing = request.count
            for index in 0..<min(range.count, DeviceSet.capacity) where missing > 0 {
                guard !avoided.contains(index), self.hasRoom(for: request, beside: loads[range.lowerBound + index])
                else { continue }
                chosen.insert(index)
                missing -= 1
            }
            return missing == 0 ? chosen : nil
        }
        var taken = avoided
        for _ in 0..<request.count {
            guard let next = self.chooseOne(request, from: loads, range, avoiding: taken) else { return nil }
            chosen.insert(next)
            taken.insert(next)
        }
        return chosen
    }

    private func chooseOne(
        _ request: DeviceDemandRule, from loads: [DeviceLoad], _ range: Range<Int>, avoiding avoided: DeviceSet
    ) -> Int? {
        guard self.isPickedByPlugin else {
            return self.bestWithRoom(for: request, in: loads, range, avoiding: avoided)
        }
        let open = self.candidates(for: request, in: loads, range)
        for index in 0..<min(range.count, DeviceSet.capacity) where open.contains(index) {
            if avoided.contains(index) || !self.hasRoom(for: request, beside: loads[range.lowerBound + index]) {
                return nil
            }
        }
        return open.first
    }

    /// The devices that `request` may get next, without regard to memory and fractions. If a plugin picks, these are
    /// the devices that its rule allows. If the planner picks, they are all devices with a free slot.
    public func candidates(for request: DeviceDemandRule, in loads: [DeviceLoad], _ range: Range<Int>) -> DeviceSet {
        let isFractionOfCard = request.kind == .fraction && self.isExclusive
        var open = DeviceSet()
        var picked: Int32?
        for index in 0..<min(range.count, DeviceSet.capacity) {
            let load = loads[range.lowerBound + index]
            // A pod with reserved capacity gets its device only when it starts. The plugin's choice depends on the
            // clients at that time, so it cannot be predicted.
            if self.isPickedByPlugin, load.comingCount > 0 { return DeviceSet() }
            guard !load.isTakenWhole, load.clientCount < self.slotsPerDevice || isFractionOfCard else { continue }
            guard self.isPickedByPlugin, let best = picked, load.clientCount != best else {
                open.insert(index)
                picked = picked ?? load.clientCount
                continue
            }
            guard (load.clientCount > best) == self.isPacked else { continue }
            open = DeviceSet([index])
            picked = load.clientCount
        }
        return open
    }

    private func bestWithRoom(
        for request: DeviceDemandRule, in loads: [DeviceLoad], _ range: Range<Int>, avoiding avoided: DeviceSet
    ) -> Int? {
        var best: Int?
        for index in 0..<min(range.count, DeviceSet.capacity) where !avoided.contains(index) {
            guard self.hasRoom(for: request, beside: loads[range.lowerBound + index]) else { continue }
            if let current = best {
                let (own, other) = (loads[range.lowerBound + index], loads[range.lowerBound + current])
                guard request.prefersEmptyDevices ? other.isFuller(than: own) : own.isFuller(than: other) else {
                    continue
                }
            }
            best = index
        }
        return best
    }

    /// The devices that a running pod is assumed to hold, by the rule of the plugin or planner that picked them. Memory
    /// is ignored, because a plugin does not know the pods' memory requests. Returns fewer than `request.count` devices
    /// if the known loads leave too few.
    public func assumeHeld(_ request: DeviceDemandRule, on loads: [DeviceLoad], _ range: Range<Int>) -> DeviceSet {
        var chosen = DeviceSet()
        if self.isExclusive, request.kind != .fraction {
            var missing = request.count
            for index in 0..<min(range.count, DeviceSet.capacity)
            where missing > 0 && loads[range.lowerBound + index].isIdle {
                chosen.insert(index)
                missing -= 1
            }
            return chosen
        }
        for _ in 0..<min(Int(request.count), range.count) {
            guard let next = self.assumeOneHeld(request, on: loads, range, beside: chosen) else { break }
            chosen.insert(next)
        }
        return chosen
    }

    private func assumeOneHeld(
        _ request: DeviceDemandRule, on loads: [DeviceLoad], _ range: Range<Int>, beside chosen: DeviceSet
    ) -> Int? {
        let isFraction = request.kind == .fraction
        // The lowest possible value of `order`. The search stops at the first device that has it.
        let least = isFraction || !self.isPacked ? 0 : 1 - self.slotsPerDevice
        var best: Int?
        var bestOrder = Int32.max
        for index in 0..<min(range.count, DeviceSet.capacity) where !chosen.contains(index) {
            let load = loads[range.lowerBound + index]
            let isOpen = load.clientCount < self.slotsPerDevice || isFraction && self.isExclusive
            guard !load.isTakenWhole, isOpen else { continue }
            let order: Int32
            if isFraction {
                let joins = !load.isIdle && self.hasRoom(for: request, beside: load)
                order = joins ? 0 : load.isIdle ? 1 : 2
            } else {
                order = self.isPacked ? -load.clientCount : load.clientCount
            }
            if order < bestOrder {
                best = index
                bestOrder = order
                if order <= least { break }
            }
        }
        return best
    }

    // MARK: Booking

    /// Whether a client of `request` gets exclusive use of each of its devices.
    @inline(__always)
    public func takesWhole(_ request: DeviceDemandRule) -> Bool {
        switch request.kind {
        case .whole: true
        case .slot: self.isExclusive && !self.isMIG
        case .mig, .fraction: false
        }
    }

    /// Adds a client of `request` to a load, or removes it if `sign` is -1.
    @inline(__always)
    public func book(_ request: DeviceDemandRule, on load: inout DeviceLoad, sign: Int) {
        let isWhole = self.takesWhole(request)
        self.book(
            memoryMiB: isWhole ? 0 : self.memoryMiB(of: request, missing: load.missingMiB),
            thousandths: request.thousandthsPerDevice,
            isFraction: request.kind == .fraction, on: &load, sign: sign)
    }

    /// Adds or removes a client of `request` on each of the pool's `devices`.
    ///
    /// - Parameter range: The positions of the pool's devices in `loads`.
    public func book(
        _ request: DeviceDemandRule, on loads: inout [DeviceLoad], _ range: Range<Int>, at devices: DeviceSet, sign: Int
    ) {
        devices.forEach { self.book(request, on: &loads[range.lowerBound + $0], sign: sign) }
    }

    /// Adds or removes a client whose memory and thousandths are known. Values below 0 count as none.
    @inline(__always)
    public func book(memoryMiB: Int64, thousandths: Int32, isFraction: Bool, on load: inout DeviceLoad, sign: Int) {
        load.clientCount += Int32(sign)
        // A pod's declarations are untrusted. Clamping them prevents overflow, so removing a client restores the
        // previous sums exactly.
        load.memoryMiB += Int64(sign) * min(max(memoryMiB, 0), 1 << 40)
        load.thousandths += Int32(sign) * min(max(thousandths, 0), 1 << 15)
        if self.isExclusive, !isFraction { load.wholeCount += Int32(sign) }
    }
}

extension DeviceLoad {
    /// Compares memory, then thousandths, then clients. If all are equal, the smaller device counts as fuller.
    @inline(__always)
    fileprivate func isFuller(than other: DeviceLoad) -> Bool {
        (self.memoryMiB, self.thousandths, self.clientCount, self.missingMiB)
            > (other.memoryMiB, other.thousandths, other.clientCount, other.missingMiB)
    }
}
