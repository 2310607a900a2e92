/// Splits separated values into rows and cells, as spreadsheets and people write them.
///
/// The separator is a comma, semicolon, tab or vertical bar. A cell in quotes may contain separators, doubled quotes and
/// line breaks. Empty rows, comments, Markdown's fences and rules, and Excel's `sep=` line are left out.
struct TableRows: Sequence, IteratorProtocol {
    struct Row {
        /// The line on which the row begins, from 1.
        let line: Int
        /// Without the spaces around them.
        let cells: [String]
    }

    private let bytes: [UInt8]
    private var position = 0
    private var line = 1
    /// Nil until the first row is read.
    private var separator: UInt8?

    private static let quote = UInt8(ascii: "\"")
    private static let lineFeed = UInt8(ascii: "\n")
    private static let byteOrderMark = Array("\u{feff}".utf8)
    private static let remarks = ["#", "```", "~~~", "sep=", "\"sep="].map { Array($0.utf8) }

    init(_ text: String) { self.bytes = Array(text.utf8) }

    mutating func next() -> Row? {
        while self.position < self.bytes.count {
            // Each of several joined files may begin with a byte order mark.
            if self.bytes[self.position...].starts(with: Self.byteOrderMark) { self.position += 3 }
            let text = self.bytes[self.position...].prefix { $0 != Self.lineFeed }
            guard !Self.isRemark(text) else {
                (self.position, self.line) = (text.endIndex + 1, self.line + 1)
                continue
            }
            let separator = self.separator ?? Self.separator(of: text)
            self.separator = separator
            let row = Row(line: self.line, cells: self.readCells(separator))
            if row.cells.contains(where: { !$0.isEmpty }) { return row }
        }
        return nil
    }

    private static func isRemark(_ line: ArraySlice<UInt8>) -> Bool {
        let text = line.drop { $0 <= 0x20 }
        return text.allSatisfy { $0 <= 0x20 || "-|:,;".utf8.contains($0) } || self.remarks.contains(where: text.starts)
    }

    /// The most frequent separator of the header.
    private static func separator(of header: ArraySlice<UInt8>) -> UInt8 {
        let counts = ",;\t|".utf8.map { byte in (byte: byte, count: header.count { $0 == byte }) }
        return counts.max { $0.count < $1.count }?.byte ?? UInt8(ascii: ",")
    }

    private mutating func readCells(_ separator: UInt8) -> [String] {
        var cells: [String] = []
        var cell: [UInt8] = []
        var isQuoted = false
        while self.position < self.bytes.count {
            let byte = self.bytes[self.position]
            self.position += 1
            if byte == Self.lineFeed { self.line += 1 }
            if byte == Self.quote, isQuoted {
                isQuoted = self.bytes[self.position...].first == Self.quote
                guard isQuoted else { continue }
                self.position += 1
                cell.append(byte)
            } else if byte == Self.quote, cell.allSatisfy({ $0 <= 0x20 }) {
                isQuoted = true
            } else if !isQuoted, byte == Self.lineFeed {
                break
            } else if !isQuoted, byte == separator {
                cells.append(Self.trimmed(cell))
                cell = []
            } else {
                cell.append(byte)
            }
        }
        return cells + [Self.trimmed(cell)]
    }

    private static func trimmed(_ cell: [UInt8]) -> String {
        var text = String(decoding: cell, as: UTF8.self).drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        return String(text)
    }
}
