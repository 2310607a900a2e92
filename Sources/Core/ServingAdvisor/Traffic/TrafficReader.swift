/// Reads a traffic file of any size, and counts its requests by second.
///
/// Call `append` for each part of the file, in order; parts may end anywhere. Then call `finish` once.
///
/// Memory use grows with the hours that the traffic covers, but not with the number of requests. For a file of counts
/// per interval, it also grows with the number of rows.
public struct TrafficReader {
    /// The number of skipped rows. `badRows` holds the first few as examples.
    public internal(set) var badRowCount = 0
    public internal(set) var badRows: [TrafficProblem] = []
    public internal(set) var rowCount = 0
    /// Remarks for the user about how the file was read. The list is complete only after `finish`.
    public private(set) var notes: [TrafficNote] = []

    private let options: TrafficOptions
    private let tables: any CellSplitter
    var parser: TimestampParser
    var lineNumber = 0
    /// The start of a line whose end has not been read yet.
    private var rest: [UInt8] = []
    private var quotedCells = QuotedCells()
    /// Whether the current line has no line end. It may be incomplete if the file was cut off.
    var isEndless = false
    var names: [ColumnName] = []
    /// The keys as written in the file, for JSON and `key=value` lines.
    var paths: [[UInt8]] = []
    private var splitter: RowSplitter?
    /// Whether `names` are from a header with a known time column.
    private var hasKnownHeader: Bool = false
    var layout: RowLayout?
    var needed: [Int] = []
    var tally = TrafficTally()
    var times = RequestTimes()
    var counters = CounterReadings()
    /// The smallest number of columns and the length of the shortest time stamp in all rows so far.
    var shortest = (columns: Int.max, time: Int.max)
    /// The most recent consecutive lines that do not match the format of the first lines.
    private var strangeLines: [[UInt8]] = []
    private var beginnings = 1
    /// Why the first line without a time was skipped, and how many such lines come before the table.
    private var preamble: (problem: TrafficProblem, lineCount: Int)?
    /// While dates are ambiguous, a second reader that assumes the other order of day and month.
    private var other: [TrafficReader] = []
    private var doubt: TrafficProblem?

    /// The maximum length of a line in bytes. A file with a longer line has no line ends or is not a traffic file.
    private static let longestLine = 1 << 20
    static let longestPreamble = 50
    /// How many lines with a date may be above a header, such as the period of a report.
    private static let datedTitleLimit: Int = 2
    static let exampleLimit = 5
    private static let strangeLineLimit = 5

    public init(options: TrafficOptions = TrafficOptions(), tables: any CellSplitter) {
        self.tables = tables
        self.options = options
        self.parser = TimestampParser(dateOrder: options.dateOrder, timeUnit: options.timeUnit)
    }

    public mutating func append(_ part: UnsafeBufferPointer<UInt8>) throws(TrafficProblem) {
        var start = 0
        while let end = part.position(of: 0x0A, from: start) {
            if self.rest.isEmpty {
                try self.take(part.part(start, end))
            } else {
                self.rest.append(contentsOf: part.part(start, end))
                try self.readRest()
            }
            start = end + 1
        }
        self.rest.append(contentsOf: part.part(start, part.count))
        guard self.rest.count <= Self.longestLine else {
            throw TrafficProblem(
                line: self.lineNumber + 1, found: "a line of more than 1 MiB",
                expected: "one row per line: CSV or JSON Lines")
        }
    }

    /// - Throws: If no row is usable, or if the rows do not form one series.
    public mutating func finish() throws(TrafficProblem) -> Traffic {
        self.isEndless = true
        if !self.rest.isEmpty { try self.readRest() }
        try self.read(self.quotedCells.flush())
        if !self.other.isEmpty, let doubt { throw doubt }
        guard self.rowCount > 0 else {
            if let problem = self.preamble?.problem ?? self.badRows.first { throw problem }
            throw TrafficProblem(
                line: 0, found: "no rows", expected: "a time stamp per request, or counts per interval")
        }
        if self.layout?.isGuess ?? false, let seconds = self.tally.evenDistance {
            throw TrafficProblem(
                line: 0, found: "rows exactly \(seconds) s apart, which suggests counts per interval",
                expected: "the row type: --rows count, rate or counter with --count-column, or --rows request")
        }
        if let column = self.layout?.unclearTime { self.notes.append(.unclearUnit(column: column)) }
        return try self.tally.traffic(meaning: self.layout?.meaning ?? .request, notes: &self.notes)
    }

