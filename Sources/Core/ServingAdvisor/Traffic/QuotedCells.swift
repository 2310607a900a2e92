/// Joins the lines of a row whose quoted cells contain line breaks.
struct QuotedCells {
    /// A row, with the number of lines that it had.
    typealias Row = (bytes: [UInt8], lineCount: Int)

    /// A quote that is still open after this many lines or bytes is taken to be a row that was cut off.
    private static let lineLimit = 1000
    private static let byteLimit = 1 << 20
    private static let quote = UInt8(ascii: "\"")

    private var lines: [[UInt8]] = []
    private var byteCount = 0
    private var separator: UInt8 = 0

    /// - Parameter form: Nil if it is not known yet.
    /// - Returns: The rows that are complete now. Nil if the line is a row by itself, as most are.
    mutating func rows(endingWith whole: Bytes, in form: RowSplitter.Form?, tables: any CellSplitter) -> [Row]? {
        let line: Bytes = whole.last == 0x0D ? whole.part(0, whole.count - 1) : whole
        var cells: [Bytes] = []
        if self.lines.isEmpty {
            guard line.contains(Self.quote), line.first != UInt8(ascii: "#"),
                case .separated(let separator) = form ?? RowSplitter.form(of: line), separator != 0x20,
                tables.split(line, at: separator, into: &cells) == .open
            else { return nil }
            self.separator = separator
        } else {
            // The line begins inside a quoted cell.
            switch ([Self.quote] + line).withUnsafeBufferPointer({ tables.split($0, at: self.separator, into: &cells) })
            {
            case .closed:
                let lines = self.flush().map(\.bytes) + [Array(line)]
                return [(Array(lines.joined(separator: [0x20])), lines.count)]
            case .open where self.lines.count < Self.lineLimit && self.byteCount < Self.byteLimit: break
            case .open, .stray:
                let earlier = self.flush()
                return earlier + (self.rows(endingWith: line, in: form, tables: tables) ?? [(Array(line), 1)])
            }
        }
        self.lines.append(Array(line))
        self.byteCount += line.count
        return []
    }

    /// The lines that wait for a closing quote, each as a row.
    mutating func flush() -> [Row] {
        defer { self = QuotedCells() }
        return self.lines.map { ($0, 1) }
    }
}
