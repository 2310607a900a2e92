import SchedulingModel

/// How the device plugin of NVIDIA or GKE shares a node's GPUs.
struct GPUSharing: Hashable, Sendable {
    /// Nil if each device has one client.
    var isolation: DevicePool.Isolation?
    /// Clients per device; nil if no node label gives the number.
    var replicas: Int64?
    /// The number of physical GPUs, or of MIG slices with the MIG strategy `single`; nil if no node label gives it.
    var deviceCount: Int64?
}

extension DevicePoolReader {
    static let sharedSuffix = "-SHARED"
    static let migMarker = "-MIG-"

    mutating func readNVIDIA() {
        let product = self.nvidiaProduct
        // The MIG strategy is `single`, but the GPUs have different layouts: the plugin offers none of them.
        if product?.hasSuffix("-MIG-INVALID") == true { return }
        for entry in self.facts.allocatable.entries where entry.amount > 0 {
            let name = entry.name.rawValue
            guard name.hasPrefix("nvidia.com/"), entry.name.isAccelerator else { continue }
            // Another agent shares the same GPUs by memory and already has a pool for them.
            if entry.name == .nvidiaGPU, self.devices.pools.contains(where: { !$0.resource.isNVIDIA }) { continue }
            if let profile = Self.migProfile(resource: entry.name) {
                self.addMIG(entry.name, profile: profile, amount: entry.amount)
            } else {
                self.addGPUs(entry.name, product: product, amount: entry.amount)
            }
        }
    }

    /// The profile in `nvidia.com/mig-1g.5gb` or `nvidia.com/mig-1g.5gb.shared`.
    static func migProfile(resource: ResourceName) -> String? {
        guard resource.rawValue.hasPrefix("nvidia.com/mig-") else { return nil }
        let profile = resource.rawValue.dropFirst("nvidia.com/mig-".count)
        return String(profile.hasSuffix(".shared") ? profile.dropLast(".shared".count) : profile)
    }

    /// The GPU product from the label `nvidia.com/gpu.product`, else from GKE's or Karpenter's label, else from the
    /// machine type.
    private var nvidiaProduct: String? {
        if let product = self.label("nvidia.com/gpu.product") { return product }
        if let accelerator = self.label("cloud.google.com/gke-accelerator") {
            return DeviceMemoryTable.product(gkeAccelerator: accelerator)
        }
        if self.label("karpenter.k8s.aws/instance-gpu-manufacturer") == "nvidia",
            let name = self.label("karpenter.k8s.aws/instance-gpu-name")
        {
            return name
        }
        let type =
            self.label("node.kubernetes.io/instance-type") ?? self.label("beta.kubernetes.io/instance-type")
        return type.flatMap(DeviceMemoryTable.product(instanceType:))
    }

    /// Adds `nvidia.com/gpu` or `nvidia.com/gpu.shared`: whole GPUs, or MIG slices under the single strategy.
    private mutating func addGPUs(_ resource: ResourceName, product: String?, amount: Int64) {
        let sharing = self.sharing(of: resource, product: product)
        var bareProduct = product
        if let product, product.hasSuffix(Self.sharedSuffix) {
            bareProduct = String(product.dropLast(Self.sharedSuffix.count))
        }
        let profile =
            bareProduct.flatMap(Self.migProfile(product:)) ?? self.label("cloud.google.com/gke-gpu-partition-size")
        let hasKarpenterMemory = self.label("nvidia.com/gpu.memory") == nil && profile == nil
        let memoryLabel =
            hasKarpenterMemory ? "karpenter.k8s.aws/instance-gpu-memory" : "nvidia.com/gpu.memory"
        var memory: Int64? = self.memoryMiB(product: bareProduct, label: memoryLabel, migProfile: profile)
        if hasKarpenterMemory, let nominal = self.label(memoryLabel).flatMap({ Int64($0) }), memory == nominal {
            let model: String? = self.label("node.kubernetes.io/instance-type").flatMap(
                DeviceMemoryTable.product(instanceType:))
            memory = DeviceMemoryTable.usableMiB(of: nominal, product: model)
        }
        let pool = DevicePool(
            resource: resource, kind: .exclusive, migProfile: profile, product: bareProduct, deviceCount: 0,
            memoryMiBPerDevice: memory,
            chooser: .pluginDistributed)
        self.add(pool, sharing: sharing, amount: amount)
    }

