import CRegex

/// A regular expression, for CEL's `matches` and for other patterns that Go programs evaluate.
///
/// RE2 has Go's syntax, and its time is at most proportional to the length of the text times the number of instructions.
/// Swift's own regular expressions use backtracking, which can take exponential time.
///
/// It is `Sendable` because RE2 allows several threads to match with one expression.
package final class Pattern: @unchecked Sendable {
    package enum Problem: Error {
        /// Go would refuse the expression.
        case invalid(String)
        /// Go may accept the expression, but it is too large for Berth.
        case unknown(String)
    }

    /// The memory for the instructions and for RE2's cache of states.
    private static let maximumBytes: Int = 256 << 10

    /// How often `\p` and `\P` may occur. RE2 takes up to 0.5 ms for each, before it checks the size.
    private static let classLimit: Int = 32
    /// The largest sum of all counts in braces. RE2 expands each repetition before it checks the size.
    private static let repetitionLimit: Int = 20_000

    private let regex: OpaquePointer

    package init(_ text: String) throws(Problem) {
        guard zip(text.utf8, text.utf8.dropFirst()).count(where: { $0 == 0x5C && $1 | 0x20 == 0x70 }) <= Self.classLimit
        else { throw .unknown("a regular expression with too many Unicode classes") }
        guard Self.repetitionCount(in: text) <= Self.repetitionLimit else {
            throw .unknown("a regular expression that is too large")
        }
        var regex: OpaquePointer = berth_regex_create(text, text.utf8.count, Self.maximumBytes)
        // Go also accepts named groups without the P, which RE2 does only since 2023.
        if berth_regex_error(regex) != nil, text.contains("(?<") {
            berth_regex_destroy(regex)
            let older: String = text.replacing("(?<", with: "(?P<")
            regex = berth_regex_create(older, older.utf8.count, Self.maximumBytes)
        }
        if let error = berth_regex_error(regex) {
            defer { berth_regex_destroy(regex) }
            if berth_regex_is_too_large(regex) { throw .unknown("a regular expression that is too large") }
            // The part of the expression follows the colon.
            throw .invalid(String(String(cString: error).prefix { $0 != ":" }))
        }
        self.regex = regex
    }

    /// At least the sum of the upper counts of all repetitions. RE2 itself refuses a count above 1,000.
    private static func repetitionCount(in text: String) -> Int {
        text.utf8.split(separator: UInt8(ascii: "{")).reduce(0) { sum, part in
            let counts = part.prefix { "0123456789,".utf8.contains($0) }.split(separator: UInt8(ascii: ","))
            return sum + min(counts.last.flatMap { Int(String(decoding: $0, as: UTF8.self)) } ?? 0, 1_000)
        }
    }

    deinit { berth_regex_destroy(self.regex) }

    var instructionCount: Int { Int(berth_regex_instruction_count(self.regex)) }

    /// Whether any part of the text matches.
    package func occurs(in text: String) -> Bool { self.firstMatch(in: text) != nil }

    /// The UTF-8 offsets of the leftmost match that starts at the offset `start` or later. If several start at the same
    /// position, returns the match that the expression prefers, such as its first alternative.
    func firstMatch(in text: String, from start: Int = 0) -> Range<Int>? {
        var (start, end): (Int, Int) = (start, 0)
        return berth_regex_find(self.regex, text, text.utf8.count, &start, &end) ? start..<end : nil
    }
}
