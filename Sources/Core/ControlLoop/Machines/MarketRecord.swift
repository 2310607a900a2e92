import SchedulingModel

/// Stores the `MarketMemory` of a cluster that buys spot machines.
struct MarketRecord: Sendable {
    private var store: RecordStore<MarketMemory> = RecordStore()

    /// Without a shortage the stored memory may be this old. A restart loses the hours since.
    static let intervalSeconds: Int64 = 600
    /// The further pause between two reads by a follower.
    private static let followMillis: Int64 = 25_000

    mutating func noteChange() { self.store.noteChange() }

    mutating func takeOver() { self.store.takeOver() }

    mutating func follow(_ now: Instant) { self.store.readAgain(now) }

    /// When the next call is due.
    func deadline(_ role: ReplicaRole, pools: [NodePool]) -> Instant? {
        let buysSpot: Bool = pools.contains { $0.offerings.contains { $0.key.capacityType == .spot } }
        return buysSpot ? self.store.deadline(isLeader: role == .leader) : nil
    }

    /// Requests the call that is due, if any.
    mutating func step(
        _ market: MarketMemory, _ role: ReplicaRole, pools: [NodePool], _ outbox: inout Outbox, _ now: Instant
    ) {
        guard let due = self.deadline(role, pools: pools), due <= now, let call = self.store.call(for: market) else {
            return
        }
        // There is no need for an object without evidence.
        if case .write(let memory) = call, memory.evidence.isEmpty { return self.store.finish(.written, now) }
        outbox.ask(.market(call))
    }

    /// - Returns: The memory that was read, brought up to the present; nil if there is none.
    mutating func finish(
        _ result: StoreResult<MarketMemory>, _ role: ReplicaRole, _ configuration: ControlLoopConfiguration,
        _ now: Instant
    ) -> MarketMemory? {
        self.store.finish(result, now)
        if role == .follower { self.follow(now + Self.followMillis) }
        guard case .read(let stored) = result, !stored.evidence.isEmpty else { return nil }
        // Another process may have written it with a clock that is ahead.
        let seconds: Int64 = configuration.wallTime(at: now).seconds
        var market: MarketMemory = MarketMemory(stored.evidence, atSeconds: min(stored.seconds, seconds))
        market.advance(toSeconds: seconds)
        return market
    }
}
