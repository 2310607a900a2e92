/// Counts the requests of a log by second.
struct RequestTally {
    fileprivate struct Hour {
        var requests = [UInt32](repeating: 0, count: 3600)
        /// For each second, the sum of the lines' hashes. Equal lines give equal sums, in any order.
        var prints = [UInt32](repeating: 0, count: 3600)
        var tokens: [Double] = []

        mutating func add(_ second: Int, tokens: Double?, fingerprint: UInt64) {
            self.requests[second] &+= 1
            self.prints[second] &+= UInt32(truncatingIfNeeded: fingerprint)
            guard let tokens else { return }
            if self.tokens.isEmpty { self.tokens = [Double](repeating: 0, count: 3600) }
            self.tokens[second] += tokens
        }
    }

    /// A run of rows whose times only rise or only fall. A file has several runs if exported logs were concatenated.
    fileprivate struct Export {
        /// By hours since 1970, so that a single wrong date needs little memory.
        var hours: [Int64: Hour] = [:]
        var first = Int64.max
        var last = Int64.min
        /// 1 for rising times, -1 for falling times, 0 if unknown.
        var direction: Int64 = 0
        var latest: Int64?
    }

    private var exports = [Export()]
    /// A histogram: the number of requests, indexed by their number of output tokens. The last element also counts all
    /// larger numbers.
    private var tokenCounts: [Int] = []

    /// Log lines may be out of order by this much, because requests are logged when they end and load balancers write
    /// in batches.
    fileprivate static let disorderSeconds: Int64 = 60
    /// With more exports than this, the file is treated as unsorted.
    private static let exportLimit = 64
    private static let tokenLimit = 1 << 17

    mutating func add(at seconds: Int64, tokens: Double?, fingerprint: UInt64) {
        var current = self.exports.count - 1
        if let latest = self.exports[current].latest, self.exports.count < Self.exportLimit,
            (seconds - latest) * self.exports[current].direction < -Self.disorderSeconds
        {
            self.exports.append(Export())
            current += 1
        }
        let second = Int((seconds % 3600 + 3600) % 3600)
        let hour = (seconds - Int64(second)) / 3600
        self.exports[current].note(seconds)
        self.exports[current].hours[hour, default: Hour()].add(second, tokens: tokens, fingerprint: fingerprint)
        guard let tokens else { return }
        if self.tokenCounts.isEmpty { self.tokenCounts = [Int](repeating: 0, count: Self.tokenLimit + 1) }
        self.tokenCounts[Int(min(tokens, Double(Self.tokenLimit)))] += 1
    }

    /// The requests by second. If a later export contains the same lines as an earlier one, they count once.
    func traffic(from first: Int64, to last: Int64, notes: inout [TrafficNote]) -> Traffic {
        var requests = [Double](repeating: 0, count: Int(last - first) + 1)
        var tokens = self.tokenCounts.isEmpty ? [] : requests
        var repeated = 0
        for (index, export) in self.exports.enumerated() {
            let twin = self.exports[..<index].first { export.repeats($0) }
            for (hour, values) in export.hours {
                let known = twin?.hours[hour]
                for second in 0..<3600 where values.requests[second] > 0 {
                    let position = Int(hour * 3600 + Int64(second) - first)
                    let there = known?.requests[second] ?? 0
                    repeated += Int(min(there, values.requests[second]))
                    guard values.requests[second] > there else { continue }
                    requests[position] += Double(values.requests[second] - there)
                    if !values.tokens.isEmpty {
                        tokens[position] += values.tokens[second] - (known?.tokens[second] ?? 0)
                    }
                }
            }
        }
        if repeated > 0 { notes.append(.repeated(rows: repeated)) }
        return Traffic(startSeconds: first, requests: requests, tokens: tokens, tokenQuantiles: self.tokenQuantiles())
    }

    /// The interval in seconds, if all rows are at equal distances of a minute or more. Such rows are not single
    /// requests.
    var evenDistance: Int64? {
        guard self.exports.count == 1 else { return nil }
        var last: Int64?
        var distance: Int64?
        var count = 0
        for (hour, values) in self.exports[0].hours.sorted(by: { $0.key < $1.key }) {
            for second in 0..<3600 where values.requests[second] > 0 {
                let time = hour * 3600 + Int64(second)
                let next = last.map { time - $0 }
                guard values.requests[second] == 1, distance == nil || next == distance else { return nil }
                (last, distance, count) = (time, next, count + 1)
            }
        }
        return count >= 5 ? distance.flatMap { $0 >= 60 ? $0 : nil } : nil
    }

    /// The tokens of 1,024 representative requests, from the shortest to the longest answer.
    private func tokenQuantiles() -> [Double] {
        let total = self.tokenCounts.reduce(0, +)
        guard total > 0 else { return [] }
        var (quantiles, seen) = ([Double](), 0)
        for (tokens, count) in self.tokenCounts.enumerated() where count > 0 {
            seen += count
            while quantiles.count < 1024, (quantiles.count * 2 + 1) * total <= seen * 2048 {
                quantiles.append(Double(tokens))
            }
        }
        return quantiles
    }
}

extension RequestTally.Export {
    fileprivate mutating func note(_ seconds: Int64) {
        (self.first, self.last) = (min(self.first, seconds), max(self.last, seconds))
        if self.direction == 0, self.last - self.first > RequestTally.disorderSeconds {
            self.direction = seconds == self.last ? 1 : -1
        }
        self.latest = seconds
    }

    /// Whether both exports have the same lines in the period in which they overlap. At least five seconds must have
    /// the same lines. The number of seconds that differ may be at most 1 plus 5 % of the number that match.
    fileprivate func repeats(_ other: Self) -> Bool {
        let (from, to) = (max(self.first, other.first), min(self.last, other.last))
        guard from < to else { return false }
        var (equal, different) = (0, 0)
        for (hour, values) in self.hours {
            let known = other.hours[hour]
            for second in 0..<3600 where (from...to).contains(hour * 3600 + Int64(second)) {
                let there = known?.requests[second] ?? 0
                guard values.requests[second] > 0 || there > 0 else { continue }
                let isEqual = values.requests[second] == there && values.prints[second] == known?.prints[second]
                if isEqual { equal += 1 } else { different += 1 }
            }
        }
        return equal >= 5 && different * 20 <= equal + 20
    }
}
