extension ReportValue {
    /// The value as YAML in block style, with a line break at the end. All strings are quoted, so that none is read as
    /// another type.
    package func yaml() -> String {
        var output = ""
        self.write(yaml: &output, indentation: "", isInPlace: true)
        return output
    }

    /// - Parameter isInPlace: Whether the first member continues the current line.
    private func write(yaml output: inout String, indentation: String, isInPlace: Bool) {
        switch self {
        case .object(let members) where !members.isEmpty:
            if !isInPlace { output += "\n" }
            for (position, member) in members.enumerated() {
                if position > 0 || !isInPlace { output += indentation }
                output += Self.isPlain(member.key) ? member.key : ReportValue.string(member.key).text(lineDepth: 0)
                output += member.value.isBlock ? ":" : ": "
                member.value.write(yaml: &output, indentation: indentation + "  ", isInPlace: false)
            }
        case .array(let elements) where !elements.isEmpty:
            if !isInPlace { output += "\n" }
            for (position, element) in elements.enumerated() {
                if position > 0 || !isInPlace { output += indentation }
                output += "- "
                element.write(yaml: &output, indentation: indentation + "  ", isInPlace: true)
            }
        default: output += self.text(lineDepth: 0) + "\n"
        }
    }

    private var isBlock: Bool {
        switch self {
        case .object(let members): !members.isEmpty
        case .array(let elements): !elements.isEmpty
        default: false
        }
    }

    /// Whether the key needs no quotes: it has only letters and is not a word with a meaning in YAML.
    private static func isPlain(_ key: String) -> Bool {
        !key.isEmpty && key.utf8.allSatisfy { (0x41...0x5A).contains($0) || (0x61...0x7A).contains($0) }
            && !["true", "false", "null", "yes", "no", "on", "off", "y", "n"].contains(key.lowercased())
    }
}
