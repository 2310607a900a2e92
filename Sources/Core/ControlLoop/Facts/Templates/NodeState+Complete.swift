import SchedulingModel

/// Compares the devices of a real node with those of its machine type.
extension NodeState {
    /// Whether the node offers all cards of its machine, under any resource name or through claims. Other devices, such
    /// as network cards, do not count.
    ///
    /// A device plugin does not say which card a MIG slice is on, so each slice counts as a card. The kubelet's count of
    /// unhealthy devices still shows a lost one.
    ///
    /// - Parameter declared: The offering as the settings and the catalogue describe it.
    func isComplete(as declared: NodeOffering) -> Bool {
        let template: NodeState = declared.template
        if self.healthFacts.reports.contains(where: { $0.kind == .lostDevices }) { return false }
        // A machine type that was read from a node with shared GPUs counts slots as cards.
        if !template.devicePools.isEmpty,
            template.devicePools.allSatisfy({ self.allocatable[$0.resource] == template.allocatable[$0.resource] })
        {
            return true
        }
        // Under mixed MIG, the slices must not hide the loss of the whole cards.
        if template.devicePools.count > 1,
            template.devicePools.contains(where: { self.emptyResources.contains($0.resource) })
        {
            return false
        }
        let cardCount: Int = min(
            declared.deviceCount > 0 ? declared.deviceCount : .max, template.offeredCardCount(like: template))
        return self.offeredCardCount(like: template) >= cardCount
    }

    /// Whether the node has fewer slots, slices or claimable devices than `expected`. A new node may be complete and
    /// still get these: its cards are divided later, and each DRA driver starts by itself.
    func hasFewerDevices(than expected: NodeState) -> Bool {
        self.offeredDeviceCount < expected.offeredDeviceCount || !self.hasDrivers(of: expected)
    }

    /// Whether each DRA driver of `expected` publishes devices on this node.
    func hasDrivers(of expected: NodeState) -> Bool { expected.drivers.isSubset(of: self.drivers) }

    /// The claimable devices that are withdrawn, or have a taint that the devices of `template` do not have.
    func brokenDevices(besides template: NodeState) -> [ClaimableDevice] {
        let usual: Set<Taint> = Set(template.claimableDevices?.devices.flatMap(\.taints) ?? [])
        return self.claimableDevices?.devices.filter { !$0.isPublished || !usual.isSuperset(of: $0.taints) } ?? []
    }

    private var drivers: Set<String> { Set(self.claimableDevices?.devices.filter(\.isPublished).map(\.driver) ?? []) }

    /// Claimable cards count only if none of them is broken.
    private func offeredCardCount(like template: NodeState) -> Int {
        let ofPlugins: Int = self.devicePools.reduce(0) { $0 + $1.deviceCount }
        guard let inventory = self.claimableDevices else { return ofPlugins }
        // A machine type may name a driver that Berth does not know.
        let ownDrivers: Set<String> = template.hasAccelerators ? [] : template.drivers
        func isCard(_ device: ClaimableDevice) -> Bool { device.isAccelerator || ownDrivers.contains(device.driver) }
        if self.brokenDevices(besides: template).contains(where: isCard) { return ofPlugins }
        var (cards, parents): (Set<Int>, Set<Int>) = ([], [])
        for (device, card) in zip(inventory.devices, inventory.cards) where isCard(device) {
            if device.draws.isEmpty, let parent = device.attributes["\(device.driver)/parentUUID"] {
                parents.insert(parent)
            } else {
                cards.insert(card)
            }
        }
        return max(ofPlugins, cards.count + parents.count)
    }
}
