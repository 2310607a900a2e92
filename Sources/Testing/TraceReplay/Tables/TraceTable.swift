/// A table with a header. Column names may be in any letter case. A repeated header, as in joined files, is left out.
struct TraceTable {
    let file: String
    /// The names of the columns, in lower case.
    private let header: TableRows.Row
    /// Each has one cell per column.
    private var rows: [TableRows.Row] = []

    var rowCount: Int { self.rows.count }

    init(file: String, text: String) throws(TraceError) {
        var rows = TableRows(text)
        guard let first = rows.next() else {
            throw TraceError(file: file, line: 1, field: nil, found: "an empty file", expected: "a header and rows")
        }
        self.file = file
        self.header = TableRows.Row(line: first.line, cells: first.cells.map { $0.lowercased() })
        let width = first.cells.count
        for row in rows where !row.cells.elementsEqual(self.header.cells, by: { $0.lowercased() == $1 }) {
            guard row.cells.count >= width, row.cells[width...].allSatisfy(\.isEmpty) else {
                throw TraceError(
                    file: file, line: row.line, field: nil, found: "\(row.cells.count) fields",
                    expected: "\(width), as in the header")
            }
            self.rows.append(row)
        }
    }

    func hasColumn(_ name: String) -> Bool { self.header.cells.contains(name) }

    func text(_ name: String, row: Int) throws(TraceError) -> String {
        guard let column = self.header.cells.firstIndex(of: name) else {
            throw TraceError(
                file: self.file, line: self.header.line, field: name,
                found: "columns \(self.header.cells.joined(separator: ", ").prefix(200))",
                expected: "a column of this name")
        }
        return self.rows[row].cells[column]
    }

    /// Also reads `8.0` and `8,0`, as spreadsheets write whole numbers.
    func number(_ name: String, row: Int, in range: ClosedRange<Int> = 0...Int(Int32.max)) throws(TraceError) -> Int {
        let text = try self.text(name, row: row)
        guard let number = Self.decimal(text).flatMap(Int.init(exactly:)), range.contains(number) else {
            throw self.error(
                in: name, row: row, found: "'\(text.prefix(80))'",
                expected: "a whole number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// Rounded to whole seconds.
    func seconds(_ name: String, row: Int) throws(TraceError) -> Int64 {
        let text = try self.text(name, row: row)
        guard let seconds = Self.decimal(text), (0...Self.longestSeconds).contains(seconds) else {
            throw self.error(
                in: name, row: row, found: "'\(text.prefix(80))'",
                expected: "seconds from 0 to \(Int64(Self.longestSeconds)), without a separator of thousands")
        }
        return Int64(seconds.rounded())
    }

    func error(in name: String, row: Int, found: String, expected: String) -> TraceError {
        TraceError(file: self.file, line: self.rows[row].line, field: name, found: found, expected: expected)
    }

    /// Enough for seconds since 1970, and too little for milliseconds.
    private static let longestSeconds = 1e10

    /// Nil for `1,234`, which may be a fraction or more than a thousand.
    private static func decimal(_ text: String) -> Double? {
        guard let comma = text.firstIndex(of: ",") else { return Double(text) }
        let fraction = text[comma...].dropFirst()
        return fraction.count == 3 ? nil : Double("\(text[..<comma]).\(fraction)")
    }
}
