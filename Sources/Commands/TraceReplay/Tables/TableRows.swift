import CSV
import ServingAdvisor

/// Splits separated values into rows and cells, as spreadsheets and people write them.
///
/// The separator is a comma, semicolon, tab or vertical bar. A cell in quotes may contain separators, doubled quotes and
/// line breaks. Empty rows, comments, Markdown's fences and rules, and Excel's `sep=` line are left out.
///
/// If the header has none of these separators, spaces separate the cells. A rule of dashes below such a header gives
/// the columns fixed widths, so that cells may be empty.
struct TableRows: Sequence, IteratorProtocol {
    struct Row {
        /// The line on which the row begins, from 1.
        let line: Int
        /// Without the spaces around them.
        var cells: [String]
        /// Whether the row is a header that the caller knows.
        var isHeader = false
        /// Whether a quote in the row is never closed, so that its cell has the rest of the file.
        var hasOpenQuote: Bool = false
        /// Whether a quote is in the middle of a cell, which may have joined cells or cut the row.
        var hasStrayQuote: Bool = false
        var hasSemicolons: Bool = false

        /// Whether at least two cells begin with a digit, which tells a row of data from a title or a prompt.
        var hasNumbers: Bool {
            self.cells.count { $0.first?.isNumber == true || TableRows.isFailedFormula($0.utf8) } >= 2
        }
    }

    private let bytes: [UInt8]
    private let tables = CSVSplitter()
    private var position = 0
    private var line = 1
    /// Nil until the first row is read.
    private var separator: UInt8?
    /// The offsets of each column's bytes in a line. Empty unless the widths are fixed.
    private var columns: [Range<Int>] = []
    private let isHeader: (([String]) -> Bool)?

    private static let space = UInt8(ascii: " ")
    private static let lineFeed = UInt8(ascii: "\n")
    private static let byteOrderMark = Array("\u{feff}".utf8)
    private static let remarks = ["#", "```", "~~~", "sep=", "\"sep="].map { Array($0.utf8) }

    private static let formulaErrors: [String] = ["#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!"]

    /// Whether the text begins with what a spreadsheet writes for a formula without a value. That is no comment.
    static func isFailedFormula(_ text: some Collection<UInt8>) -> Bool {
        text.first == UInt8(ascii: "#") && self.formulaErrors.contains { text.starts(with: $0.utf8) }
    }

    /// - Parameter isHeader: Recognises a header on any line. The rows below it have its separator.
    init(_ text: String, isHeader: (([String]) -> Bool)? = nil) {
        // Web pages keep columns aligned with non-breaking spaces.
        self.bytes = Array((text.utf8.contains(0xA0) ? text.replacing("\u{a0}", with: " ") : text).utf8)
        self.isHeader = isHeader
    }

    mutating func next() -> Row? {
        while self.position < self.bytes.count {
            // Each of several joined files may begin with a byte order mark.
            if self.bytes[self.position...].starts(with: Self.byteOrderMark) { self.position += 3 }
            let text = self.bytes[self.position...].prefix { $0 != Self.lineFeed }
            guard !Self.isRemark(text) else {
                if self.separator == Self.space, self.columns.isEmpty { self.columns = Self.columns(ofRule: text) }
                (self.position, self.line) = (text.endIndex + 1, self.line + 1)
                continue
            }
            let known: UInt8? = self.isHeader.flatMap { isHeader in
                self.separator(of: text) { !Row(line: self.line, cells: $0).hasNumbers && isHeader($0) }
            }
            if known != nil { self.columns = [] }
            let separator: UInt8 = known ?? self.separator ?? self.separator(of: text) { _ in true } ?? Self.space
            self.separator = separator
            let line = self.line
            var row = Row(line: line, cells: [], isHeader: known != nil)
            row.hasSemicolons = separator == UInt8(ascii: ";")
            if separator == Self.space {
                row.cells = self.alignedCells(text)
                (self.position, self.line) = (text.endIndex + 1, line + 1)
            } else {
                let quoting: RowQuoting
                (row.cells, quoting) = self.readCells(separator)
                (row.hasOpenQuote, row.hasStrayQuote) = (quoting == .open, quoting == .stray)
            }
            if row.cells.contains(where: { !$0.isEmpty }) { return row }
        }
        return nil
    }

    private static func isRemark(_ line: ArraySlice<UInt8>) -> Bool {
        let text = line.drop { $0 <= 0x20 }
        if self.isFailedFormula(text) { return false }
        return text.allSatisfy { $0 <= 0x20 || "-+|:,;".utf8.contains($0) } || self.remarks.contains(where: text.starts)
    }

    /// The separator with which the line is a header that `isKnown` accepts; a space only if it has no other.
    private func separator(of line: ArraySlice<UInt8>, isKnown: ([String]) -> Bool) -> UInt8? {
        guard line.contains(where: ",;\t|".utf8.contains) else {
            return isKnown(line.split(separator: Self.space).map(Self.trimmed)) ? Self.space : nil
        }
        return line.withUnsafeBufferPointer { self.tables.header($0, isKnown: isKnown)?.separator }
    }

    /// Empty unless the line is a rule such as `----- ---`.
    private static func columns(ofRule line: ArraySlice<UInt8>) -> [Range<Int>] {
        let runs = line.split { $0 <= 0x20 }
        guard runs.count > 1, runs.joined().allSatisfy({ $0 == UInt8(ascii: "-") }) else { return [] }
        return runs.map { $0.startIndex - line.startIndex..<$0.endIndex - line.startIndex }
    }

    /// A line that does not keep to the fixed widths is split at its spaces.
    private func alignedCells(_ line: ArraySlice<UInt8>) -> [String] {
        let isAligned = self.columns.allSatisfy { line.dropFirst($0.upperBound).first ?? 0 <= 0x20 }
        guard isAligned, !self.columns.isEmpty else { return line.split { $0 <= 0x20 }.map(Self.trimmed) }
        return self.columns.map { Self.trimmed(line.dropFirst($0.lowerBound).prefix($0.count)) }
    }

    /// Reads one line, and further ones while a quote is open.
    private mutating func readCells(_ separator: UInt8) -> (cells: [String], quoting: RowQuoting) {
        let start: Int = self.position
        var cells: [UnsafeBufferPointer<UInt8>] = []
        func split(_ row: ArraySlice<UInt8>) -> RowQuoting {
            row.dropLast(row.last == 0x0D ? 1 : 0).withUnsafeBufferPointer {
                self.tables.split($0, at: separator, into: &cells)
            }
        }
        var (quoting, lineCount): (RowQuoting, Int) = (.closed, 0)
        repeat {
            let text: ArraySlice<UInt8> = self.bytes[self.position...].prefix { $0 != Self.lineFeed }
            quoting = split(quoting == .open ? [UInt8(ascii: "\"")] + text : text)
            (self.position, lineCount) = (text.endIndex + 1, lineCount + 1)
        } while quoting == .open && self.position < self.bytes.count
        if lineCount > 1 { quoting = split(self.bytes[start..<self.position - 1]) }
        self.line += lineCount
        return (cells.map(Self.trimmed), quoting)
    }

    private static func trimmed(_ cell: some Collection<UInt8>) -> String {
        var text = String(decoding: cell, as: UTF8.self).drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        return String(text)
    }
}
