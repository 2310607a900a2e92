/// A token of an expression.
struct CELToken: Sendable {
    enum Kind: Sendable {
        case name(String)
        case sign(String)
        case value(CELValue)
        /// 9223372036854775808, which is only valid after a minus sign.
        case tooLargeByOne
        case end
    }

    let kind: Kind
    let offset: Int
}

struct CELLexer {
    private let text: [Unicode.Scalar]
    private var position = 0

    static func tokens(of text: String) throws(CELSyntaxError) -> Source {
        var lexer = CELLexer(text: Array(text.unicodeScalars))
        var tokens: [CELToken] = []
        while let token = try lexer.token() { tokens.append(token) }
        return Source(text: lexer.text, tokens: tokens + [CELToken(kind: .end, offset: lexer.text.count)])
    }

    struct Source: Sendable {
        let text: [Unicode.Scalar]
        let tokens: [CELToken]

        func error(_ message: String, at offset: Int) -> CELSyntaxError {
            let lines = self.text.prefix(offset).split(separator: "\n", omittingEmptySubsequences: false)
            return CELSyntaxError(message: message, line: lines.count, column: (lines.last?.count ?? 0) + 1)
        }
    }

    private init(text: [Unicode.Scalar]) { self.text = text }

    private func error(_ message: String, at offset: Int) -> CELSyntaxError {
        Source(text: self.text, tokens: []).error(message, at: offset)
    }

    private func peek(_ distance: Int = 0) -> Unicode.Scalar? {
        self.position + distance < self.text.count ? self.text[self.position + distance] : nil
    }

    private func starts(with text: String) -> Bool { self.text[self.position...].starts(with: text.unicodeScalars) }

    private mutating func token() throws(CELSyntaxError) -> CELToken? {
        while let next = self.peek() {
            if next.isSpace {
                self.position += 1
            } else if self.starts(with: "//") {
                while let next = self.peek(), next != "\n" { self.position += 1 }
            } else {
                break
            }
        }
        guard let next = self.peek() else { return nil }
        let start = self.position
        if let text = try self.quoted() { return CELToken(kind: .value(text), offset: start) }
        if next.isDigit || next == "." && self.peek(1)?.isDigit ?? false {
            return CELToken(kind: try self.number(), offset: start)
        }
        if next.isInWord {
            return CELToken(kind: .name(self.take { $0.isInWord }), offset: start)
        }
        for sign in ["&&", "||", "==", "!=", "<=", ">="] where self.starts(with: sign) {
            self.position += 2
            return CELToken(kind: .sign(sign), offset: start)
        }
        guard "<>!+-*/%?:,.()[]{}".unicodeScalars.contains(next) else {
            throw self.error("Syntax error: token recognition error at: '\(next)'", at: start)
        }
        self.position += 1
        return CELToken(kind: .sign(String(next)), offset: start)
    }

    private mutating func take(while isPart: (Unicode.Scalar) -> Bool) -> String {
        var text = ""
        while let next = self.peek(), isPart(next) {
            text.unicodeScalars.append(next)
            self.position += 1
        }
        return text
    }

    // MARK: Numbers

    private mutating func number() throws(CELSyntaxError) -> CELToken.Kind {
        let start = self.position
        if self.starts(with: "0x") || self.starts(with: "0X") {
            self.position += 2
            let digits = self.take { $0.isHexDigit }
            return try self.whole(digits, radix: 16, from: start)
        }
        var digits = self.take { $0.isDigit }
        var isWhole = true
        if self.peek() == ".", self.peek(1)?.isDigit ?? false {
            isWhole = false
            self.position += 1
            digits += "." + self.take { $0.isDigit }
        }
        if self.peek() == "e" || self.peek() == "E" {
            let signLength = self.peek(1) == "+" || self.peek(1) == "-" ? 1 : 0
            if self.peek(1 + signLength)?.isDigit ?? false {
                isWhole = false
                digits += "e" + (self.peek(1) == "-" ? "-" : "")
                self.position += 1 + signLength
                digits += self.take { $0.isDigit }
            }
        }
        if isWhole { return try self.whole(digits, radix: 10, from: start) }
        guard let number = Double(digits.first == "." ? "0" + digits : digits), number.isFinite else {
            throw self.error("invalid double literal", at: start)
        }
        return .value(.number(number))
    }

