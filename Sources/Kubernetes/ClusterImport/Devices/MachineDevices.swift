import SchedulingModel

/// The accelerators that a machine physically has, even if no device plugin reports them.
struct MachineDevices: Hashable, Sendable {
    var resource: ResourceName
    /// Nil if the machine has accelerators but their number is unknown.
    var count: Int64?

    /// Reads labels of the cloud, Karpenter and hardware discovery, then the machine type. Nil if the machine has no
    /// accelerators or is unknown.
    init?(labels: [String: String]) {
        let number = { (key: String) in labels[key].flatMap { Int64($0) }.flatMap { $0 > 0 ? $0 : nil } }
        if let count = number("karpenter.k8s.aws/instance-gpu-count"),
            let resource = Self.resources[labels["karpenter.k8s.aws/instance-gpu-manufacturer"] ?? "nvidia"]
        {
            self.init(resource, count)
        } else if labels["cloud.google.com/gke-accelerator"] != nil {
            self.init(.nvidiaGPU, number("cloud.google.com/gke-accelerator-count"))
        } else if let type = labels["node.kubernetes.io/instance-type"] ?? labels["beta.kubernetes.io/instance-type"],
            let found = Self.devices(ofMachineType: type)
        {
            self = found
        } else if Self.marks.contains(where: { labels[$0.key] == $0.value }) {
            self.init(.nvidiaGPU, number("nvidia.com/gpu.count"))
        } else {
            return nil
        }
    }

    private init(_ resource: ResourceName, _ count: Int64?) {
        self.resource = resource
        self.count = count
    }

    private static let resources: [String: ResourceName] = [
        "nvidia": .nvidiaGPU, "amd": ResourceName("amd.com/gpu"), "habana": ResourceName("habana.ai/gaudi"),
    ]

    /// Labels that only nodes with NVIDIA GPUs have.
    private static let marks = [
        (key: "nvidia.com/gpu.present", value: "true"),
        (key: "feature.node.kubernetes.io/pci-10de.present", value: "true"),
        (key: "feature.node.kubernetes.io/pci-0300_10de.present", value: "true"),
        (key: "feature.node.kubernetes.io/pci-0302_10de.present", value: "true"),
        (key: "kubernetes.azure.com/accelerator", value: "nvidia"), (key: "accelerator", value: "nvidia"),
    ]

    private static func devices(ofMachineType type: String) -> MachineDevices? {
        if let machine = InstanceCatalog.machines[type] {
            return machine.deviceResource.map { MachineDevices($0, Int64(machine.deviceCount)) }
        }
        if let devices = Self.devices(ofOracleShape: type) { return devices }
        return DeviceMemoryTable.product(instanceType: type) == nil ? nil : MachineDevices(.nvidiaGPU, nil)
    }

    /// Oracle's shapes end with the number of GPUs: `BM.GPU.H100.8`, `VM.GPU.A10.2`.
    private static func devices(ofOracleShape shape: String) -> MachineDevices? {
        guard shape.hasPrefix("BM.GPU") || shape.hasPrefix("VM.GPU"), let last = shape.split(separator: ".").last,
            let count = Int64(last), count > 0
        else { return nil }
        return MachineDevices(shape.contains(".MI") ? ResourceName("amd.com/gpu") : .nvidiaGPU, count)
    }
}
