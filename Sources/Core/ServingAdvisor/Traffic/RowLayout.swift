/// The meaning of a row's fields.
struct RowLayout {
    /// The fields of the time stamp: the same field twice, or a date field and a time-of-day field.
    var time: (first: Int, last: Int)
    var meaning: TrafficOptions.RowMeaning
    /// The columns with counts, which are added up; empty if each row is a request.
    var counts: [Int] = []
    /// The number of seconds that a rate refers to: 60 for requests per minute.
    var rateSeconds = 1.0
    var tokens: Int?
    /// The column with the hour, if the time column has only the date.
    var hour: Int?
    var requestTime: RequestTime?
    /// The name of a column with request durations whose unit is unknown.
    var unclearTime: String?
    /// Whether it is only assumed that each row is a request.
    var isGuess = false

    var needed: [Int] {
        Array(time.first...time.last) + self.counts
            + [self.tokens, self.hour, self.requestTime?.column].compactMap(\.self)
    }
}

/// Finds the meaning of the columns from their names and the first row of values.
struct LayoutFinder {
    let options: TrafficOptions
    /// Empty if the file has no header.
    let names: [ColumnName]
    let fields: [Bytes]
    let line: Int
    let decimalComma: Bool

    static let timeNames = [
        "timestamp", "time", "datetime", "date", "ts", "eventtime", "starttime", "timegenerated", "timelocal",
        "timeiso8601", "receivedat", "createdat", "startedat", "start", "period", "created", "msec", "zeit", "datum",
    ]
    private static let hourNames = ["hour", "hr", "hourofday"]
    private static let totals: Set = ["total", "sum", "all"]
    /// Words in names of columns that describe a single request.
    private static let attributes = [
        "token", "latency", "duration", "status", "bytes", "size", "id", "path", "port", "elapsed", "code", "length",
        "ms", "method", "url", "uri", "host", "protocol", "addr", "address", "ip", "agent",
    ]

    func layout(_ parser: inout TimestampParser) throws(TrafficProblem) -> RowLayout {
        let time = try self.time(&parser)
        var layout = RowLayout(time: time, meaning: .request)
        layout.tokens = OutputTokens.column(self.names).flatMap { $0 < self.fields.count ? $0 : nil }
        if time.first == time.last, self.isDateAlone(time.first) {
            layout.hour = self.names.firstIndex { Self.hourNames.contains($0.plain) }
        }
        let others = self.fields.indices.filter { ($0 < time.first || $0 > time.last) && $0 != layout.hour }
        let meanings = CountNames(names: self.names, fields: self.fields, decimalComma: self.decimalComma)
        if let name = self.options.countColumn {
            layout.counts = [try self.column(name, option: "--count-column")]
        } else if let first = others.compactMap({ meanings.meaning(of: $0, besides: others) }).first {
            let counts = others.filter { meanings.meaning(of: $0, besides: others) == first }
            // If the values carry the unit, as in `12 req/s`, empty columns count too: they may be series that start
            // later.
            let later =
                counts.contains { self.fields[$0].rateWithUnit != nil } ? others.filter { self.fields[$0].isBlank } : []
            layout.counts = self.oneTotal(Set(counts + later).sorted())
        }
        let named = layout.counts.first.flatMap { meanings.meaning(of: $0, besides: others) }
        layout.rateSeconds = named?.seconds ?? 1
        if let meaning = self.options.rowMeaning ?? named?.meaning, meaning != .request {
            layout.meaning = meaning
            if layout.counts.isEmpty {
                // An empty first value may belong to a series that starts later.
                let numbers = others.filter { self.isNumber($0) || self.fields[$0].isBlank }
                let values = numbers.filter { self.fields[$0].isBlank || !self.isAttribute($0) }
                layout.counts = self.oneTotal(values.isEmpty ? numbers : values)
            }
            guard !layout.counts.isEmpty else {
                throw self.problem("no column with numbers", "a column with request counts: set --count-column")
            }
            let rest = others.filter { !layout.counts.contains($0) }
            layout.requestTime = RequestTimeFinder(
                names: self.names, fields: self.fields, unit: self.options.durationUnit
            )
            .find(in: rest).flatMap { $0.isEnd ? nil : $0 }
            return layout
        }
        layout.counts = []
        let times = RequestTimeFinder(names: self.names, fields: self.fields, unit: self.options.durationUnit)
        layout.requestTime = self.names.isEmpty ? AccessLog.requestTime(self.fields) : times.find(in: others)
        if layout.requestTime == nil {
            layout.unclearTime = others.first(where: times.isTime).map { self.names[$0].text }
        }
        guard self.options.rowMeaning == nil else { return layout }
        layout.isGuess = true
        try self.refuseSeries(others.filter { $0 != layout.requestTime?.column && !times.isTime($0) })
        return layout
    }

