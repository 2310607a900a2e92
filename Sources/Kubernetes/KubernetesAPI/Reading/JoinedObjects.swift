/// Separates YAML objects that were written one after another without `---` between them, so that each top-level key
/// occurs several times.
enum JoinedObjects {
    /// The objects in a document; the document itself if it has only one.
    ///
    /// A new object starts where a key occurs again, if `apiVersion` and `kind` follow again too. Any other duplicate
    /// key is a mistake within one object, which decoding reports.
    static func split(_ document: JSONDocument) -> [JSONDocument] {
        guard document.root.lookUp("apiVersion").count > 1 else { return [document] }
        let members = document.root.members.map { ($0.key, $0.value) }
        var parts: [ArraySlice<(String, JSONValue)>] = []
        var start = 0
        var keys: Set<String> = []
        // The last position at which an object can start: both `apiVersion` and `kind` must occur at or after it.
        let last = min(
            members.lastIndex { $0.0 == "apiVersion" } ?? -1, members.lastIndex { $0.0 == "kind" } ?? -1)
        for (index, member) in members.enumerated() where !keys.insert(member.0).inserted {
            guard index <= last else { continue }
            parts.append(members[start..<index])
            start = index
            keys = [member.0]
        }
        parts.append(members[start...])
        return parts.count == 1 ? [document] : parts.compactMap(self.document)
    }

    private static func document(of members: ArraySlice<(String, JSONValue)>) -> JSONDocument? {
        var writer = JSONWriter()
        writer.write(UInt8(ascii: "{"))
        for (index, member) in members.enumerated() {
            if index > 0 { writer.write(UInt8(ascii: ",")) }
            writer.write(string: member.0)
            writer.write(UInt8(ascii: ":"))
            member.1.write(to: &writer)
        }
        writer.write(UInt8(ascii: "}"))
        return writer.bytes.withUnsafeBytes { try? JSONDocument(parsing: $0) }
    }
}
