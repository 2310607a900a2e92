import KubernetesAPI

/// Writes JSON values as block YAML with sorted keys, like the API server.
struct YAMLText {
    private(set) var text = ""
    private var column = 0

    static func text(of tree: JSONTree) -> String {
        var writer = Self()
        writer.write(tree, indent: 0)
        return writer.text
    }

    private mutating func put(_ part: String) {
        self.text += part
        self.column =
            part.lastIndex(of: "\n").map { part[$0...].unicodeScalars.count - 1 }
            ?? self.column + part.unicodeScalars.count
    }

    /// Writes the value of a document, or of a list element after its dash. The first line starts at the current
    /// column.
    private mutating func write(_ tree: JSONTree, indent: Int) {
        let space = String(repeating: " ", count: indent)
        switch tree {
        case .object(let members) where !members.isEmpty:
            for (index, member) in members.sorted(by: { $0.key < $1.key }).enumerated() {
                if index > 0 { self.put(space) }
                self.write(text: member.key, indent: indent, isKey: true)
                self.put(":")
                self.write(valueOfKey: member.value, indent: indent)
            }
        case .array(let elements) where !elements.isEmpty:
            for (index, element) in elements.enumerated() {
                if index > 0 { self.put(space) }
                self.put("- ")
                self.write(element, indent: indent + 2)
            }
        default:
            self.write(scalar: tree, indent: indent)
            self.put("\n")
        }
    }

    private mutating func write(valueOfKey value: JSONTree, indent: Int) {
        switch value {
        case .object(let members) where !members.isEmpty:
            self.put("\n" + String(repeating: " ", count: indent + 2))
            self.write(value, indent: indent + 2)
        case .array(let elements) where !elements.isEmpty:
            self.put("\n" + String(repeating: " ", count: indent))
            self.write(value, indent: indent)
        default:
            self.put(" ")
            self.write(scalar: value, indent: indent + 2)
            self.put("\n")
        }
    }

    // MARK: Scalars

    private mutating func write(scalar: JSONTree, indent: Int) {
        if case .string(let text) = scalar { return self.write(text: text, indent: indent, isKey: false) }
        self.put(scalar.text)
    }

    private mutating func write(text: String, indent: Int, isKey: Bool) {
        let isPrintable = text.unicodeScalars.allSatisfy { $0 == "\n" || $0.value >= 32 && $0.value != 127 }
        if !isPrintable || Self.isOtherType(text) || isKey && text.contains("\n") {
            self.put(JSONTree.string(text).text)
        } else if text.contains("\n") {
            self.write(lines: text, indent: indent)
        } else {
            let isPlain = Self.isPlain(text)
            if !isPlain { self.put("'") }
            self.fold(isPlain ? text : text.replacing("'", with: "''"), indent: indent, isKey: isKey)
            if !isPlain { self.put("'") }
        }
    }

    private mutating func write(lines text: String, indent: Int) {
        guard !text.hasPrefix(" "), !text.contains(" \n"), !text.hasSuffix(" ") else {
            return self.put(JSONTree.string(text).text)
        }
        self.put(text.hasSuffix("\n\n") ? "|+" : text.hasSuffix("\n") ? "|" : "|-")
        let content = text.hasSuffix("\n") ? text.dropLast() : text[...]
        for line in content.split(separator: "\n", omittingEmptySubsequences: false) {
            self.put("\n" + (line.isEmpty ? "" : String(repeating: " ", count: indent)) + line)
        }
    }

    /// Breaks long texts at the first single space after column 80.
    private mutating func fold(_ text: String, indent: Int, isKey: Bool) {
        let letters = Array(text)
        for (index, letter) in letters.enumerated() {
            let isSingle =
                letter == " " && index > 0 && index + 1 < letters.count && letters[index - 1] != " "
                && letters[index + 1] != " "
            let breaks = isSingle && !isKey && self.column > 80
            self.put(breaks ? "\n" + String(repeating: " ", count: indent) : String(letter))
        }
    }

    /// Whether YAML would read the unquoted text as another type.
    private static func isOtherType(_ text: String) -> Bool {
        let words = [
            "", "~", "null", "true", "false", "yes", "no", "on", "off", "y", "n", ".nan", ".inf", "-.inf", "<<",
        ]
        let forms =
            /[-+]?(\d[\d_]*(:[0-5]?\d)*(\.[\d_]*)?|\.\d[\d_]*)([eE][-+]?\d+)?|0x[\da-fA-F_]+|0o?[0-7_]+|0b[01_]+/
        return words.contains(text.lowercased()) || text.wholeMatch(of: forms) != nil
            || text.wholeMatch(of: /\d{4}-\d\d?-\d\d?([Tt ].*)?/) != nil
    }

    /// Whether the text needs no quotes because of special characters.
    private static func isPlain(_ text: String) -> Bool {
        guard let first = text.first, !"#,[]{}&*!|>'\"%@` ".contains(first), !text.hasSuffix(" ") else { return false }
        let isMarked = "-?:".contains(first) && (text.count == 1 || text.dropFirst().hasPrefix(" "))
        return !isMarked && !text.hasPrefix("---") && !text.contains(": ") && !text.hasSuffix(":")
            && !text.contains(" #")
    }
}
