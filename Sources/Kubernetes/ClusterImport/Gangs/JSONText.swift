import KubernetesAPI

/// Reads JSON in annotations.
enum JSONText {
    /// The elements of a JSON array; empty if the text is anything else.
    static func elements(_ text: String) -> [JSONValue] {
        var text = text
        let document = text.withUTF8 { try? JSONDocument(parsing: UnsafeRawBufferPointer($0)) }
        return document.map { Array($0.root.elements) } ?? []
    }
}
