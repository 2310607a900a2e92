/// Parses regular expressions in RE2's syntax.
struct PatternParser {
    private static let maximumDepth = 50
    private static let maximumRepetition = 1_000

    private struct Flags {
        var ignoresCase = false
        var isMultiline = false
        var dotTakesLineFeeds = false
    }

    private let text: [Unicode.Scalar]
    private let isForNames: Bool
    private var position = 0
    private var depth = 0
    private var flags = Flags()

    init(_ text: String, isForNames: Bool) {
        self.text = Array(text.unicodeScalars)
        self.isForNames = isForNames
    }

    mutating func parse() throws(Pattern.Problem) -> PatternNode {
        let node = try self.either()
        guard self.next == nil else { throw .invalid("unexpected )") }
        return node
    }

    private var next: Unicode.Scalar? { self.position < self.text.count ? self.text[self.position] : nil }

    private mutating func skip(_ text: String) -> Bool {
        guard self.text[self.position...].starts(with: text.unicodeScalars) else { return false }
        self.position += text.unicodeScalars.count
        return true
    }

    private mutating func take() throws(Pattern.Problem) -> Unicode.Scalar {
        guard let next = self.next else { throw .invalid("unexpected end") }
        self.position += 1
        return next
    }

    // MARK: Structure

    private mutating func either() throws(Pattern.Problem) -> PatternNode {
        self.depth += 1
        defer { self.depth -= 1 }
        guard self.depth <= Self.maximumDepth else { throw .unknown("a regular expression nested too deeply") }
        var parts: [PatternNode] = []
        repeat {
            var sequence: [PatternNode] = []
            while let next = self.next, next != "|", next != ")" { try self.item(into: &sequence) }
            parts.append(.sequence(sequence))
        } while self.skip("|")
        return parts.count == 1 ? parts[0] : .either(parts)
    }

    private mutating func item(into sequence: inout [PatternNode]) throws(Pattern.Problem) {
        let start = self.position
        if self.skip("(") {
            if let group = try self.group() { sequence.append(group) } else { return }
        } else if self.isForNames, self.skip("\\Q") {
            while self.next != nil, !self.skip("\\E") {
                sequence.append(.character(try self.folded(ScalarSet(try self.take()))))
            }
        } else {
            sequence.append(try self.single())
        }
        var isRepeated = false
        while let (minimum, maximum) = try self.repetition() {
            guard !isRepeated else { throw .invalid("invalid nested repetition operator") }
            guard let part = sequence.popLast(), start < self.position else { return }
            isRepeated = true
            let isGreedy = !self.skip("?")
            sequence.append(.repeated(part, minimum: minimum, maximum: maximum, isGreedy: isGreedy))
        }
    }

    /// Reads a group after its opening parenthesis. Nil for a group that only sets flags, such as `(?i)`.
    private mutating func group() throws(Pattern.Problem) -> PatternNode? {
        let outer = self.flags
        if self.skip("?P<") || self.skip("?<") {
            while try self.take() != ">" {}
        } else if self.skip("?") {
            if try self.readFlags() { return nil }
        }
        let node = try self.either()
        guard self.skip(")") else { throw .invalid("missing closing )") }
        self.flags = outer
        return node
    }

    /// - Returns: Whether the group contains only flags.
    private mutating func readFlags() throws(Pattern.Problem) -> Bool {
        var isOn = true
        while true {
            switch try self.take() {
            case "i": self.flags.ignoresCase = isOn
            case "m": self.flags.isMultiline = isOn
            case "s": self.flags.dotTakesLineFeeds = isOn
            case "-": isOn = false
            case ":": return false
            case ")": return true
            case "U": throw .unknown("the flag U of regular expressions")
            default: throw .invalid("invalid or unsupported Perl syntax")
            }
        }
    }

    private mutating func repetition() throws(Pattern.Problem) -> (Int, Int?)? {
        if self.skip("*") { return (0, nil) }
        if self.skip("+") { return (1, nil) }
        if self.skip("?") { return (0, 1) }
        let start = self.position
        guard self.skip("{"), let minimum = self.number() else {
            self.position = start
            return nil
        }
        var maximum: Int? = minimum
        if self.skip(",") { maximum = self.number() }
        // Braces that do not form a repetition are literal text.
        guard self.skip("}") else {
            self.position = start
            return nil
        }
        guard minimum <= Self.maximumRepetition, maximum ?? 0 <= Self.maximumRepetition, minimum <= maximum ?? minimum
        else { throw .invalid("invalid repeat count") }
        return (minimum, maximum)
    }

    private mutating func number() -> Int? {
        let digits = self.text[self.position...].prefix { ScalarSet.digit.contains($0) }
        self.position += digits.count
        guard !digits.isEmpty else { return nil }
        return digits.reduce(0) { min($0 * 10 + Int($1.value - 48), 10_000) }
    }

    // MARK: Characters

