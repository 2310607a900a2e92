import KubernetesAPI

/// Compares two answers, without the parts that always differ between two servers.
enum ExchangeComparison {
    /// Fields with times, UIDs, versions, tokens and message texts.
    private static let ignored: Set<String> = [
        "uid", "resourceVersion", "creationTimestamp", "deletionTimestamp", "lastTransitionTime",
        "lastPhaseTransitionTime", "message",
        "authentication.kubernetes.io/credential-id", "token", "expirationTimestamp", "continue", "disruptedPods",
    ]

    /// A description of the differences, or nil if there are none.
    static func difference(_ ours: JSONTree, _ theirs: JSONTree) -> String? {
        let (ours, theirs) = (Self.normalised(ours), Self.normalised(theirs))
        guard ours != theirs else { return nil }
        return Self.differences(ours, theirs, at: "").prefix(4).joined(separator: "; ")
    }

    static func difference(events ours: [JSONTree], _ theirs: [JSONTree]) -> String? {
        let (ours, theirs) = (Self.comparable(ours), Self.comparable(theirs))
        guard ours != theirs else { return nil }
        guard ours.count == theirs.count else { return "\(ours.count) events, not \(theirs.count)" }
        return Self.differences(.array(ours), .array(theirs), at: "").prefix(4).joined(separator: "; ")
    }

    static func isProgress(_ event: JSONTree) -> Bool {
        event["type"] == "BOOKMARK" && event["object"]?["metadata"]?["annotations"] == nil
    }

    /// The events without progress bookmarks, with the initial ones sorted by their text.
    private static func comparable(_ events: [JSONTree]) -> [JSONTree] {
        let kept = events.filter { !Self.isProgress($0) }.map(Self.normalised)
        let end = kept.firstIndex { $0["type"] == "BOOKMARK" } ?? kept.prefix { $0["type"] == "ADDED" }.count
        return kept[..<end].sorted { $0.text < $1.text } + kept[end...]
    }

    private static func normalised(_ tree: JSONTree) -> JSONTree {
        switch tree {
        case .object(let members):
            // The end of a generated name is random.
            .object(
                members.filter { !Self.ignored.contains($0.key) && ($0.key != "name" || tree["generateName"] == nil) }
                    .map { .init($0.key, Self.normalised($0.value, under: $0.key)) }
                    .sorted { $0.key < $1.key })
        case .array(let elements): .array(elements.map(Self.normalised))
        case .string(let text): .string(Self.normalised(text))
        default: tree
        }
    }

    /// The text without generated volume names, and without UIDs, which some labels contain.
    private static func normalised(_ text: String) -> String {
        if text.hasPrefix("kube-api-access-") { return "kube-api-access" }
        return text.utf8.count >= 36 && text.contains("-") ? text.replacing(Self.uid, with: "UID") : text
    }

    nonisolated(unsafe) private static let uid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/

    private static func normalised(_ value: JSONTree, under key: String) -> JSONTree {
        switch key {
        case "managedFields": Self.owners(value)
        case "causes":
            .array(Self.normalised(value).elements.sorted { $0.text < $1.text })
        default: Self.normalised(value)
        }
    }

    private static func sorted(_ tree: JSONTree) -> JSONTree {
        guard case .object = tree else { return tree }
        return .object(tree.members.map { .init($0.key, Self.sorted($0.value)) }.sorted { $0.key < $1.key })
    }

    /// The managed fields without their times, and in an order that does not depend on the times.
    private static func owners(_ entries: JSONTree) -> JSONTree {
        .array(
            entries.elements.map { entry in
                var entry = entry
                entry["time"] = nil
                return Self.sorted(entry)
            }.sorted { $0.text < $1.text })
    }

    /// The paths at which the two trees differ, with both values.
    private static func differences(_ ours: JSONTree, _ theirs: JSONTree, at path: String) -> [String] {
        switch (ours, theirs) {
        case (.object, .object):
            let keys = Set(ours.members.map(\.key)).union(theirs.members.map(\.key)).sorted()
            return keys.filter { ours[$0] != theirs[$0] }.flatMap { key in
                Self.differences(ours[key] ?? .null, theirs[key] ?? .null, at: "\(path)/\(key)")
            }
        case (.array(let left), .array(let right)) where left.count == right.count:
            return left.indices.flatMap { Self.differences(left[$0], right[$0], at: "\(path)/\($0)") }
        default:
            if ours == theirs { return [] }
            return ["\(path): ours \(ours.text.prefix(160)), theirs \(theirs.text.prefix(4000))"]
        }
    }
}