    /// Throws if the row has numbers whose meaning is unknown. They may be request counts, which would be lost if each
    /// row counted as one request.
    private func refuseSeries(_ others: [Int]) throws(TrafficProblem) {
        // An empty first value may belong to a series that starts later.
        let values = others.filter { !self.isAttribute($0) || self.fields[$0].isBlank }
        let numbers = others.filter { self.isNumber($0) || self.fields[$0].isBlank }
        guard
            self.options.countColumn != nil
                || (!values.isEmpty && values.count == numbers.count
                    && (others.count == values.count || self.names.contains { $0.plain == "series" }))
        else { return }
        throw self.problem(
            "the value \(self.fields[values.first ?? 0].text)\(self.title(values.first))",
            "the row type: --rows count, rate (requests per second), counter (a running total) or request (each row is "
                + "one request)")
    }

    /// If one column is the total of the others, only that column is used.
    private func oneTotal(_ columns: [Int]) -> [Int] {
        let total = columns.first { column in
            column < self.names.count && !Self.totals.isDisjoint(with: self.names[column].words)
        }
        return columns.count > 1 ? total.map { [$0] } ?? columns : columns
    }

    private func time(_ parser: inout TimestampParser) throws(TrafficProblem) -> (first: Int, last: Int) {
        var order = Array(self.fields.indices)
        if let name = self.options.timeColumn {
            order = [try self.column(name, option: "--time-column")]
        } else if !self.names.isEmpty {
            // In JSON, a top-level time field takes precedence over time fields in nested objects.
            let named =
                Self.timeNames.compactMap { name in self.names.firstIndex { $0.path == name } }
                + Self.timeNames.compactMap { name in self.names.firstIndex { $0.plain == name } }
            order = named.filter(order.contains) + order.filter { !named.contains($0) }
        }
        var doubtful: (field: Int, reading: TimestampParser.Reading)?
        for field in order {
            let reading = parser.read(self.fields[field])
            if case .seconds = reading {
                guard self.isDateAlone(field), let last = self.timeOfDay(beside: field) else { return (field, field) }
                return (field, last)
            }
            let isNamed = self.options.timeColumn != nil || (field < self.names.count && self.isTimeName(field))
            if doubtful == nil,
                reading == .ambiguousDate || (reading == .ambiguousUnit && (isNamed || order.count == 1))
            {
                doubtful = (field, reading)
            }
        }
        if let doubtful {
            throw Self.ambiguity(doubtful.reading, self.fields[doubtful.field], line: self.line)
        }
        let row = self.fields.prefix(4).map(\.text).joined(separator: " ")
        throw TrafficProblem(
            line: self.line, found: "no time stamp in \"\(row)\"",
            expected: "a time stamp in every row: name its column with --time-column", kind: .noTime)
    }

    static func ambiguity(_ reading: TimestampParser.Reading, _ field: Bytes, line: Int) -> TrafficProblem {
        reading == .ambiguousDate
            ? TrafficProblem(
                line: line, found: field.text, expected: "an unambiguous date: --dates day-first or month-first",
                kind: .ambiguousDate)
            : TrafficProblem(
                line: line, found: field.text, expected: "a time with a clear unit: --time-unit s, ms, us or ns")
    }

    /// Whether the field is a date without a time of day: it has two date separators and no colon.
    private func isDateAlone(_ field: Int) -> Bool {
        let text = self.fields[field]
        let separators = text.count { $0 == 0x2D || $0 == 0x2F || $0 == 0x2E }
        return separators == 2 && !text.contains(0x3A)
    }

    /// The next field, if it contains a time of day such as `18:15:46`.
    private func timeOfDay(beside field: Int) -> Int? {
        let next = field + 1
        guard next < self.fields.count, self.fields[next].count(where: { $0 == 0x3A }) >= 1,
            let first = self.fields[next].first, first &- 0x30 < 10
        else { return nil }
        return next
    }

    // MARK: Names

    private func column(_ name: String, option: String) throws(TrafficProblem) -> Int {
        let wanted = ColumnName(name)
        if let index = self.names.firstIndex(where: { $0.text == name || $0.path == wanted.path }),
            index < self.fields.count
        {
            return index
        }
        if let number = Int(name), self.fields.indices.contains(number - 1) { return number - 1 }
        let known =
            self.names.isEmpty
            ? "numbers from 1 to \(self.fields.count)" : self.names.map(\.text).joined(separator: ", ")
        throw TrafficProblem(
            line: self.line, found: "no column \(name)", expected: "\(option) with one of: \(known)", kind: .noTime)
    }

    private func isTimeName(_ field: Int) -> Bool { Self.timeNames.contains(self.names[field].plain) }

    private func isNumber(_ field: Int) -> Bool { self.fields[field].amount(decimalComma: self.decimalComma) != nil }

    private func isAttribute(_ field: Int) -> Bool {
        guard self.isNumber(field) else { return true }
        guard field < self.names.count else { return false }
        let name = self.names[field].plain
        return Self.attributes.contains { name == $0 || name.hasSuffix($0) || name.hasSuffix($0 + "s") }
    }

    private func title(_ field: Int?) -> String {
        guard let field, field < self.names.count else { return "" }
        return " of column \(self.names[field].text)"
    }

    private func problem(_ found: String, _ expected: String) -> TrafficProblem {
        TrafficProblem(line: self.line, found: found, expected: expected)
    }
}
