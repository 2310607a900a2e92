package import KubernetesAPI

/// Finds audit lines in different kinds of logs: from `kubectl logs`, a node's log files, or the export of a log store.
package enum AuditLogReader {
    /// The audit lines of one file, in order.
    ///
    /// - Complexity: O(*n*) for *n* bytes.
    package static func lines(in file: [UInt8]) throws(InputText.Problem) -> [JSONTree] {
        let bytes: [UInt8] = Array(try InputText.utf8(ofLog: file).trimmingPrefix([0xEF, 0xBB, 0xBF]))
        // An export that is a single document contains the lines as strings or objects.
        if let first = bytes.first(where: { $0 > 0x20 }), first == UInt8(ascii: "[") || first == UInt8(ascii: "{"),
            let document = bytes.withUnsafeBytes({ try? JSONDocument(parsing: $0) })
        {
            return self.records(in: JSONTree(document.root), depth: 0)
        }
        return bytes.split(separator: UInt8(ascii: "\n")).flatMap(self.records(inLine:))
    }

    /// The object may follow a prefix from `--prefix`, `--timestamps` or the container runtime.
    private static func records(inLine line: ArraySlice<UInt8>) -> [JSONTree] {
        guard let start = line.firstIndex(of: UInt8(ascii: "{")), let end = line.lastIndex(of: UInt8(ascii: "}")),
            start < end
        else { return [] }
        let text = String(decoding: line[start...end], as: UTF8.self)
        guard text.contains("audit") else { return [] }
        // CSV files double every quote.
        let plain = text.contains(#"""level"""#) ? text.replacing(#""""#, with: #"""#) : text
        return JSONTree(parsing: plain).map { self.records(in: $0, depth: 0) } ?? []
    }

    /// A log collector may have put the line into another object, as a string or an object.
    private static func records(in value: JSONTree, depth: Int) -> [JSONTree] {
        guard depth < 8 else { return [] }
        switch value {
        case .object(let members):
            if value["level"]?.string == "audit", value["action"]?.string != nil { return [value] }
            return members.flatMap { self.records(in: $0.value, depth: depth + 1) }
        case .array(let elements): return elements.flatMap { self.records(in: $0, depth: depth + 1) }
        case .string(let text): return text.contains("audit") ? self.records(inLine: Array(text.utf8)[...]) : []
        case .null, .boolean, .integer, .number: return []
        }
    }
}
