import SchedulingModel

extension PoolSettings {
    /// The machine type as the pool's settings describe it, otherwise from the catalogue; nil if both lack it.
    public func machine(_ name: String) -> MachineSetting? {
        if let own = self.machineTypes.first(where: { $0.name == name }) { return own }
        return self.catalog[name].map { machine in
            MachineSetting(
                name: name, cpuCount: machine.cpuCount, memoryMiB: machine.memoryMiB,
                deviceResource: machine.deviceResource ?? .nvidiaGPU, deviceCount: machine.deviceCount,
                memoryMiBPerDevice: machine.memoryMiBPerDevice, architecture: machine.architecture)
        }
    }
}
