import ControlLoop
import SchedulingModel

/// The component that allocates claimed devices. There is only one, because Kubernetes does not prevent two allocators
/// from allocating the same device.
enum DeviceAllocator: CaseIterable {
    /// Berth, for pods that name it as their scheduler. No other pods claim devices.
    case berth
    /// kube-scheduler, for its own pods and for those that Berth releases. It takes the first free devices.
    case scheduler
}

/// A ResourceClaim.
struct SimulatedDeviceClaim: Hashable {
    /// The claim's name: the UID of its pod, or a name derived from the workload if all its pods share the claim.
    let name: String
    /// The node of its devices; nil if the claim is not allocated.
    var node: NodeName?
    var devices: [String] = []
    /// UIDs of pods.
    var reservedFor: Set<String> = []
    /// Counts the writes.
    var version: Int = 0
}

extension ObservedPod {
    /// The name of the pod's ResourceClaim; nil if the pod claims no devices.
    var deviceClaimName: String? { self.state.constraints.deviceClaims.first.map { $0.sharedName ?? self.uid } }

    var claimedCount: Int { self.state.claimedCount }
}

extension PodState {
    /// The number of devices that the pod claims.
    var claimedCount: Int { self.constraints.deviceClaims.first?.requests.first?.alternatives.first?.count ?? 0 }
}

extension DeviceInventory {
    static let simulatedClass = DeviceSelection(deviceClass: "gpu")
    private static let driver = "gpu.example.com"

    /// The devices that a driver publishes, in its order.
    static func simulated(_ names: [String]) -> DeviceInventory {
        DeviceInventory(
            devices: names.map { ClaimableDevice(driver: Self.driver, name: $0) },
            selections: [Self.simulatedClass: SelectedDevices(matching: Array(names.indices))])
    }

    /// The inventory while slices of the newest generation are missing.
    static let incomplete = DeviceInventory(
        devices: [], selections: [DeviceInventory.simulatedClass: SelectedDevices(matching: [])],
        incompleteDrivers: [DeviceInventory.driver])

    /// The positions of allocated devices. Devices that are gone are left out.
    func positions(of names: [String]) -> [Int] {
        names.compactMap { name in self.devices.firstIndex { $0.name == name } }.sorted()
    }
}

/// Simulates how `ClusterImport` adds the allocations of ResourceClaims to pods and nodes.
struct DeviceImport {
    let nodes: [NodeName: NodeState]
    let pods: [PodKey: ObservedPod]
    let claims: [String: SimulatedDeviceClaim]

    func imported(_ pod: ObservedPod) -> ObservedPod {
        guard let name = pod.deviceClaimName, let claim = self.claims[name], claim.node != nil else { return pod }
        var pod = pod
        guard let node = pod.state.node else {
            pod.state.constraints.deviceClaims[0].sharedName = name
            pod.state.constraints.deviceClaims[0].isReservedByUs =
                pod.mechanism == .binding && claim.reservedFor.contains(pod.uid)
            return pod
        }
        let positions = self.nodes[node]?.claimableDevices?.positions(of: claim.devices) ?? []
        pod.state.claimedDevices = positions.map { ClaimedDevice(claim: 0, request: 0, device: $0) }
        return pod
    }

    func imported(_ node: NodeState) -> NodeState {
        guard let inventory = node.claimableDevices else { return node }
        var node = node
        let own = self.claims.values.filter { $0.node == node.name }.sorted { $0.name < $1.name }
        node.heldClaims = own.compactMap { claim in
            let isUsed = self.pods.values.contains { claim.reservedFor.contains($0.uid) && $0.state.node != nil }
            let positions = inventory.positions(of: claim.devices)
            guard !isUsed, !positions.isEmpty else { return nil }
            return HeldClaim(
                name: claim.name, devices: positions.map { ClaimedDevice(claim: 0, request: 0, device: $0) })
        }
        return node
    }

    func imported(_ cluster: ObservedCluster) -> ObservedCluster {
        var cluster = cluster
        cluster.nodes = cluster.nodes.map(self.imported)
        cluster.pods = cluster.pods.map(self.imported)
        return cluster
    }

    /// The events for the loop after `change` has turned `before` into this state. A changed ResourceClaim can cause
    /// events about pods and nodes.
    func events(since before: DeviceImport, _ change: SimulatedStore.Change) -> [Event] {
        var events: [Event] = []
        if case .pod = change {} else if case .node = change {} else if let event = change.event { events = [event] }
        for key in self.pods.keys.sorted() {
            guard let pod = self.pods[key].map(self.imported) else { continue }
            if before.pods[key].map(before.imported) != pod { events.append(.podChanged(pod)) }
        }
        for name in self.nodes.keys.sorted() {
            guard let node = self.nodes[name].map(self.imported) else { continue }
            if before.nodes[name].map(before.imported) != node { events.append(.nodeChanged(node)) }
        }
        return events
    }
}
