import SchedulingModel

/// The devices of all nodes in flat arrays: pools by node, loads by pool.
///
/// Each pool belongs to one node. Equal pools share a kind, so that their names and rules are stored only once.
struct DeviceTable: Sendable {
    /// The distinct pools, as described in `NodeState`.
    let kinds: [DevicePool]
    let rules: [DeviceRule]
    /// The solver's row of each kind's resource.
    let rowByKind: [Int32]

    /// Pools of node *n* are `firstPool[n] ..< firstPool[n + 1]`, in the node's order.
    let firstPool: [Int32]
    let kindByPool: [Int32]
    /// Devices of pool *p* are `firstDevice[p] ..< firstDevice[p + 1]`.
    let firstDevice: [Int32]
    private(set) var loads: [DeviceLoad]
    /// By pool; nil unless a device plugin picks the pool's devices. Empty if the cluster has no such pool.
    private(set) var budgets: [SlotBudget?]

    init(_ nodeKinds: NodeKinds, rowByResource: [ResourceName: Int]) {
        var kinds: [DevicePool] = []
        var kindByPool: [Int32] = []
        var firstPool: [Int32] = [0]
        var firstDevice: [Int32] = [0]
        var known: [DevicePool: Int32] = [:]
        let poolsByNodeKind = nodeKinds.examples.map { node in
            node.devicePools.map { pool -> (kind: Int32, deviceCount: Int32) in
                let kind = known[pool] ?? Int32(kinds.count)
                if known.updateValue(kind, forKey: pool) == nil { kinds.append(pool) }
                return (kind, Int32(clamping: max(0, pool.deviceCount)))
            }
        }
        for nodeKind in nodeKinds.kindByNode {
            for pool in poolsByNodeKind[Int(nodeKind)] {
                kindByPool.append(pool.kind)
                firstDevice.append((firstDevice.last ?? 0) + pool.deviceCount)
            }
            firstPool.append(Int32(kindByPool.count))
        }
        self.kinds = kinds
        self.rules = kinds.map(DeviceRule.init)
        self.rowByKind = kinds.map { Int32(rowByResource[$0.resource] ?? -1) }
        self.firstPool = firstPool
        self.kindByPool = kindByPool
        self.firstDevice = firstDevice
        var loads = Array(repeating: DeviceLoad(), count: Int(firstDevice.last ?? 0))
        for (pool, kind) in kindByPool.enumerated() where !kinds[Int(kind)].memoryMiBByDevice.isEmpty {
            loads.replaceSubrange(Int(firstDevice[pool])..<Int(firstDevice[pool + 1]), with: kinds[Int(kind)].idleLoads)
        }
        self.loads = loads
        let budgets = kinds.map(SlotBudget.init)
        self.budgets = budgets.allSatisfy { $0 == nil } ? [] : kindByPool.map { budgets[Int($0)] }
    }

    // MARK: Looking

    @inline(__always)
    var hasBudgets: Bool { !self.budgets.isEmpty }

    func budget(of pool: Int) -> SlotBudget? { self.hasBudgets ? self.budgets[pool] : nil }

    @inline(__always)
    func pools(of node: Int) -> Range<Int> { Int(self.firstPool[node])..<Int(self.firstPool[node + 1]) }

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
    mutating func expect(_ assignment: DeviceAssignment, on node: Int, sign: Int32) {
        guard let pool = self.pool(on: node, of: assignment.resource) else { return }
        let devices = self.devices(of: pool)
        guard (0..<devices.count).contains(assignment.index) else { return }
        self.loads[devices.lowerBound + assignment.index].comingCount += sign
    }

    /// Takes the loads and budgets of the nodes that an earlier table has too.
    ///
    /// - Returns: The new number of each earlier pool of these nodes.
    mutating func copyLoads(from earlier: DeviceTable, _ moves: NodeMoves) -> [Int32] {
        var numbers = [Int32](repeating: -1, count: earlier.kindByPool.count)
        for case (let node, let source?) in moves.sources.enumerated() {
            for (pool, old) in zip(self.pools(of: node), earlier.pools(of: source)) {
                numbers[old] = Int32(pool)
                for (device, load) in zip(self.devices(of: pool), earlier.devices(of: old)) {
                    self.loads[device] = earlier.loads[load]
                }
                if self.hasBudgets, earlier.hasBudgets { self.budgets[pool] = earlier.budgets[old] }
            }
        }
        return numbers
    }

    /// Books one assignment. It is ignored if the node does not have the resource or device.
    mutating func book(_ assignment: DeviceAssignment, on node: Int, sign: Int) {
        for pool in self.pools(of: node) where self.kind(of: pool).resource == assignment.resource {
            let devices = self.devices(of: pool)
            guard (0..<devices.count).contains(assignment.index) else { return }
            self.rule(of: pool).book(
                memoryMiB: assignment.memoryMiB ?? 0, thousandths: Int32(clamping: assignment.thousandths ?? 0),
                isFraction: assignment.kind == .fraction, on: &self.loads[devices.lowerBound + assignment.index],
                sign: sign)
            return
        }
    }
}
