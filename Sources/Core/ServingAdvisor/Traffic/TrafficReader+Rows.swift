extension TrafficReader {
    mutating func readRow(_ row: RowSplitter, _ layout: RowLayout, _ line: Bytes) throws(TrafficProblem) {
        var row = row
        if row.form.hasNames, !row.reorder(self.paths, needed: self.needed) {
            return self.leaveOut(
                "an object without the keys of the first object", "\(self.names.map(\.text).joined(separator: ", "))")
        }
        if layout.requestTime == nil, self.names.isEmpty, self.rowCount < Self.longestPreamble {
            // Servers may log other lines before they accept requests.
            self.layout?.requestTime = AccessLog.requestTime(row.fields)
        }
        guard layout.time.last < row.fields.count else {
            return self.leaveOut("\(row.fields.count) columns", "at least \(layout.time.last + 1)")
        }
        let time = row.span(layout.time.first, layout.time.last)
        if self.isEndless, self.isCutOff(row, layout, time) {
            return self.leaveOut("a last line that is cut off", "a complete line")
        }
        let reading = self.parser.read(time)
        guard case .seconds(var seconds) = reading else {
            guard reading == .unreadable else {
                throw LayoutFinder.ambiguity(reading, time, line: self.lineNumber)
            }
            // Concatenated files repeat their header.
            if layout.time.first < self.names.count, time.text == self.names[layout.time.first].text { return }
            return self.leaveOut(time.isEmpty ? "no time stamp" : time.text, "a time stamp")
        }
        // An editor may have added a line end to a truncated last line. Its partial time stamp could be misread as a
        // date.
        if self.rowCount > 0, !time.isEmpty, time.count * 2 < self.shortest.time {
            return self.leaveOut("the time stamp \(time.text), which is cut off", "a complete time stamp")
        }
        self.shortest = (min(self.shortest.columns, row.fields.count), min(self.shortest.time, time.count))
        let start = Double(seconds) + self.parser.fraction
        if let column = layout.hour, column < row.fields.count {
            guard let hour = row.fields[column].number(decimalComma: false), (0...24).contains(hour) else {
                return self.leaveOut(row.fields[column].text, "an hour from 0 to 23")
            }
            seconds += Int64(hour) * 3600
        }
        guard layout.meaning == .request else { return self.readCounts(row, layout, seconds) }
        var tokens = 0.0
        if let column = layout.tokens, column < row.fields.count, !row.fields[column].isEmpty {
            guard let number = row.fields[column].count(decimalComma: row.hasDecimalComma), number >= 0 else {
                return self.leaveOut("\(row.fields[column].text) tokens", "a number of 0 or more")
            }
            guard number <= 1e7 else {
                return self.leaveOut("\(row.fields[column].text) tokens", "at most ten million")
            }
            tokens = number
        }
        self.rowCount += 1
        if let taken = self.seconds(row, layout, since: start) { self.times.add(taken, tokens: tokens) }
        self.tally.addRequest(
            at: seconds, line: self.lineNumber, tokens: layout.tokens == nil ? nil : tokens,
            fingerprint: line.fingerprint)
    }

    /// Whether the last line is incomplete: it has no line end, and has fewer columns or a shorter time stamp than all
    /// other lines.
    private func isCutOff(_ row: RowSplitter, _ layout: RowLayout, _ time: Bytes) -> Bool {
        guard self.rowCount > 0, !row.form.hasNames else { return false }
        let isLast = layout.time.last == row.fields.count - 1 && !time.contains(UInt8(ascii: "/"))
        return row.fields.count < self.shortest.columns || (isLast && time.count < self.shortest.time)
    }

    private mutating func readCounts(_ row: RowSplitter, _ layout: RowLayout, _ seconds: Int64) {
        var interval = IntervalTally.Row(start: seconds, count: 0)
        var readings: [(column: Int, value: Double)] = []
        for column in layout.counts where column < row.fields.count {
            let field = row.fields[column]
            if field.isBlank { continue }
            let number =
                layout.meaning != .rate
                ? field.count(decimalComma: row.hasDecimalComma) : field.amount(decimalComma: row.hasDecimalComma)
            guard let number, number >= 0, number < 1e12 else {
                return self.leaveOut(field.text, "a number of 0 or more, without a unit")
            }
            interval.count += number / layout.rateSeconds
            if layout.meaning == .counter { readings.append((column, number)) }
        }
        for column in row.fields.indices
        where (column < layout.time.first || column > layout.time.last) && !layout.counts.contains(column) {
            interval.series = interval.series &* 31 &+ row.fields[column].fingerprint
        }
        self.rowCount += 1
        if layout.meaning == .counter {
            let counted = readings.map { self.counters.requests($0.value, at: seconds, of: interval.series, $0.column) }
            guard let first = counted.lazy.compactMap(\.self).first else { return }
            interval.start = first.start
            interval.count = counted.reduce(0) { $0 + ($1?.count ?? 0) }
        }
        if let taken = self.seconds(row, layout, since: 0) { self.times.add(taken, tokens: 0, count: interval.count) }
        self.tally.addInterval(interval, line: self.lineNumber)
    }

    /// The time that the request took, in seconds.
    private func seconds(_ row: RowSplitter, _ layout: RowLayout, since start: Double) -> Double? {
        guard let time = layout.requestTime, time.column < row.fields.count else { return nil }
        let field = row.fields[time.column]
        var seconds = time.isEnd ? nil : time.seconds(field, decimalComma: row.hasDecimalComma)
        var parser = self.parser
        if time.isEnd, case .seconds(let end) = parser.read(field) { seconds = Double(end) + parser.fraction - start }
        return seconds.flatMap { $0 >= 0 && $0 < 1e6 ? $0 : nil }
    }

    private mutating func leaveOut(_ found: String, _ expected: String) {
        self.badRowCount += 1
        guard self.badRows.count < Self.exampleLimit else { return }
        self.badRows.append(TrafficProblem(line: self.lineNumber, found: found, expected: expected))
    }
}

extension RowSplitter {
    var hasDecimalComma: Bool { self.form == .separated(UInt8(ascii: ";")) || self.form == .separated(0x09) }
}
