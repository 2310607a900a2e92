import SchedulingModel

/// Checks whether an assignment's claimed devices match the claims and are free.
extension PlanReplay {
    /// Books the devices that claims already hold.
    mutating func takeClaimFacts() {
        for node in self.snapshot.nodes.indices {
            for claim in self.snapshot.nodes[node].heldClaims {
                self.claimBook.take(claim.devices, sharedName: claim.name, on: node, self.snapshot.nodes[node])
            }
        }
        for pod in self.snapshot.pods.indices where !self.snapshot.pods[pod].claimedDevices.isEmpty {
            guard let node = self.nodeOfPod[pod] else { continue }
            self.bookClaims(self.snapshot.pods[pod].claimedDevices, of: pod, on: node)
        }
    }

    private mutating func bookClaims(_ devices: [ClaimedDevice], of pod: Int, on node: Int) {
        for (position, claim) in self.constraints(of: pod).value.deviceClaims.enumerated() {
            let own = devices.filter { $0.claim == position }
            self.claimBook.take(own, sharedName: claim.sharedName, on: node, self.snapshot.nodes[node])
        }
    }

    /// Assigns the claimed devices to the pod and returns the rules that this breaks.
    mutating func takeClaimedDevices(_ devices: [ClaimedDevice], for pod: Int, on node: Int) -> [Violation.Kind] {
        let claims = self.constraints(of: pod).value.deviceClaims
        if claims.isEmpty { return devices.isEmpty ? [] : [.devicesNotClaimed] }
        var kinds: [Violation.Kind] =
            devices.contains { !claims.indices.contains($0.claim) } ? [.devicesNotClaimed] : []
        kinds += self.repetitions(devices, on: node)
        let taken = self.takenAmounts(claims, on: node)
        for (position, claim) in claims.enumerated() {
            let own = devices.filter { $0.claim == position }
            kinds += self.violations(of: claim, own, on: node, taken)
            let isHeld = claim.sharedName.map { self.claimBook.sharedClaims[$0] != nil } ?? false
            self.claimBook.take(own, sharedName: claim.sharedName, on: node, self.snapshot.nodes[node])
            if !isHeld { kinds += self.roomViolations(own, on: node) }
        }
        return kinds
    }

    /// Finds devices that the pod would get twice, although only one claim at a time can hold them. Claims with admin
    /// access do not count.
    private func repetitions(_ devices: [ClaimedDevice], on node: Int) -> [Violation.Kind] {
        guard let inventory = self.snapshot.nodes[node].claimableDevices else { return [] }
        return devices.indices.compactMap { position in
            let given = devices[position]
            guard inventory.devices.indices.contains(given.device),
                !inventory.devices[given.device].servesSeveralClaims
            else { return nil }
            let isRepeated = devices[..<position].contains {
                $0.device == given.device && (!given.hasAdminAccess || $0.claim == given.claim)
            }
            return isRepeated ? .claimedDeviceOccupied(inventory.devices[given.device].name) : nil
        }
    }

    /// The capacity in use on each shared device before the pod is added, by position. Empty if no claim requests all
    /// devices or admin access.
    private func takenAmounts(_ claims: [DeviceClaim], on node: Int) -> [Int: [Int64]] {
        let state = self.snapshot.nodes[node]
        let alternatives = claims.flatMap(\.requests).flatMap(\.alternatives)
        guard alternatives.contains(where: { $0.count == nil || $0.hasAdminAccess }),
            let inventory = state.claimableDevices
        else { return [:] }
        var taken: [Int: [Int64]] = [:]
        for device in inventory.devices.indices where inventory.devices[device].servesSeveralClaims {
            taken[device] = self.claimBook.amounts[ClaimBook.Item(device: device, of: inventory, on: node, state)]
        }
        return taken
    }

    private func violations(
        of claim: DeviceClaim, _ devices: [ClaimedDevice], on node: Int, _ taken: [Int: [Int64]]
    ) -> [Violation.Kind] {
        let state = self.snapshot.nodes[node]
        if claim.problem != nil { return [.claimUnavailable(claim.name)] }
        if let resource = claim.replacedResource, state.allocatable[resource] > 0 {
            return devices.isEmpty ? [] : [.devicesNotClaimed]
        }
        guard let inventory = state.claimableDevices,
            devices.allSatisfy({ inventory.devices.indices.contains($0.device) })
        else { return claim.requests.isEmpty && devices.isEmpty ? [] : [.claimUnserved(claim.name, request: nil)] }
        if let name = claim.sharedName, let known = self.claimBook.sharedClaims[name] {
            let items = devices.map { ClaimBook.Item(device: $0.device, of: inventory, on: node, state) }
            return Set(items) == Set(known) ? [] : [.claimAllocatedElsewhere(claim.name)]
        }
        var kinds = claim.requests.indices.flatMap { request in
            self.violations(of: claim, request, devices.filter { $0.request == request }, inventory, taken)
        }
        if devices.count > DeviceClaim.maximumDeviceCount { kinds.append(.tooManyDevices(claim.name)) }
        for constraint in claim.constraints where !Self.holds(constraint, claim, devices, inventory) {
            kinds.append(.deviceConstraintBroken(claim.name, attribute: constraint.attribute))
        }
        return kinds
    }

