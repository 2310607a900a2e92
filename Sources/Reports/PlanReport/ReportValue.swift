import Primitives

/// A JSON value whose objects keep the order of their members, so that equal values give equal text.
package enum ReportValue: Sendable {
    case null
    case bool(Bool)
    case integer(Int64)
    /// Written as the shortest text that gives the same number again; null if it is infinite or NaN.
    case number(Double)
    case string(String)
    case array([ReportValue])
    case object([Member])

    package struct Member: Sendable {
        package var key: String
        package var value: ReportValue

        package init(_ key: String, _ value: ReportValue) {
            self.key = key
            self.value = value
        }
    }

    package static func integer(_ value: Int) -> ReportValue { .integer(Int64(value)) }

    package static func optional(_ value: String?) -> ReportValue { value.map(ReportValue.string) ?? .null }

    package static func optional(_ value: Int64?) -> ReportValue { value.map(ReportValue.integer) ?? .null }

    /// With at most four decimals.
    static func rounded(_ value: Double) -> ReportValue { .number((value * 1e4).rounded() / 1e4) }

    package static func strings(_ values: [String]) -> ReportValue { .array(values.map(ReportValue.string)) }
}

extension ReportValue {
    /// The value as JSON text.
    ///
    /// - Parameter lineDepth: Containers up to this depth have each member on its own line, indented by two spaces.
    ///   Deeper ones are on one line without spaces. An empty container is always `[]` or `{}`.
    package func text(lineDepth: Int) -> String {
        var output = ""
        self.write(to: &output, depth: 0, lineDepth: lineDepth)
        return output
    }

    private func write(to output: inout String, depth: Int, lineDepth: Int) {
        switch self {
        case .null: output += "null"
        case .bool(let value): output += value ? "true" : "false"
        case .integer(let value): output += String(value)
        case .number(let value): output += value.isFinite ? value.description : "null"
        case .string(let value): Self.write(value, to: &output)
        case .array(let elements):
            Self.writeContainer(elements, "[", "]", to: &output, depth: depth, lineDepth: lineDepth) {
                $0.write(to: &$1, depth: depth + 1, lineDepth: lineDepth)
            }
        case .object(let members):
            Self.writeContainer(members, "{", "}", to: &output, depth: depth, lineDepth: lineDepth) {
                (member, output) in
                Self.write(member.key, to: &output)
                output += depth < lineDepth ? ": " : ":"
                member.value.write(to: &output, depth: depth + 1, lineDepth: lineDepth)
            }
        }
    }

    private static func writeContainer<Element>(
        _ elements: [Element], _ open: String, _ close: String, to output: inout String, depth: Int, lineDepth: Int,
        writeElement: (Element, inout String) -> Void
    ) {
        output += open
        for (position, element) in elements.enumerated() {
            if position > 0 { output += "," }
            if depth < lineDepth { Self.breakLine(depth + 1, in: &output) }
            writeElement(element, &output)
        }
        if depth < lineDepth, !elements.isEmpty { Self.breakLine(depth, in: &output) }
        output += close
    }

    private static func breakLine(_ depth: Int, in output: inout String) {
        output += "\n"
        output += String(repeating: "  ", count: depth)
    }

    /// Escapes quotes, backslashes, and all characters that would act on a terminal or end a line of YAML.
    private static func write(_ string: String, to output: inout String) {
        output += "\""
        defer { output += "\"" }
        let isPlain = string.utf8.allSatisfy {
            $0 >= 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\")
        }
        if isPlain { return output += string }
        for scalar in string.unicodeScalars {
            switch scalar {
            case "\"": output += "\\\""
            case "\\": output += "\\\\"
            case "\n": output += "\\n"
            case "\r": output += "\\r"
            case "\t": output += "\\t"
            case "\u{8}": output += "\\b"
            case "\u{C}": output += "\\f"
            case _ where SafeText.isControl(scalar):
                let digits = String(scalar.value, radix: 16)
                output += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
            default: output.unicodeScalars.append(scalar)
            }
        }
    }
}
