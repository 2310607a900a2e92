import PlanReport
import Primitives

/// A table of figures: each column but the first is aligned to the right. Control characters are escaped.
package enum TextTable {
    /// - Parameter lastIsText: Whether the last column is aligned to the left too.
    package static func lines(_ header: [String], _ rows: [[String]], lastIsText: Bool = false) -> [String] {
        var columns = AlignedColumns(rightAligned: Set(header.indices.dropFirst().dropLast(lastIsText ? 1 : 0)))
        columns.rows = [header] + rows.map { $0.map { SafeText.line($0) } }
        return columns.lines(indentation: 2)
    }
}
