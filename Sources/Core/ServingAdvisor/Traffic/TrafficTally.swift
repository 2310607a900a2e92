/// Adds up the rows of a traffic file. Rows that are single requests are counted per second. Rows that hold a request
/// count are collected per interval.
struct TrafficTally {
    private var requests = RequestTally()
    private var intervals = IntervalTally()
    private var first: (seconds: Int64, line: Int) = (.max, 0)
    private var last: (seconds: Int64, line: Int) = (.min, 0)

    private static let longestDays: Int64 = 400

    mutating func addRequest(at seconds: Int64, line: Int, tokens: Double?, fingerprint: UInt64) {
        self.note(seconds, line)
        self.requests.add(at: seconds, tokens: tokens, fingerprint: fingerprint)
    }

    mutating func addInterval(_ row: IntervalTally.Row, line: Int) {
        self.note(row.start, line)
        self.intervals.add(row)
    }

    private mutating func note(_ seconds: Int64, _ line: Int) {
        if seconds < self.first.seconds { self.first = (seconds, line) }
        if seconds > self.last.seconds { self.last = (seconds, line) }
    }

    var evenDistance: Int64? { self.requests.evenDistance }

    func traffic(
        meaning: TrafficOptions.RowMeaning, notes: inout [TrafficNote]
    ) throws(TrafficProblem) -> Traffic {
        let days = (self.last.seconds - self.first.seconds) / 86_400
        guard days <= Self.longestDays else {
            throw TrafficProblem(
                line: self.first.line, found: "a time \(days) days before that of line \(self.last.line)",
                expected: "at most \(Self.longestDays) days of traffic")
        }
        return meaning == .request
            ? self.requests.traffic(from: self.first.seconds, to: self.last.seconds, notes: &notes)
            : try self.intervals.traffic(isRate: meaning == .rate, notes: &notes)
    }
}
