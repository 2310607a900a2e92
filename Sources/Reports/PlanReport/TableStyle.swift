import Primitives

/// Whether tables are printed with colours.
public struct TableStyle: Hashable, Sendable {
    /// True only for a terminal that supports colours. Files and pipes get plain text.
    public var usesColour: Bool

    public init(usesColour: Bool = false) { self.usesColour = usesColour }

    /// The lines as text, each with its line break. Control characters in them are escaped. Such a line has no colours,
    /// because these could not be told from colours in the input.
    package func text(of lines: (TableStyle) -> [String]) -> String {
        let plain = lines(TableStyle())
        guard self.usesColour else { return SafeText.lines(plain) }
        return zip(plain, lines(self)).map { (SafeText.hasControls($0) ? SafeText.line($0) : $1) + "\n" }.joined()
    }

    /// Like `text(of:)`, with an empty line between the sections that have lines.
    package func text(ofSections sections: (TableStyle) -> [[String]]) -> String {
        self.text { Array(sections($0).filter { !$0.isEmpty }.joined(separator: [""])) }
    }

    func heading(_ text: String) -> String { self.wrapped(text, "1") }

    func good(_ text: String) -> String { self.wrapped(text, "32") }

    func warning(_ text: String) -> String { self.wrapped(text, "33") }

    func quiet(_ text: String) -> String { self.wrapped(text, "2") }

    private func wrapped(_ text: String, _ code: String) -> String {
        self.usesColour && !text.isEmpty ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
    }
}

/// Prints rows of cells in aligned columns, two spaces apart, without spaces at the end of lines.
package struct AlignedColumns {
    /// A longer cell does not widen its column. Otherwise one long annotation would be added to every row as spaces.
    private static let widthLimit = 512

    package var rows: [[String]] = []
    /// The columns that are aligned to the right.
    private let rightAligned: Set<Int>

    package init(rightAligned: Set<Int> = []) { self.rightAligned = rightAligned }

    package mutating func add(_ cells: String...) { self.rows.append(cells) }

    package func lines(indentation: Int) -> [String] {
        var widths: [Int] = []
        for row in self.rows {
            for (column, cell) in row.enumerated() {
                if column == widths.count { widths.append(0) }
                let width = cell.count
                if width <= Self.widthLimit { widths[column] = max(widths[column], width) }
            }
        }
        return self.rows.map { row in
            var line = String(repeating: " ", count: indentation)
            for (column, cell) in row.enumerated() {
                let space = String(repeating: " ", count: max(0, widths[column] - cell.count))
                line += (self.rightAligned.contains(column) ? space + cell : cell + space) + "  "
            }
            let end = line.lastIndex { $0 != " " }.map(line.index(after:)) ?? line.startIndex
            return String(line[..<end])
        }
    }
}
