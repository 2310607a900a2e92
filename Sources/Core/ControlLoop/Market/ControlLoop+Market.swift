import SchedulingModel

/// Keeps the `MarketMemory` up to date, and stores it.
extension ControlLoop {
    /// Without a shortage the stored memory may be this old. A restart loses the hours since.
    private static let marketStoreSeconds: Int64 = 600
    /// The further pause between two reads by a process that `followsLeader`.
    private static let followMillis: Int64 = 25_000

    mutating func take(market result: StoreResult<MarketMemory>) {
        self.marketStore.finish(result, self.now)
        if self.followsLeader { self.marketStore.readAgain(self.now + Self.followMillis) }
        guard case .read(let stored) = result, !stored.evidence.isEmpty else { return }
        // Another process may have written it with a clock that is ahead.
        let now = self.configuration.wallTime(at: self.now).seconds
        self.launches.market = MarketMemory(stored.evidence, atSeconds: min(stored.seconds, now))
        self.launches.market.advance(toSeconds: now)
        self.outbox.requestCycle()
    }

    private var buysSpot: Bool {
        self.templates.declared.contains { $0.offerings.contains { $0.key.capacityType == .spot } }
    }

    var marketDeadline: Instant? { self.buysSpot ? self.marketStore.deadline(isLeader: self.isLeader) : nil }

    /// Call it before the events of a step change the number of machines.
    mutating func observeMarket(_ now: Instant) {
        guard self.hasPools else { return }
        let before = self.launches.market.seconds / Self.marketStoreSeconds
        self.launches.observeMarket(now)
        if self.launches.market.seconds / Self.marketStoreSeconds > before { self.launches.hasMarketNews = true }
    }

    mutating func storeMarket(_ now: Instant) {
        if exchange(&self.launches.hasMarketNews, with: false), !self.launches.market.evidence.isEmpty {
            self.marketStore.noteChange()
        }
        guard let due = self.marketDeadline, due <= now, let call = self.marketStore.call(for: self.launches.market)
        else { return }
        // There is no need for an object without evidence.
        if case .write(let memory) = call, memory.evidence.isEmpty { return self.marketStore.finish(.written, now) }
        self.outbox.ask(.market(call))
    }
}
