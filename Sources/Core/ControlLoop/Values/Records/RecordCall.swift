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
