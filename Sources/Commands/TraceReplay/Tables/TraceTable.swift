/// A table with a header. Column names may be in any letter case. A repeated header, as in joined files, is left out.
package struct TraceTable {
    let file: String
    /// The names of the columns, in lower case.
    private let header: TableRows.Row
    /// Each has one cell per column.
    private var rows: [TableRows.Row] = []

    /// The columns in which `7.200` may be more than a thousand, as spreadsheets write it where they use semicolons.
    private var groupedColumns: Set<String> = []

    package var rowCount: Int { self.rows.count }

    package init(file: String, text: String) throws(TraceError) {
        var rows = TableRows(text)
        guard let first = rows.next() else {
            throw TraceError(file: file, line: 1, field: nil, found: "an empty file", expected: "a header and rows")
        }
        try self.init(file: file, header: first, rows: rows)
    }

    init(file: String, header first: TableRows.Row, rows: some Sequence<TableRows.Row>) throws(TraceError) {
        self.file = file
        self.header = TableRows.Row(line: first.line, cells: first.cells.map { $0.lowercased() })
        let width = first.cells.count
        for row in rows where !row.cells.elementsEqual(self.header.cells, by: { $0.lowercased() == $1 }) {
            if row.hasOpenQuote { throw Self.openQuote(in: row, of: file) }
            guard row.cells.count >= width, row.cells[width...].allSatisfy(\.isEmpty) else {
                throw TraceError(
                    file: file, line: row.line, field: nil,
                    found: "\(row.cells.count) fields"
                        + (row.hasStrayQuote ? " and a quote in the middle of a cell" : ""),
                    expected: "\(width), as in the header")
            }
            self.rows.append(row)
        }
        guard first.hasSemicolons else { return }
        for (index, name) in self.header.cells.enumerated()
        where self.rows.allSatisfy({ Self.mayBeGrouped($0.cells[index]) }) {
            self.groupedColumns.insert(name)
        }
    }

    private static func mayBeGrouped(_ text: String) -> Bool {
        let groups = text.prefix { $0 != "," }.split(separator: ".", omittingEmptySubsequences: false)
        return groups[0].count <= 3 && groups.dropFirst().allSatisfy { $0.count == 3 } && !text.hasPrefix("0.")
    }

    private static func openQuote(in row: TableRows.Row, of file: String) -> TraceError {
        TraceError(
            file: file, line: row.line, field: nil, found: "a quote that is not closed", expected: "a second quote")
    }

    /// The tables of joined files, each with its own header and separator. Titles above a header are left out.
    ///
    /// - Parameter isData: Tells the last row of a table from a prompt or a remark below it.
    /// - Returns: The tables, and the number of other lines that were left out at their ends. If no header
    ///   with rows is recognised, the first row is the header.
    static func all(
        file: String, text: String, isData: (TableRows.Row) -> Bool = \.hasNumbers,
        isHeader: @escaping ([String]) -> Bool
    ) throws(TraceError) -> (tables: [TraceTable], textLineCount: Int) {
        let rows = Array(TableRows(text, isHeader: isHeader))
        if let last = rows.last, last.hasOpenQuote, last.cells.count > 1 || last.cells[0].contains(where: \.isNewline) {
            throw Self.openQuote(in: last, of: file)
        }
        let starts = rows.indices.filter { rows[$0].isHeader }
        var (tables, textLineCount) = ([TraceTable](), 0)
        if let stray = rows[..<(starts.first ?? 0)].first(where: { $0.hasNumbers && $0.cells.count > 2 }),
            stray.cells.count == rows[starts[0]].cells.count
        {
            throw TraceError(file: file, line: stray.line, field: nil, found: "a row", expected: "a header above it")
        }
        for (start, end) in zip(starts, starts.dropFirst() + [rows.count]) {
            guard let last = rows[start + 1..<end].lastIndex(where: isData) else { continue }
            tables.append(try TraceTable(file: file, header: rows[start], rows: rows[start + 1...last]))
            textLineCount += end - last - 1
        }
        return (tables.isEmpty ? [try TraceTable(file: file, text: text)] : tables, textLineCount)
    }

    var columns: [String] { self.header.cells }

    package func hasColumn(_ name: String) -> Bool { self.header.cells.contains(name) }

    package func text(_ name: String, row: Int) throws(TraceError) -> String {
        guard let column = self.header.cells.firstIndex(of: name) else {
            throw self.missing(name, expected: "a column of this name")
        }
        return self.rows[row].cells[column]
    }

    func missing(_ name: String, expected: String) -> TraceError {
        TraceError(
            file: self.file, line: self.header.line, field: name,
            found: "columns \(self.header.cells.joined(separator: ", ").prefix(200))", expected: expected)
    }

    /// Also reads `8.0` and `8,0`, as spreadsheets write whole numbers.
    package func number(
        _ name: String, row: Int, in range: ClosedRange<Int> = 0...Int(Int32.max)
    ) throws(TraceError) -> Int {
        let text = try self.text(name, row: row)
        guard let number = self.decimal(text, in: name).flatMap(Int.init(exactly:)), range.contains(number) else {
            throw self.error(
                in: name, row: row, found: "'\(text.prefix(80))'",
                expected: "a whole number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// Reads seconds or `[D-]HH:MM:SS`, rounded to whole seconds.
    func seconds(_ name: String, row: Int) throws(TraceError) -> Int64 {
        let text = try self.text(name, row: row)
        guard let seconds = self.decimal(text, in: name) ?? Self.clockSeconds(text),
            (0...Self.longestSeconds).contains(seconds)
        else {
            throw self.error(
                in: name, row: row, found: "'\(text.prefix(80))'",
                expected: "seconds from 0 to \(Int64(Self.longestSeconds)) without a separator of thousands, "
                    + "or [D-]HH:MM:SS")
        }
        return Int64(seconds.rounded())
    }

    func error(in name: String, row: Int, found: String, expected: String) -> TraceError {
        TraceError(file: self.file, line: self.rows[row].line, field: name, found: found, expected: expected)
    }

    /// Enough for seconds since 1970, and too little for milliseconds.
    static let longestSeconds = 1e10

    /// Also reads Python's `2 days, 1:00:00`. Nil for `10:30`, which may be hours or minutes.
    private static func clockSeconds(_ text: String) -> Double? {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 3, text.first?.isNumber == true else { return nil }
        let head = parts[0].split { "-, ".contains($0) }.filter { $0 != "day" && $0 != "days" }.map { UInt32($0) }
        guard head.count <= 2, let hours = head.last ?? nil, let days = head.count == 2 ? head[0] : 0,
            let minutes = UInt8(parts[1]), minutes < 60, let seconds = Double(parts[2]), (0..<60).contains(seconds)
        else { return nil }
        return Double(days) * 86_400 + Double(hours) * 3600 + Double(minutes) * 60 + seconds
    }

    /// Nil for `1,234`, which may be a fraction or more than a thousand.
    private func decimal(_ text: String, in column: String) -> Double? {
        if self.groupedColumns.contains(column), text.contains(".") { return nil }
        guard let comma = text.firstIndex(of: ",") else { return Double(text) }
        let fraction = text[comma...].dropFirst()
        return fraction.count == 3 ? nil : Double("\(text[..<comma]).\(fraction)")
    }
}
