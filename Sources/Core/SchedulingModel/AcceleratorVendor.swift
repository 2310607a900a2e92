/// What Berth knows of one vendor's accelerators. To support a vendor, add it to `all`.
package struct AcceleratorVendor: Sendable {
    /// A node label that shows that the machine has the vendor's devices.
    package struct Mark: Sendable {
        package let key: String
        /// Nil for any value.
        package let value: String?
        /// The resource of these devices, if it is not the vendor's usual one.
        package let resource: ResourceName?

        init(_ key: String, _ value: String? = "true", resource: String? = nil) {
            self.key = key
            self.value = value
            self.resource = resource.map { ResourceName($0) }
        }
    }

    /// The part of its resource names before the slash.
    package let domain: String
    /// The usual resource for whole devices; nil if each model has its own.
    package let resource: ResourceName?
    /// Whether the part of a resource name after the slash names devices. Nil if the common names apply.
    let namesDevices: (@Sendable (Substring) -> Bool)?
    /// The value of Karpenter's label `instance-gpu-manufacturer`.
    package let manufacturer: String?
    /// The name of its DRA driver, and of the driver's DeviceClass.
    package let driver: String?
    package let marks: [Mark]
    package let productLabel: String?
    /// The label with the memory of each device, in the form `192G`.
    package let memoryLabel: String?
    /// Another name under which the device plugin lists the same devices.
    package let alias: ResourceName?
    /// The resource under which the device plugin also lists the cores of the same devices.
    package let cores: ResourceName?
    /// Resources for a part of a device that HAMi checks itself. Nodes do not list them, and Berth does not count them.
    package let uncountedShares: [ResourceName]

    private init(
        _ domain: String, _ device: String? = nil, manufacturer: String? = nil, driver: String? = nil,
        marks: [Mark] = [], productLabel: String? = nil, memoryLabel: String? = nil, alias: String? = nil,
        cores: String? = nil, uncountedShares: [String] = [], namesDevices: (@Sendable (Substring) -> Bool)? = nil
    ) {
        func resource(_ name: String) -> ResourceName { ResourceName("\(domain)/\(name)") }
        self.domain = domain
        self.resource = device.map(resource)
        self.namesDevices = namesDevices
        self.manufacturer = manufacturer
        self.driver = driver
        self.marks = marks
        self.productLabel = productLabel
        self.memoryLabel = memoryLabel
        self.alias = alias.map(resource)
        self.cores = cores.map(resource)
        self.uncountedShares = uncountedShares.map(resource)
    }

    /// If a node matches several vendors, the first counts.
    package static let all: [AcceleratorVendor] = [
        Self(
            "nvidia.com", "gpu", manufacturer: "nvidia", driver: "gpu.nvidia.com",
            marks: [
                Mark("nvidia.com/gpu.present"), Self.pci("10de"), Self.pci("0300_10de"), Self.pci("0302_10de"),
                Mark("kubernetes.azure.com/accelerator", "nvidia"), Mark("accelerator", "nvidia"),
            ], namesDevices: { $0 == "gpu" || $0 == "gpu.shared" || $0.hasPrefix("mig-") || Self.namesNVIDIAModel($0) }),
        Self(
            "google.com", "tpu", driver: "tpu.google.com", marks: [Mark("cloud.google.com/gke-tpu-accelerator", nil)],
            productLabel: "cloud.google.com/gke-tpu-accelerator"),
        Self(
            "amd.com", "gpu", manufacturer: "amd", driver: "gpu.amd.com",
            marks: [
                Mark("feature.node.kubernetes.io/amd-gpu"), Mark("feature.node.kubernetes.io/amd-vgpu"),
                Mark("amd.com/gpu.product-name", nil), Mark("amd.com/gpu.device-id", nil),
                Mark("kubernetes.azure.com/accelerator", "amd"),
            ], productLabel: "amd.com/gpu.product-name", memoryLabel: "amd.com/gpu.vram",
            namesDevices: { $0 == "gpu" || $0.hasPrefix("cpx_") || $0.hasPrefix("spx_") }),
        Self(
            "aws.amazon.com", "neuron", driver: "neuron.aws.com",
            marks: [
                Mark("aws.amazon.com/neuron.present"),
                Mark("karpenter.k8s.aws/instance-accelerator-manufacturer", "aws"),
            ], alias: "neurondevice", cores: "neuroncore"),
        Self("habana.ai", "gaudi", manufacturer: "habana", marks: [Self.pci("1da3"), Self.pci("1200_1da3")]),
        Self(
            "gpu.intel.com", marks: [Mark("intel.feature.node.kubernetes.io/gpu", resource: "gpu.intel.com/i915")],
            namesDevices: { !$0.hasSuffix("_monitoring") }),
        Self("npu.intel.com", namesDevices: { $0 == "accel" }),
        Self(
            "huawei.com",
            marks: ["Ascend910", "Ascend310", "Ascend310P"].map {
                Mark("accelerator", "huawei-\($0)", resource: "huawei.com/\($0)")
            }, namesDevices: { $0.hasPrefix("Ascend") && !$0.hasSuffix("-memory") && !$0.hasSuffix("-core") }),
        Self("furiosa.ai", namesDevices: { _ in true }),
        Self("rebellions.ai", namesDevices: { _ in true }),
        Self("tenstorrent.com", namesDevices: { _ in true }),
        Self("hygon.com", uncountedShares: ["dcumem", "dcucores"]),
        Self("iluvatar.ai", uncountedShares: ["vcuda-memory", "vcuda-core"]),
        Self("mthreads.com", uncountedShares: ["sgpu-memory", "sgpu-core"]),
        Self("metax-tech.com", uncountedShares: ["vmemory", "vcore"]),
        Self("enflame.com", uncountedShares: ["vgcu-percentage"]),
        Self("kunlunxin.com", uncountedShares: ["vxpu-memory"]),
    ]

    /// The vendors' own rules for resource names, apart from the table because they are asked often.
    static let namingRules: [(domain: Substring, namesDevices: @Sendable (Substring) -> Bool)] = Self.all.compactMap {
        guard let rule = $0.namesDevices else { return nil }
        return (domain: $0.domain[...], namesDevices: rule)
    }

    /// The vendor whose usual resource this is.
    package static func of(_ resource: ResourceName) -> AcceleratorVendor? {
        self.all.first { $0.resource == resource }
    }

    /// Some clusters offer their GPUs under the model's name, such as `a100` or `rtxa6000`. Network cards have the same domain.
    private static func namesNVIDIAModel(_ name: Substring) -> Bool {
        let series = name.prefix { !$0.isNumber }
        return series != name && ["a", "b", "gb", "gh", "h", "l", "p", "rtx", "rtxa", "t", "v"].contains(series)
    }

    /// The label of Node Feature Discovery for a PCI vendor.
    private static func pci(_ identifier: String) -> Mark {
        Mark("feature.node.kubernetes.io/pci-\(identifier).present")
    }
}

extension ResourceName {
    /// Whether this is a model of Huawei's Ascend. HAMi shares these with the resources `…-memory` and `…-core`.
    package var isAscend: Bool { self.rawValue.hasPrefix("huawei.com/") && self.isAccelerator }
}
