import SchedulingModel

/// The devices of all nodes in flat arrays: pools by node, loads by pool.
///
/// Each pool belongs to one node. Equal pools share a kind, so that their names and rules are stored only once.
struct DeviceTable: Sendable {
    /// The distinct pools, as described in `NodeState`.
    private(set) var kinds: [DevicePool] = []
    private var rules: [DeviceRule] = []
    /// The solver's row of each kind's resource.
    private(set) var rowByKind: [Int32] = []
    /// The number of devices of each kind on the present nodes.
    private(set) var countByKind: [Int] = []
    private var numberByKind: [DevicePool: Int32] = [:]
    /// In the order in which the node lists them. A pool keeps its number when other nodes join or leave.
    private var poolsByNode: [Range<Int32>] = []
    private(set) var kindByPool: [Int32] = []
    /// Devices of pool *p* are `firstDevice[p] ..< firstDevice[p + 1]`.
    private var firstDevice: [Int32] = [0]
    private(set) var loads: [DeviceLoad] = []
    /// By pool; nil unless a device plugin picks the pool's devices. Empty if the cluster has had no such pool.
    private(set) var budgets: [SlotBudget?] = []
    /// The idle pools of nodes that have left, by their kinds. A node that joins takes them over. They still
    /// count in `kinds` and `loads`.
    private var vacantPools: [[Int32]: [Range<Int32>]] = [:]

    init(_ nodeKinds: NodeKinds, rowByResource: [ResourceName: Int]) {
        let kinds = nodeKinds.examples.map { self.kinds(of: $0.devicePools, rowByResource) }
        self.poolsByNode = nodeKinds.kindByNode.map { self.appendPools(kinds[Int($0)]) }
        self.count(self.kindByPool, sign: 1)
    }

    // MARK: Nodes

    mutating func insert(_ pools: [DevicePool], at node: Int, rowByResource: [ResourceName: Int]) {
        let kinds = self.kinds(of: pools, rowByResource)
        let numbers = self.vacantPools[kinds]?.popLast() ?? self.appendPools(kinds)
        self.poolsByNode.insert(numbers, at: node)
        self.count(kinds, sign: 1)
    }

    /// - Precondition: The node's devices are idle.
    mutating func remove(_ node: Int) {
        let kinds = Array(self.kindByPool[self.pools(of: node)])
        self.vacantPools[kinds, default: []].append(self.poolsByNode.remove(at: node))
        self.count(kinds, sign: -1)
    }

    private mutating func count(_ kinds: [Int32], sign: Int) {
        for kind in kinds { self.countByKind[Int(kind)] += sign * max(0, self.kinds[Int(kind)].deviceCount) }
    }

    private mutating func kinds(of pools: [DevicePool], _ rowByResource: [ResourceName: Int]) -> [Int32] {
        pools.map { pool in
            if let known = self.numberByKind[pool] { return known }
            self.numberByKind[pool] = Int32(self.kinds.count)
            self.kinds.append(pool)
            self.countByKind.append(0)
            self.rules.append(DeviceRule(pool))
            self.rowByKind.append(Int32(rowByResource[pool.resource] ?? -1))
            return Int32(self.kinds.count - 1)
        }
    }

    private mutating func appendPools(_ kinds: [Int32]) -> Range<Int32> {
        for kind in kinds {
            let pool = self.kinds[Int(kind)]
            if case let budget = SlotBudget(pool), budget != nil || self.hasBudgets {
                self.budgets.resize(to: self.kindByPool.count, with: nil)
                self.budgets.append(budget)
            }
            if pool.memoryMiBByDevice.isEmpty {
                self.loads += repeatElement(DeviceLoad(), count: max(0, pool.deviceCount))
            } else {
                self.loads += pool.idleLoads
            }
            self.kindByPool.append(kind)
            self.firstDevice.append(Int32(self.loads.count))
        }
        return Int32(self.kindByPool.count - kinds.count)..<Int32(self.kindByPool.count)
    }

    // MARK: Looking

    @inline(__always)
    var hasBudgets: Bool { !self.budgets.isEmpty }

    /// The number of idle devices in the cluster, and of all devices.
    var counts: (idle: Int, all: Int) {
        let vacant = self.vacantPools.values.joined().joined().reduce(0) { $0 + self.devices(of: Int($1)).count }
        return (self.loads.count(where: \.isIdle) - vacant, self.loads.count - vacant)
    }

    func budget(of pool: Int) -> SlotBudget? { self.hasBudgets ? self.budgets[pool] : nil }

    @inline(__always)
    func pools(of node: Int) -> Range<Int> {
        Int(self.poolsByNode[node].lowerBound)..<Int(self.poolsByNode[node].upperBound)
    }