    private mutating func single() throws(Pattern.Problem) -> PatternNode {
        let scalar = try self.take()
        switch scalar {
        case "*", "+", "?": throw .invalid("missing argument to repetition operator")
        case ".": return .character(self.flags.dotTakesLineFeeds ? .any : .anyButLineFeed)
        case "^": return .assertion(self.flags.isMultiline ? .startOfLine : .startOfText)
        case "$": return .assertion(self.flags.isMultiline ? .endOfLine : .endOfText)
        case "[": return .character(try self.folded(try self.characterClass()))
        case "\\":
            if self.skip("b") { return .assertion(.wordBoundary) }
            if self.skip("B") { return .assertion(.noWordBoundary) }
            if self.skip("A") { return .assertion(.startOfText) }
            if self.skip("z") { return .assertion(.endOfText) }
            return .character(try self.folded(try self.escape()))
        default: return .character(try self.folded(ScalarSet(scalar)))
        }
    }

    private func folded(_ set: ScalarSet) throws(Pattern.Problem) -> ScalarSet {
        guard self.flags.ignoresCase else { return set }
        guard let folded = set.ignoringCase else { throw .unknown("(?i) with letters beyond ASCII") }
        return folded
    }

    /// Reads an escape sequence after its backslash.
    private mutating func escape() throws(Pattern.Problem) -> ScalarSet {
        let scalar = try self.take()
        switch scalar {
        case "d": return .digit
        case "w": return .word
        case "s": return .space
        case "D": return ScalarSet(ScalarSet.digit.ranges, isInverted: true)
        case "W": return ScalarSet(ScalarSet.word.ranges, isInverted: true)
        case "S": return ScalarSet(ScalarSet.space.ranges, isInverted: true)
        case "n": return ScalarSet("\n")
        case "t": return ScalarSet("\t")
        case "r": return ScalarSet("\r")
        case "f": return ScalarSet("\u{0c}")
        case "v": return ScalarSet("\u{0b}")
        case "a": return ScalarSet("\u{07}")
        case "x" where self.isForNames: return try self.hexadecimal()
        case "p" where self.isForNames, "P" where self.isForNames:
            return try self.unicodeClass(isInverted: scalar == "P")
        case "p", "P", "Q", "E", "C", "x", "0"..."9": throw .unknown("\\\(scalar) in a regular expression")
        default:
            guard scalar.isASCII, !ScalarSet.word.contains(scalar) else { throw .invalid("invalid escape sequence") }
            return ScalarSet(scalar)
        }
    }

    /// Reads the text in braces, or else `count` characters.
    private mutating func argument(count: Int) throws(Pattern.Problem) -> String {
        var text = ""
        if self.skip("{") {
            while !self.skip("}") { text.unicodeScalars.append(try self.take()) }
        } else {
            for _ in 0..<count { text.unicodeScalars.append(try self.take()) }
        }
        return text
    }

    private mutating func hexadecimal() throws(Pattern.Problem) -> ScalarSet {
        let digits = try self.argument(count: 2)
        guard digits.allSatisfy(\.isHexDigit), let scalar = UInt32(digits, radix: 16).flatMap(Unicode.Scalar.init)
        else {
            throw .invalid("invalid escape sequence")
        }
        return ScalarSet(scalar)
    }

    /// The ASCII part of a Unicode class.
    private mutating func unicodeClass(isInverted: Bool) throws(Pattern.Problem) -> ScalarSet {
        let name = try self.argument(count: 1)
        let classes = ["L": "alpha", "Latin": "alpha", "Ll": "lower", "Lu": "upper", "N": "digit", "Nd": "digit"]
        guard let set = classes[name].flatMap(ScalarSet.named) else { throw .unknown("the Unicode class \(name)") }
        return ScalarSet(set.ranges, isInverted: isInverted)
    }

    /// Reads a character class after its opening bracket.
    private mutating func characterClass() throws(Pattern.Problem) -> ScalarSet {
        let isInverted = self.skip("^")
        var ranges: [ClosedRange<UInt32>] = []
        var isFirst = true
        while isFirst || self.next != "]" {
            isFirst = false
            let set = try self.classItem()
            guard self.next == "-", self.position + 1 < self.text.count, self.text[self.position + 1] != "]" else {
                ranges += set.plainRanges
                continue
            }
            self.position += 1
            let end = try self.classItem()
            guard let low = set.onlyScalar, let high = end.onlyScalar, low <= high else {
                throw .invalid("invalid character class range")
            }
            ranges.append(low...high)
        }
        self.position += 1
        return ScalarSet(ranges, isInverted: isInverted)
    }

    private mutating func classItem() throws(Pattern.Problem) -> ScalarSet {
        if self.skip("[:") {
            let isInverted = self.skip("^")
            var name = ""
            while let next = self.next, next != ":" {
                name.unicodeScalars.append(next)
                self.position += 1
            }
            guard self.skip(":]"), let set = ScalarSet.named(name) else {
                throw .unknown("[:\(name):] in a regular expression")
            }
            return ScalarSet(set.ranges, isInverted: isInverted)
        }
        let scalar = try self.take()
        return scalar == "\\" ? try self.escape() : ScalarSet(scalar)
    }
}

extension ScalarSet {
    /// The only character of the set; nil if it has several.
    fileprivate var onlyScalar: UInt32? {
        guard !self.isInverted, self.ranges.count == 1, self.ranges[0].count == 1 else { return nil }
        return self.ranges[0].lowerBound
    }
}
