/// Finds the columns that count requests, by their names and units.
struct CountNames {
    struct Meaning: Hashable {
        var meaning: TrafficOptions.RowMeaning
        /// The number of seconds that a rate refers to: 60 for requests per minute.
        var seconds = 1.0
    }

    let names: [ColumnName]
    let fields: [Bytes]
    let decimalComma: Bool

    private static let counts: Set = [
        "count", "hits", "calls", "invocations", "requests", "executions", "samplecount", "sum", "doccount",
        "countofrecords", "anfragen", "aufrufe", "requêtes", "requetes", "solicitudes", "peticiones", "richieste",
    ]
    private static let requests: Set = [
        "requests", "hits", "invocations", "calls", "anfragen", "requêtes", "requetes",
    ]
    /// Words in names that mention requests but mean something else, such as their size or a running total.
    private static let others: Set = [
        "total", "bytes", "size", "duration", "latency", "time", "errors", "error", "failed", "flight", "active",
        "pending",
        "concurrent", "per", "rate", "cost", "id", "ms", "seconds",
    ]
    private static let rates: Set = ["rps", "qps", "rate", "requestrate"]
    private static let rateEndings = [
        ("/s", 1.0), ("/sec", 1), ("/second", 1), ("per_second", 1), ("persecond", 1), ("per second", 1),
        ("per_sec", 1), ("/m", 60), ("/min", 60), ("/minute", 60), ("per_minute", 60), ("perminute", 60),
        ("per minute", 60), ("per_min", 60), ("rpm", 60), ("as_rate()", 1),
    ]
    /// Names of columns that describe a single request, in groups of similar meaning. If a row has columns from at
    /// least three groups, it is taken to be one request.
    private static let marks = [
        ["method", "requestmethod", "httpmethod"], ["status", "statuscode", "downstreamstatus", "responsecode"],
        ["path", "url", "uri", "requestpath", "requesturl"],
        ["clientaddr", "remoteaddr", "clientip", "ip", "clienthost"],
        ["duration", "latency"], ["useragent", "protocol", "requestprotocol"],
    ]

    /// - Parameter others: All columns except the time.
    func meaning(of field: Int, besides others: [Int]) -> Meaning? {
        guard field < self.names.count, field < self.fields.count else { return nil }
        let name = self.names[field]
        guard self.fields[field].isBlank || self.isNumber(field) else {
            // The first count may be damaged, as in `n/a` or `#REF!`. The column still counts, and that row is reported
            // as a bad row.
            return Self.requests.contains(name.plain) || name.plain == "count" ? Meaning(meaning: .count) : nil
        }
        let written = name.text.lowercased()
        if self.fields[field].rateWithUnit != nil || Self.rates.contains(name.plain) { return Meaning(meaning: .rate) }
        if let (_, seconds) = Self.rateEndings.first(where: { written.hasSuffix($0.0) || name.unit.hasSuffix($0.0) }) {
            return Meaning(meaning: .rate, seconds: seconds)
        }
        let isRate = name.words.contains { $0.hasPrefix("rate") } && !Self.requests.isDisjoint(with: name.words)
        if isRate { return Meaning(meaning: .rate) }
        let isPlain = Self.counts.contains(name.plain)
        let isCount =
            isPlain || written.hasSuffix("as_count()") || name.plain.hasSuffix("requestcount")
            || Self.counts.contains { name.plain == "request" + $0 || name.plain == $0 + "sum" }
            || (name.plain == "total" && others.count { self.isNumber($0) } == 1) || written == "total requests"
            || self.isSeries(name)
        guard isCount else { return nil }
        return !isPlain && self.isRequest ? nil : Meaning(meaning: .count)
    }

    /// Whether the name is that of one of several series, such as `requests pod-a`.
    private func isSeries(_ name: ColumnName) -> Bool {
        let words = name.words
        return words.contains(where: Self.requests.contains) && Self.others.isDisjoint(with: words)
    }

    private func isNumber(_ field: Int) -> Bool { self.fields[field].amount(decimalComma: self.decimalComma) != nil }

    private var isRequest: Bool {
        Self.marks.count { mark in self.names.contains { mark.contains($0.plain) } } >= 3
    }
}