    /// The average request duration in seconds. If the file has output tokens, the duration is split into a fixed part
    /// per request and a part per token. Nil if no column has durations.
    public var requestTime: (perRequest: Double, perToken: Double)? { self.times.fitted }

    private mutating func readRest() throws(TrafficProblem) {
        let line = self.rest
        self.rest.removeAll(keepingCapacity: true)
        let result = line.withUnsafeBufferPointer { line -> Result<Void, TrafficProblem> in
            do throws(TrafficProblem) { return .success(try self.take(line)) } catch { return .failure(error) }
        }
        try result.get()
    }

    // MARK: Lines

    private mutating func take(_ line: Bytes) throws(TrafficProblem) {
        guard let rows = self.quotedCells.rows(endingWith: line, in: self.splitter?.form, tables: self.tables) else {
            return try self.read(line)
        }
        try self.read(rows)
    }

    private mutating func read(_ rows: [QuotedCells.Row]) throws(TrafficProblem) {
        // Reading may replace the whole reader.
        let waiting = self.quotedCells
        defer { self.quotedCells = waiting }
        for row in rows {
            let result = row.bytes.withUnsafeBufferPointer { line -> Result<Void, TrafficProblem> in
                do throws(TrafficProblem) { return .success(try self.read(line)) } catch { return .failure(error) }
            }
            try result.get()
            self.lineNumber += row.lineCount - 1
            if !self.other.isEmpty { self.other[0].lineNumber = self.lineNumber }
        }
    }

    private mutating func read(_ line: Bytes) throws(TrafficProblem) {
        do throws(TrafficProblem) { try self.readOne(line) } catch {
            guard error.kind == .ambiguousDate, self.other.isEmpty else { throw error }
            // Later rows may show which order is right.
            self.doubt = error
            self.lineNumber -= 1
            var other = self
            self.parser.dateOrder = .dayFirst
            other.parser.dateOrder = .monthFirst
            try self.readOne(line)
            try other.readOne(line)
            self.other = [other]
            return
        }
        guard !self.other.isEmpty else { return }
        self.other[0].isEndless = self.isEndless
        try self.other[0].readOne(line)
        if self.other[0].badRowCount < self.badRowCount { self = self.other[0] }
        if self.other.first.map({ $0.badRowCount > self.badRowCount }) ?? false { self.other = [] }
    }

    private mutating func readOne(_ whole: Bytes) throws(TrafficProblem) {
        self.lineNumber += 1
        var line = whole
        // Each of several joined files may begin with a byte order mark.
        if line.starts(with: [0xEF, 0xBB, 0xBF]) { line = line.part(3, line.count) }
        line = line.trimmed
        // A JSON array with one object per line is read like JSON Lines.
        if self.splitter?.form == .json || self.splitter == nil {
            while line.last == UInt8(ascii: ","), line.first == UInt8(ascii: "{") {
                line = line.part(0, line.count - 1).trimmed
            }
            if line.count <= 1, line.first == UInt8(ascii: "[") || line.first == UInt8(ascii: "]") { return }
        }
        if line.isEmpty || line.first == UInt8(ascii: "#") { return self.readComment(line) }
        if Self.isEmptyRow(line) { return }
        // Excel may write the separator in the first line.
        if self.lineNumber == 1, line.count == 5, line.text.lowercased().hasPrefix("sep=") { return }
        if self.splitter == nil { self.splitter = RowSplitter(form: self.form(of: line)) }
        let tables: any CellSplitter = self.tables
        self.splitter?.split(line, tables: tables)
        guard var row = self.splitter else { return }
        if self.layout == nil, self.takeUnits(row, offset: whole.prefix { $0 == 0x09 }.count) { return }
        if self.mayFindHeader, !row.form.hasNames {
            if self.takeHeader(line) { return }
            // The search has overwritten the fields.
            self.splitter?.split(line, tables: tables)
            row = self.splitter ?? row
        }
        if self.layout == nil, try !self.findLayout(row) { return }
        guard let layout else { return }
        let before = self.badRowCount
        try self.readRow(row, layout, line)
        self.strangeLines = self.badRowCount > before ? self.strangeLines + [Array(line)] : []
        if self.strangeLines.count == Self.strangeLineLimit { try self.beginAgain() }
    }

    private var mayFindHeader: Bool {
        self.lineNumber <= Self.longestPreamble && self.rowCount <= (self.hasKnownHeader ? 0 : Self.datedTitleLimit)
    }

