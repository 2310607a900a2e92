import SchedulingModel

/// Searches for devices of one node that serve all claims of a pod.
///
/// A depth-first search over requests, alternatives and devices. It finds a solution if there is one, unless it reaches
/// the step limit. Alternatives are tried in the order of the claim. Devices that harm later pods least come first
/// (`preferred`). If kube-scheduler allocates, the first suitable device is taken instead, to match its choice.
struct DeviceSearch {
    /// Rules that can be switched off, to find out which one prevents a solution.
    struct Leniency: OptionSet {
        let rawValue: Int
        static let constraints = Leniency(rawValue: 1)
        static let counters = Leniency(rawValue: 2)
        static let capacities = Leniency(rawValue: 4)
    }

    /// A reason for which kube-scheduler stops trying to place a pod, instead of trying other devices.
    struct Failure {
        let choice: ClaimDemand.Choice
        /// The constraint that a request for all devices cannot meet; nil if evaluating a selector failed on a device.
        let constraint: Int?
    }

    /// The largest number of devices to try.
    static let stepLimit = 10_000

    let layout: InventoryLayout
    let demand: ClaimDemand
    private(set) var remaining: RemainingDevices
    /// For shared devices, the capacities left before the pod took any; nil if this does not matter.
    private let capacitiesBefore: [Int64]?
    /// Claims that already have devices, or that need none on this node.
    let settled: Set<Int>
    let leniency: Leniency
    /// Whether to stop where kube-scheduler would fail. Then every claim gets the first suitable devices.
    let findsFailures: Bool
    private(set) var failure: Failure?
    private(set) var chosen: [ClaimedDevice] = []
    private(set) var stepsLeft = Self.stepLimit
    /// Whether any chosen device is only used with administrative access.
    private var hasAdminAccess: Bool { self.chosen.contains(where: \.hasAdminAccess) }
    /// For each constraint, the attribute values of the chosen devices.
    private var values: [[Int]]

    init(
        _ demand: ClaimDemand, on layout: InventoryLayout, _ remaining: RemainingDevices, settled: Set<Int> = [],
        leniency: Leniency = [], findsFailures: Bool = false
    ) {
        self.demand = demand
        self.layout = layout
        self.remaining = remaining
        self.capacitiesBefore = demand.asksWhatWasLeft ? remaining.capacities : nil
        self.settled = settled
        self.leniency = leniency
        self.findsFailures = findsFailures
        self.values = Array(repeating: [], count: demand.constraints.count)
    }

    /// The chosen devices, sorted by claim, request and position; nil if no solution was found.
    mutating func run() -> [ClaimedDevice]? {
        guard self.serve(0) else { return nil }
        return self.chosen.sorted { ($0.claim, $0.request, $0.device) < ($1.claim, $1.request, $1.device) }
    }

    private mutating func serve(_ request: Int) -> Bool {
        guard request < self.demand.requests.count else { return true }
        if let first = self.demand.requests[request].first, self.settled.contains(first.claim) {
            return self.serve(request + 1)
        }
        for choice in self.demand.requests[request] where !choice.isHopeless {
            let devices = choice.count == nil ? self.all(choice) : choice.devices
            let count = choice.count ?? devices.count
            let held = self.chosen.count { $0.claim == choice.claim }
            guard count > 0, held + count <= DeviceClaim.maximumDeviceCount else { continue }
            if self.findsFailures, choice.count == nil, let constraint = self.brokenConstraint(devices, choice) {
                self.failure = Failure(choice: choice, constraint: constraint)
            } else if count <= devices.count || self.findsFailures {
                if self.pick(count, of: choice, from: devices, then: request + 1) { return true }
            }
            if self.failure != nil { return false }
        }
        return false
    }

    /// All devices for a request that needs all. Shared devices without enough capacity left do not count.
    private func all(_ choice: ClaimDemand.Choice) -> [Int] {
        self.capacitiesBefore == nil ? choice.devices : choice.devices.filter { self.hadLeft($0, for: choice) }
    }

    /// Whether a shared device had enough free capacity for the request before any of this pod's requests were booked.
    private func hadLeft(_ device: Int, for choice: ClaimDemand.Choice) -> Bool {
        guard let capacities = self.capacitiesBefore, let amounts = choice.amounts[device] else { return true }
        let first = self.layout.firstCapacity[device]
        return amounts.indices.allSatisfy { capacities[first + $0] >= amounts[$0] }
    }

