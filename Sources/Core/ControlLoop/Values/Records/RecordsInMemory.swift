/// Answers `RecordCall`s where there is no API server: in replays, simulations and tests.
package struct RecordsInMemory: Sendable {
    package var faults: FaultMemory = FaultMemory()
    package var holds: HoldMemory = HoldMemory()
    package var market: MarketMemory = MarketMemory()
    /// Nil until the first write.
    package var spending: MonthlySpending?

    package init() {}

    /// - Parameter now: Seconds since 1970, from which the spending counts if none is stored.
    package mutating func perform(_ call: RecordCall, atSeconds now: Int64) -> RecordResult {
        switch call {
        case .faults(let call): return .faults(Self.perform(call, on: &self.faults))
        case .holds(let call): return .holds(Self.perform(call, on: &self.holds))
        case .market(let call): return .market(Self.perform(call, on: &self.market))
        case .spending(.read): return .spending(.read(self.spending ?? MonthlySpending(atSeconds: now)))
        case .spending(let call): return .spending(Self.perform(call, on: &self.spending))
        }
    }

    private static func perform<Memory>(_ call: StoreCall<Memory>, on stored: inout Memory) -> StoreResult<Memory> {
        guard case .write(let memory) = call else { return .read(stored) }
        stored = memory
        return .written
    }
}
