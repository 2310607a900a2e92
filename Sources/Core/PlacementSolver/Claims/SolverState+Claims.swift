public import SchedulingModel

/// Devices that pods get through claims, in addition to those that they request by resource name.
extension SolverState {
    /// Devices for all claims of the shape on the node; nil if the node cannot serve them now.
    func chooseClaimedDevices(_ shape: Int, on node: Int) -> [ClaimedDevice]? {
        if !self.claimFailures.isEmpty, self.claimFailures[shape]?.first != nil { return nil }
        let layout = self.claims.layoutIndex(of: node)
        let claims = self.classes.shapes[shape].claims
        var known: [ClaimedDevice] = []
        var settled: Set<Int> = []
        if claims.haveSpecialCases {
            guard let allocated = self.settledClaims(claims.claims, on: node),
                !claims.claims.contains(where: self.isStranded),
                !claims.claims.contains(where: { $0.sharedName.map(self.claims.isPromisedToOthers) ?? false })
            else { return nil }
            (settled, known) = (allocated.positions, allocated.devices)
        } else if let choice = claims.demands[layout].firstFree {
            return self.claims.firstFreeDevices(for: choice, on: node)
        }
        var search = DeviceSearch(
            claims.demands[layout], on: self.claims.layouts[layout], self.claims.remaining(of: node), settled: settled)
        guard let found = search.run() else { return nil }
        if known.isEmpty { return found }
        return (known + found).sorted { ($0.claim, $0.request, $0.device) < ($1.claim, $1.request, $1.device) }
    }

    /// Whether a bound pod keeps the shared claim allocated to devices that are gone. No other pod can use the claim.
    func isStranded(_ claim: DeviceClaim) -> Bool {
        guard let name = claim.sharedName, self.claims.sharedClaims[name] == nil else { return false }
        return self.strandedClaims.values.contains { $0.contains(name) }
    }

    /// Claims that need no new devices on the node, by position, and the devices that they already have there.
    ///
    /// - Returns: Nil if a claim has devices that this node cannot use.
    func settledClaims(
        _ claims: [DeviceClaim], on node: Int
    ) -> (positions: Set<Int>, devices: [ClaimedDevice])? {
        var positions: Set<Int> = []
        var devices: [ClaimedDevice] = []
        for (position, claim) in claims.enumerated() {
            if let resource = claim.replacedResource, self.snapshot.nodes[node].allocatable[resource] > 0 {
                positions.insert(position)
            }
            guard let name = claim.sharedName, let shared = self.claims.sharedClaims[name] else { continue }
            guard let own = self.claims.devices(of: shared, on: node) else { return nil }
            positions.insert(position)
            for var device in own {
                device.claim = position
                devices.append(device)
            }
        }
        return (positions, devices)
    }

    /// The pod's devices from device plugins and from claims.
    func chooseDevicesAndClaims(_ pod: Int, _ shape: Int, on node: Int) -> HeldDevices? {
        let named = self.snapshot.pods[pod].deviceRequests.filter { self.isNamedOnly($0.resource, pod, on: node) }
        guard var held = named.isEmpty ? HeldDevices() : self.chooseSeveralDevices(named, of: pod, on: node),
            let claimed = self.chooseClaimedDevices(shape, on: node)
        else { return nil }
        held.claimed = claimed
        return held
    }

    /// Whether the node's device plugin has to serve the resource, because no claim provides it there.
    func isNamedOnly(_ resource: ResourceName, _ pod: Int, on node: Int) -> Bool {
        self.cluster.replacedResources.isEmpty || self.occupancy.devices.pool(on: node, of: resource) != nil
            || !self.snapshot.pods[pod].replacedResources.contains(resource)
    }

    /// Whether placing a pod with these claims can affect pods on other nodes, because they share a claim or a device.
    func isCoupled(_ claims: ShapeClaims) -> Bool {
        !claims.isEmpty && (self.claims.hasRemoteDevices || claims.claims.contains { $0.sharedName != nil })
    }

    // MARK: Booking

    /// Books the claimed devices of a bound pod. If the devices are unknown, queues the pod for `assumeHeldClaims`.
    mutating func bookClaims(of pod: Int) {
        if self.claims.isEmpty { return }
        let node = Int(self.occupancy.places.nodeByPod[pod])
        var devices = self.snapshot.pods[pod].claimedDevices
        if devices.isEmpty { return self.podsWithUnknownClaims.append(pod) }
        // The node may now publish fewer devices than it did when the claim was allocated.
        let count = self.claims.layout(of: node).deviceCount
        if devices.contains(where: { $0.device >= count }) { devices.removeAll { $0.device >= count } }
        self.holdClaims(devices, of: pod, on: node)
    }

    /// Assigns devices to running pods whose devices are unknown: those that would be allocated now, starting with the
    /// oldest pod.
    mutating func assumeHeldClaims() {
        let pods = self.podsWithUnknownClaims.sorted(by: self.snapshot.isOlder)
        self.podsWithUnknownClaims = []
        for pod in pods {
            let node = Int(self.occupancy.places.nodeByPod[pod])
            let claims = self.snapshot.pods[pod].constraints.deviceClaims
            guard let settled = self.settledClaims(claims, on: node) else {
                self.claims.noteContradiction()
                continue
            }
            var devices = settled.devices
            if settled.positions.count < claims.count {
                let layout = self.claims.layout(of: node)
                var search = DeviceSearch(
                    ClaimDemand(claims, on: layout), on: layout, self.claims.remaining(of: node),
                    settled: settled.positions)
                if let found = search.run() {
                    devices += found
                } else if case let names = claims.compactMap(\.sharedName), !names.isEmpty {
                    self.strandedClaims[self.snapshot.pods[pod].key] = names
                }
            }
            self.holdClaims(devices, of: pod, on: node)
        }
    }

    mutating func holdClaims(_ devices: [ClaimedDevice], of pod: Int, on node: Int) {
        if devices.isEmpty || self.claims.isEmpty { return }
        self.claimedByPod[pod] = devices
        self.claims.hold(devices, for: self.snapshot.pods[pod].constraints.deviceClaims, on: node)
    }

    mutating func releaseClaims(of pod: Int, on node: Int) {
        guard !self.claimedByPod.isEmpty, let devices = self.claimedByPod.removeValue(forKey: pod) else { return }
        self.claims.release(devices, for: self.snapshot.pods[pod].constraints.deviceClaims, from: node)
    }

    /// The devices that a pod has through its claims, or would get.
    public func claimedDevices(of pod: Int) -> [ClaimedDevice] {
        self.claimedByPod.isEmpty ? [] : self.claimedByPod[pod] ?? []
    }

    /// The number of the node's devices that pods can claim: free ones, and all.
    public func claimableDeviceCounts(on node: Int) -> (idle: Int, all: Int) {
        if self.claims.isEmpty { return (0, 0) }
        return (Int(self.claims.idleByNode[node]), self.claims.layout(of: node).deviceCount)
    }
}
