/// Joins the lines of a row whose quoted cells contain line breaks.
struct QuotedCells {
    /// A row, with the number of lines that it had.
    typealias Row = (bytes: [UInt8], lineCount: Int)

    private enum Ending {
        case outside
        case inside
        /// A closing quote is followed by more text, so the opening one did not begin a cell of several lines.
        case broken
    }

    /// A quote that is still open after this many lines or bytes is taken to be a row that was cut off.
    private static let lineLimit = 1000
    private static let byteLimit = 1 << 20
    private static let quote = UInt8(ascii: "\"")

    private var lines: [[UInt8]] = []
    private var byteCount = 0

    /// - Parameter form: Nil if it is not known yet.
    /// - Returns: The rows that are complete now. Nil if the line is a row by itself, as most are.
    mutating func rows(endingWith line: Bytes, in form: RowSplitter.Form?) -> [Row]? {
        if self.lines.isEmpty {
            let isTable = form.map { !$0.hasNames && $0 != .separated(0x20) } ?? (line.first != UInt8(ascii: "{"))
            guard isTable, line.first != UInt8(ascii: "#"), Self.ending(of: line, isInside: false, form) == .inside
            else { return nil }
        } else {
            switch Self.ending(of: line, isInside: true, form) {
            case .outside:
                let lines = self.flush().map(\.bytes) + [Array(line)]
                return [(Array(lines.joined(separator: [0x20])), lines.count)]
            case .inside where self.lines.count < Self.lineLimit && self.byteCount < Self.byteLimit: break
            case .inside, .broken:
                let earlier = self.flush()
                return earlier + (self.rows(endingWith: line, in: form) ?? [(Array(line), 1)])
            }
        }
        self.lines.append(Array(line.last == 0x0D ? line.dropLast() : line[...]))
        self.byteCount += line.count
        return []
    }

    /// The lines that wait for a closing quote, each as a row.
    mutating func flush() -> [Row] {
        defer { self = QuotedCells() }
        return self.lines.map { ($0, 1) }
    }

    private static func ending(of line: Bytes, isInside: Bool, _ form: RowSplitter.Form?) -> Ending {
        func isEdge(_ position: Int) -> Bool {
            guard line.indices.contains(position), line[position] != 0x0D else { return true }
            return form.map { $0 == .separated(line[position]) } ?? ",;\t|".utf8.contains(line[position])
        }
        var (isInside, start) = (isInside, 0)
        while let position = line.position(of: self.quote, from: start) {
            start = position + 1
            if !isInside {
                isInside = isEdge(position - 1)
            } else if start < line.count, line[start] == self.quote {
                start += 1
            } else if isEdge(start) {
                isInside = false
            } else {
                return .broken
            }
        }
        return isInside ? .inside : .outside
    }
}
