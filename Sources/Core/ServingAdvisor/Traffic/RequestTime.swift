/// The column that contains the time a request took, and how to read it.
struct RequestTime: Hashable {
    var column: Int
    /// The number of units per second; nil if the values contain their unit.
    var perSecond: Double?
    /// Whether the column contains the time at which the request ended.
    var isEnd = false

    /// The value in seconds; nil if the field has none. HAProxy writes several times in one field, of which the last is
    /// the total.
    func seconds(_ field: Bytes, decimalComma: Bool) -> Double? {
        var field = field.afterSign
        if let slash = field.lastIndex(of: UInt8(ascii: "/")) { field = field.part(slash + 1, field.count) }
        if field.first == UInt8(ascii: "+") { field = field.part(1, field.count) }
        if let seconds = field.duration { return seconds }
        guard let perSecond, let number = field.amount(decimalComma: decimalComma) else { return nil }
        return number / perSecond
    }
}

/// Finds the column with the request duration and its unit: by the documented format of the program that wrote the
/// file, by the column's name, or by the values.
struct RequestTimeFinder {
    let names: [ColumnName]
    let fields: [Bytes]
    /// The unit given by the user.
    let unit: TrafficOptions.TimeUnit?

    /// Columns with a documented unit. If the name alone is ambiguous, `marks` lists other columns that must be present
    /// to identify the program that wrote the file.
    private static let documented: [(column: String, perSecond: Double, marks: [String])] = [
        ("duration", 1e9, ["originduration"]),  // Traefik
        ("duration", 1000, ["upstreamservicetime"]), ("duration", 1000, ["responseflags"]),  // Envoy, Istio
        ("duration", 1000, ["bytesreceived", "responsecode"]),
        ("duration", 1, ["logger", "status"]),  // Caddy
        ("duration", 1000, ["performancebucket"]),  // Application Insights
        ("duration", 1e9, ["date", "host", "service", "message"]), ("attributes.duration", 1e9, []),  // Datadog
        ("event.duration", 1e9, []),  // Elastic Common Schema
        ("latencies.request", 1000, []),  // Kong
        ("responselatency", 1000, []), ("integrationlatency", 1000, []),  // API Gateway
        ("timetaken", 1, ["xedgelocation"]),  // CloudFront
        ("timetaken", 1000, ["scwin32status"]), ("timetaken", 1000, ["scsubstatus"]),  // IIS
        ("timetakend", 1, []), ("properties.timetaken", 1, []),  // Azure's gateways
        ("elapsed", 1000, ["label", "responsecode"]),  // JMeter
        ("totalduration", 1e9, ["evalcount"]),  // Ollama
        // AWS load balancers.
        ("targetprocessingtime", 1, []), ("backendprocessingtime", 1, []),
    ]
    /// nginx writes seconds with three decimals.
    private static let nginx = ["requesttime", "upstreamresponsetime"]
    private static let units: [(words: Set<String>, perSecond: Double)] = [
        (["ms", "msec", "msecs", "millis", "millisecond", "milliseconds"], 1000),
        (["us", "usec", "µs", "μs", "micros", "microsecond", "microseconds"], 1e6),
        (["ns", "nsec", "nanos", "nanosecond", "nanoseconds"], 1e9),
        (["s", "sec", "secs", "second", "seconds"], 1),
    ]
    private static let times = [
        "latency", "duration", "elapsed", "elapsedtime", "took", "responsetime", "requesttime", "processingtime",
        "timetaken", "servicetime", "totaltime", "runtime",
    ]
    /// Words in the names of columns that do not hold a request's whole duration, such as the time to the first token
    /// or a percentile.
    private static let parts: Set = [
        "first", "ttft", "connect", "queue", "queued", "wait", "dns", "tls", "ssl", "handshake", "token", "inter",
        "idle",
        "overhead", "p50", "p90", "p95", "p99",
    ]
    /// Words for the time that a gateway waits for the server. That time is a little shorter than the whole request.
    private static let inner: Set = ["upstream", "target", "backend", "origin", "server"]
    private static let ends: Set = [
        "end", "endtime", "endtimestamp", "endat", "endedat", "finishedat", "finishtime", "completedat", "timeend",
    ]

    /// - Parameter columns: The columns to choose from.
    func find(in columns: [Int]) -> RequestTime? {
        let columns = columns.filter { $0 < self.names.count }
        if let unit, let column = columns.first(where: self.isTime) {
            return RequestTime(column: column, perSecond: Double(unit.perSecond))
        }
        // A row of units says more than a column's name.
        for column in columns where !self.names[column].unit.isEmpty {
            guard let perSecond = self.perSecond(column), Self.inner.isDisjoint(with: self.names[column].words) else {
                continue
            }
            return RequestTime(column: column, perSecond: perSecond)
        }
        for entry in Self.documented {
            guard let column = columns.first(where: { self.names[$0].ends(with: entry.column) }),
                entry.marks.allSatisfy({ mark in self.names.contains { $0.ends(with: mark) } })
            else { continue }
            return RequestTime(column: column, perSecond: entry.perSecond)
        }
        for name in Self.nginx {
            guard let column = columns.first(where: { self.names[$0].plain == name }),
                self.fields[column].contains(UInt8(ascii: "."))
            else { continue }
            return RequestTime(column: column, perSecond: 1)
        }
        let named = columns.compactMap { column in
            self.perSecond(column).map { RequestTime(column: column, perSecond: $0) }
        }
        if let whole = named.first(where: { Self.inner.isDisjoint(with: self.names[$0.column].words) }) ?? named.first {
            return whole
        }
        if let column = columns.first(where: { self.isTime($0) && self.fields[$0].duration != nil }) {
            return RequestTime(column: column)
        }
        return columns.first { Self.ends.contains(self.names[$0].plain) }.map { RequestTime(column: $0, isEnd: true) }
    }

    /// Whether the column contains request times, in any unit.
    func isTime(_ column: Int) -> Bool {
        guard column < self.names.count else { return false }
        let words = self.names[column].words
        let name = words.filter { word in !Self.units.contains { $0.words.contains(word) } }.joined()
        return Self.times.contains(where: name.hasSuffix) && Self.parts.isDisjoint(with: words)
    }

    /// The unit according to the column's name.
    private func perSecond(_ column: Int) -> Double? {
        guard self.isTime(column), let last = self.names[column].words.last else { return nil }
        return Self.units.first { $0.words.contains(last) }?.perSecond
    }
}
