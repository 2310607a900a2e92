import SchedulingModel

/// Queries about free and claimed devices.
extension ClaimLedger {
    func layoutIndex(of node: Int) -> Int { self.isEmpty ? 0 : Int(self.layoutByNode[node]) }

    func layout(of node: Int) -> InventoryLayout { self.layouts[self.layoutIndex(of: node)] }

    func remaining(of node: Int) -> RemainingDevices {
        let layout = self.layout(of: node)
        guard layout.deviceCount > 0 else { return RemainingDevices(layout) }
        let slots = self.slots[self.firstDevice[node]..<self.firstDevice[node] + layout.deviceCount]
        var capacities: [Int64] = []
        if layout.capacityCount > 0 {
            capacities.reserveCapacity(layout.capacityCount)
            for (device, slot) in slots.enumerated() {
                let count = layout.firstCapacity[device + 1] - layout.firstCapacity[device]
                capacities += self.capacities[self.firstCapacity[slot]..<self.firstCapacity[slot] + count]
            }
        }
        let firstCounter = self.firstCounter[node]
        return RemainingDevices(
            holders: slots.map { self.holders[$0] },
            counters: layout.inventory.counters.indices.map { self.counters[self.counterSlots[firstCounter + $0]] },
            capacities: capacities)
    }

    /// The first free devices that match the request, as a search would find them. Only for layouts with
    /// `hasOnlyWholeDevices`.
    func firstFreeDevices(for choice: ClaimDemand.Choice, on node: Int) -> [ClaimedDevice]? {
        let count = choice.count ?? 0
        guard self.idleByNode[node] >= count, choice.devices.count >= count else { return nil }
        let first = self.firstDevice[node]
        var found: [ClaimedDevice] = []
        found.reserveCapacity(count)
        for device in choice.devices where self.holders[self.slots[first + device]] == 0 {
            found.append(
                ClaimedDevice(
                    claim: choice.claim, request: choice.request, alternative: choice.alternative, device: device))
            if found.count == count { return found }
        }
        return nil
    }

    /// The devices of a shared claim, with their positions on this node. Nil if the node cannot reach all of them.
    func devices(of claim: SharedClaim, on node: Int) -> [ClaimedDevice]? {
        let layout = self.layout(of: node)
        guard layout.deviceCount > 0 else { return claim.devices.isEmpty ? [] : nil }
        let slots = self.slots[self.firstDevice[node]..<self.firstDevice[node] + layout.deviceCount]
        var devices: [ClaimedDevice] = []
        for (slot, device) in zip(claim.slots, claim.devices) {
            guard let position = slots.firstIndex(of: slot) else { return nil }
            var own = device
            own.device = position - slots.startIndex
            devices.append(own)
        }
        return devices
    }

    /// Whether a shared claim's pods are leaving, and a reservation has taken its devices or has given it others.
    func isPromisedToOthers(_ claim: String) -> Bool {
        if self.hasContradictions, self.sharedClaims.keys.contains(where: { $0.hasPrefix(claim + " ") }) { return true }
        guard let claim = self.sharedClaims[claim] else { return false }
        let devices = self.layout(of: claim.node).inventory.devices
        return zip(claim.slots, claim.devices).contains { slot, device in
            self.holders[slot] > 1 && !device.hasAdminAccess && !devices[device.device].servesSeveralClaims
        }
    }

    /// The numbers of free and of all accelerators that only this node reaches, counted as physical devices.
    func cardCounts(on node: Int) -> (idle: Int, all: Int) {
        let cards = self.layout(of: node).cards
        if cards.isEmpty { return (0, 0) }
        let first = self.firstDevice[node]
        return (cards.count { $0.allSatisfy { self.holders[self.slots[first + $0]] == 0 } }, cards.count)
    }

    // MARK: Invariants

    /// Whether both ledgers record the same use of every device.
    func isEqual(to other: ClaimLedger) -> Bool {
        self.idleByNode == other.idleByNode && self.usesOfSharedClaims == other.usesOfSharedClaims
            && self.layoutByNode.indices.allSatisfy { self.remaining(of: $0) == other.remaining(of: $0) }
    }

    /// Each claim's user count, then its devices. These are numbered by node, because slots depend on the history.
    private var usesOfSharedClaims: [String: [Int]] {
        let slots = self.layoutByNode.indices.flatMap {
            self.slots[self.firstDevice[$0]...].prefix(self.layout(of: $0).deviceCount)
        }
        let numbers = Dictionary(zip(slots, 0...), uniquingKeysWith: min)
        return self.sharedClaims.mapValues { [$0.userCount] + $0.slots.map { numbers[$0] ?? -1 }.sorted() }
    }

    /// Passes the node's layout and the use of its devices to a hash function.
    func mix(_ node: Int, into mix: (Int64) -> Void) {
        if self.isEmpty { return }
        let layout = self.layout(of: node)
        mix(Int64(self.layoutByNode[node]))
        for device in layout.inventory.devices.indices {
            let slot = self.slots[self.firstDevice[node] + device]
            mix(Int64(self.holders[slot]))
            for place in self.firstCapacity[slot]..<self.firstCapacity[slot]
                + layout.inventory.devices[device].capacities.count
            {
                mix(self.capacities[place])
            }
        }
        for counter in layout.inventory.counters.indices {
            mix(self.counters[self.counterSlots[self.firstCounter[node] + counter]])
        }
    }
}
