import KubernetesAPI

extension CELValue {
    /// Converts the value with a CEL conversion function such as `int` or `string`.
    func converted(to type: CELFunction) throws(CELFault) -> CELValue {
        switch type {
        case .int: .integer(try self.asInteger())
        case .uint: .unsigned(try self.asUnsigned())
        case .double: .number(try self.asNumber())
        case .string: .string(try self.asText())
        case .bool: .boolean(try self.asBoolean())
        case .bytes: try self.asBytes()
        case .duration: try self.asDuration()
        default: try self.asTimestamp()
        }
    }

    private func asInteger() throws(CELFault) -> Int64 {
        switch self {
        case .integer(let number): return number
        case .unsigned(let number):
            if let whole = Int64(exactly: number) { return whole }
        case .number(let number):
            // The bounds themselves are refused, because doubles near them are rounded.
            if number > -0x1p63, number < 0x1p63 { return Int64(number) }
        case .string(let text):
            if let whole = Int64(text) { return whole }
            throw .failure("type conversion error from 'string' to 'int'")
        case .timestamp(let nanoseconds):
            return Int64(clamping: Self.floor(nanoseconds))
        default: throw .noSuchOverload
        }
        throw .failure("integer overflow")
    }

    private static func floor(_ nanoseconds: Int128) -> Int128 {
        let (seconds, rest) = nanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
        return rest < 0 ? seconds - 1 : seconds
    }

    private func asUnsigned() throws(CELFault) -> UInt64 {
        switch self {
        case .integer(let number):
            if let whole = UInt64(exactly: number) { return whole }
        case .unsigned(let number): return number
        case .number(let number):
            if number >= 0, number < 0x1p64 { return UInt64(number) }
        case .string(let text):
            if text.utf8.first != UInt8(ascii: "+"), let whole = UInt64(text) { return whole }
            throw .failure("type conversion error from 'string' to 'uint'")
        default: throw .noSuchOverload
        }
        throw .failure("unsigned integer overflow")
    }

    private func asNumber() throws(CELFault) -> Double {
        switch self {
        case .integer(let number): return Double(number)
        case .unsigned(let number): return Double(number)
        case .number(let number): return number
        case .string(let text):
            guard let number = Double(text) else {
                throw .failure("type conversion error from 'string' to 'double'")
            }
            return number
        default: throw .noSuchOverload
        }
    }

    private func asText() throws(CELFault) -> String {
        switch self {
        case .string(let text): return text
        case .boolean(let flag): return "\(flag)"
        case .integer(let number): return "\(number)"
        case .unsigned(let number): return "\(number)"
        case .number(let number):
            if let whole = Int64(exactly: number), whole.magnitude < 1 << 53 { return "\(whole)" }
            guard number.isFinite, (1e-4..<1e15).contains(number.magnitude) else {
                throw .unknown("string() of a very large or very small number")
            }
            return "\(number)"
        case .bytes(let bytes):
            guard let text = String(validating: bytes, as: UTF8.self) else {
                throw .failure("invalid UTF-8 in bytes, cannot convert to string")
            }
            return text
        case .address(let address): return address.description
        case .network(let range): return range.description
        default: throw .unknown("string() of this type of value")
        }
    }

    private func asBoolean() throws(CELFault) -> Bool {
        switch self {
        case .boolean(let flag): return flag
        case .string("1"), .string("t"), .string("T"), .string("true"), .string("TRUE"), .string("True"): return true
        case .string("0"), .string("f"), .string("F"), .string("false"), .string("FALSE"), .string("False"):
            return false
        case .string: throw .failure("type conversion error from 'string' to 'bool'")
        default: throw .noSuchOverload
        }
    }

    private func asBytes() throws(CELFault) -> CELValue {
        switch self {
        case .bytes: return self
        case .string(let text): return .bytes(Array(text.utf8))
        default: throw .noSuchOverload
        }
    }

    // MARK: Times

    /// Parses a duration in Go's format: `1h30m`.
    private func asDuration() throws(CELFault) -> CELValue {
        if case .duration = self { return self }
        guard case .string(let text) = self else { throw .noSuchOverload }
        let invalid = CELFault.failure("invalid duration: \(text)")
        var rest = text.utf8[...]
        let isNegative = rest.first == UInt8(ascii: "-")
        if isNegative || rest.first == UInt8(ascii: "+") { rest.removeFirst() }
        if rest.elementsEqual("0".utf8) { return .duration(nanoseconds: 0) }
        guard !rest.isEmpty else { throw invalid }
        var total = 0.0
        var whole: Int64 = 0
        while !rest.isEmpty {
            let digits = rest.prefix { (48...57).contains($0) || $0 == UInt8(ascii: ".") }
            rest = rest[digits.endIndex...]
            let unit = rest.prefix { !(48...57).contains($0) && $0 != UInt8(ascii: ".") }
            rest = rest[unit.endIndex...]
            guard let nanoseconds = Self.units[String(Substring(unit))], digits.count < 20 else { throw invalid }
            if let number = Int64(Substring(digits)) {
                let (product, isTooLong) = number.multipliedReportingOverflow(by: nanoseconds)
                let (sum, isTooLongTogether) = whole.addingReportingOverflow(product)
                guard !isTooLong, !isTooLongTogether else { throw invalid }
                whole = sum
            } else {
                guard let number = Double("0" + String(Substring(digits)) + "0") else { throw invalid }
                total += number * Double(nanoseconds)
            }
        }
        guard total < 0x1p62, case (let sum, let isTooLong) = whole.addingReportingOverflow(Int64(total)), !isTooLong
        else {
            throw invalid
        }
        return .duration(nanoseconds: isNegative ? -sum : sum)
    }

    private static let units: [String: Int64] = [
        "ns": 1, "us": 1_000, "µs": 1_000, "μs": 1_000, "ms": 1_000_000, "s": 1_000_000_000, "m": 60_000_000_000,
        "h": 3_600_000_000_000,
    ]

    private func asTimestamp() throws(CELFault) -> CELValue {
        switch self {
        case .timestamp: return self
        case .integer(let seconds): return .timestamp(nanoseconds: Int128(seconds) * 1_000_000_000)
        case .string(let text):
            guard let seconds = RFC3339.seconds(text) else { throw .failure("invalid timestamp: \(text)") }
            let fraction = text.utf8.drop { $0 != UInt8(ascii: ".") }.dropFirst().prefix { (48...57).contains($0) }
            let digits = String(Substring(fraction)).prefix(9)
            let nanoseconds = Int128(digits + String(repeating: "0", count: 9 - digits.count)) ?? 0
            return .timestamp(nanoseconds: Int128(seconds) * 1_000_000_000 + nanoseconds)
        default: throw .noSuchOverload
        }
    }
}
