import SchedulingModel

/// Infers which devices bound pods hold. It does not share this code with the planner, so that the verifier can detect
/// a mistake in the planner's inference.
struct HeldDevices {
    /// By pod index.
    private(set) var byPod: [Int: [DeviceAssignment]] = [:]

    /// Records the known devices first. The devices of the other pods are then inferred pod by pod, in order of
    /// creation time, then key.
    ///
    /// - Parameter nodes: The nodes whose pods are considered; nil for all.
    init(_ snapshot: ClusterSnapshot, on nodes: Set<NodeName>?) {
        var holders: [NodeName: [Int]] = [:]
        for pod in snapshot.pods.indices where !snapshot.pods[pod].deviceRequests.isEmpty {
            guard let name = snapshot.pods[pod].node, nodes?.contains(name) ?? true else { continue }
            holders[name, default: []].append(pod)
        }
        for (name, pods) in holders {
            guard pods.contains(where: { snapshot.pods[$0].knownDevices.isEmpty }) else {
                for pod in pods { self.byPod[pod] = snapshot.pods[pod].knownDevices }
                continue
            }
            let pools = snapshot.nodeIndex(of: name).map { snapshot.nodes[$0].devicePools } ?? []
            let ordered = pods.map {
                (
                    snapshot.pods[$0].knownDevices.isEmpty ? 1 : 0, snapshot.pods[$0].creationSeconds,
                    snapshot.pods[$0].key, $0
                )
            }.sorted(by: <)
            var loads = pools.map { Array(repeating: DeviceLoad(), count: max(0, $0.deviceCount)) }
            for (_, _, _, pod) in ordered {
                let known = snapshot.pods[pod].knownDevices
                self.book(known, for: pod, pools, &loads)
                for request in known.isEmpty ? snapshot.pods[pod].deviceRequests : [] {
                    guard let pool = pools.firstIndex(where: { $0.resource == request.resource }) else { continue }
                    self.book(Self.assumed(request, on: pools[pool], loads[pool]), for: pod, pools, &loads)
                }
            }
        }
    }

    private mutating func book(
        _ devices: [DeviceAssignment], for pod: Int, _ pools: [DevicePool], _ loads: inout [[DeviceLoad]]
    ) {
        for device in devices {
            self.byPod[pod, default: []].append(device)
            guard let pool = pools.firstIndex(where: { $0.resource == device.resource }),
                loads[pool].indices.contains(device.index)
            else { continue }
            loads[pool][device.index].add(device, of: pod, in: pools[pool])
        }
    }

    /// The devices that the pod most likely holds; ties go to the lowest index. Returns fewer than requested if too few
    /// are free.
    private static func assumed(
        _ request: DeviceRequest, on pool: DevicePool, _ loads: [DeviceLoad]
    ) -> [DeviceAssignment] {
        let ranked = loads.indices.prefix(DeviceSet.capacity).compactMap { index in
            Self.rank(of: index, loads[index], for: request, on: pool).map { ($0, index) }
        }
        let isWhole =
            request.kind == .whole || request.kind == .slot && pool.kind == .exclusive && pool.migProfile == nil
        return ranked.sorted(by: <).prefix(max(0, request.count)).map(\.1).sorted().map { index in
            DeviceAssignment(
                resource: pool.resource, index: index, kind: isWhole ? .whole : request.kind,
                memoryMiB: isWhole ? nil : request.memoryMiB(on: pool, at: index),
                thousandths: request.thousandthsPerDevice, isAssumed: true)
        }
    }

    /// The lower the rank, the more likely the pod got this device. Nil if the pod cannot hold the device.
    private static func rank(of index: Int, _ load: DeviceLoad, for request: DeviceRequest, on pool: DevicePool) -> Int?
    {
        guard pool.sharesDevice(with: request) else { return load.clients.isEmpty ? 0 : nil }
        if load.isTakenWhole || pool.kind != .exclusive && load.clients.count >= pool.slotsPerDevice { return nil }
        // A device plugin only counts clients; it does not know their memory requests.
        guard request.kind == .fraction else {
            return pool.chooser == .pluginPacked ? -load.clients.count : load.clients.count
        }
        // A fraction goes to a device that is already in use if it fits there, and otherwise to an idle device.
        if load.clients.isEmpty { return 1 }
        let fits =
            !request.needsIdleDevices && max(1, request.thousandthsPerDevice ?? 0) <= 1000 - load.thousandths
            && PlanReplay.memoryViolations(request, at: index, of: pool, beside: load).isEmpty
        return fits ? 0 : 2
    }
}