    /// Chooses `count` of `devices` for a request, then continues with the next request.
    ///
    /// - Parameter last: The device chosen before this one for the same request.
    private mutating func pick(
        _ count: Int, of choice: ClaimDemand.Choice, from devices: [Int], after last: Int = -1, then next: Int
    ) -> Bool {
        if count == 0 { return self.serve(next) }
        var open = devices.filter { self.isUsable($0, for: choice) }
        while open.count >= count, self.stepsLeft > 0 {
            self.stepsLeft -= 1
            let device = open.remove(at: self.findsFailures ? 0 : self.preferred(among: open, count, choice))
            if self.findsFailures, self.fails(choice, on: last + 1..<device) { return false }
            self.take(device, for: choice)
            if self.pick(count - 1, of: choice, from: open, after: device, then: next) { return true }
            self.takeBack(choice)
            if self.failure != nil { return false }
            // Devices that are equal to this one would fail as well.
            let (twin, holders) = (self.layout.twins[device], self.remaining.holders[device])
            if self.layout.isPlain {
                open.removeAll { self.layout.twins[$0] == twin && self.remaining.holders[$0] == holders }
            }
        }
        if self.findsFailures { _ = self.fails(choice, on: last + 1..<self.layout.deviceCount) }
        return false
    }

    // MARK: Failures

    /// Whether evaluating the request's selectors fails on one of these devices. Devices in use are skipped.
    private mutating func fails(_ choice: ClaimDemand.Choice, on devices: Range<Int>) -> Bool {
        let isRead = choice.failing.contains { device in
            devices.contains(device)
                && (choice.hasAdminAccess || self.remaining.holders[device] == 0
                    || self.layout.inventory.devices[device].servesSeveralClaims)
        }
        if isRead { self.failure = Failure(choice: choice, constraint: nil) }
        return isRead
    }

    /// The constraint that prevents a request for all devices from being served, although the devices are free.
    private mutating func brokenConstraint(_ devices: [Int], _ choice: ClaimDemand.Choice) -> Int? {
        if choice.constraints.isEmpty { return nil }
        var count = 0
        defer { for _ in 0..<count { self.takeBack(choice) } }
        for device in devices {
            guard self.isFree(device, for: choice) else { return nil }
            if let broken = choice.constraints.first(where: { !self.isAllowed(device, by: $0) }) { return broken }
            self.take(device, for: choice)
            count += 1
        }
        return nil
    }

    // MARK: Rules

    private func isUsable(_ device: Int, for choice: ClaimDemand.Choice) -> Bool {
        self.isFree(device, for: choice)
            && (choice.constraints.isEmpty || self.leniency.contains(.constraints)
                || choice.constraints.allSatisfy { self.isAllowed(device, by: $0) })
    }

    private func isFree(_ device: Int, for choice: ClaimDemand.Choice) -> Bool {
        if choice.hasAdminAccess {
            let isShared = self.layout.inventory.devices[device].servesSeveralClaims
            if !isShared, self.chosen.contains(where: { $0.claim == choice.claim && $0.device == device }) {
                return false
            }
            // Admin access uses no capacity of a shared device, but kube-scheduler still requires the capacity to be
            // free.
            return self.leniency.contains(.capacities) || self.hadLeft(device, for: choice)
        } else if let amounts = choice.amounts[device] {
            guard self.leniency.contains(.capacities) || self.hasLeft(amounts, of: device) else { return false }
            guard self.remaining.holders[device] > 0 || self.canDraw(device) else { return false }
        } else {
            guard self.remaining.holders[device] == 0, self.canDraw(device) else { return false }
            // kube-scheduler does not allocate a device to which the same pod already has administrative access.
            if self.hasAdminAccess, self.chosen.contains(where: { $0.device == device }) { return false }
        }
        return true
    }

    private func canDraw(_ device: Int) -> Bool {
        self.leniency.contains(.counters) || self.remaining.canDraw(device, self.layout)
    }

    private func hasLeft(_ amounts: [Int64], of device: Int) -> Bool {
        let first = self.layout.firstCapacity[device]
        return amounts.indices.allSatisfy { self.remaining.capacities[first + $0] >= amounts[$0] }
    }

    private func isAllowed(_ device: Int, by constraint: Int) -> Bool {
        let value = self.demand.constraints[constraint].values[device]
        guard value >= 0 else { return false }
        return switch self.demand.constraints[constraint].rule {
        case .equal: self.values[constraint].last.map { $0 == value } ?? true
        case .distinct: !self.values[constraint].contains(value)
        }
    }

    // MARK: Booking

    private mutating func take(_ device: Int, for choice: ClaimDemand.Choice) {
        let amounts = choice.hasAdminAccess ? [] : choice.amounts[device] ?? []
        if !choice.hasAdminAccess { self.remaining.book(device, amounts, sign: 1, self.layout) }
        for constraint in choice.constraints {
            self.values[constraint].append(self.demand.constraints[constraint].values[device])
        }
        self.chosen.append(
            ClaimedDevice(
                claim: choice.claim, request: choice.request, alternative: choice.alternative, device: device,
                amounts: amounts, hasAdminAccess: choice.hasAdminAccess))
    }

    private mutating func takeBack(_ choice: ClaimDemand.Choice) {
        let last = self.chosen.removeLast()
        if !last.hasAdminAccess { self.remaining.book(last.device, last.amounts, sign: -1, self.layout) }
        for constraint in choice.constraints { self.values[constraint].removeLast() }
    }
}
