/// Stores the `HoldMemory` while this process leads, and reads it when it begins to.
extension ControlLoop {
    /// How long a new leader waits for the memory before it plans without it.
    private static let recallMillis: Int64 = 2000

    mutating func take(holds result: StoreResult<HoldMemory>) {
        let before = self.holdStore.stored ?? HoldMemory()
        self.holdStore.finish(result, self.now)
        if self.followsLeader {
            self.holdStore.readAgain(self.now)
            guard case .read(let memory) = result, memory != before else { return }
            self.holds.forgetMoves()
            self.outbox.requestCycle()
        }
        guard result != .written else { return }
        if case .read(let memory) = result, memory != HoldMemory() {
            self.holds.recall(memory, self.configuration, self.now)
            self.outbox.requestCycle()
        }
        if self.now < self.recallEnd { self.delayPlanning(until: self.now) }
    }

    var followsLeader: Bool { self.configuration.servesExtender && !self.isLeader }

    mutating func takeOverHolds(_ now: Instant) {
        guard self.configuration.storesHolds else { return }
        self.holdStore.takeOver()
        self.delayPlanning(until: now + Self.recallMillis)
    }

    var holdStoreDeadline: Instant? {
        self.configuration.storesHolds && (self.isLeader || self.followsLeader)
            ? self.holdStore.deadline(isLeader: self.isLeader) : nil
    }

    mutating func storeHolds(_ now: Instant) {
        guard let due = self.holdStoreDeadline, due <= now,
            let call = self.holdStore.call(for: self.holds.memory(self.configuration))
        else { return }
        self.outbox.ask(.holds(call))
    }
}
