/// The fields that Berth knows in workloads and related objects.
struct KnownFields: Sendable {
    /// For each field, the name of its type; nil for types without fields and for maps with keys chosen by users.
    typealias Fields = [String: String?]

    private let types: [String: Fields]

    /// Parsed on first use.
    static let all = KnownFields(reading: [Self.table, Self.newerTable, Self.neighboursTable].joined(separator: "\n"))

    private init(reading table: String) {
        var types: [String: Fields] = [:]
        var type = ""
        for word in table.split(whereSeparator: { $0 == " " || $0 == "\n" }) {
            if word.last == ":" {
                type = String(word.dropLast())
                continue
            }
            let parts = word.split(separator: "=", maxSplits: 1)
            types[type, default: [:]][String(parts[0])] = .some(parts.count > 1 ? String(parts[1]) : nil)
        }
        self.types = types
    }

    func fields(of type: String) -> Fields? { self.types[type] }

    /// The path of a field in an object of this type, for example `spec.template.spec.nodeSelector`. Nil if the type
    /// has no such field at any depth.
    ///
    /// If several fields have this name, returns the shortest path.
    func place(of field: String, in type: String) -> String? {
        if let path = Self.resourcePlaces[field] { return path }
        var seen: Set<String> = [type]
        var level = [(type: type, path: "")]
        while !level.isEmpty {
            if let found = level.first(where: { self.types[$0.type]?[field] != nil }) { return found.path + field }
            level = level.flatMap { place in
                (self.types[place.type] ?? [:]).sorted { $0.key < $1.key }.compactMap { key, type in
                    guard let type, seen.insert(type).inserted else { return nil }
                    return (type, "\(place.path)\(key).")
                }
            }
        }
        return nil
    }

    /// Where the resource fields belong. Pod-level `resources` is not suggested, because it cannot request devices.
    private static let resourcePlaces = [
        "resources": "resources in a container", "limits": "limits in the resources of a container",
        "requests": "requests in the resources of a container",
    ]
}
