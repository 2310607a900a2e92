/// Splits a row of separated values into cells. A library does that, so the caller supplies it.
public protocol CellSplitter {
    /// Replaces `cells` with the cells of the row, without their quotes and the spaces around them.
    ///
    /// The cells lie in one buffer, in order, with one space between them. They are valid until the next call.
    @discardableResult
    func split(
        _ row: UnsafeBufferPointer<UInt8>, at separator: UInt8, into cells: inout [UnsafeBufferPointer<UInt8>]
    ) -> RowQuoting
}

/// How the quotes of a row end.
public enum RowQuoting: Sendable {
    case closed
    /// The last cell may continue on the next line.
    case open
    /// A quote is in the middle of a cell.
    case stray
}

extension CellSplitter {
    /// Tries tab, semicolon, comma and vertical bar on a line that may be a table's header.
    ///
    /// - Returns: The last separator whose names `isKnown` accepts, and that gives more names than one and than each
    ///   separator before it. So the comma in `Time, UTC;requests` separates nothing.
    public func header(
        _ line: UnsafeBufferPointer<UInt8>, isKnown: ([String]) -> Bool
    ) -> (separator: UInt8, names: [String])? {
        var best: (separator: UInt8, names: [String])?
        var cells: [Bytes] = []
        var mostNames: Int = 1
        for separator in "\t;,|".utf8 where line.contains(separator) {
            self.split(line, at: separator, into: &cells)
            let names: [String] = cells.map(\.text)
            if names.count > mostNames, isKnown(names) { best = (separator, names) }
            mostNames = max(mostNames, names.count)
        }
        return best
    }
}
