public import SchedulingModel

extension DeviceSelection {
    /// Matches the devices of `DeviceInventory.gpus(_:)`.
    public static let gpu = DeviceSelection(deviceClass: "gpu.nvidia.com")
}

extension DeviceInventory {
    /// An inventory of `count` GPUs. Each pair shares a PCIe root, and each group of four shares a NUMA node.
    public static func gpus(_ count: Int) -> DeviceInventory {
        let devices = (0..<count).map { index in
            var device = ClaimableDevice(driver: "gpu.nvidia.com", name: "gpu-\(index)")
            device.attributes = [
                "resource.kubernetes.io/pcieRoot": index / 2, "resource.kubernetes.io/numaNode": index / 4,
            ]
            return device
        }
        return DeviceInventory(
            devices: devices, selections: [.gpu: SelectedDevices(matching: Array(devices.indices))])
    }
}

extension NodeState {
    /// A node with devices for claims.
    public static func claimable(_ name: String, _ inventory: DeviceInventory) -> NodeState {
        var node = NodeState.node(name)
        node.claimableDevices = inventory
        return node
    }
}

extension PodState {
    /// A pod in namespace `ml` that claims this many GPUs.
    ///
    /// - Parameters:
    ///   - node: The pod's node; nil for a pending pod.
    ///   - devices: The devices that the pod holds there.
    public static func claiming(
        _ name: String, _ count: Int, on node: String? = nil, holding devices: [Int] = [], priority: Int32 = 0,
        isAllocatedByPlanner: Bool = true
    ) -> PodState {
        var pod = PodState.pod(name, on: node, priority: priority)
        let request = DeviceClaim.Request(name: "gpu", alternatives: [.init(selection: .gpu, count: count)])
        var claim = DeviceClaim(name: "gpu", requests: [request])
        claim.isAllocatedByPlanner = isAllocatedByPlanner
        pod.constraints.deviceClaims = [claim]
        pod.claimedDevices = devices.map { ClaimedDevice(claim: 0, request: 0, device: $0) }
        return pod
    }
}
