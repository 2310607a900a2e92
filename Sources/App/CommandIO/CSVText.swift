/// Writes comma-separated values that a spreadsheet reads as they were meant.
package enum CSVText {
    /// One row with its line break. A cell that a spreadsheet would run as a formula gets an apostrophe in front.
    package static func line(_ cells: [String]) -> String { cells.map(Self.cell).joined(separator: ",") + "\n" }

    private static func cell(_ text: String) -> String {
        let isFormula = text.utf8.first.map("=+-@\t\r".utf8.contains) == true && Double(text) == nil
        let cell = isFormula ? "'" + text : text
        guard cell.utf8.contains(where: ",;\"#\t\r\n".utf8.contains) else { return cell }
        let doubled = cell.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }
        return "\"" + doubled.joined() + "\""
    }
}
