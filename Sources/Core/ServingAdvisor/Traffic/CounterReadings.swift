/// Computes the number of requests between consecutive readings of a counter. The readings may be in ascending or
/// descending time order. If the later reading is lower, the counter was reset by a restart.
struct CounterReadings {
    private struct Key: Hashable {
        let series: UInt64
        let column: Int
    }

    private var last: [Key: (start: Int64, value: Double)] = [:]

    /// - Returns: Nil for the first reading.
    mutating func requests(
        _ value: Double, at seconds: Int64, of series: UInt64, _ column: Int
    ) -> (start: Int64, count: Double)? {
        let key = Key(series: series, column: column)
        defer { self.last[key] = (seconds, value) }
        guard let last = self.last[key] else { return nil }
        let (older, newer) = last.start <= seconds ? (last.value, value) : (value, last.value)
        return (min(last.start, seconds), newer >= older ? newer - older : newer)
    }
}
