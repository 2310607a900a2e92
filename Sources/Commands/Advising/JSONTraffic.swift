import KubernetesAPI

/// Converts a JSON document, such as a monitoring system's response or a list of objects, into lines for the traffic
/// reader.
enum JSONTraffic {
    /// Larger documents are refused. Files with one object per line may have any size.
    static let byteLimit = 1 << 28

    /// Whether a file with this beginning is a single JSON document, and not one object per line.
    static func isDocument(_ start: [UInt8]) -> Bool {
        guard let first = start.first(where: { $0 > 0x20 }) else { return false }
        if first == UInt8(ascii: "[") { return self.isList(start) && !self.hasObjectPerLine(start) }
        guard first == UInt8(ascii: "{") else { return false }
        let text = start.drop { $0 <= 0x20 }
        let line = text.prefix { $0 != UInt8(ascii: "\n") }
        // If the first line is not a complete JSON value, it starts a document.
        guard line.count < text.count || start.last == UInt8(ascii: "}") else { return true }
        guard let tree = JSONTree(parsing: String(decoding: line, as: UTF8.self)) else { return true }
        return text.dropFirst(line.count).allSatisfy { $0 <= 0x20 } && JSONRows(tree).lines != nil
    }

    /// Whether text that begins with `[` is a JSON array, and not a log line that begins with a time in brackets.
    private static func isList(_ start: [UInt8]) -> Bool {
        let inner = start.drop { $0 <= 0x20 }.dropFirst().drop { $0 <= 0x20 }
        guard let first = inner.first else { return true }
        guard first &- 0x30 < 10 else { return "{[\"]".utf8.contains(first) }
        let next = inner.first { $0 &- 0x30 >= 10 && $0 != UInt8(ascii: ".") }
        return next.map { $0 <= 0x20 || $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: "]") } ?? true
    }

    /// Whether the text is an array with one object per line. Such an array can be read line by line.
    private static func hasObjectPerLine(_ start: [UInt8]) -> Bool {
        let lines = start.split(separator: UInt8(ascii: "\n"), maxSplits: 2)
        guard lines.count > 1, lines[0].allSatisfy({ $0 <= 0x20 || $0 == UInt8(ascii: "[") }) else { return false }
        let text = lines[1].filter { $0 > 0x20 }
        return text.first == UInt8(ascii: "{")
            && (text.last == UInt8(ascii: "}") || text.suffix(2).elementsEqual("},".utf8))
    }

    /// - Returns: Nil if the document has no rows.
    static func lines(_ bytes: [UInt8]) -> String? {
        JSONTree(parsing: String(decoding: bytes, as: UTF8.self)).flatMap { JSONRows($0).lines }
    }
}

/// Finds the rows in a document: all lists with the same path, such as the points of several series.
struct JSONRows {
    private struct Place {
        var depth: Int
        var rows: [(list: Int, row: JSONTree)] = []
        var listCount = 0
        /// The name of the series that each list belongs to.
        var titles: [String?] = []
    }

    private var places: [String: Place] = [:]

    private static let timeNames: Set = [
        "timestamp", "time", "date", "datetime", "ts", "starttime", "timegenerated", "startedat", "createdat",
        "keyasstring",
    ]
    /// Keys for the name of a series in different monitoring systems.
    private static let titles = ["expression", "Label", "metric", "target"]

    init(_ tree: JSONTree) { self.search(tree, at: "", depth: 0, title: nil) }

    private mutating func search(_ tree: JSONTree, at path: String, depth: Int, title: String?) {
        switch tree {
        case .array(let elements):
            switch elements.first {
            case .array?:
                self.add(elements, at: path, depth, title)
            case .object?:
                self.add(elements, at: path, depth, title)
                // If the elements have times, they are the requests. Lists inside them are not searched.
                guard !Self.hasTime(elements[0]) else { return }
                for element in elements { self.search(element, at: path + "[]", depth: depth + 1, title: nil) }
            default: break
            }
        case .object(let members):
            let own = Self.titles.lazy.compactMap { key -> String? in
                guard let title = tree[key] else { return nil }
                return title["__name__"]?.string ?? title.string
            }.first
            if let times = tree["Timestamps"]?.elements, let values = tree["Values"]?.elements {
                self.add(zip(times, values).map { .array([$0, $1]) }, at: path + "/points", depth, own)
            }
            for member in members {
                self.search(member.value, at: path + "/" + member.key, depth: depth + 1, title: own ?? title)
            }
        default: break
        }
    }

    private mutating func add(_ rows: [JSONTree], at path: String, _ depth: Int, _ title: String?) {
        var place = self.places[path] ?? Place(depth: depth)
        place.titles.append(title)
        place.rows += rows.map { (place.listCount, $0) }
        place.listCount += 1
        self.places[path] = place
    }

    private static func hasTime(_ row: JSONTree) -> Bool {
        guard case .object = row else { return false }
        return row.members.contains { member in
            let name = member.key.lowercased().filter { $0.isLetter || $0.isNumber }
            return self.timeNames.contains(name) || self.hasTime(member.value)
        }
    }

    private static func isCount(_ title: String) -> Bool {
        let name = title.lowercased().filter(\.isLetter)
        return ["count", "requests", "requestcount", "invocations", "hits", "calls"].contains(name)
    }

    private static func isPoint(_ row: JSONTree) -> Bool { row.elements.count == 2 }

    /// The rows to use. Prefers rows with a time, then the least nested ones, then the path with the most rows.
    private var best: Place? {
        let places = self.places.sorted { $0.key < $1.key }.map(\.value).filter { !$0.rows.isEmpty }
        return places.max { one, other in
            let ranks = [one, other].map { place in
                let row = place.rows[0].row
                return (Self.hasTime(row) || Self.isPoint(row) ? 1 : 0, -place.depth, place.rows.count)
            }
            return ranks[0] < ranks[1]
        }
    }

    /// The rows as CSV or as one JSON object per line. If there are several lists, each row has the name of its list.
    var lines: String? {
        guard let best else { return nil }
        guard case .array = best.rows[0].row else {
            return best.rows.map { list, row in
                var row = row
                if best.listCount > 1 { row["list"] = .string("list \(list + 1)") }
                return row.text + "\n"
            }.joined()
        }
        // If a series is named like a request count, use only such series. The others measure other things, such as
        // latency.
        let counts = best.titles.indices.filter { best.titles[$0].map(Self.isCount) ?? false }
        let lists = counts.isEmpty ? Array(best.titles.indices) : counts
        let points = best.rows.filter { lists.contains($0.list) }.compactMap {
            list, row -> (list: Int, time: String, value: String)? in
            let parts = row.elements
            guard parts.count == 2, parts[1] != .null else { return nil }
            return (list, WorkloadReader.text(parts[0]), WorkloadReader.text(parts[1]))
        }
        guard let first = points.first else { return nil }
        // Points without a number are log lines, each of which is a request.
        guard Double(first.value) != nil else { return "time\n" + points.map { $0.time + "\n" }.joined() }
        let title =
            best.titles[lists[0]].map { "\"\($0.split(separator: "\"").joined(separator: "\"\""))\"" } ?? "value"
        guard lists.count > 1 else {
            return "time,\(title)\n" + points.map { "\($0.time),\($0.value)\n" }.joined()
        }
        return "time,\(title),series\n" + points.map { "\($0.time),\($0.value),list \($0.list + 1)\n" }.joined()
    }
}