    // MARK: Matching the claim

    private func violations(
        of claim: DeviceClaim, _ position: Int, _ devices: [ClaimedDevice], _ inventory: DeviceInventory,
        _ taken: [Int: [Int64]]
    ) -> [Violation.Kind] {
        let request = claim.requests[position]
        let unserved = Violation.Kind.claimUnserved(claim.name, request: request.name)
        guard let chosen = devices.first?.alternative, request.alternatives.indices.contains(chosen),
            devices.allSatisfy({ $0.alternative == chosen }), Set(devices.map(\.device)).count == devices.count
        else { return [unserved] }
        let alternative = request.alternatives[chosen]
        let matching = inventory.selections[alternative.selection]?.matching ?? []
        let suitable = matching.filter { inventory.devices[$0].amounts(for: alternative.capacities) != nil }
        // A shared device without enough capacity left does not count for `allocationMode: All`, and admin access to it
        // is refused.
        let full = suitable.filter { position in
            guard let used = taken[position] else { return false }
            let device = inventory.devices[position]
            let wanted = device.amounts(for: alternative.capacities) ?? []
            return zip(zip(used, wanted), device.capacities).contains { $0.0.addingSaturated($0.1) > $1.amount }
        }
        if devices.count != alternative.count ?? (suitable.count - full.count) { return [unserved] }
        if alternative.count == nil, !inventory.incompleteDrivers.isEmpty { return [unserved] }
        return devices.compactMap { given in
            let device = inventory.devices[given.device]
            let amounts = device.servesSeveralClaims && !given.hasAdminAccess
            let isRight =
                suitable.contains(given.device) && !(given.hasAdminAccess && full.contains(given.device))
                && given.hasAdminAccess == alternative.hasAdminAccess
                && device.taints.allSatisfy { taint in alternative.tolerations.contains { $0.tolerates(taint) } }
                && given.amounts == (amounts ? device.amounts(for: alternative.capacities) ?? [] : [])
            return isRight ? nil : .unsuitableDevice(claim.name, device: device.name)
        }
    }

    private static func holds(
        _ constraint: DeviceClaim.Constraint, _ claim: DeviceClaim, _ devices: [ClaimedDevice],
        _ inventory: DeviceInventory
    ) -> Bool {
        let covered = devices.filter { device in
            guard claim.requests.indices.contains(device.request) else { return false }
            let request = claim.requests[device.request]
            return request.alternatives.indices.contains(device.alternative)
                && constraint.covers(request, request.alternatives[device.alternative])
        }
        let values = covered.map { inventory.devices[$0.device].attributes[constraint.attribute] }
        if values.contains(nil) { return false }
        return switch constraint.rule {
        case .equal: Set(values).count <= 1
        case .distinct: Set(values).count == values.count
        }
    }

    // MARK: Free devices

    /// Checks that the devices and their counters are not overcommitted. The caller must already have added the devices
    /// to `claimBook`.
    private func roomViolations(_ devices: [ClaimedDevice], on node: Int) -> [Violation.Kind] {
        let state = self.snapshot.nodes[node]
        guard let inventory = state.claimableDevices else { return [] }
        var kinds: [Violation.Kind] = []
        for given in devices where !given.hasAdminAccess && inventory.devices.indices.contains(given.device) {
            let device = inventory.devices[given.device]
            let item = ClaimBook.Item(device: given.device, of: inventory, on: node, state)
            let holderCount = self.claimBook.holderCounts[item] ?? 0
            if device.servesSeveralClaims {
                for (position, capacity) in device.capacities.enumerated()
                where self.claimBook.amounts[item]?[position] ?? 0 > capacity.amount {
                    kinds.append(.deviceCapacityExceeded(device.name, capacity: capacity.name))
                }
            } else if holderCount > 1 {
                kinds.append(.claimedDeviceOccupied(device.name))
            }
            // Only the first holder of a device draws from the counters.
            for draw in device.draws where holderCount == 1 {
                let counter = inventory.counters[draw.counter]
                if self.claimBook.draws[ClaimBook.Item(counter: draw.counter, of: inventory, on: node)] ?? 0
                    > counter.amount
                {
                    kinds.append(.deviceCounterExceeded(device.name, counter: counter.name))
                }
            }
        }
        return kinds
    }
}
