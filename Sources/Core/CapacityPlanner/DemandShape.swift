import SchedulingModel

/// Pods with the same `PodDemand`, namespace, priority and gang.
struct DemandShape {
    /// A representative of all the pods.
    let pod: PodState
    /// Positions in the snapshot, ascending.
    var pods: [Int]

    private struct Key: Hashable {
        let demand: PodDemand
        let namespace: String
        let priority: Int32
        let group: PodGroupKey?
    }

    /// Shapes in the order of their first pods.
    static func shapes(of pods: [Int], in snapshot: ClusterSnapshot) -> [DemandShape] {
        var positions: [Key: Int] = [:]
        var shapes: [DemandShape] = []
        for index in pods {
            let pod = snapshot.pods[index]
            let key = Key(
                demand: PodDemand(pod), namespace: pod.key.namespace, priority: pod.priority, group: pod.group)
            if let position = positions[key] {
                shapes[position].pods.append(index)
            } else {
                positions[key] = shapes.count
                shapes.append(DemandShape(pod: pod, pods: [index]))
            }
        }
        return shapes
    }
}

/// The part of a node's devices that one pod uses: a number of devices, and thousandths of each.
struct DeviceTake: Hashable {
    var deviceCount: Int
    var thousandths: Int

    static let nothing = DeviceTake(deviceCount: 0, thousandths: 0)

    /// Nil if the node's devices cannot serve the pod, even when they are all free.
    ///
    /// Requests of several containers for one resource are added. For a pod that requests several resources only the
    /// largest use counts; the planner makes the exact check.
    static func of(_ pod: PodState, on node: NodeState) -> DeviceTake? {
        var largest = DeviceTake.nothing
        var takes: [ResourceName: DeviceTake] = [:]
        for request in pod.deviceRequests where !pod.isReplaced(request.resource, on: node) {
            guard let pool = node.pool(for: request.resource), request.isServed(by: pool),
                let share = Self.thousandths(of: request, on: pool)
            else { return nil }
            var take = takes[request.resource] ?? .nothing
            take.deviceCount += request.count
            take.thousandths = max(take.thousandths, share)
            // On a shared device, the requests of several containers may be served by the same device.
            if pool.kind != .exclusive {
                take.deviceCount = min(take.deviceCount, max(request.count, pool.deviceCount))
            }
            guard take.deviceCount <= pool.deviceCount else { return nil }
            takes[request.resource] = take
            if take.deviceCount * take.thousandths > largest.deviceCount * largest.thousandths { largest = take }
        }
        guard pod.claimsDevices else { return largest }
        guard let claimed = Self.claimed(by: pod, on: node) else { return nil }
        return claimed.deviceCount * claimed.thousandths > largest.deviceCount * largest.thousandths ? claimed : largest
    }

    private static func thousandths(of request: DeviceRequest, on pool: DevicePool) -> Int? {
        if let wanted = request.memoryMiBPerDevice, let limit = pool.memoryMiBLimitPerClient, wanted > limit {
            return nil
        }
        if case .exclusive = pool.kind, request.kind != .fraction { return 1000 }
        let slot = pool.slotsPerDevice > 1 ? 1000 / pool.slotsPerDevice : 1
        var memory = 0
        if let wanted = request.memoryMiBPerDevice, let all = pool.memoryMiBPerDevice, all > 0 {
            memory = Int((wanted * 1000 + all - 1) / all)
        }
        let share = max(request.thousandthsPerDevice ?? 0, memory, slot)
        return share <= 1000 ? share : nil
    }
}
