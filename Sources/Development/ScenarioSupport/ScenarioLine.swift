/// One line of a scenario's cluster: a verb, an optional name, and words of the form `key=value` or `flag`.
///
/// To parse a line, first read every word that its verb supports. Then call `finish`, which throws if any word is left.
/// A misspelt key is therefore an error and does not change the cluster silently.
package struct ScenarioLine: Sendable {
    package let file: String
    /// Starts at 1.
    package let number: Int
    package let verb: String
    private let words: [(key: String, value: String?)]
    private var isTaken: [Bool]

    /// - Parameter text: Words separated by spaces. Double quotes keep spaces in a word and are removed.
    package init(file: String, number: Int, text: String) throws(ScenarioError) {
        guard let parts = Self.split(text), let verb = parts.first else {
            throw ScenarioError(file: file, line: number, message: "unbalanced double quotes in: \(text)")
        }
        self.file = file
        self.number = number
        self.verb = verb
        self.words = parts.dropFirst().map(Self.word)
        self.isTaken = Array(repeating: false, count: self.words.count)
    }

    private static func split(_ text: String) -> [String]? {
        var parts: [String] = []
        var current = ""
        var isQuoted = false
        for character in text {
            switch character {
            case "\"": isQuoted.toggle()
            case " " where !isQuoted:
                if !current.isEmpty { parts.append(current) }
                current = ""
            default: current.append(character)
            }
        }
        if !current.isEmpty { parts.append(current) }
        return isQuoted ? nil : parts
    }

    private static func word(_ text: String) -> (key: String, value: String?) {
        guard let equals = text.firstIndex(of: "=") else { return (text, nil) }
        return (String(text[..<equals]), String(text[text.index(after: equals)...]))
    }

    package func error(_ message: String) -> ScenarioError {
        ScenarioError(file: self.file, line: self.number, message: "\(self.verb): \(message)")
    }

    // MARK: Taking words

    /// The first word, which must not contain `=`.
    package mutating func name() throws(ScenarioError) -> String {
        guard let first = self.words.first, first.value == nil, !self.isTaken[0] else {
            throw self.error("expected a name as the first word")
        }
        self.isTaken[0] = true
        return first.key
    }

    /// All values of a key that may occur more than once.
    package mutating func values(_ key: String) -> [String] {
        var found: [String] = []
        for index in self.words.indices where self.words[index].key == key {
            guard let value = self.words[index].value else { continue }
            self.isTaken[index] = true
            found.append(value)
        }
        return found
    }

    package mutating func value(_ key: String) throws(ScenarioError) -> String? {
        let found = self.values(key)
        guard found.count < 2 else { throw self.error("\(key) stands \(found.count) times") }
        return found.first
    }

    package mutating func flag(_ key: String) -> Bool {
        guard let index = self.words.firstIndex(where: { $0.key == key && $0.value == nil }) else { return false }
        self.isTaken[index] = true
        return true
    }

    package mutating func integer(_ key: String) throws(ScenarioError) -> Int? {
        guard let text = try self.value(key) else { return nil }
        guard let number = Int(text) else { throw self.error("\(key)=\(text): expected an integer") }
        return number
    }

    /// `ns/name`. The name of a subgroup may contain further slashes.
    package mutating func namespacedName() throws(ScenarioError) -> (namespace: String, name: String) {
        try self.splitName(self.name())
    }

    package func splitName(_ text: String) throws(ScenarioError) -> (namespace: String, name: String) {
        guard let slash = text.firstIndex(of: "/") else { throw self.error("\(text): expected namespace/name") }
        return (String(text[..<slash]), String(text[text.index(after: slash)...]))
    }

    /// Refuses words that were not read.
    package func finish() throws(ScenarioError) {
        guard let index = self.isTaken.firstIndex(of: false) else { return }
        throw self.error("unknown word \(self.words[index].key)")
    }
}