    /// The MIG profile after `-MIG-` in a product label.
    private static func migProfile(product: String) -> String? {
        product.firstRange(of: Self.migMarker).map { String(product[$0.upperBound...]) }
    }

    private mutating func sharing(of resource: ResourceName, product: String?) -> GPUSharing {
        if let strategy = self.label("cloud.google.com/gke-gpu-sharing-strategy"),
            self.label("nvidia.com/gpu.sharing-strategy") == nil
        {
            return GPUSharing(
                isolation: strategy == "mps" ? .mps : .timeSlicing,
                replicas: self.number("cloud.google.com/gke-max-shared-clients-per-gpu"),
                deviceCount: self.label("cloud.google.com/gke-gpu-partition-size") == nil
                    ? self.number("cloud.google.com/gke-accelerator-count") : nil)
        }
        let strategy = self.label("nvidia.com/gpu.sharing-strategy")
        let isShared =
            resource.rawValue.hasSuffix(".shared") || strategy == "mps" || strategy == "time-slicing"
            || product?.hasSuffix(Self.sharedSuffix) == true
        var labelled: GPUSharing = GPUSharing(
            isolation: isShared ? (strategy == "mps" ? .mps : .timeSlicing) : nil,
            replicas: self.number("nvidia.com/gpu.replicas"), deviceCount: self.number("nvidia.com/gpu.count"))
        let capacity: Int64 = self.capacity(of: resource)
        let inMachine: Int64? = self.machineCardCount(product: product)
        if !isShared, let cards = inMachine {
            if capacity <= cards { return labelled }
            if strategy == nil {
                return GPUSharing(
                    isolation: .timeSlicing, replicas: capacity.dividedRoundingUp(by: cards), deviceCount: cards)
            }
        }
        let replicas: Int64 = max(1, labelled.replicas ?? 1)
        if replicas == 1 { labelled.deviceCount = labelled.deviceCount ?? inMachine }
        guard var cards = labelled.deviceCount else { return labelled }
        if !isShared, self.mayHaveTwoModels(capacity: capacity, labelledCount: cards) { return labelled }
        // Either a card is lost or the replicas were lowered. Counting fewer cards overfills none.
        if isShared, capacity > cards, capacity < cards.multipliedSaturated(by: replicas),
            capacity.isMultiple(of: replicas)
        {
            return labelled
        }
        if self.facts.allocatable.entries.contains(where: {
            $0.name != resource && $0.name.isNVIDIA && $0.name.isAccelerator
        }) {
            // The count includes the cards of the other resources, so it gives only an upper limit.
            cards -= 1
            if capacity <= cards.multipliedSaturated(by: replicas) { return labelled }
        }
        return self.counted(resource, on: cards, isolation: labelled.isolation) ?? labelled
    }

    /// The labels count only one model. So twice as many units are as likely to be whole cards of a second model as two
    /// slots on each card, and the label that says "not shared" decides. A cloud's machine type has only one model.
    private func mayHaveTwoModels(capacity: Int64, labelledCount: Int64) -> Bool {
        capacity == labelledCount.multipliedSaturated(by: 2)
            && MachineDevices(labels: self.facts.labels.filter { $0.key != "nvidia.com/gpu.count" })?.count == nil
    }

    /// The sharing that follows from the kubelet's count. Labels are stale if only the plugin was restarted.
    ///
    /// - Returns: Nil if the units cannot be divided evenly among the devices.
    private func counted(_ resource: ResourceName, on devices: Int64, isolation: DevicePool.Isolation?) -> GPUSharing? {
        let capacity: Int64 = self.capacity(of: resource)
        guard devices > 0, capacity.isMultiple(of: devices) else { return nil }
        if capacity == devices { return resource.rawValue.hasSuffix(".shared") ? nil : GPUSharing() }
        return GPUSharing(isolation: isolation ?? .timeSlicing, replicas: capacity / devices, deviceCount: devices)
    }

