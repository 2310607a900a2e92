import SchedulingModel

/// The API object of each machine that a list has shown, so that deleting a machine needs no further list.
///
/// An entry may be outdated. The caller must check that the object still belongs to the machine.
actor KnownMachines<Object: Sendable> {
    private var byPool: [String: [MachineID: Object]] = [:]

    /// - Parameter isComplete: Whether these are all machines of the pool. The others are then forgotten.
    func note(_ objects: [(MachineID, Object)], of pool: String, isComplete: Bool) {
        if isComplete { self.byPool[pool] = nil }
        for (machine, object) in objects { self.byPool[pool, default: [:]][machine] = object }
    }

    /// An entry is returned only once, so the deletion after a failed one lists the pool.
    func take(_ machine: MachineID, of pool: String) -> Object? {
        self.byPool[pool]?.removeValue(forKey: machine)
    }
}
