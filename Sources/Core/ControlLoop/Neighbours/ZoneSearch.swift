import SchedulingModel

/// The zone that the placeholders of a gang name, if the gang needs one.
///
/// Berth begins with a zone that it knows. If no further node comes there within a boot time, a single placeholder asks for
/// a node in any other zone, and the others follow it. The autoscaler knows which zones exist and which are sold out.
struct ZoneSearch: Sendable {
    /// Nil while the single placeholder asks.
    private(set) var zone: String?
    private var tried: [String] = []
    /// The most free nodes that `zone` has had.
    private var nodeCount: Int = 0
    private(set) var end: Instant
    /// Whether nodes have come in a zone that was left.
    private(set) var hasLeftNodes: Bool = false

    /// The boot time of a pool that states none.
    private static let usualBootSeconds: Int64 = 300

    /// - Parameter guess: A zone in which the autoscaler may have machines for the gang.
    init(freeCounts: [String: Int], guess: String?, _ view: ClusterView) {
        self.zone = freeCounts.isEmpty ? guess : nil
        self.end = Self.endOfBoot(view)
    }

    var rule: Placeholder.Zone { self.zone.map(Placeholder.Zone.named) ?? .besides(self.tried) }

    /// - Parameters:
    ///   - freeCounts: By zone, the nodes with room for a member.
    ///   - memberCount: With so many nodes, another zone would not help.
    /// - Returns: False if no zone is left.
    mutating func review(freeCounts: [String: Int], memberCount: Int, _ view: ClusterView) -> Bool {
        if let zone = self.zone, view.now >= self.end, freeCounts[zone] ?? 0 <= self.nodeCount {
            self.tried.append(zone)
            self.hasLeftNodes = self.hasLeftNodes || self.nodeCount > 0
            (self.zone, self.nodeCount, self.end) = (nil, 0, Self.endOfBoot(view))
        }
        self.zone =
            self.zone
            ?? freeCounts.filter { !self.tried.contains($0.key) }.min { ($1.value, $0.key) < ($0.value, $1.key) }?.key
        if let count = self.zone.flatMap({ freeCounts[$0] }), count > self.nodeCount {
            (self.nodeCount, self.end) = (count, count < memberCount ? Self.endOfBoot(view) : .max)
        }
        return view.now < self.end
    }

    private static func endOfBoot(_ view: ClusterView) -> Instant {
        view.now + 1000 * max(Self.usualBootSeconds, view.templates.pools.map(\.bootSeconds).max() ?? 0)
    }
}
