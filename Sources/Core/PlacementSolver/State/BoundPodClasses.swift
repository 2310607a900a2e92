import SchedulingModel

/// Classifies bound pods by their shape and by whether their devices are known. Pods can then be booked with plain
/// numbers, without names or references.
///
/// A cluster has many pods but few kinds. Pods of one kind have the same shape, and a pod keeps its kind between
/// cycles, so the shape of bound pods is computed once per kind.
struct BoundPodClasses: Sendable {
    struct Kind: Sendable {
        /// The range in `rows` and `amounts`. It does not include `pods`.
        let requests: Range<Int>
        /// The first device request.
        let device: DeviceDemandRule
        /// The pool row of the first device request. -1 if no node has the resource.
        let poolRow: Int32
        let deviceRequestCount: Int32
        let holdsPortsOrVolumes: Bool
        let claimsDevices: Bool
        /// Whether the API reports the held devices.
        let knowsDevices: Bool
        let traits: PodMix.Traits
    }

    private struct Key: PodClassKey {
        let shape: PodDemand
        let knowsDevices: Bool

        @inline(__always)
        func isKey(of pod: Int, in pods: [PodState]) -> Bool {
            self.knowsDevices == !pods[pod].knownDevices.isEmpty && self.shape.isKey(of: pod, in: pods)
        }
    }

    private(set) var kinds: [Kind] = []
    private(set) var rows: [Int32] = []
    private(set) var amounts: [Int64] = []
    private var equalPods = EqualPods<Key>()

    /// The index of the bound pod's kind in `kinds`. Adds the kind if it is new.
    ///
    /// - Parameters:
    ///   - rowByResource: The row of each resource. Row 0 is the pod count.
    ///   - poolRowByResource: The rows of device pools.
    mutating func number(
        of pod: Int, in pods: [PodState], rowByResource: [ResourceName: Int], poolRowByResource: [ResourceName: Int]
    ) -> Int32 {
        if let known = self.equalPods.number(of: pod, in: pods) { return Int32(known) }
        return self.add(pods[pod], PodDemand.fingerprint(of: pod, in: pods), rowByResource, poolRowByResource)
    }

    private mutating func add(
        _ pod: PodState, _ fingerprint: UInt64, _ rowByResource: [ResourceName: Int],
        _ poolRowByResource: [ResourceName: Int]
    ) -> Int32 {
        let key = Key(shape: PodDemand(pod), knowsDevices: !pod.knownDevices.isEmpty)
        let start = self.rows.count
        for entry in pod.requests.entries {
            guard let row = rowByResource[entry.name], row > 0 else { continue }
            self.rows.append(Int32(row))
            self.amounts.append(entry.amount)
        }
        let first = pod.deviceRequests.first
        let nothing = DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: 0)
        self.kinds.append(
            Kind(
                requests: start..<self.rows.count, device: DeviceDemandRule(first ?? nothing),
                poolRow: Int32(first.flatMap { poolRowByResource[$0.resource] } ?? -1),
                deviceRequestCount: Int32(pod.deviceRequests.count), holdsPortsOrVolumes: pod.holdsPortsOrVolumes,
                claimsDevices: pod.claimsDevices, knowsDevices: key.knowsDevices, traits: PodMix.Traits(pod)))
        return Int32(self.equalPods.add(key, fingerprint: fingerprint))
    }
}
