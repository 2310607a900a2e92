/// The name of a column, or the path of a JSON member, split up to find its meaning.
struct ColumnName {
    let text: String
    /// The path with only lower-case letters and digits in each part: `httpRequest.latency` becomes
    /// `httprequest.latency`.
    let path: String
    /// The last part of `path`.
    let plain: String
    /// The column's cell in a row of units, in lower case and without brackets; empty if there is none.
    var unit = ""

    init(_ text: String) {
        self.text = text
        let parts = text.lowercased().split(separator: ".").map { $0.filter { $0.isLetter || $0.isNumber } }
        self.path = parts.joined(separator: ".")
        self.plain = parts.last ?? ""
    }

    /// Whether the path equals `other` or ends with it.
    func ends(with other: String) -> Bool { self.path == other || self.path.hasSuffix("." + other) }

    /// The words of the name and the unit in lower case. Both `responseLatencyMs` and `response_latency (ms)` give response, latency
    /// and ms.
    var words: [String] {
        var (words, word, last) = ([String](), "", Character(" "))
        for character in "\(self.text) \(self.unit) " {
            let isEnd = !(character.isLetter || character.isNumber) || (character.isUppercase && last.isLowercase)
            if isEnd, !word.isEmpty {
                words.append(word)
                word = ""
            }
            if character.isLetter || character.isNumber { word += character.lowercased() }
            last = character
        }
        return words
    }
}
