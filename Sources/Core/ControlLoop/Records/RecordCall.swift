/// A read or write of a record: something that the loop knows and no object of the cluster shows. The caller passes the
/// result to `ControlLoop.receive`.
package enum RecordCall: Hashable, Sendable {
    /// Without an answer, faults are only kept in memory.
    case faults(StoreCall<FaultMemory>)
    /// Only if the loop `storesHolds`.
    case holds(StoreCall<HoldMemory>)
    case market(StoreCall<MarketMemory>)
    /// Only with `spendingIntervalMillis`. Nothing is bought without an answer.
    case spending(StoreCall<MonthlySpending?>)

    /// The result if the call fails.
    package var failure: RecordResult {
        switch self {
        case .faults: .faults(.failed)
        case .holds: .holds(.failed)
        case .market: .market(.failed)
        case .spending: .spending(.failed)
        }
    }
}

package enum RecordResult: Hashable, Sendable {
    case faults(StoreResult<FaultMemory>)
    case holds(StoreResult<HoldMemory>)
    case market(StoreResult<MarketMemory>)
    /// A record that makes no sense is read as nil.
    case spending(StoreResult<MonthlySpending?>)
}

extension ControlLoop {
    /// Takes the result of one of `Output.recordCalls`, or a record that was read in another way. The next `apply` uses it.
    package mutating func receive(_ result: RecordResult, atMillis time: Int64) {
        self.advanceClock(toMillis: time)
        switch result {
        case .faults(let result): self.health.finishStoreCall(result, nodes: self.nodes, self.now)
        case .holds(let result): self.take(holds: result)
        case .market(let result): self.take(market: result)
        case .spending(let result): self.take(spending: result)
        }
    }
}
