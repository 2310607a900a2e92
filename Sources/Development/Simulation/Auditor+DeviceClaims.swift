import ControlLoop
import SchedulingModel

/// Checks claimed devices: each device belongs to at most one claim, and each allocated claim to existing pods.
extension Auditor {
    mutating func checkDevices(of claim: SimulatedDeviceClaim, _ store: SimulatedStore, atMillis now: Int64) {
        guard now > self.forgiveUntilMillis, let node = claim.node else { return }
        for other in store.deviceClaims.values.sorted(by: { $0.name < $1.name })
        where other.name != claim.name && other.node == node {
            guard let device = claim.devices.first(where: other.devices.contains) else { continue }
            self.report("\(device) of \(node) is allocated to \(claim.name) and to \(other.name) at \(now)")
        }
    }

    /// Checks that a pod's claim is allocated on the node and reserved for the pod before the pod is bound. A kubelet
    /// would otherwise refuse the pod.
    mutating func checkReservation(of pod: ObservedPod, on node: NodeName, _ store: SimulatedStore) -> Bool {
        guard let name = pod.deviceClaimName else { return true }
        let claim = store.deviceClaims[name]
        if claim?.node == node, claim?.reservedFor.contains(pod.uid) ?? false { return true }
        self.report("\(pod.state.key) is bound to \(node) without its devices")
        return false
    }

    func deviceFinding(of world: ChaosWorld) -> String? {
        let pods = Set(world.store.pods.values.map(\.observed.uid))
        for claim in world.store.deviceClaims.values.sorted(by: { $0.name < $1.name }) {
            if let pod = claim.reservedFor.subtracting(pods).min() {
                return "ResourceClaim \(claim.name) is reserved for \(pod), which is gone"
            }
            if claim.node != nil, claim.reservedFor.isEmpty {
                return "ResourceClaim \(claim.name) holds devices for no pod"
            }
        }
        let waiting = world.store.podsByKey.first { pod in
            pod.state.node == nil
                && world.store.deviceClaims[pod.observed.deviceClaimName ?? ""]?.reservedFor
                    .contains(pod.observed.uid) ?? false
        }
        if let waiting { return "\(waiting.key) holds devices and has no node" }
        return nil
    }
}
