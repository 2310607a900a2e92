extension CELEvaluation {
    func matchCost(_ text: Int, _ pattern: Pattern) -> Int { (text + 10) / 10 * ((pattern.instructionCount + 3) / 4) }

    mutating func matches(_ value: CELValue, _ pattern: Pattern) throws(CELFault) -> Bool {
        guard case .string(let text) = value else { throw .noSuchOverload }
        try self.charge(self.matchCost(text.utf8.count, pattern))
        return pattern.occurs(in: text)
    }

    mutating func text(_ function: CELFunction, _ arguments: [CELValue]) throws(CELFault) -> CELValue {
        if function == .join { return try self.join(arguments) }
        guard case .string(let text) = arguments.first else { throw .noSuchOverload }
        try self.charge(characters: text.utf8.count)
        switch (function, arguments.count) {
        case (.lowerAscii, 1): return .string(Self.changed(text, 65...90, by: 32))
        case (.upperAscii, 1): return .string(Self.changed(text, 97...122, by: -32))
        case (.trim, 1):
            let scalars = Array(text.unicodeScalars)
            let isSpace = { (scalar: Unicode.Scalar) in scalar.properties.isWhitespace }
            guard let first = scalars.firstIndex(where: { !isSpace($0) }),
                let last = scalars.lastIndex(where: { !isSpace($0) })
            else { return .string("") }
            return .string(String(scalars[first...last]))
        case (.quote, 1): return .string(Self.quoted(text))
        case (.substring, 2...3), (.charAt, 2):
            return try Self.part(function, of: Array(text.unicodeScalars), arguments)
        default: break
        }
        guard arguments.count >= 2, case .string(let other) = arguments[1] else { throw .noSuchOverload }
        switch (function, arguments.count) {
        case (.startsWith, 2): return .boolean(text.utf8.starts(with: other.utf8))
        case (.endsWith, 2): return .boolean(text.utf8.reversed().starts(with: other.utf8.reversed()))
        case (.matches, 2): return .boolean(try self.matches(arguments[0], try self.pattern(other)))
        case (.find, 2), (.findAll, 2...3): return try self.found(function, text, other, arguments.dropFirst(2).first)
        default: return try self.search(function, Array(text.unicodeScalars), Array(other.unicodeScalars), arguments)
        }
    }

    private static func changed(_ text: String, _ letters: ClosedRange<UInt8>, by offset: Int) -> String {
        String(decoding: text.utf8.map { letters.contains($0) ? UInt8(Int($0) + offset) : $0 }, as: UTF8.self)
    }

    private static func quoted(_ text: String) -> String {
        let escapes: [Unicode.Scalar: String] = [
            "\u{7}": "\\a", "\u{8}": "\\b", "\u{C}": "\\f", "\n": "\\n", "\r": "\\r", "\t": "\\t", "\u{B}": "\\v",
            "\\": "\\\\", "\"": "\\\"",
        ]
        return "\"\(text.unicodeScalars.map { escapes[$0] ?? String($0) }.joined())\""
    }

    private static func part(
        _ function: CELFunction, of text: [Unicode.Scalar], _ arguments: [CELValue]
    ) throws(CELFault) -> CELValue {
        guard case .integer(let start) = arguments[1] else { throw .noSuchOverload }
        var end = function == .charAt ? start &+ 1 : Int64(text.count)
        if arguments.count > 2 {
            guard case .integer(let written) = arguments[2] else { throw .noSuchOverload }
            end = written
        }
        if function == .charAt, start == text.count { return .string("") }
        for index in [start, end] where index < 0 || index > text.count {
            throw .failure("index out of range: \(function == .charAt ? start : index)")
        }
        guard start <= end else { throw .failure("invalid substring range. start: \(start), end: \(end)") }
        return .string(String(text[Int(start)..<Int(end)]))
    }

    // MARK: Searching

    private mutating func search(
        _ function: CELFunction, _ text: [Unicode.Scalar], _ other: [Unicode.Scalar], _ arguments: [CELValue]
    ) throws(CELFault) -> CELValue {
        try self.charge((text.count / 10 + 1) * (other.count / 10 + 1))
        switch (function, arguments.count) {
        case (.contains, 2): return .boolean(text.place(of: other) != nil)
        case (.indexOf, 2): return .integer(text.place(of: other).map(Int64.init) ?? -1)
        case (.lastIndexOf, 2):
            return .integer(
                text.reversed().place(of: other.reversed()).map { Int64(text.count - other.count - $0) } ?? -1)
        case (.split, 2...3): return .list(try self.split(text, by: other, limit: arguments.dropFirst(2).first))
        case (.replace, 3...4):
            guard case .string(let new) = arguments[2] else { throw .noSuchOverload }
            return try self.replace(
                other, with: Array(new.unicodeScalars), in: text, limit: arguments.dropFirst(3).first)
        case (.indexOf, 3), (.lastIndexOf, 3): throw .unknown("\(function.rawValue) with a start index")
        default: throw .noSuchOverload
        }
    }

    /// Reads an optional limit argument. A missing or negative argument means no limit.
    private func limit(_ value: CELValue?) throws(CELFault) -> Int {
        guard let value else { return .max }
        guard case .integer(let limit) = value else { throw .noSuchOverload }
        return limit < 0 ? .max : Int(limit)
    }

    private func split(
        _ text: [Unicode.Scalar], by separator: [Unicode.Scalar], limit: CELValue?
    ) throws(CELFault) -> [CELValue] {
        let limit = try self.limit(limit)
        guard limit > 0 else { return [] }
        var (parts, rest): ([CELValue], ArraySlice<Unicode.Scalar>) = ([], text[...])
        while parts.count < limit - 1 {
            // Without a separator, the text is split into characters.
            let place = separator.isEmpty ? (rest.count > 1 ? 1 : nil) : Array(rest).place(of: separator)
            guard let place else { break }
            parts.append(.string(String(rest.prefix(place))))
            rest = rest.dropFirst(place + separator.count)
        }
        return separator.isEmpty && text.isEmpty ? [] : parts + [.string(String(rest))]
    }

    private mutating func replace(
        _ old: [Unicode.Scalar], with new: [Unicode.Scalar], in text: [Unicode.Scalar], limit: CELValue?
    ) throws(CELFault) -> CELValue {
        let limit = try self.limit(limit)
        var (result, position, count): ([Unicode.Scalar], Int, Int) = ([], 0, 0)
        while position <= text.count, count < limit {
            guard text[position...].starts(with: old) else {
                if position < text.count { result.append(text[position]) }
                position += 1
                continue
            }
            try self.charge(characters: new.count)
            result += new
            count += 1
            if old.isEmpty, position < text.count { result.append(text[position]) }
            position += max(1, old.count)
        }
        if position < text.count { result += text[position...] }
        return .string(String(result))
    }

    private mutating func join(_ arguments: [CELValue]) throws(CELFault) -> CELValue {
        guard case .list(let elements) = arguments.first, arguments.count <= 2 else { throw .noSuchOverload }
        var separator = ""
        if arguments.count == 2 {
            guard case .string(let text) = arguments[1] else { throw .noSuchOverload }
            separator = text
        }
        var parts: [String] = []
        for element in elements {
            guard case .string(let text) = element else { throw .noSuchOverload }
            try self.charge(characters: text.utf8.count + separator.utf8.count)
            parts.append(text)
        }
        return .string(parts.joined(separator: separator))
    }

    // MARK: Regular expressions

    private mutating func pattern(_ text: String) throws(CELFault) -> Pattern {
        // A few bytes can name a large Unicode class, which takes long to compile.
        try self.charge(text.utf8.count * 100)
        do throws(Pattern.Problem) {
            return try Pattern(text)
        } catch {
            switch error {
            case .invalid(let message): throw .failure("error parsing regexp: \(message): `\(text)`")
            case .unknown(let part): throw .unknown(part)
            }
        }
    }

    private mutating func found(
        _ function: CELFunction, _ text: String, _ expression: String, _ limit: CELValue?
    ) throws(CELFault) -> CELValue {
        let pattern = try self.pattern(expression)
        let bytes: [UInt8] = Array(text.utf8)
        let limit = function == .find ? 1 : try self.limit(limit)
        var (matches, start, last): ([CELValue], Int, Int) = ([], 0, -1)
        while start <= bytes.count, matches.count < limit {
            try self.charge(self.matchCost(bytes.count, pattern))
            guard let match = pattern.firstMatch(in: text, from: start) else { break }
            // An empty match directly after another match does not count.
            if !match.isEmpty || match.lowerBound != last {
                matches.append(.string(String(decoding: bytes[match], as: UTF8.self)))
            }
            last = match.upperBound
            start = match.isEmpty ? match.upperBound + 1 : match.upperBound
            while start < bytes.count, UTF8.isContinuation(bytes[start]) { start += 1 }
        }
        return function == .find ? matches.first ?? .string("") : .list(matches)
    }
}

extension BidirectionalCollection<Unicode.Scalar> {
    /// The number of characters before the first occurrence of the other text.
    fileprivate func place(of other: some Collection<Unicode.Scalar>) -> Int? {
        var (rest, place) = (self[...], 0)
        while true {
            if rest.starts(with: other) { return place }
            if rest.isEmpty { return nil }
            rest = rest.dropFirst()
            place += 1
        }
    }
}

extension String {
    fileprivate init(_ scalars: some Sequence<Unicode.Scalar>) {
        self.init()
        self.unicodeScalars.append(contentsOf: scalars)
    }
}