    @inline(__always)
    func devices(of pool: Int) -> Range<Int> { Int(self.firstDevice[pool])..<Int(self.firstDevice[pool + 1]) }

    @inline(__always)
    func rule(of pool: Int) -> DeviceRule { self.rules[Int(self.kindByPool[pool])] }

    @inline(__always)
    func row(of pool: Int) -> Int { Int(self.rowByKind[Int(self.kindByPool[pool])]) }

    func kind(of pool: Int) -> DevicePool { self.kinds[Int(self.kindByPool[pool])] }

    /// The node's pool of a row, or nil.
    @inline(__always)
    func pool(on node: Int, row: Int) -> Int? {
        for pool in self.pools(of: node) where self.row(of: pool) == row { return pool }
        return nil
    }

    /// The node's pool of a resource, or nil.
    func pool(on node: Int, of resource: ResourceName) -> Int? {
        self.pools(of: node).first { self.kinds[Int(self.kindByPool[$0])].resource == resource }
    }

    /// The devices of `pool` that a request would get if the pool serves it. Nil if it does not fit.
    @inline(__always)
    func choose(_ request: DeviceDemandRule, from pool: Int, avoiding avoided: DeviceSet) -> DeviceSet? {
        let rule = self.rule(of: pool)
        let chosen = rule.choose(request, from: self.loads, self.devices(of: pool), avoiding: avoided)
        guard rule.isPickedByPlugin, chosen != nil else { return chosen }
        return self.budget(of: pool)?.admits(request) ?? true ? chosen : nil
    }

    /// `choose` for one of several requests of a pod.
    ///
    /// Two containers may get slots on the same shared device if a plugin allocates them. Other requests get separate
    /// devices.
    ///
    /// - Parameter own: The pool's devices that the pod's earlier requests would get.
    func choose(
        _ request: DeviceRequest, from pool: Int, avoiding avoided: DeviceSet, beside own: [DeviceAssignment]
    ) -> DeviceSet? {
        let rule = self.rule(of: pool)
        var loads = Array(self.loads[self.devices(of: pool)])
        var (avoided, budget) = (avoided, self.budget(of: pool))
        let mayCoincide = rule.isPickedByPlugin && request.kind != .fraction && request.count == 1
        for device in own {
            rule.book(
                memoryMiB: device.memoryMiB ?? 0, thousandths: Int32(clamping: device.thousandths ?? 0),
                isFraction: device.kind == .fraction, on: &loads[device.index], sign: 1)
            budget?.book(device, sign: 1)
            if !mayCoincide { avoided.insert(device.index) }
        }
        guard budget?.admits(DeviceDemandRule(request)) ?? true else { return nil }
        return rule.choose(DeviceDemandRule(request), from: loads, loads.indices, avoiding: avoided)
    }

    /// The devices that a running pod is assumed to hold.
    func assumeHeld(_ request: DeviceDemandRule, in pool: Int) -> DeviceSet {
        self.rule(of: pool).assumeHeld(request, on: self.loads, self.devices(of: pool))
    }

    @inline(__always)
    func hasRoom(for request: DeviceDemandRule, in pool: Int, at device: Int) -> Bool {
        let devices = self.devices(of: pool)
        guard (0..<devices.count).contains(device) else { return false }
        return self.rule(of: pool).hasRoom(for: request, beside: self.loads[devices.lowerBound + device])
    }

    /// Idle devices of an unshared pool, or free slots of a shared one.
    func freeUnits(of pool: Int) -> Int {
        let rule = self.rule(of: pool)
        var units = 0
        for device in self.devices(of: pool) {
            let load = self.loads[device]
            if rule.isExclusive {
                units += load.isIdle ? 1 : 0
            } else if !load.isTakenWhole {
                units += max(0, Int(rule.slotsPerDevice - load.clientCount))
            }
        }
        return units
    }

    @inline(__always)
    func idleCount(of pool: Int) -> Int {
        var count = 0
        for device in self.devices(of: pool) where self.loads[device].isIdle { count += 1 }
        return count
    }

    /// The thousandths of a device that are free for fractional requests: 1000 for an idle device, less for any other.
    func partLeft(in pool: Int, at device: Int) -> Int32 {
        let load = self.loads[self.devices(of: pool).lowerBound + device]
        if load.isTakenWhole { return 0 }
        if load.isIdle { return 1000 }
        let memory = self.rule(of: pool).memoryMiBPerDevice - load.missingMiB
        var left = max(0, 1000 - load.thousandths)
        if memory > 0 {
            let (whole, rest) = (memory / 1000, memory % 1000)
            let free = max(0, memory - load.memoryMiB)
            // Free memory in thousandths of the device, rounded down.
            left = min(left, whole > 0 || rest > 0 ? Int32(clamping: free * 1000 / memory) : 0)
        }
        return min(999, left)
    }

