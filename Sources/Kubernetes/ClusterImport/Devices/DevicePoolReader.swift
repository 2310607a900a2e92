import SchedulingModel

/// Derives a node's device pools from its labels, annotations and allocatable resources.
///
/// Agents that share GPUs by declared memory are read first, because they can change the meaning of `nvidia.com/gpu`.
/// NVIDIA's device plugin with its sharing and MIG modes comes next, then whole devices of other vendors. Each pool has
/// its own resource name, and no physical device is in two pools.
struct DevicePoolReader {
    let facts: DeviceFacts
    let rules: DeviceRules
    var devices = NodeDevices()

    static func read(_ facts: DeviceFacts, rules: DeviceRules = DeviceRules()) -> NodeDevices {
        var reader = DevicePoolReader(facts: facts, rules: rules)
        reader.readHAMi()
        reader.readAscend()
        reader.readVolcano()
        reader.readGPUShare()
        reader.readNVIDIA()
        reader.readKoordinator()
        reader.readOtherVendors()
        reader.devices.pools.sort { $0.resource < $1.resource }
        return reader.devices
    }

    // MARK: Reading labels

    /// The label's value; nil if it is missing or empty.
    func label(_ key: String) -> String? { self.facts.labels[key].flatMap { $0.isEmpty ? nil : $0 } }

    /// The label's value as a non-negative integer. Any other value is reported as a problem and ignored.
    mutating func number(_ key: String) -> Int64? {
        guard let text = self.label(key) else { return nil }
        guard let number = Int64(text), number >= 0 else {
            self.devices.problems.append(
                .warning(Problem.label(key), found: "\"\(text)\"", expected: "a whole number from 0"))
            return nil
        }
        return number
    }

    /// Memory in MiB from a label; nil for 0, which means unknown.
    mutating func memoryMiB(label key: String) -> Int64? {
        self.number(key).flatMap { $0 > 0 ? min($0, BerthConfiguration.deviceMemoryMiBLimit) : nil }
    }

    /// Memory from the configuration, else from the label, else the product's usual memory.
    mutating func memoryMiB(product: String?, label key: String?, migProfile: String? = nil) -> Int64? {
        if let product, let override = self.rules.memoryMiBByProduct[product] { return override }
        if let memory = key.flatMap({ self.memoryMiB(label: $0) }) { return memory }
        if let migProfile { return DeviceMemoryTable.memoryMiB(migProfile: migProfile) }
        return product.flatMap(DeviceMemoryTable.memoryMiB(product:))
    }

    // MARK: Other vendors

    /// Whether the resource counts accelerators, and not parts of one.
    static func countsDevices(_ name: ResourceName) -> Bool {
        guard name.isAccelerator else { return false }
        if name.rawValue.hasPrefix("gpu.intel.com/") {
            return name.rawValue == "gpu.intel.com/i915" || name.rawValue == "gpu.intel.com/xe"
        }
        if name.rawValue.hasPrefix("koordinator.sh/") { return false }
        let parts = ["memory", "core", "cores", "vcore"]
        return !parts.contains { name.rawValue.hasSuffix("-\($0)") || name.rawValue.hasSuffix(".\($0)") }
            && !name.rawValue.hasSuffix(".vmemory")
    }

    /// Devices that a node lists under two names get one pool. Their cores get none, and are only counted as a resource
    /// amount; see `HeldDevices`.
    private mutating func readOtherVendors() {
        let allocatable = self.facts.allocatable
        for entry in allocatable.entries {
            guard
                self.rules.ownResources.contains(entry.name)
                    || Self.countsDevices(entry.name) && !entry.name.rawValue.hasPrefix("nvidia.com/")
            else { continue }
            let original = AcceleratorVendor.all.first { $0.alias == entry.name }?.resource
            if let original, allocatable[original] > 0 { continue }
            let vendor = AcceleratorVendor.of(entry.name)
            let product = vendor?.productLabel.flatMap { self.label($0) }
            let pool = DevicePool(
                resource: entry.name, kind: .exclusive, product: product, deviceCount: 0,
                memoryMiBPerDevice: self.memoryMiB(of: vendor, product: product), chooser: .pluginDistributed)
            self.devices.add(pool, healthyDevices: entry.amount)
        }
    }

    private func memoryMiB(of vendor: AcceleratorVendor?, product: String?) -> Int64? {
        if let product, let override = self.rules.memoryMiBByProduct[product] { return override }
        guard let key = vendor?.memoryLabel, let text = self.label(key), text.hasSuffix("G"),
            let gibibytes = Int64(text.dropLast()), gibibytes > 0
        else { return nil }
        return min(gibibytes.multipliedSaturated(by: 1024), BerthConfiguration.deviceMemoryMiBLimit)
    }
}

extension Int64 {
    /// The quotient, rounded up. The dividend must not be negative, and the divisor has to be positive.
    func dividedRoundingUp(by divisor: Int64) -> Int64 { self / divisor + (self % divisor > 0 ? 1 : 0) }
}
