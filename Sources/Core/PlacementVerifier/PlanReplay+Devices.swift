package import SchedulingModel

/// Checks which pod gets which devices, and whether these have enough capacity.
extension PlanReplay {
    /// Books a device that a pod holds. An index that the pool does not have is ignored, because it affects no other
    /// pod.
    mutating func book(_ device: DeviceAssignment, for pod: Int, on node: Int) {
        guard let pool = self.snapshot.nodes[node].devicePools.firstIndex(where: { $0.resource == device.resource }),
            self.deviceLoads[node][pool].indices.contains(device.index)
        else { return }
        self.deviceLoads[node][pool][device.index].add(device, of: pod, in: self.snapshot.nodes[node].devicePools[pool])
    }

    /// Assigns the devices to the pod, request by request, and returns the rules that this breaks.
    mutating func takeDevices(_ devices: [DeviceAssignment], for pod: Int, on node: Int) -> [Violation.Kind] {
        var kinds = self.listViolations(devices, on: node)
        var left = devices
        if let sets = self.constraints(of: pod).value.deviceChoices[self.snapshot.nodes[node].name],
            !sets.contains(where: { set in devices.allSatisfy { $0.index >= 0 && set.contains($0.index) } })
        {
            kinds += devices.map { .deviceNotChosen($0.resource, index: $0.index) }
        }
        let replaced = self.replacedResources(of: pod).filter { self.snapshot.nodes[node].allocatable[$0] == 0 }
        for request in self.snapshot.pods[pod].deviceRequests where !replaced.contains(request.resource) {
            kinds += self.serve(request, from: &left, for: pod, on: node)
        }
        kinds += self.worstCardViolations(of: pod, devices, on: node).filter { !kinds.contains($0) }
        return kinds + left.map { .deviceNotRequested($0.resource, index: $0.index) }
    }

    private func listViolations(_ devices: [DeviceAssignment], on node: Int) -> [Violation.Kind] {
        zip(devices, devices.dropFirst()).compactMap { lower, higher in
            if (lower.resource, lower.index) == (higher.resource, higher.index) {
                // For shared devices `roomViolations` checks this, because it needs the requests.
                let isShared = self.snapshot.nodes[node].pool(for: lower.resource)?.kind != .exclusive
                return isShared ? nil : .deviceGivenTwice(lower.resource, index: lower.index)
            }
            return (lower.resource, lower.index) < (higher.resource, higher.index) ? nil : .devicesUnsorted
        }
    }

    private mutating func serve(
        _ request: DeviceRequest, from left: inout [DeviceAssignment], for pod: Int, on node: Int
    ) -> [Violation.Kind] {
        let resource = request.resource
        guard let position = self.snapshot.nodes[node].devicePools.firstIndex(where: { $0.resource == resource }) else {
            left.removeAll { $0.resource == resource }
            return [.unsuitablePool(resource)]
        }
        let pool = self.snapshot.nodes[node].devicePools[position]
        var kinds: [Violation.Kind] = request.isServed(by: pool) ? [] : [.unsuitablePool(resource)]
        let next = self.pluginCandidates(on: node, pool: position)?.first
        let given = Self.takeOut(request, of: pool, from: &left, startingWith: next)
        if given.count != request.count {
            kinds.append(.deviceCountWrong(resource, requested: request.count, given: given.count))
        }
        for device in given {
            guard self.deviceLoads[node][position].indices.contains(device.index) else {
                kinds.append(.deviceOutOfRange(resource, index: device.index))
                continue
            }
            let claimed = Self.statement(of: request, on: pool, index: device.index)
            if claimed != device { kinds.append(.deviceMisstated(resource, index: device.index)) }
            kinds += self.pluginViolations(request, device, for: pod, on: node, pool: position)
            kinds += self.roomViolations(request, at: device.index, for: pod, on: node, pool: position)
            self.deviceLoads[node][position][device.index].add(device, of: pod, in: pool)
        }
        return kinds
    }

    /// Removes the devices for this request from `left` and returns them. It takes the device that the plugin picks
    /// next, then devices whose entry matches the request, then any other device of the resource.
    private static func takeOut(
        _ request: DeviceRequest, of pool: DevicePool, from left: inout [DeviceAssignment], startingWith next: Int?
    ) -> [DeviceAssignment] {
        if next == nil, left.count == request.count, left.allSatisfy({ $0.resource == request.resource }) {
            return exchange(&left, with: [])
        }
        var given: [DeviceAssignment] = []
        func take(where isWanted: (DeviceAssignment) -> Bool) {
            while given.count < request.count, let position = left.firstIndex(where: isWanted) {
                given.append(left.remove(at: position))
            }
        }
        if let next { take { $0 == Self.statement(of: request, on: pool, index: next) } }
        take { $0 == Self.statement(of: request, on: pool, index: $0.index) }
        take { $0.resource == request.resource }
        return given
    }

    /// The entry that an assignment must contain for a device that serves the request.
    package static func statement(of request: DeviceRequest, on pool: DevicePool, index: Int) -> DeviceAssignment {
        let isWhole =
            request.kind == .whole || request.kind == .slot && pool.kind == .exclusive && pool.migProfile == nil
        let agentFollows = pool.chooser == .planner && (pool.kind != .exclusive || request.kind == .fraction)
        return DeviceAssignment(
            resource: pool.resource, index: index, kind: isWhole ? .whole : request.kind,
            memoryMiB: isWhole ? nil : request.memoryMiB(on: pool, at: index),
            thousandths: request.thousandthsPerDevice,
            isAssumed: !agentFollows)
    }
}
