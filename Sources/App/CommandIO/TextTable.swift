import Primitives

/// Aligns columns: the first and the last to the left, those between them to the right. Control characters are escaped.
package enum TextTable {
    package static func lines(_ header: [String], _ rows: [[String]], lastIsText: Bool = false) -> [String] {
        let rows = rows.map { $0.map { SafeText.line($0) } }
        let widths = header.indices.map { column in ([header] + rows).map { $0[column].count }.max() ?? 0 }
        return ([header] + rows).map { row in
            let cells = row.indices.map { column in
                let space = String(repeating: " ", count: widths[column] - row[column].count)
                return column == 0 || (lastIsText && column == row.count - 1)
                    ? row[column] + space : space + row[column]
            }
            let line = "  " + cells.joined(separator: "  ")
            return String(line.reversed().drop { $0 == " " }.reversed())
        }
    }
}
