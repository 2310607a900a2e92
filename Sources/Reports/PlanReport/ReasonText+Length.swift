extension ReasonText {
    /// The most characters of a reason. With its code it then fits two lines of 120 columns.
    static let lengthLimit = 210

    private static let quoteLimit = 48
    private static let cutMark = " … (see berth explain)"

    /// The text within `lengthLimit`. A longer one loses the beginnings of its quoted expressions, and then its last
    /// clauses or words. The cause comes first, so it stays.
    static func shortened(_ text: String) -> String {
        guard text.utf8.count > Self.lengthLimit, text.count > Self.lengthLimit else { return text }
        // The end of a selector has the attribute and the value.
        var parts = text.split(separator: "`", omittingEmptySubsequences: false).map(String.init)
        for index in stride(from: 1, to: parts.count, by: 2) where parts[index].count > Self.quoteLimit {
            parts[index] = "…\(parts[index].suffix(Self.quoteLimit))"
        }
        let text = parts.joined(separator: "`")
        guard text.count > Self.lengthLimit else { return text }
        let kept = text.prefix(Self.lengthLimit - Self.cutMark.count)
        if let clause = kept.ranges(of: "; ").last { return String(kept[..<clause.lowerBound]) + Self.cutMark }
        // Without a space near the end, a long name is cut.
        let end = kept.suffix(Self.quoteLimit).lastIndex(of: " ") ?? kept.endIndex
        return String(kept[..<end]) + Self.cutMark
    }
}
