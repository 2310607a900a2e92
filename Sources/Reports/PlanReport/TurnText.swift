import SchedulingModel

/// A workload's place in the queue, in words. The controller writes it into the condition of each waiting pod, and
/// commands read it from there for users who cannot make a plan.
package struct TurnText: Hashable, Sendable {
    package var position: Int?
    /// The nearest workloads ahead. Nil for the first in the queue.
    package var ahead: String?
    package var waitingSinceSeconds: Int64?
    var reserved: String?
    package var start: String

    /// The beginnings of the sentences in a condition. Other releases read and write them too, so they must not change.
    private enum Label: String, CaseIterable {
        case lead = "Waits for its turn"
        case position = "Position in the queue: "
        case since = "Waiting since "
        case start = "Expected start: "
        case reserved = "Reserved: "
    }

    private static let behind = ", behind "

    /// - Parameter leads: Whether the queue comes before the reason.
    func message(reason: String, leads: Bool) -> String {
        let parts: [(Label, String?)] = [
            (.position, self.position.map { "\($0)" + (self.ahead.map { Self.behind + $0 } ?? "") }),
            (.since, self.waitingSinceSeconds.map(WaitText.time)), (.start, self.start), (.reserved, self.reserved),
        ]
        let own = parts.compactMap { label, text in text.map { label.rawValue + $0 } }
        return (leads ? [Label.lead.rawValue] + own + [reason] : [reason] + own).joined(separator: ". ")
    }

    /// Splits a condition's message into the place in the queue, if it has one, and the other sentences.
    ///
    /// - Parameters:
    ///   - now: Times of the start that are later than this become durations.
    ///   - seconds: Reads a time.
    package static func read(
        _ message: String, atSeconds now: Int64, seconds: (String) -> Int64?
    ) -> (turn: TurnText?, sentences: [String]) {
        var (found, others): ([Label: String], [String]) = ([:], [])
        for sentence in message.split(separator: ". ") {
            if let label = Label.allCases.first(where: { sentence.hasPrefix($0.rawValue) }) {
                found[label] = String(sentence.dropFirst(label.rawValue.count))
            } else {
                others.append(String(sentence))
            }
        }
        let place = found[.position]?.split(separator: Self.behind, maxSplits: 1) ?? []
        guard let start = found[.start] else { return (nil, others) }
        let turn = TurnText(
            position: place.first.flatMap { Int($0) }, ahead: place.dropFirst().first.map(String.init),
            waitingSinceSeconds: found[.since].flatMap(seconds), reserved: found[.reserved],
            start: WaitText.relative(start, atSeconds: now, seconds: seconds))
        return (turn, others)
    }

    /// The value of `start.kind` in the JSON of a queue. Nil if the start is unknown.
    package var startKind: String? {
        if self.start.hasSuffix(WaitText.estimateEnding) { return "Estimate" }
        return self.start.hasSuffix(WaitText.latestEnding) ? "Latest" : nil
    }

    package func waitedSeconds(atSeconds now: Int64) -> Int64? {
        self.waitingSinceSeconds.map { WaitText.rounded(now.subtractingSaturated($0)) }
    }

    /// For example `3h`.
    package func waited(atSeconds now: Int64) -> String? {
        self.waitedSeconds(atSeconds: now).map { WaitText.duration($0) }
    }

    /// One row for each fact.
    package func columns(atSeconds now: Int64) -> AlignedColumns {
        let facts = [
            ("position", self.position.map(String.init)), ("waited", self.waited(atSeconds: now)),
            ("start", self.start), ("ahead", self.ahead), ("reserved", self.reserved),
        ]
        var columns = AlignedColumns()
        for case (let label, let text?) in facts { columns.add(label, text) }
        return columns
    }
}
