/// The load on each device of one pool.
///
/// The allocation rules are in `DeviceRule` and `SlotBudget`. To use a ledger:
///
/// 1. Call `choose` to find the devices that a request would get. It changes nothing.
/// 2. Call `take` to record each device as allocated.
/// 3. Call `giveBack` to undo exactly that allocation.
public struct DeviceLedger: Hashable, Sendable {
    public let pool: DevicePool
    public private(set) var loads: [DeviceLoad]
    /// Nil unless a device plugin picks the devices.
    package private(set) var budget: SlotBudget?
    private let rule: DeviceRule

    public init(pool: DevicePool) {
        self.init(pool: pool, loads: pool.idleLoads)
    }

    /// A ledger that starts with existing loads, one per device. Their clients count only on these devices.
    public init(pool: DevicePool, loads: [DeviceLoad]) { self.init(pool: pool, loads: loads, budget: SlotBudget(pool)) }

    package init(pool: DevicePool, loads: [DeviceLoad], budget: SlotBudget?) {
        self.pool = pool
        self.loads = loads
        self.budget = budget
        self.rule = DeviceRule(pool)
    }

    public var idleCount: Int { self.loads.count { $0.isIdle } }

    // MARK: Choosing

    /// Whether one more client of `request` fits on the device at `index`.
    public func hasRoom(for request: DeviceRequest, at index: Int) -> Bool {
        self.rule.hasRoom(for: DeviceDemandRule(request), beside: self.loads[index])
    }

    /// The devices that `request` would get, lowest index first, or nil if it does not fit. See `DeviceRule.choose`.
    /// If a plugin picks the device, the request must also fit wherever the plugin put the other clients.
    public func choose(_ request: DeviceRequest, avoiding avoided: Set<Int> = []) -> [Int]? {
        guard request.isServed(by: self.pool), self.budget?.admits(DeviceDemandRule(request)) ?? true else {
            return nil
        }
        return self.rule.choose(
            DeviceDemandRule(request), from: self.loads, self.loads.indices, avoiding: DeviceSet(avoided))?.indices
    }

    /// Whether a device plugin, not the planner, decides which device a client gets.
    public var isPickedByPlugin: Bool { self.rule.isPickedByPlugin }

    /// The devices that `request` may get next, without regard to memory and fractions.
    public func candidates(for request: DeviceRequest) -> [Int] {
        self.rule.candidates(for: DeviceDemandRule(request), in: self.loads, self.loads.indices).indices
    }

    /// The devices that a running pod is assumed to hold. See `DeviceRule.assumeHeld`.
    public func assumeHeld(_ request: DeviceRequest) -> [Int] {
        self.rule.assumeHeld(DeviceDemandRule(request), on: self.loads, self.loads.indices).indices
    }

    // MARK: Booking

    /// The assignments for a client of `request` on the devices at `indices`.
    public func assignments(_ request: DeviceRequest, at indices: [Int]) -> [DeviceAssignment] {
        let isWhole = self.rule.takesWhole(DeviceDemandRule(request))
        return indices.map { index in
            DeviceAssignment(
                resource: self.pool.resource, index: index, kind: isWhole ? .whole : request.kind,
                memoryMiB: isWhole ? nil : request.memoryMiB(on: self.pool, at: index),
                thousandths: request.thousandthsPerDevice,
                isAssumed: self.pool.chooser != .planner || self.pool.kind == .exclusive && request.kind != .fraction)
        }
    }

    public mutating func take(_ assignment: DeviceAssignment) { self.book(assignment, sign: 1) }

    public mutating func giveBack(_ assignment: DeviceAssignment) { self.book(assignment, sign: -1) }

    private mutating func book(_ assignment: DeviceAssignment, sign: Int) {
        guard self.loads.indices.contains(assignment.index) else { return }
        self.budget?.book(assignment, sign: sign)
        self.rule.book(
            memoryMiB: assignment.memoryMiB ?? 0, thousandths: Int32(clamping: assignment.thousandths ?? 0),
            isFraction: assignment.kind == .fraction, on: &self.loads[assignment.index], sign: sign)
    }

    /// Asserts that no device has a negative client count or negative memory.
    public func checkInvariants() {
        for load in self.loads {
            assert(load.clientCount >= 0, "negative client count \(load.clientCount)")
            assert(load.memoryMiB >= 0, "negative memory \(load.memoryMiB) MiB")
        }
    }
}
