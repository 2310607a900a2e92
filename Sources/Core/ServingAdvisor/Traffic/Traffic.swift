/// The number of requests in each second, from the first request to the end of the last interval. Individual requests
/// are not stored.
public struct Traffic: Hashable, Sendable {
    /// Seconds since 1970.
    public let startSeconds: Int64
    public let requests: [Double]
    /// Output tokens in each second; empty if the input has none.
    public let tokens: [Double]
    /// Evenly spaced quantiles of the output tokens per request, ascending; empty if the input has no tokens.
    public let tokenQuantiles: [Double]
    /// The length of an interval in the input; 1 if each row is a request. Within longer intervals, the times of
    /// requests are unknown.
    public let intervalSeconds: Int
    public let requestCount: Double

    public init(
        startSeconds: Int64, requests: [Double], tokens: [Double] = [], tokenQuantiles: [Double] = [],
        intervalSeconds: Int = 1
    ) {
        self.startSeconds = startSeconds
        self.requests = requests
        self.tokens = tokens
        self.tokenQuantiles = tokenQuantiles
        self.intervalSeconds = intervalSeconds
        // Rounded, because adding up parts of intervals is not exact.
        self.requestCount = (requests.reduce(0, +) * 1e6).rounded() / 1e6
    }

    public var durationSeconds: Int { self.requests.count }

    /// The output tokens of the longest answer; 0 if the input has none.
    public var longestAnswer: Double { self.tokenQuantiles.last ?? 0 }

    static let weekSeconds = 7 * 86_400

    /// For traffic of several weeks, the week whose number of requests is closest to the average.
    var averageWeek: Traffic {
        let mean = self.requestCount / Double(self.durationSeconds) * Double(Self.weekSeconds)
        let starts = stride(from: 0, through: self.durationSeconds - Self.weekSeconds, by: Self.weekSeconds)
        let distances = starts.map { start in
            (start, abs(self.requests[start..<start + Self.weekSeconds].reduce(0, +) - mean))
        }
        let start = distances.min { $0.1 < $1.1 }?.0 ?? 0
        let seconds = start..<start + Self.weekSeconds
        return Traffic(
            startSeconds: self.startSeconds + Int64(start), requests: Array(self.requests[seconds]),
            tokens: self.tokens.isEmpty ? [] : Array(self.tokens[seconds]), tokenQuantiles: self.tokenQuantiles,
            intervalSeconds: self.intervalSeconds)
    }

    /// Nil if the input has no tokens.
    public var tokensPerRequest: Double? {
        self.tokens.isEmpty || self.requestCount == 0 ? nil : self.tokens.reduce(0, +) / self.requestCount
    }
}

/// Settings for reading a traffic file, for what cannot be detected from the file itself.
public struct TrafficOptions: Hashable, Sendable {
    public enum RowMeaning: String, CaseIterable, Sendable {
        /// Each row is one request.
        case request
        /// Each row has the number of requests in the interval that starts at its time.
        case count
        /// Each row has the requests per second in that interval.
        case rate
        /// The number of requests since the program started, like a Prometheus counter.
        case counter
    }

    public enum DateOrder: String, CaseIterable, Sendable {
        case dayFirst = "day-first"
        case monthFirst = "month-first"
    }

    public enum TimeUnit: String, CaseIterable, Sendable {
        case seconds = "s"
        case milliseconds = "ms"
        case microseconds = "us"
        case nanoseconds = "ns"

        var perSecond: Int64 {
            switch self {
            case .seconds: 1
            case .milliseconds: 1000
            case .microseconds: 1_000_000
            case .nanoseconds: 1_000_000_000
            }
        }
    }

    public var rowMeaning: RowMeaning?
    public var timeColumn: String?
    public var countColumn: String?
    public var dateOrder: DateOrder?
    public var timeUnit: TimeUnit?
    /// The unit of the column with the request times, if neither the column's name nor its values show the unit.
    public var durationUnit: TimeUnit?

    public init() {}
}

/// Something in a traffic file that is unusable or ambiguous.
public struct TrafficProblem: Error, Hashable, Sendable, CustomStringConvertible {
    /// Counted from 1; 0 for the file as a whole.
    public let line: Int
    public let found: String
    public let expected: String
    let kind: Kind

    enum Kind: Hashable, Sendable {
        case other
        /// No field of the row is a time.
        case noTime
        case ambiguousDate
    }

    init(line: Int, found: String, expected: String, kind: Kind = .other) {
        self.line = line
        self.found = found
        self.expected = expected
        self.kind = kind
    }

    public var description: String {
        "\(self.line > 0 ? "line \(self.line): " : "")found \(self.found), expected \(self.expected)"
    }
}
