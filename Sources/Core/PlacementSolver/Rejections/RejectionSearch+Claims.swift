import SchedulingModel

/// Explains why a node cannot serve a pod's claims.
extension RejectionSearch {
    func claimRejection(on node: Int, _ state: SolverState) -> RejectionReason? {
        let claims = state.classes.shapes[self.shape].claims
        if claims.isEmpty { return nil }
        if let found = claims.problem { return .claimUnavailable(claim: found.claim, problem: found.problem) }
        if let failure = state.claimFailures[self.shape]?.first { return .devicesUnavailable(failure) }
        if let claim = claims.claims.first(where: state.isStranded) {
            return .claimAllocatedElsewhere(claim: claim.name)
        }
        guard let settled = state.settledClaims(claims.claims, on: node) else {
            return .claimAllocatedElsewhere(claim: self.claimElsewhere(claims.claims, on: node, state))
        }
        let layout = state.claims.layoutIndex(of: node)
        var explainer = ShortageExplainer(
            claims: claims.claims, demand: claims.demands[layout], layout: state.claims.layouts[layout],
            remaining: state.claims.remaining(of: node), settled: settled.positions)
        return explainer.shortage().map { .devicesUnavailable($0) }
    }

    private func claimElsewhere(_ claims: [DeviceClaim], on node: Int, _ state: SolverState) -> String {
        claims.first { claim in
            guard let name = claim.sharedName, let shared = state.claims.sharedClaims[name] else { return false }
            return state.claims.devices(of: shared, on: node) == nil
        }?.name ?? ""
    }
}

/// Finds the request that cannot be served and the rule that prevents it, by searching again without some of the rules.
private struct ShortageExplainer {
    let claims: [DeviceClaim]
    let demand: ClaimDemand
    let layout: InventoryLayout
    let remaining: RemainingDevices
    let settled: Set<Int>

    /// Nil if all claims can be served.
    mutating func shortage() -> DeviceShortage? {
        if self.fits(self.remaining) { return nil }
        let empty = RemainingDevices(self.layout)
        let fitsEmpty = self.fits(empty)
        // The first request that cannot be served together with those before it.
        let count = (1...max(1, self.demand.requests.count)).first { count in
            !self.fits(fitsEmpty ? self.remaining : empty, requestCount: count)
        }
        guard let position = count.map({ $0 - 1 }), self.demand.requests.indices.contains(position),
            let choice = self.demand.requests[position].max(by: { $0.devices.count < $1.devices.count })
        else { return nil }
        let cause = fitsEmpty ? self.causeInUse(position + 1, self.remaining) : self.cause(of: choice, position + 1)
        let claim = self.claims[choice.claim]
        let alternative = claim.requests[choice.request].alternatives[choice.alternative]
        var matching = choice.devices
        if matching.isEmpty { matching = self.layout.inventory.selections[alternative.selection]?.matching ?? [] }
        var shortage = DeviceShortage(
            cause, claim: claim.name, request: claim.requests[choice.request].name, selection: alternative.selection,
            requested: alternative.count, matching: matching.count,
            free: matching.count { self.isFree($0, for: choice) })
        shortage.unservedRequestCount = self.demand.requests.count - position
        self.addDetails(to: &shortage, of: alternative, choice, matching, position + 1)
        return shortage
    }

    /// Adds details to the shortage if the counts of requested, matching and free devices do not explain it.
    private func addDetails(
        to shortage: inout DeviceShortage, of alternative: DeviceClaim.Alternative, _ choice: ClaimDemand.Choice,
        _ matching: [Int], _ requestCount: Int
    ) {
        let requested = alternative.count ?? 1
        if shortage.cause == .noMatch, matching.count >= requested {
            let known = Set(matching.flatMap { self.layout.inventory.devices[$0].capacities.map(\.name) })
            shortage.unknownCapacity = alternative.capacities.keys.filter { !known.contains($0) }.min()
            shortage.isShortForAll = choice.devices.count >= requested
        }
        guard shortage.cause == .taken, shortage.free >= requested else { return }
        if self.fits(self.remaining, requestCount: requestCount, leniency: .constraints),
            let first = choice.constraints.first
        {
            let before = self.claims[..<choice.claim].reduce(0) { $0 + $1.constraints.count }
            shortage.unmetConstraint = self.claims[choice.claim].constraints[first - before].attribute
        } else {
            shortage.isShortForAll = true
        }
    }

    private func fits(
        _ remaining: RemainingDevices, requestCount: Int? = nil, leniency: DeviceSearch.Leniency = []
    ) -> Bool {
        let demand = requestCount.map { self.demand.prefix($0) } ?? self.demand
        var search = DeviceSearch(demand, on: self.layout, remaining, settled: self.settled, leniency: leniency)
        return search.run() != nil
    }

    private func isFree(_ device: Int, for choice: ClaimDemand.Choice) -> Bool {
        guard let amounts = choice.amounts[device] else {
            return self.remaining.holders[device] == 0 && self.remaining.canDraw(device, self.layout)
        }
        let first = self.layout.firstCapacity[device]
        return amounts.indices.allSatisfy { self.remaining.capacities[first + $0] >= amounts[$0] }
    }

    /// The cause if other pods, or other requests of this pod, use the devices: counters, capacity, or taken devices.
    private func causeInUse(_ requestCount: Int, _ remaining: RemainingDevices) -> DeviceShortage.Cause {
        if self.fits(remaining, requestCount: requestCount, leniency: .counters) { return .counters }
        if self.fits(remaining, requestCount: requestCount, leniency: .capacities) { return .capacity }
        return .taken
    }

    /// The cause for claims that can never fit on this node.
    private func cause(of choice: ClaimDemand.Choice, _ requestCount: Int) -> DeviceShortage.Cause {
        let claim = self.claims[choice.claim]
        let alternative = claim.requests[choice.request].alternatives[choice.alternative]
        let inventory = self.layout.inventory
        let matching = (inventory.selections[alternative.selection]?.matching ?? []).filter {
            inventory.devices[$0].amounts(for: alternative.capacities) != nil
        }
        let needed = alternative.count ?? 1
        if matching.count >= needed, choice.devices.count < max(needed, alternative.count == nil ? matching.count : 0),
            let taint = matching.lazy.compactMap({ device in
                inventory.devices[device].untoleratedTaint(by: alternative.tolerations)
            }).first
        {
            return .tainted(taint)
        }
        if matching.count < needed || choice.isHopeless {
            return inventory.incompleteDrivers.first.map { .incompletePool(driver: $0) } ?? .noMatch
        }
        if self.fits(RemainingDevices(self.layout), requestCount: requestCount, leniency: .constraints),
            let constraint = claim.constraints.first(where: { $0.covers(claim.requests[choice.request], alternative) })
        {
            return .constraint(attribute: constraint.attribute)
        }
        if needed > DeviceClaim.maximumDeviceCount { return .tooMany }
        // Each request would fit alone, but together they need too much of one device.
        let cause = self.causeInUse(requestCount, RemainingDevices(self.layout))
        return cause == .taken ? .noMatch : cause
    }
}
