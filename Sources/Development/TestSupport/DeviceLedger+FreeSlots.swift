import SchedulingModel

extension DeviceLedger {
    /// The number of free slots on all devices, regardless of free memory.
    package var freeSlotCount: Int {
        let slots: Int = self.pool.slotsPerDevice
        return self.loads.reduce(0) { $0 + ($1.isTakenWhole ? 0 : max(0, slots - Int($1.clientCount))) }
    }
}
