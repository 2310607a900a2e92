extension Taint {
    /// Marks a node that has a deletion timestamp. `ClusterImport` adds this taint to the model; it is never written to
    /// the cluster.
    public static let beingDeleted = Taint(key: "berth.dev/being-deleted", effect: .noSchedule)

    /// The key of a taint that represents a node condition: an agent on the node reports that the cloud will reclaim or
    /// stop the machine. `ClusterImport` adds the taint to the model; it is never written to the cluster.
    public static let scheduledEventKey = "berth.dev/scheduled-event"

    /// - Parameters:
    ///   - kind: The event type as the cloud names it: `Preempt`.
    ///   - seconds: When the event happens, in seconds since 1970. Nil if the cloud does not say.
    public static func scheduledEvent(_ kind: String, atSeconds seconds: Int64?) -> Taint {
        Taint(
            key: Self.scheduledEventKey, value: kind + (seconds.map { "@\($0)" } ?? ""), effect: .noSchedule)
    }

    /// The kind and time passed to `scheduledEvent(_:atSeconds:)`. Nil for any other taint.
    public var scheduledEvent: (kind: String, atSeconds: Int64?)? {
        guard self.key == Self.scheduledEventKey else { return nil }
        let parts = self.value.split(separator: "@", maxSplits: 1)
        return (parts.first.map(String.init) ?? "", parts.count == 2 ? Int64(parts[1]) : nil)
    }
}
