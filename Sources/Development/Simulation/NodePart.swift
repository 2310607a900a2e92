import SchedulingModel

/// What one agent adds to a new node. The agents start independently, so the parts come in any order.
enum NodePart: CaseIterable {
    /// The ResourceSlice of a network driver.
    case slice
    case gpus
    case labels

    func remove(from node: inout NodeState) {
        switch self {
        case .slice: if node.claimableDevices == .network { node.claimableDevices = nil }
        case .gpus:
            (node.allocatable[.nvidiaGPU], node.devicePools) = (0, [])
            if node.claimableDevices != .network { node.claimableDevices = nil }
        case .labels: node.labels["disk"] = nil
        }
    }
}

extension DeviceInventory {
    /// As many network cards as the largest machine has GPUs.
    static let network: DeviceInventory = DeviceInventory(
        devices: (0..<8).map { ClaimableDevice(driver: "net.example.com", name: "nic-\($0)") },
        selections: [DeviceInventory.simulatedClass: SelectedDevices(matching: [])])
}
