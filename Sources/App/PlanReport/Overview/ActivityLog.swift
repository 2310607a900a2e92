/// The last things that a controller has done to nodes and running pods, each with its reason.
package struct ActivityLog: Sendable {
    package enum Kind: String, Sendable {
        case bought, refused, closed, reopened, deleted, warned, moved, evicted

        var verb: String {
            switch self {
            case .bought: "Bought"
            case .refused: "Could not buy"
            case .closed: "Began to empty"
            case .reopened: "Stopped emptying"
            case .deleted: "Deleted"
            case .warned: "Requested a checkpoint from"
            case .moved: "Moved"
            case .evicted: "Evicted"
            }
        }
    }

    package struct Entry: Sendable {
        package let kind: Kind
        package let reason: String
        let atSeconds: Int64
        var subjects: Set<String>

        /// For example `Evicted ml/train-{0..3}`.
        package var text: String {
            "\(self.kind.verb) \(AmountText.list(NameFolding.fold(Array(self.subjects)), limit: 3))"
        }
    }

    private static let entryLimit = 100
    private static let mergeSeconds: Int64 = 5

    /// Oldest first.
    package private(set) var entries: [Entry] = []
    /// Increases with each change.
    package private(set) var revision = 0

    package init() {}

    /// Actions of one kind and reason within a few seconds are one entry, so that a large gang does not fill the log. A
    /// longer time would list actions before their causes. Each purchase is an entry of its own.
    package mutating func add(_ kind: Kind, _ subject: String, because reason: String, atSeconds now: Int64) {
        self.revision += 1
        let earliest: Int64 = now - Self.mergeSeconds
        let alike = self.entries.lastIndex { $0.kind == kind && $0.atSeconds > earliest && $0.reason == reason }
        if let alike, kind != .bought {
            self.entries[alike].subjects.insert(subject)
            return
        }
        self.entries.append(Entry(kind: kind, reason: reason, atSeconds: now, subjects: [subject]))
        if self.entries.count > Self.entryLimit { self.entries.removeFirst() }
    }

    /// Newest first.
    var value: ReportValue {
        .array(
            self.entries.reversed().map { entry -> ReportValue in
                .object([
                    .init("time", .integer(entry.atSeconds)), .init("kind", .string(entry.kind.rawValue)),
                    .init("text", .string(entry.text)), .init("reason", .string(entry.reason)),
                ])
            })
    }
}
