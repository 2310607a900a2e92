/// Lines of a table that are neither its header nor values.
extension TrafficReader {
    private static let unitWords: Set = [
        "utc", "gmt", "iso", "iso8601", "rfc3339", "unix", "epoch", "yyyy", "mm", "dd", "hh", "ss", "date", "datetime",
        "timestamp", "s", "sec", "second", "seconds", "ms", "msec", "milliseconds", "us", "µs", "ns", "min", "minute",
        "per", "1", "n", "count", "number", "int", "integer", "float", "string", "text", "req", "requests", "tokens",
        "bytes",
    ]

    /// Whether the line has only empty cells, or is a rule below a header.
    static func isEmptyRow(_ line: Bytes) -> Bool { line.allSatisfy { $0 <= 0x20 || ",;|\"-:".utf8.contains($0) } }

    /// If the row below the header has the columns' units, adds them to the columns' names and returns true.
    ///
    /// - Parameter offset: The number of empty cells that were trimmed from the start of the line.
    mutating func takeUnits(_ row: RowSplitter, offset: Int) -> Bool {
        let isTrimmed = row.form == .separated(0x09)
        guard !row.form.hasNames, !self.names.isEmpty,
            isTrimmed ? offset + row.fields.count <= self.names.count : row.fields.count == self.names.count
        else { return false }
        let cells = row.fields.map { ColumnName($0.text) }
        func hasTime(_ names: [ColumnName]) -> Bool { names.contains { LayoutFinder.timeNames.contains($0.plain) } }
        func hasValue(_ names: [ColumnName]) -> Bool {
            names.contains { $0.words.first.map { $0 != "1" && $0.first?.isNumber == true } ?? false }
        }
        var parser = self.parser
        guard !hasValue(cells), row.fields.allSatisfy({ $0.count < 2 || parser.read($0) == .unreadable }) else {
            return false
        }
        // The line before may be a title, and this one the header.
        let isAfterHeader = hasTime(self.names) && !hasValue(self.names)
        let areKnown = cells.allSatisfy { $0.words.allSatisfy(Self.unitWords.contains) }
        guard areKnown ? isAfterHeader || !hasTime(cells) : isAfterHeader && !hasTime(cells) else { return false }
        for (column, cell) in zip((isTrimmed ? offset : 0)..., cells) {
            self.names[column].unit = cell.text.lowercased().filter { !"[]()".contains($0) }
        }
        return true
    }
}