    private mutating func whole(
        _ digits: String, radix: Int, from start: Int
    ) throws(CELSyntaxError) -> CELToken.Kind {
        if self.peek() == "u" || self.peek() == "U" {
            self.position += 1
            guard let number = UInt64(digits, radix: radix) else { throw self.error("invalid uint literal", at: start) }
            return .value(.unsigned(number))
        }
        if let number = Int64(digits, radix: radix) { return .value(.integer(number)) }
        guard UInt64(digits, radix: radix) == 1 << 63 else { throw self.error("invalid int literal", at: start) }
        return .tooLargeByOne
    }
}

// MARK: Texts

extension CELLexer {
    /// Reads a string or bytes; nil if none starts here.
    private mutating func quoted() throws(CELSyntaxError) -> CELValue? {
        let start = self.position
        var (isRaw, isBytes, length) = (false, false, 0)
        while let letter = self.peek(length), length < 2, "rRbB".unicodeScalars.contains(letter) {
            if letter == "r" || letter == "R" { isRaw = true } else { isBytes = true }
            length += 1
        }
        guard let quote = self.peek(length), quote == "\"" || quote == "'" else { return nil }
        self.position += length
        let long = String(repeating: Character(quote), count: 3)
        let end = self.starts(with: long) ? long : String(Character(quote))
        self.position += end.unicodeScalars.count
        var bytes: [UInt8] = []
        while !self.starts(with: end) {
            guard let next = self.peek(), end.count > 1 || next != "\n" else {
                throw self.error("Syntax error: token recognition error: an unterminated string", at: start)
            }
            self.position += 1
            if next == "\\", !isRaw {
                bytes += try self.escape(isBytes: isBytes, from: start)
            } else {
                bytes += Array(String(Character(next)).utf8)
            }
        }
        self.position += end.unicodeScalars.count
        return isBytes ? .bytes(bytes) : .string(String(decoding: bytes, as: UTF8.self))
    }

    /// Reads an escape sequence after its backslash. `\x` and octal digits stand for a byte in a bytes literal, and for
    /// a character in a string literal.
    private mutating func escape(isBytes: Bool, from start: Int) throws(CELSyntaxError) -> [UInt8] {
        let place = self.position
        guard let letter = self.peek() else { throw self.error("invalid escape sequence", at: place) }
        let digits: (count: Int, radix: Int)
        switch letter {
        case "x", "X": digits = (2, 16)
        case "u": digits = (4, 16)
        case "U": digits = (8, 16)
        case "0"..."3": digits = (3, 8)
        default:
            self.position += 1
            let known: [Unicode.Scalar: UInt8] = [
                "a": 7, "b": 8, "t": 9, "n": 10, "v": 11, "f": 12, "r": 13, "\\": 92, "'": 39, "\"": 34, "`": 96,
                "?": 63,
            ]
            guard let byte = known[letter] else { throw self.error("invalid escape sequence", at: place) }
            return [byte]
        }
        if digits.radix == 16 { self.position += 1 }
        var text = ""
        for _ in 0..<digits.count {
            guard let digit = self.peek(), digit.isInWord else {
                throw self.error("invalid escape sequence", at: place)
            }
            text.unicodeScalars.append(digit)
            self.position += 1
        }
        guard let value = UInt32(text, radix: digits.radix), let scalar = Unicode.Scalar(value) else {
            throw self.error("invalid escape sequence", at: place)
        }
        if isBytes, letter != "u", letter != "U" { return [UInt8(truncatingIfNeeded: value)] }
        return Array(String(Character(scalar)).utf8)
    }
}
