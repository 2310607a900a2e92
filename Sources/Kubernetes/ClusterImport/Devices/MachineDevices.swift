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
        let manufacturer = labels["karpenter.k8s.aws/instance-gpu-manufacturer"] ?? "nvidia"
        if let count = number("karpenter.k8s.aws/instance-gpu-count"),
            let resource = AcceleratorVendor.all.first(where: { $0.manufacturer == manufacturer })?.resource
        {
            self.init(resource, count)
        } else if labels["cloud.google.com/gke-accelerator"] != nil {
            self.init(.nvidiaGPU, number("cloud.google.com/gke-accelerator-count"))
        } else if let type = labels["node.kubernetes.io/instance-type"] ?? labels["beta.kubernetes.io/instance-type"],
            let found = Self.devices(ofMachineType: type)
        {
            self = found
        } else if let resource = Self.markedResource(labels) {
            self.init(resource, number("\(resource.rawValue).count"))
        } else {
            return nil
        }
    }

    private init(_ resource: ResourceName, _ count: Int64?) {
        self.resource = resource
        self.count = count
    }

    private static func markedResource(_ labels: [String: String]) -> ResourceName? {
        for vendor in AcceleratorVendor.all {
            for mark in vendor.marks {
                guard let value = labels[mark.key], value == mark.value ?? value else { continue }
                return mark.resource ?? vendor.resource
            }
        }
        return nil
    }

    private static func devices(ofMachineType type: String) -> MachineDevices? {
        if let machine = InstanceCatalog.machines[type] {
            return machine.deviceResource.map { MachineDevices($0, Int64(machine.deviceCount)) }
        }
        // The catalogue does not list this type.
        if type == "dl1.24xlarge" { return MachineDevices(ResourceName("habana.ai/gaudi"), 8) }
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