    /// Restarts reading if the line is a header: it names a time column, and has no time stamp. All lines above it are
    /// titles.
    private mutating func takeHeader(_ line: Bytes) -> Bool {
        let timeNames: [String] = self.options.timeColumn.map { [ColumnName($0).plain] } ?? LayoutFinder.timeNames
        var parser: TimestampParser = self.parser
        func isTime(_ cell: String) -> Bool {
            let reading = Array(cell.utf8).withUnsafeBufferPointer { parser.read($0) }
            return reading != .unreadable && reading != .ambiguousUnit
        }
        let header = self.tables.header(line) { cells in
            cells.contains { timeNames.contains(ColumnName($0).plain) } && !cells.contains(where: isTime)
        }
        guard let header else { return false }
        var fresh = TrafficReader(options: self.options, tables: self.tables)
        (fresh.rest, fresh.isEndless, fresh.lineNumber) = (self.rest, self.isEndless, self.lineNumber)
        (fresh.names, fresh.hasKnownHeader) = (header.names.map(ColumnName.init), true)
        fresh.splitter = RowSplitter(form: .separated(header.separator))
        self = fresh
        return true
    }

    /// Restarts reading at `strangeLines`. A program's startup messages may have time stamps too, so the format may
    /// have been detected from the wrong lines.
    private mutating func beginAgain() throws(TrafficProblem) {
        let lines = self.strangeLines
        self.strangeLines = []
        guard self.names.isEmpty, self.rowCount <= Self.longestPreamble, self.beginnings < Self.exampleLimit else {
            return
        }
        var fresh = TrafficReader(options: self.options, tables: self.tables)
        fresh.beginnings = self.beginnings + 1
        fresh.lineNumber = self.lineNumber - lines.count
        for line in lines {
            let result = line.withUnsafeBufferPointer { line -> Result<Void, TrafficProblem> in
                do throws(TrafficProblem) { return .success(try fresh.readOne(line)) } catch { return .failure(error) }
            }
            try result.get()
        }
        guard fresh.badRowCount == 0, fresh.rowCount == lines.count else { return }
        (fresh.rest, fresh.isEndless) = (self.rest, self.isEndless)
        self = fresh
    }

    /// Logs in W3C format have the column names in a comment. CloudFront separates names by spaces, but values by tabs.
    private func form(of line: Bytes) -> RowSplitter.Form {
        guard !self.names.isEmpty, self.preamble == nil else { return RowSplitter.form(of: line) }
        return .separated(line.contains(0x09) ? 0x09 : 0x20)
    }

    private mutating func readComment(_ line: Bytes) {
        let text = line.text
        guard text.hasPrefix("#Fields:") else { return }
        self.names = text.dropFirst(8).split { $0 == " " || $0 == "\t" }.map { ColumnName(String($0)) }
        (self.splitter, self.layout) = (nil, nil)
    }

    /// - Returns: False if the line is not a row of values.
    private mutating func findLayout(_ row: RowSplitter) throws(TrafficProblem) -> Bool {
        // The preceding line of text is not a header if it has a different number of fields.
        if self.preamble != nil, self.names.count != row.fields.count { self.names = [] }
        if row.form.hasNames { self.names = row.keys.map { ColumnName(row.path(of: $0)) } }
        if !row.form.hasNames, self.names.isEmpty, self.isHeader(row) {
            self.names = row.fields.map { ColumnName($0.text) }
            return false
        }
        guard !row.fields.isEmpty else {
            throw TrafficProblem(
                line: self.lineNumber, found: "a broken JSON object", expected: "one complete object per line")
        }
        let finder = LayoutFinder(
            options: self.options, names: self.names, fields: row.fields, line: self.lineNumber,
            decimalComma: row.hasDecimalComma)
        do throws(TrafficProblem) { self.layout = try finder.layout(&self.parser) } catch {
            let count = self.preamble?.lineCount ?? 0
            guard error.kind == .noTime, count < Self.longestPreamble else { throw error }
            // Some exports start with a few lines of text. This line may be the header.
            self.preamble = (self.preamble?.problem ?? error, count + 1)
            self.names = row.form.hasNames ? [] : row.fields.map { ColumnName($0.text) }
            self.splitter = nil
            return false
        }
        self.paths = self.names.map { Array($0.text.utf8) }
        self.needed = self.layout?.needed ?? []
        return true
    }

    /// Whether the line is a header: one column is named like a time, or no field starts like a value.
    private func isHeader(_ row: RowSplitter) -> Bool {
        if row.fields.contains(where: { LayoutFinder.timeNames.contains(ColumnName($0.text).plain) }) { return true }
        return !row.fields.contains { field in
            var parser = self.parser
            return parser.read(field) != .unreadable || field.number(decimalComma: true) != nil
        }
    }
}
