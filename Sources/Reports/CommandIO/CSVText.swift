/// Writes comma-separated values that a spreadsheet reads as they were meant.
package enum CSVText {
    /// One row with its line break. A cell that a spreadsheet would run as a formula gets an apostrophe in front.
    package static func line(_ cells: [String]) -> String { cells.map(Self.cell).joined(separator: ",") + "\n" }

    /// A name with an apostrophe in front if a spreadsheet would turn it into a number, a date or a truth value.
    package static func name(_ text: String) -> String {
        let letters: String = text.lowercased().filter { !$0.isNumber && !"+-./:_ ".contains($0) }
        let months: [String] = [
            "january", "february", "march", "april", "may", "june", "july", "august", "september", "october",
            "november", "december",
        ]
        let isMonth: Bool = letters.count >= 3 && months.contains { $0.hasPrefix(letters) }
        let isValue: Bool =
            text.contains(where: \.isNumber)
            ? isMonth || letters.isEmpty || Double(text) != nil : ["true", "false"].contains(text.lowercased())
        return isValue ? "'" + text : text
    }

    private static func cell(_ text: String) -> String {
        let isFormula = text.utf8.first.map("=+-@\t\r".utf8.contains) == true && Double(text) == nil
        let cell = isFormula ? "'" + text : text
        guard cell.utf8.contains(where: ",;\"#\t\r\n".utf8.contains) else { return cell }
        let doubled = cell.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }
        return "\"" + doubled.joined() + "\""
    }
}
