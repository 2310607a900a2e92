import SchedulingModel

/// Records which claims hold which devices.
///
/// Use: 1. `remaining` returns what a node has left, and `settledDevices` the devices that a shared claim already has.
/// 2. `hold` books the devices that a search chose. 3. `release` frees exactly these.
struct ClaimLedger: Sendable {
    /// A claim that several pods use. Its devices are booked once.
    struct SharedClaim: Sendable {
        /// The slots of the devices, in the same order as `devices`.
        let slots: [Int]
        let devices: [ClaimedDevice]
        /// The node whose inventory the device positions in `devices` refer to.
        var node: Int
        var userCount: Int
    }

    /// Each different inventory once. The first one is empty, for nodes without devices.
    var layouts = [InventoryLayout(DeviceInventory(devices: []))]
    var layoutUses: [ObjectIdentifier: (position: Int32, nodeCount: Int)] = [:]
    /// Empty if no node has devices.
    var layoutByNode: [Int32] = []
    /// For each node, the position of its first device in `slots`. `firstCounter` is the same for `counterSlots`.
    var firstDevice: [Int] = []
    var firstCounter: [Int] = []
    /// The cluster-wide number (slot) of each device of each node. A device that several nodes reach has one slot.
    var slots: [Int] = []
    var counterSlots: [Int] = []
    /// The slots of the devices and counters that several nodes reach, by name.
    var remoteSlots: [String: Int] = [:]
    var remoteCounters: [String: Int] = [:]
    var unusedSlotCount = 0
    /// For each slot, the position of the device's first entry in `capacities`.
    var firstCapacity: [Int] = []

    var holders: [Int32] = []
    var counters: [Int64] = []
    var capacities: [Int64] = []
    /// For each node, the number of free devices that no other node can use.
    var idleByNode: [Int32] = []
    private(set) var sharedClaims: [String: SharedClaim] = [:]
    /// Whether the input contradicts itself: pods that share a claim have different devices, or run on a node that
    /// cannot use the claim's devices. The result then depends on the order of booking.
    private(set) var hasContradictions = false

    /// Whether no node has devices to claim.
    var isEmpty: Bool { self.layoutByNode.isEmpty }
    /// Whether a pod's claims can affect other nodes, because some devices are used by several nodes.
    var hasRemoteDevices: Bool { !self.remoteSlots.isEmpty }

    /// - Complexity: O(*n*) for *n* nodes without devices to claim; otherwise O(*n* + *d*) for *d* devices.
    init(_ nodes: [NodeState]) {
        guard nodes.indices.contains(where: { nodes[$0].claimableDevices != nil }) else { return }
        for node in nodes.indices { self.insert(nodes[node], at: node) }
        for node in nodes.indices where !nodes[node].heldClaims.isEmpty { self.hold(nodes[node].heldClaims, on: node) }
    }

    /// Updates the node of each shared claim. A claim whose node has left is a contradiction.
    mutating func renumberSharedClaims(_ shift: IndexShift) {
        self.sharedClaims = self.sharedClaims.mapValues { claim in
            var claim = claim
            if let node = shift.moved(claim.node) { claim.node = node } else { self.hasContradictions = true }
            return claim
        }
    }

    // MARK: Booking

    /// Books the devices that a pod holds through its claims. Devices of a shared claim are booked once.
    mutating func hold(_ devices: [ClaimedDevice], for claims: [DeviceClaim], on node: Int) {
        if claims.count == 1, claims[0].sharedName == nil {
            for device in devices { self.book(device, on: node, sign: 1) }
            return
        }
        for (position, claim) in claims.enumerated() {
            let own = devices.filter { $0.claim == position }
            if own.isEmpty { continue }
            guard let name = claim.sharedName else {
                for device in own { self.book(device, on: node, sign: 1) }
                continue
            }
            self.join(name, own, on: node)
        }
    }

    mutating func noteContradiction() { self.hasContradictions = true }

    mutating func forgetContradictions() { self.hasContradictions = false }

    mutating func release(_ devices: [ClaimedDevice], for claims: [DeviceClaim], from node: Int) {
        if claims.count == 1, claims[0].sharedName == nil {
            for device in devices { self.book(device, on: node, sign: -1) }
            return
        }
        for (position, claim) in claims.enumerated() {
            let own = devices.filter { $0.claim == position }
            if own.isEmpty { continue }
            guard let name = claim.sharedName else {
                for device in own { self.book(device, on: node, sign: -1) }
                continue
            }
            self.leave(self.key(of: name, own, on: node))
        }
    }

    /// Books claims that no pod with a node uses.
    mutating func hold(_ claims: [HeldClaim], on node: Int) {
        for claim in claims { self.join(claim.name, claim.devices, on: node) }
    }

    mutating func release(_ claims: [HeldClaim]) {
        for claim in claims { self.leave(claim.name) }
    }

    private mutating func join(_ claim: String, _ devices: [ClaimedDevice], on node: Int) {
        let slots = devices.map { self.slots[self.firstDevice[node] + $0.device] }
        if let known = self.sharedClaims[claim] {
            guard known.slots == slots || known.slots.sorted() == slots.sorted() else {
                // Capacity reserved for a pending pod may give a claim other devices than a terminating pod still holds
                // through that claim. Both sets of devices are booked.
                self.hasContradictions = true
                return self.join(Self.variant(of: claim, slots), devices, on: node)
            }
            self.sharedClaims[claim]?.userCount += 1
            return
        }
        for device in devices { self.book(device, on: node, sign: 1) }
        self.sharedClaims[claim] = SharedClaim(slots: slots, devices: devices, node: node, userCount: 1)
    }

    private static func variant(of claim: String, _ slots: [Int]) -> String { "\(claim) \(slots.sorted())" }

    /// The key under which `join` has booked these devices.
    private func key(of claim: String, _ devices: [ClaimedDevice], on node: Int) -> String {
        guard self.hasContradictions else { return claim }
        let variant = Self.variant(of: claim, devices.map { self.slots[self.firstDevice[node] + $0.device] })
        return self.sharedClaims[variant] == nil ? claim : variant
    }

    /// Frees the claim's devices when its last pod leaves.
    private mutating func leave(_ claim: String) {
        guard let known = self.sharedClaims[claim] else { return }
        if known.userCount > 1 {
            self.sharedClaims[claim]?.userCount -= 1
            return
        }
        for device in known.devices { self.book(device, on: known.node, sign: -1) }
        self.sharedClaims[claim] = nil
    }

    private mutating func book(_ device: ClaimedDevice, on node: Int, sign: Int64) {
        if device.hasAdminAccess { return }
        let layout = self.layout(of: node)
        let slot = self.slots[self.firstDevice[node] + device.device]
        let before = self.holders[slot]
        self.holders[slot] += Int32(sign)
        if layout.hasOnlyWholeDevices {
            if before == 0 || self.holders[slot] == 0 { self.idleByNode[node] -= Int32(sign) }
            return
        }
        if before == 0 || self.holders[slot] == 0 {
            let own = layout.inventory.devices[device.device]
            if !own.isReachedByOthers { self.idleByNode[node] -= Int32(sign) }
            for draw in own.draws {
                let counter = self.counterSlots[self.firstCounter[node] + draw.counter]
                self.counters[counter] = self.counters[counter].subtractingSaturated(sign * draw.amount)
            }
        }
        for (offset, amount) in device.amounts.enumerated() {
            let place = self.firstCapacity[slot] + offset
            self.capacities[place] = self.capacities[place].subtractingSaturated(sign * amount)
        }
    }
}
