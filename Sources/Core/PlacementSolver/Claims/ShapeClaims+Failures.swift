import SchedulingModel

/// Finds the errors for which kube-scheduler stops trying to place a pod, instead of skipping the node.
extension ShapeClaims {
    /// Whether such an error is possible on any node with these devices.
    func mayFail(on layout: InventoryLayout) -> Bool {
        let inventory = layout.inventory
        return self.claims.contains { claim in
            claim.leastDeviceCount(inventory) > DeviceClaim.maximumDeviceCount
                || claim.requests.flatMap(\.alternatives).contains { alternative in
                    !(inventory.selections[alternative.selection]?.failing.isEmpty ?? true)
                        || alternative.count == nil
                            && !(inventory.incompleteDrivers.isEmpty && claim.constraints.isEmpty)
                }
        }
    }

    /// The first error. Errors that do not depend on devices in use come first, then those that occur while devices are
    /// tried.
    ///
    /// - Parameter position: The position of the layout in the ledger.
    func failure(
        on layout: InventoryLayout, at position: Int, _ remaining: RemainingDevices, settled: Set<Int>
    ) -> DeviceShortage? {
        for (number, claim) in self.claims.enumerated() where !settled.contains(number) {
            if let failure = claim.failure(on: layout.inventory, remaining) { return failure }
        }
        var search = DeviceSearch(
            self.demands[position], on: layout, remaining, settled: settled, findsFailures: true)
        guard search.run() == nil, let failure = search.failure else { return nil }
        let claim = self.claims[failure.choice.claim]
        let request = claim.requests[failure.choice.request]
        let alternative = request.alternatives[failure.choice.alternative]
        let selected = layout.inventory.selections[alternative.selection]
        var cause = selected?.failureCause ?? .noMatch
        if let constraint = failure.constraint {
            let first = self.claims[..<failure.choice.claim].reduce(0) { $0 + $1.constraints.count }
            cause = .constraint(attribute: claim.constraints[constraint - first].attribute)
        }
        return claim.shortage(cause, request, alternative, selected, remaining)
    }
}

extension SelectedDevices {
    fileprivate var failureCause: DeviceShortage.Cause {
        let error = self.error ?? "the condition fails"
        return self.isUndecided ? .undecided(error) : .selectorFailed(error)
    }
}

extension DeviceClaim.Alternative {
    /// The number of devices that the alternative needs.
    fileprivate func deviceCount(_ inventory: DeviceInventory) -> Int {
        self.count
            ?? (inventory.selections[self.selection]?.matching ?? []).count {
                inventory.devices[$0].amounts(for: self.capacities) != nil
            }
    }
}

extension DeviceClaim {
    /// The number of devices that the claim needs at least, whichever alternatives it gets.
    fileprivate func leastDeviceCount(_ inventory: DeviceInventory) -> Int {
        // Each term is limited, so that the sum cannot overflow.
        self.requests.reduce(0) { sum, request in
            sum + min(Int(Int32.max), request.alternatives.map { $0.deviceCount(inventory) }.min() ?? 0)
        }
    }

    /// kube-scheduler evaluates a request for all devices on every device, and evaluates all alternatives.
    fileprivate func failure(on inventory: DeviceInventory, _ remaining: RemainingDevices) -> DeviceShortage? {
        for request in self.requests {
            for alternative in request.alternatives where alternative.count == nil {
                let selected = inventory.selections[alternative.selection]
                if let driver = inventory.incompleteDrivers.first {
                    return self.shortage(.incompletePool(driver: driver), request, alternative, selected, remaining)
                }
                if let selected, !selected.failing.isEmpty {
                    return self.shortage(selected.failureCause, request, alternative, selected, remaining)
                }
            }
        }
        let count = self.leastDeviceCount(inventory)
        guard count > Self.maximumDeviceCount, let request = self.requests.last,
            let alternative = request.alternatives.last
        else { return nil }
        let selected = inventory.selections[alternative.selection]
        var shortage = self.shortage(.tooMany, request, alternative, selected, remaining)
        shortage.requested = count
        return shortage
    }

    fileprivate func shortage(
        _ cause: DeviceShortage.Cause, _ request: Request, _ alternative: Alternative, _ selected: SelectedDevices?,
        _ remaining: RemainingDevices
    ) -> DeviceShortage {
        let matching = selected?.matching ?? []
        return DeviceShortage(
            cause, claim: self.name, request: request.name, selection: alternative.selection,
            requested: alternative.count, matching: matching.count,
            free: matching.count { remaining.holders[$0] == 0 })
    }
}
