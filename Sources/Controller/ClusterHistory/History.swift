package import SchedulingModel

/// What a controller has seen of the GPU nodes and their pods.
///
/// Times are seconds since 1970 at which the controller saw a change, so no other machine's clock matters. The names of
/// the stored properties, here and in the records, are the keys of the history's file.
package struct History: Codable, Equatable, Sendable {
    /// A time in which no controller recorded. Its changes are seen at its end.
    package struct Gap: Codable, Equatable, Sendable {
        package var startSeconds: Int64
        package var endSeconds: Int64
    }

    struct Level: Codable, Equatable, Sendable {
        var name: String
        var labelKey: String
    }

    /// How much of the past is kept. What still exists is always kept.
    package struct Limits: Sendable {
        package var seconds: Int64 = 7 * 86_400
        package var podCount = 50_000
        package var nodeCount = 5000

        package init() {}
    }

    static let currentFormat = "berth.dev/history/v1"

    var format = Self.currentFormat
    package var startSeconds: Int64
    package var endSeconds: Int64
    /// Oldest first, as are the nodes and pods.
    package var gaps: [Gap] = []
    var levels: [Level] = []
    package var nodes: [RecordedNode] = []
    package var shapes: [PodShape] = []
    package var pods: [RecordedPod] = []
    /// What has gone wrong with the history's file, for the readers of the comparison.
    package var warning: String?
    /// Nil in a dry run.
    var places: Bool?
    /// The history of the dry run before the switch. A list of at most one, because a struct cannot contain itself.
    var earlier: [History]?

    /// Whether Berth placed pods in this time.
    package var isAfterSwitch: Bool { self.places == true }

    package var dryRun: History? { self.earlier?.first }

    /// This history if the controller's mode is the same. Otherwise a new one, which keeps the longest dry run so far: a
    /// pause must not replace the prediction.
    func continued(placing places: Bool) -> History {
        guard places != self.isAfterSwitch else { return self }
        var (next, last) = (History(startSeconds: 0, endSeconds: 0), self)
        last.earlier = nil
        let dryRuns = (self.earlier ?? []) + (places && self.endSeconds > 0 ? [last] : [])
        next.places = places ? true : nil
        next.earlier = Self.longest(of: dryRuns).map { [$0] }
        return next
    }

    /// The first of those that are equally long.
    static func longest(of histories: [History]) -> History? {
        histories.max { $0.endSeconds - $0.startSeconds < $1.endSeconds - $1.startSeconds }
    }

    package var topology: Topology {
        Topology(levels: self.levels.map { TopologyLevel(name: $0.name, labelKey: $0.labelKey) })
    }

    /// Moves the start forward until the limits hold, so that the remaining time is complete.
    ///
    /// - Returns: Whether the start has moved. The positions of records have then changed.
    mutating func trim(to limits: Limits) -> Bool {
        func cut(_ ends: [Int64], keeping count: Int) -> Int64 {
            ends.count > count ? ends.sorted()[ends.count - count - 1] : 0
        }
        let start = max(
            self.endSeconds - limits.seconds, cut(self.pods.compactMap(\.endSeconds), keeping: limits.podCount),
            cut(self.nodes.compactMap(\.endSeconds), keeping: limits.nodeCount))
        guard start > self.startSeconds else { return false }
        self.startSeconds = max(start, self.gaps.last { $0.startSeconds <= start }?.endSeconds ?? 0)
        self.gaps.removeAll { $0.startSeconds <= start }
        self.nodes.removeAll { $0.endSeconds ?? .max <= start }
        self.pods.removeAll { $0.endSeconds ?? .max <= start }
        let used = Set(self.pods.map(\.shapeIndex)).sorted()
        let positions = Dictionary(uniqueKeysWithValues: zip(used, 0...))
        self.shapes = used.map { self.shapes[$0] }
        for index in self.pods.indices { self.pods[index].shapeIndex = positions[self.pods[index].shapeIndex] ?? 0 }
        return true
    }
}
