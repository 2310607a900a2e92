import SchedulingModel

/// Checks the memory of shared devices that a plugin picks, for every choice that the plugin may have made.
///
/// It builds the worst device for each slot that has not started, and shares no code with `SlotBudget`.
extension PlanReplay {
    private struct Slot: Hashable {
        /// MiB, or thousandths if the devices' memory is unknown.
        let size: Int64
        /// Nil unless the API reports the device.
        let device: Int?
        let hasStarted: Bool
    }

    /// The violations if the pod joins the pods of the node. `devices` only supplies the index for the report.
    func worstCardViolations(of pod: Int, _ devices: [DeviceAssignment], on node: Int) -> [Violation.Kind] {
        var kinds: [Violation.Kind] = []
        for pool in self.snapshot.nodes[node].devicePools where pool.kind != .exclusive && pool.chooser != .planner {
            guard pool.deviceCount > 0, let index = devices.first(where: { $0.resource == pool.resource })?.index else {
                continue
            }
            let slots =
                self.podsOnNode[node].flatMap { self.slots(of: $0, in: pool, isNew: self.isAssumed[$0]) }
                + self.slots(of: pod, in: pool, isNew: true)
            let worst = Self.worstLoad(of: slots, in: pool)
            guard let largest = pool.memoryMiBPerDevice else {
                if worst > 1000 {
                    kinds.append(.deviceThousandthsExceeded(pool.resource, index: index, used: Int(worst)))
                }
                continue
            }
            let total = pool.memoryMiBByDevice.min() ?? largest
            if worst > total {
                kinds.append(.deviceMemoryExceeded(pool.resource, index: index, usedMiB: worst, deviceMiB: total))
            }
        }
        return kinds
    }

    /// The highest load that a device can have when one of the slots starts on it.
    private static func worstLoad(of slots: [Slot], in pool: DevicePool) -> Int64 {
        // A distributing plugin gives a device its k-th client only if every other device has at least k - 1.
        let reachable = pool.chooser == .pluginPacked ? slots.count : (slots.count - 1) / pool.deviceCount + 1
        let clientCount = max(1, min(reachable, pool.slotsPerDevice))
        var worst: Int64 = 0
        for starting in Set(slots) where !starting.hasStarted {
            var others = slots
            if let position = others.firstIndex(of: starting) { others.remove(at: position) }
            // Nil stands for a device without a reported client.
            for device in Set(slots.map(\.device)) {
                let sizes = others.filter { $0.device == nil || $0.device == device }.map(\.size).sorted(by: >)
                worst = max(worst, sizes.prefix(clientCount - 1).reduce(starting.size) { $0.addingSaturated($1) })
            }
        }
        return worst
    }

    private func slots(of pod: Int, in pool: DevicePool, isNew: Bool) -> [Slot] {
        let state = self.snapshot.pods[pod]
        let sizes = state.deviceRequests.filter { $0.resource == pool.resource }.flatMap { request in
            let size =
                pool.memoryMiBPerDevice == nil
                ? request.thousandthsPerDevice.map(Int64.init) : request.memoryMiB(on: pool)
            // No pool has more devices, and the import splits a request that has more slots than devices.
            return repeatElement(max(0, size ?? 0), count: min(max(0, request.count), 1024))
        }
        let known = isNew ? [] : state.knownDevices.filter { $0.resource == pool.resource }
        return sizes.enumerated().map { position, size in
            let isReported =
                position < known.count && !known[position].isAssumed
                && (0..<pool.deviceCount).contains(known[position].index)
            return Slot(
                size: size, device: isReported ? known[position].index : nil,
                hasStarted: isReported || !isNew && state.runTime.startSeconds != nil)
        }
    }
}
