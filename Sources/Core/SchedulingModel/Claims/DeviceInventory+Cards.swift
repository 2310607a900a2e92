extension ClaimableDevice {
    /// Whether the device is an accelerator and not, for example, a network interface or a licence. The first part of
    /// the driver's name decides, such as `gpu` in `gpu.nvidia.com`.
    public var isAccelerator: Bool {
        let kind = self.driver.prefix { $0 != "." }
        return ["gpu", "tpu", "neuron", "npu", "gaudi"].contains(kind)
    }
}

extension DeviceInventory {
    /// The number of physical devices. Several partitions of one device count as one.
    public var cardCount: Int { Set(self.cards).count }

    /// For each device the number of its physical device. Partitions of one physical device have the same number.
    public var cards: [Int] {
        var numbers: [Substring: Int] = [:]
        return self.devices.enumerated().map { position, device in
            guard let draw = device.draws.first else { return position }
            // Counters of one counter set belong to one physical device.
            let name = self.counters[draw.counter].name
            let set = name[..<(name.lastIndex(of: "/") ?? name.endIndex)]
            let number = numbers[set] ?? position
            numbers[set] = number
            return number
        }
    }
}
