import SchedulingModel

/// Numbers the devices and counters of each node. The slots of a node that has left stay unused.
extension ClaimLedger {
    /// Whether a new ledger would be better: most slots are unused, or the last node with devices has left.
    var isDueForRenewal: Bool {
        !self.isEmpty && (self.layouts.count == 1 || self.unusedSlotCount > 1000 + self.slots.count / 2)
    }

    /// Whether the node can join or leave without a new ledger. Devices that several nodes reach take their amounts
    /// from the first of these nodes.
    func canInsertOrRemove(_ node: NodeState) -> Bool {
        node.claimableDevices == nil || !self.isEmpty && !node.sharesDevices
    }

    /// - Precondition: No claim holds devices of a removed node.
    mutating func apply(_ shift: IndexShift, _ nodes: [NodeState]) {
        if self.isEmpty { return }
        self.renumberSharedClaims(shift)
        guard shift.isInsertion else { return self.remove(shift.index) }
        self.insert(nodes[shift.index], at: shift.index)
        self.hold(nodes[shift.index].heldClaims, on: shift.index)
    }

    mutating func insert(_ node: NodeState, at index: Int) {
        self.layoutByNode.insert(node.claimableDevices.map { self.addLayout(of: $0) } ?? 0, at: index)
        let inventory = self.layout(of: index).inventory
        self.firstDevice.insert(self.slots.count, at: index)
        self.firstCounter.insert(self.counterSlots.count, at: index)
        self.idleByNode.insert(Int32(inventory.devices.count { !$0.isReachedByOthers }), at: index)
        for device in inventory.devices { self.slots.append(self.slot(for: device, of: node.name)) }
        for counter in inventory.counters {
            let known = counter.isReachedByOthers ? self.remoteCounters[counter.name] : nil
            let slot = known ?? self.counters.count
            if known == nil { self.counters.append(counter.amount) }
            if counter.isReachedByOthers { self.remoteCounters[counter.name] = slot }
            self.counterSlots.append(slot)
        }
    }

    private mutating func slot(for device: ClaimableDevice, of node: NodeName) -> Int {
        if device.isReachedByOthers {
            let name = "\(device.driver)/\(device.pool ?? node.rawValue)/\(device.name)"
            if let known = self.remoteSlots[name] { return known }
            self.remoteSlots[name] = self.holders.count
        }
        self.firstCapacity.append(self.capacities.count)
        self.capacities += device.capacities.map(\.amount)
        self.holders.append(0)
        return self.holders.count - 1
    }

    private mutating func addLayout(of inventory: DeviceInventory) -> Int32 {
        let use = self.layoutUses[ObjectIdentifier(inventory)] ?? (Int32(self.layouts.count), 0)
        if use.nodeCount == 0 { self.layouts.append(InventoryLayout(inventory)) }
        self.layoutUses[ObjectIdentifier(inventory)] = (use.position, use.nodeCount + 1)
        return use.position
    }

    private mutating func remove(_ node: Int) {
        let layout = Int(self.layoutByNode.remove(at: node))
        self.firstDevice.remove(at: node)
        self.firstCounter.remove(at: node)
        self.idleByNode.remove(at: node)
        self.unusedSlotCount += self.layouts[layout].deviceCount
        let inventory = ObjectIdentifier(self.layouts[layout].inventory)
        self.layoutUses[inventory]?.nodeCount -= 1
        // A layout without nodes has to go, because searches compare a claim with every layout.
        guard self.layoutUses[inventory]?.nodeCount == 0 else { return }
        self.layoutUses[inventory] = nil
        self.layoutUses = self.layoutUses.mapValues { ($0 > layout ? $0 - 1 : $0, $1) }
        self.layouts.remove(at: layout)
        IndexShift(removing: layout).renumber(&self.layoutByNode)
    }
}
