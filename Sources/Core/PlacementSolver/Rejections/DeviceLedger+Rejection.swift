import SchedulingModel

extension DeviceLedger {
    /// The reason why the pool cannot serve a request. For a request for several devices it counts devices, because
    /// each must be different. For a single device it counts free slots.
    ///
    /// - Parameter avoided: Devices that the pod may not use, such as those of other members of its gang. The node does
    ///   not fit if a device plugin may pick one of these devices.
    func rejection(of request: DeviceRequest, avoiding avoided: Set<Int>) -> RejectionReason {
        let candidates = self.candidates(for: request)
        var usable = candidates.filter { !avoided.contains($0) }
        if self.isPickedByPlugin, usable.count < candidates.count { usable = [] }
        if let reason = self.memoryRejection(request, usable) ?? self.computeRejection(request, usable) {
            return reason
        }
        if self.budget?.admits(DeviceDemandRule(request)) == false { usable = [] }
        return .insufficient(
            resource: request.resource, requested: Int64(request.count),
            free: Int64(usable.count { self.hasRoom(for: request, at: $0) }),
            allocatable: Int64(self.pool.deviceCount * (request.count > 1 ? 1 : self.pool.slotsPerDevice)))
    }

    /// The memory shortage of the first request that does not fit after the earlier ones of its pod. Nil if there is
    /// none, or if the planner picks the devices.
    func memoryRejection(ofSeveral requests: [DeviceRequest]) -> RejectionReason? {
        var ledger = self
        for request in requests where self.isPickedByPlugin && request.resource == self.pool.resource {
            guard let chosen = ledger.choose(request) else {
                return ledger.memoryRejection(request, ledger.candidates(for: request))
            }
            for device in ledger.assignments(request, at: chosen) { ledger.take(device) }
        }
        return nil
    }

    /// Returns a reason if enough devices are usable, but none has the requested share of compute free. Applies only if
    /// the request declares both memory and compute, and the pool has a compute resource.
    private func computeRejection(
        _ request: DeviceRequest, _ usable: [Int]
    ) -> RejectionReason? {
        guard request.memoryMiBPerDevice != nil, let asked = request.thousandthsPerDevice,
            let resource = self.pool.resource.compute, usable.count >= request.count
        else { return nil }
        let free = usable.map { max(0, 1000 - Int(self.loads[$0].thousandths)) }.max() ?? 0
        guard free < asked else { return nil }
        return .insufficient(
            resource: resource, requested: Int64(asked / 10), free: Int64(free / 10), allocatable: 100)
    }

    /// Returns a reason if even an idle device has too little memory, or if enough devices are usable but none has
    /// enough free memory. The reported free memory is the largest of any device. If a plugin picks the device, it is
    /// what is free in the worst case. That covers the request if the pod only has to wait for others to start.
    private func memoryRejection(
        _ request: DeviceRequest, _ usable: [Int]
    ) -> RejectionReason? {
        let declared = request.memoryMiBPerDevice
        guard let asked = request.kind == .whole ? declared : request.memoryMiB(on: self.pool) else { return nil }
        guard let total = self.pool.memoryMiBPerDevice else {
            return .insufficientDeviceMemory(
                resource: request.resource, requestedMiB: asked, bestFreeMiB: nil, deviceMiB: nil)
        }
        let limit = min(total, self.pool.memoryMiBLimitPerClient ?? total)
        let free = usable.map { max(0, min(limit, total - self.loads[$0].missingMiB - self.loads[$0].memoryMiB)) }
        let decisive = self.budget.map { min(free.min() ?? 0, max(0, $0.leastFree)) } ?? free.max() ?? 0
        let isShort = decisive < asked || self.budget?.admits(DeviceDemandRule(request)) == false
        guard asked > limit || usable.count >= request.count && isShort else { return nil }
        return .insufficientDeviceMemory(
            resource: request.resource, requestedMiB: asked, bestFreeMiB: decisive, deviceMiB: limit)
    }
}
