/// Collects rows with the number or rate of requests in an interval, in the order of the file.
struct IntervalTally {
    struct Row {
        var start: Int64
        var count: Double
        /// Identifies the series. Rows of one series differ only in time and count.
        var series: UInt64 = 0
    }

    private(set) var rows: [Row] = []

    mutating func add(_ row: Row) { self.rows.append(row) }

    /// Whether the values are row numbers: they rise by one with each row, and the intervals are irregular.
    private var isNumbering: Bool {
        let pairs = zip(self.rows, self.rows.dropFirst())
        guard self.rows.count >= 10, pairs.allSatisfy({ $1.count - $0.count == 1 }) else { return false }
        let distances = Set(pairs.map { $1.start - $0.start })
        return distances.count > 1 || distances.contains { $0 % 60 != 0 && 60 % max(1, $0) != 0 }
    }

    func traffic(isRate: Bool, notes: inout [TrafficNote]) throws(TrafficProblem) -> Traffic {
        guard !self.isNumbering else {
            throw TrafficProblem(
                line: 0, found: "counts that rise by one with each row, like row numbers",
                expected: "--rows request, or --count-column with another column")
        }
        var rows = self.joined(&notes)
        var distances: [Int64: Int] = [:]
        for (row, next) in zip(rows, rows.dropFirst()) { distances[next.start - row.start, default: 0] += 1 }
        guard let first = rows.first, let last = rows.last,
            let interval = distances.max(by: { ($0.value, $1.key) < ($1.value, $0.key) })?.key
        else {
            throw TrafficProblem(line: 0, found: "one interval", expected: "at least two, to find the interval length")
        }
        let length = Int(interval)
        if !isRate { for index in rows.indices { rows[index].count /= Double(length) } }
        rows = IntervalGaps(rows: rows, length: interval).filled(&notes)
        let duration = Int(last.start - first.start) + length
        guard rows.allSatisfy({ ($0.start - first.start) % interval == 0 }) else {
            var requests = [Double](repeating: 0, count: duration)
            for row in rows {
                let start = Int(row.start - first.start)
                for second in start..<min(start + length, duration) { requests[second] += row.count }
            }
            return Traffic(startSeconds: first.start, requests: requests, intervalSeconds: length)
        }
        var rates = [Double](repeating: 0, count: duration / length)
        for row in rows { rates[Int((row.start - first.start) / interval)] += row.count }
        return Traffic(
            startSeconds: first.start, requests: SmoothCounts.spread(rates, length: length), intervalSeconds: length)
    }

    /// All rows by time, with the counts of all series added up. Duplicate rows count once: they come from exports that
    /// overlap or were joined twice.
    private func joined(_ notes: inout [TrafficNote]) -> [Row] {
        let sorted = self.rows.sorted { ($0.start, $0.series) < ($1.start, $1.series) }
        var repeats: [(row: Int, isEqual: Bool)] = []
        for index in sorted.indices.dropFirst()
        where sorted[index].start == sorted[index - 1].start && sorted[index].series == sorted[index - 1].series {
            repeats.append((index, sorted[index].count == sorted[index - 1].count))
        }
        let starts = repeats.map { sorted[$0.row].start }
        let isClock = Self.isHourOfClocks(starts) && sorted.count >= 20
        // Overlapping exports repeat rows with equal counts. A few counts may differ, because the last interval of an
        // export may be incomplete. If many differ, the rows belong to separate series without names.
        let isOverlap = !isClock && repeats.count { !$0.isEqual } <= max(2, repeats.count / 10)
        if !repeats.isEmpty, isClock { notes.append(.clocksPutBack(rows: repeats.count)) }
        if !repeats.isEmpty, isOverlap { notes.append(.repeated(rows: repeats.count)) }
        var (joined, series) = ([Row](), [Row]())
        for row in sorted {
            if isOverlap, let last = series.last, last.start == row.start, last.series == row.series {
                series[series.count - 1].count = max(last.count, row.count)
            } else {
                series.append(row)
            }
        }
        for row in series {
            if joined.last?.start == row.start {
                joined[joined.count - 1].count += row.count
            } else {
                joined.append(row)
            }
        }
        return joined
    }

    /// Whether the duplicate times are the hour that local time repeats when clocks are put back, early on a Sunday.
    private static func isHourOfClocks(_ starts: [Int64]) -> Bool {
        guard let first = starts.min(), let last = starts.max(), last - first < 3600 else { return false }
        // 1 January 1970 was a Thursday.
        return (first / 86_400 + 4) % 7 == 0 && first % 86_400 <= 3 * 3600
    }
}

/// Finds times for which a file of counts has no row.
///
/// Some programs write no row for an interval without requests, and some exports are incomplete. Rows are treated as
/// missing if the file has zeros elsewhere, or if busy traffic pauses at a time at which it does not pause on other
/// days. Otherwise there were no requests.
struct IntervalGaps {
    let rows: [IntervalTally.Row]
    let length: Int64

    /// Requests per interval above which random pauses are practically impossible.
    private static let busy = 20.0

    /// - Returns: All rows, with the missing ones added. An added row gets the count from the same time of the nearest
    ///   day. If there is none, its count is interpolated between the neighboring rows.
    func filled(_ notes: inout [TrafficNote]) -> [IntervalTally.Row] {
        let gaps = self.rows.indices.dropLast().filter {
            self.rows[$0 + 1].start - self.rows[$0].start >= 2 * self.length
        }
        guard !gaps.isEmpty else { return self.rows }
        let hasZeros = self.rows.contains { $0.count == 0 }
        let starts = gaps.map { self.rows[$0].start }
        let known = Dictionary(self.rows.map { ($0.start, $0.count) }, uniquingKeysWith: +)
        var (filled, missing, silent) = ([IntervalTally.Row](), Int64(0), Int64(0))
        var next = 0
        for gap in gaps {
            filled += self.rows[next...gap]
            next = gap + 1
            let (before, after) = (self.rows[gap], self.rows[next])
            let seconds = after.start - before.start - self.length
            let isBusy = min(before.count, after.count) * Double(self.length) >= Self.busy
            let isDaily = starts.contains { abs($0 - before.start) > 43_200 && Self.isSameTime($0, before.start) }
            guard hasZeros || (isBusy && !isDaily), seconds <= Int64(self.rows.count) * self.length else {
                silent += seconds
                continue
            }
            missing += seconds
            for start in stride(
                from: before.start + self.length, through: after.start - self.length, by: Int(self.length))
            {
                let share = Double(start - before.start) / Double(after.start - before.start)
                let between = before.count + (after.count - before.count) * share
                filled.append(IntervalTally.Row(start: start, count: self.sameTime(start, known) ?? between))
            }
        }
        if missing > 0 { notes.append(.missing(seconds: Int(missing))) }
        if silent > 0 { notes.append(.silent(seconds: Int(silent))) }
        return filled + self.rows[next...]
    }

    private static func isSameTime(_ one: Int64, _ other: Int64) -> Bool {
        let distance = abs(one - other) % 86_400
        return min(distance, 86_400 - distance) <= 3600
    }

    private func sameTime(_ start: Int64, _ known: [Int64: Double]) -> Double? {
        for day in 1...7 as ClosedRange<Int64> {
            if let count = known[start - day * 86_400] ?? known[start + day * 86_400] { return count }
        }
        return nil
    }
}