    /// The thousandths of a device that are free for fractional requests, by the least restrictive measure: only free
    /// memory counts if the device's memory is known.
    func mostLeft(in pool: Int, at device: Int) -> Int32 {
        let load = self.loads[self.devices(of: pool).lowerBound + device]
        if load.isTakenWhole { return 0 }
        if load.isIdle { return 1000 }
        let memory = self.rule(of: pool).memoryMiBPerDevice - load.missingMiB
        guard memory > 0 else { return max(0, 1000 - load.thousandths) }
        return Int32(clamping: max(0, memory - load.memoryMiB) * 1000 / memory)
    }

    /// The least that a fraction needs of any device of its row, by the measure of `mostLeft`.
    func leastThousandths(of shape: ShapeRule) -> Int32 {
        var least: Int32 = 1000
        for kind in self.rules.indices where self.rowByKind[kind] == shape.poolRow && self.countByKind[kind] > 0 {
            let memory = self.rules[kind].memoryMiBPerDevice
            if memory > 0, shape.device.memoryMiBPerDevice >= 0 {
                least = min(least, Int32(min(1000, 1000 * Double(shape.device.memoryMiBPerDevice) / Double(memory))))
            } else {
                least = min(least, max(0, shape.device.thousandthsPerDevice))
            }
        }
        return least
    }

    /// The ledger of a pool, for reports and rejection reasons.
    func ledger(of pool: Int) -> DeviceLedger {
        DeviceLedger(
            pool: self.kind(of: pool), loads: Array(self.loads[self.devices(of: pool)]), budget: self.budget(of: pool))
    }

    // MARK: Booking

    /// Removes all clients from the devices of a node.
    mutating func clear(_ node: Int) {
        for pool in self.pools(of: node) {
            if self.hasBudgets { self.budgets[pool]?.removeAll() }
            for device in self.devices(of: pool) {
                let missing = self.loads[device].missingMiB
                self.loads[device] = DeviceLoad()
                self.loads[device].missingMiB = missing
            }
        }
    }

    mutating func book(_ request: DeviceDemandRule, in pool: Int, devices: DeviceSet, sign: Int) {
        self.rule(of: pool).book(request, on: &self.loads, self.devices(of: pool), at: devices, sign: sign)
    }

    /// Adds a pod's slots to the budgets of the node, or removes them if `sign` is -1.
    ///
    /// - Precondition: `hasBudgets`.
    mutating func bookSlots(of pod: Int, on node: Int, sign: Int, _ snapshot: ClusterSnapshot) {
        for pool in self.pools(of: node) where self.rule(of: pool).isPickedByPlugin {
            let resource = self.kind(of: pool).resource
            let isBoundHere = snapshot.pods[pod].node == snapshot.nodes[node].name
            self.budgets[pool]?.book(snapshot.pods[pod], of: resource, isBoundHere: isBoundHere, sign: sign)
        }
    }

    /// Marks booked clients as waiting for other pods to leave, or removes the mark with `sign` -1.
    mutating func expect(_ held: HeldDevices, on node: Int, sign: Int32) {
        guard held.pool < 0 else {
            for index in held.devices.indices { self.expect(index, of: Int(held.pool), sign: sign) }
            return
        }
        for device in held.assignments {
            if let pool = self.pool(on: node, of: device.resource) { self.expect(device.index, of: pool, sign: sign) }
        }
    }

    private mutating func expect(_ index: Int, of pool: Int, sign: Int32) {
        let devices: Range<Int> = self.devices(of: pool)
        if (0..<devices.count).contains(index) { self.loads[devices.lowerBound + index].comingCount += sign }
    }

    /// Ignores the assignments of resources or devices that the node does not have.
    mutating func book(_ assignments: [DeviceAssignment], on node: Int, sign: Int) {
        var known: Int?
        for position in assignments.indices {
            if position == 0 || assignments[position].resource != assignments[position - 1].resource {
                known = self.pool(on: node, of: assignments[position].resource)
            }
            guard let pool = known else { continue }
            let (devices, index) = (self.devices(of: pool), assignments[position].index)
            guard (0..<devices.count).contains(index) else { continue }
            self.rule(of: pool).book(
                memoryMiB: assignments[position].memoryMiB ?? 0,
                thousandths: Int32(clamping: assignments[position].thousandths ?? 0),
                isFraction: assignments[position].kind == .fraction, on: &self.loads[devices.lowerBound + index],
                sign: sign)
        }
    }
}
