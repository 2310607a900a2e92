import Primitives
import SchedulingModel

/// What has happened to nodes and running pods in the last week, each with its reason. Its size is bounded.
package struct ActivityLog: Sendable {
    package enum Kind: String, Sendable {
        case bought, refused, closed, reopened, deleted, warned, moved, evicted
        /// Something other than Berth has stopped a pod.
        case lost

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
            case .lost: "Lost"
            }
        }
    }

    /// What the owner of stopped pods wants to know besides the reason.
    package struct Stop: Hashable, Sendable {
        package let namespace: String
        /// The name of the job or service.
        package let workload: String
        /// The other names by which a user may ask, such as those of the pods' controllers and groups.
        package var aliases: Set<String> = []
        package var nodes: Set<String> = []
        package var gpuCount: Int = 0
        /// Who got the GPUs; nil if the pods were not stopped for other work.
        package var receiver: String?
        /// The entry's reason for the tenant of `namespace`; nil if there is no receiver.
        package var tenantReason: String?
        /// What the stop meant for the job, as a sentence without a full stop.
        package var outcome: String?

        package init(namespace: String, workload: String) { (self.namespace, self.workload) = (namespace, workload) }
    }

    package struct Entry: Hashable, Sendable {
        package let kind: Kind
        package let reason: String
        package let atSeconds: Int64
        package var subjects: Set<String>
        /// Nil unless the subjects are pods that have stopped.
        package var stop: Stop?

        package init(_ kind: Kind, _ subjects: Set<String>, because reason: String, atSeconds: Int64, stop: Stop?) {
            (self.kind, self.subjects, self.atSeconds, self.stop) = (kind, subjects, atSeconds, stop)
            self.reason = SafeText.line(reason, limitBytes: 500)
        }

        /// For example `Evicted ml/train-{0..3}`.
        package var text: String {
            "\(self.kind.verb) \(AmountText.list(NameFolding.fold(Array(self.subjects)), limit: 3))"
        }

        /// The entry as the tenant of the stopped pods may read it.
        fileprivate var forTenant: Entry {
            guard var stop, let receiver = stop.receiver else { return self }
            var reason: String = self.reason
            let stated: String? = stop.tenantReason.take()
            // A receiver is `namespace/name`, or else a whole namespace that takes its guarantee back.
            if !Audience.tenant(of: stop.namespace).sees(String(receiver.prefix { $0 != "/" })) {
                (stop.receiver, reason) = ("another namespace", stated ?? "stopped for work of another namespace")
            }
            return Entry(self.kind, self.subjects, because: reason, atSeconds: self.atSeconds, stop: stop)
        }

        fileprivate var topic: Topic {
            Topic(kind: self.kind, reason: self.reason, namespace: self.stop?.namespace, workload: self.stop?.workload)
        }

        /// About the length of the stored entry.
        fileprivate var byteCount: Int {
            var count: Int = 150 + self.reason.utf8.count
            for name in self.subjects { count += name.utf8.count + 3 }
            guard let stop else { return count }
            for name in [stop.aliases, stop.nodes].joined() { count += name.utf8.count + 3 }
            for text in [stop.namespace, stop.workload, stop.receiver, stop.tenantReason, stop.outcome] {
                count += text?.utf8.count ?? 0
            }
            return count
        }
    }

    /// Entries with one topic may be merged.
    fileprivate struct Topic: Hashable {
        let kind: Kind
        let reason: String
        let namespace: String?
        let workload: String?
    }

    package static let keptSeconds: Int64 = 7 * 86_400
    /// The most entries that are no stops, and the most that the page shows.
    private static let entryLimit: Int = 100
    /// Escapes may double it, and a ConfigMap holds 1 MiB.
    private static let byteLimit: Int = 400_000
    private static let subjectLimit: Int = 512

    /// Oldest first.
    package private(set) var entries: [Entry] = []
    /// Increases with each change.
    package private(set) var revision = 0
    private var byteCount: Int = 0

    package init(_ entries: [Entry] = []) { self.replace(by: entries) }

    /// Actions of one kind and reason within a few seconds are one entry, so that a large gang does not fill the log. A
    /// longer time would list actions before their causes. Each purchase is an entry of its own, and so are the stops of
    /// each workload.
    package mutating func add(
        _ kind: Kind, _ subject: String, because reason: String, atSeconds now: Int64, stop: Stop? = nil
    ) {
        let new: Entry = Entry(kind, [subject], because: reason, atSeconds: now, stop: stop)
        let earliest: Int64 = now - (stop == nil ? 5 : 30)
        let alike: Int? = self.entries.indices.reversed().prefix { self.entries[$0].atSeconds > earliest }.first {
            self.entries[$0].topic == new.topic && self.entries[$0].subjects.count < Self.subjectLimit
        }
        self.revision += 1
        if let alike, kind != .bought {
            self.byteCount -= self.entries[alike].byteCount
            self.entries[alike].subjects.insert(subject)
            if let stop { self.entries[alike].stop?.add(stop) }
            self.byteCount += self.entries[alike].byteCount
        } else {
            self.entries.append(new)
            self.byteCount += new.byteCount
        }
        self.trim()
    }

    /// Adds what another process has stored. Of an entry that both have, the version with more subjects stays.
    package mutating func recall(_ stored: ActivityLog) {
        var all: [Entry] = stored.entries
        var unmatched: [Int64: [Int]] = Dictionary(grouping: all.indices) { all[$0].atSeconds }
        for own in self.entries {
            let match: Int? = unmatched[own.atSeconds]?.firstIndex {
                all[$0].topic == own.topic && !all[$0].subjects.isDisjoint(with: own.subjects)
            }
            guard let match, let index = unmatched[own.atSeconds]?.remove(at: match) else {
                all.append(own)
                continue
            }
            if own.subjects.count > all[index].subjects.count { all[index] = own }
        }
        self.replace(by: all)
    }

    /// Forgets what is older than a week.
    package mutating func expire(atSeconds now: Int64) {
        let earliest: Int64 = now - Self.keptSeconds
        guard self.entries.contains(where: { $0.atSeconds < earliest }) else { return }
        self.replace(by: self.entries.filter { $0.atSeconds >= earliest })
    }

    /// The stops of each namespace, oldest first.
    package var stopsByNamespace: [String: [Entry]] {
        Dictionary(grouping: self.entries.filter { $0.stop != nil }) { $0.stop?.namespace ?? "" }
    }

    /// What each namespace's tenant may read: no receiver of another namespace, and no stops in an earlier namespace of
    /// the same name, which may have been another team's.
    ///
    /// - Parameter creation: When a namespace was created, in seconds since 1970; nil if that is unknown.
    package func stopsByNamespace(since creation: (String) -> Int64?) -> [String: [Entry]] {
        self.stopsByNamespace.reduce(into: [:]) { kept, stops in
            let first: Int64 = creation(stops.key) ?? .min
            if case let own = stops.value.filter({ $0.atSeconds >= first }), !own.isEmpty {
                kept[stops.key] = own.map(\.forTenant)
            }
        }
    }

    private mutating func replace(by entries: [Entry]) {
        let before: [Entry] = self.entries
        self.entries = entries.sorted { $0.atSeconds < $1.atSeconds }
        self.byteCount = entries.reduce(0) { $0 + $1.byteCount }
        self.trim()
        if self.entries != before { self.revision += 1 }
    }

    /// The namespace that takes the most space loses its oldest entry, so that one team cannot erase the others' past.
    private mutating func trim() {
        func dropOldest(of namespace: String?) -> Int {
            guard let index = self.entries.firstIndex(where: { $0.stop?.namespace == namespace }) else { return 0 }
            let count: Int = self.entries.remove(at: index).byteCount
            self.byteCount -= count
            return count
        }
        for _ in 0..<max(0, self.entries.count { $0.stop == nil } - Self.entryLimit) { _ = dropOldest(of: nil) }
        guard self.byteCount > Self.byteLimit else { return }
        var counts: [String?: Int] = [:]
        for entry in self.entries { counts[entry.stop?.namespace, default: 0] += entry.byteCount }
        // Dropping a little more spares the next calls this pass.
        while self.byteCount > Self.byteLimit / 20 * 19,
            let largest = counts.max(by: { ($0.value, $0.key ?? "") < ($1.value, $1.key ?? "") })
        {
            counts[largest.key] = largest.value - dropOldest(of: largest.key)
        }
    }

    /// The newest entries, newest first.
    var value: ReportValue {
        .array(
            self.entries.suffix(Self.entryLimit).reversed().map { entry -> ReportValue in
                .object([
                    .init("time", .integer(entry.atSeconds)), .init("kind", .string(entry.kind.rawValue)),
                    .init("text", .string(entry.text)), .init("reason", .string(entry.reason)),
                ])
            })
    }
}

extension ActivityLog.Stop {
    fileprivate mutating func add(_ other: Self) {
        self.aliases.formUnion(other.aliases)
        self.nodes.formUnion(other.nodes)
        self.gpuCount += other.gpuCount
        self.outcome = other.outcome ?? self.outcome
    }
}