    /// The healthy and unhealthy units.
    private func capacity(of resource: ResourceName) -> Int64 {
        self.facts.capacities[resource.rawValue] ?? self.facts.allocatable[resource]
    }

    /// The number of physical GPUs in the machine; nil if it is unknown, or if `nvidia.com/gpu` counts MIG slices.
    private func machineCardCount(product: String?) -> Int64? {
        let isSliced =
            product.flatMap(Self.migProfile(product:)) != nil
            || self.label("cloud.google.com/gke-gpu-partition-size") != nil
        guard !isSliced, let machine = MachineDevices(labels: self.facts.labels), machine.resource == .nvidiaGPU
        else { return nil }
        return machine.count
    }

    private mutating func addMIG(_ resource: ResourceName, profile: String, amount: Int64) {
        let labels = "nvidia.com/mig-\(profile)"
        let strategy = self.label("\(labels).sharing-strategy")
        let replicas = self.number("\(labels).replicas")
        let isShared =
            resource.rawValue.hasSuffix(".shared") || strategy == "time-slicing" || strategy == "mps"
            || (replicas ?? 1) > 1
        let product = self.label("\(labels).product").map { product in
            product.hasSuffix(Self.sharedSuffix) ? String(product.dropLast(Self.sharedSuffix.count)) : product
        }
        let pool = DevicePool(
            resource: resource, kind: .exclusive, migProfile: profile, product: product, deviceCount: 0,
            memoryMiBPerDevice: self.memoryMiB(product: product, label: "\(labels).memory", migProfile: profile),
            chooser: .pluginDistributed)
        let sharing = GPUSharing(
            isolation: isShared ? .timeSlicing : nil, replicas: replicas, deviceCount: self.number("\(labels).count"))
        let counted: GPUSharing? = self.counted(resource, on: sharing.deviceCount ?? 0, isolation: sharing.isolation)
        self.add(pool, sharing: counted ?? sharing, amount: amount)
    }

    /// Adds `amount` allocatable units as devices: one unit per device, or `replicas` units per healthy device.
    private mutating func add(_ pool: DevicePool, sharing: GPUSharing, amount: Int64) {
        guard let isolation = sharing.isolation else { return self.devices.add(pool, healthyDevices: amount) }
        let replicas = self.replicas(of: pool.resource, sharing: sharing, amount: amount)
        var pool = pool
        pool.kind = .shared(slotsPerDevice: NodeDevices.slots(replicas), isolation: isolation)
        pool.chooser = self.rules.sharedChooser
        var healthy = amount.dividedRoundingUp(by: replicas)
        if let count = sharing.deviceCount, count > 0 { healthy = min(healthy, count) }
        self.devices.add(pool, healthyDevices: healthy)
    }

    /// Clients per device. If no node label gives the number, the allocatable units are assumed to be on as few GPUs as
    /// the labels allow, so that memory is never overestimated.
    private mutating func replicas(of resource: ResourceName, sharing: GPUSharing, amount: Int64) -> Int64 {
        if let replicas = sharing.replicas, replicas > 1 { return replicas }
        let cards = max(1, sharing.deviceCount ?? 1)
        let derived = max(1, amount.dividedRoundingUp(by: cards))
        self.devices.problems.append(
            .warning(
                Problem.label("nvidia.com/gpu.replicas"),
                found: sharing.replicas.map { "\($0) on a node that shares \(resource)" } ?? "nothing",
                expected:
                    "the number of clients per device; \(derived) is assumed, for \(amount) units on \(cards) devices"))
        return derived
    }
}

extension ResourceName {
    fileprivate var isNVIDIA: Bool { self.rawValue.hasPrefix("nvidia.com/") }
}
