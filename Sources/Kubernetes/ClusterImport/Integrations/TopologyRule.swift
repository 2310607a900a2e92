/// One convention by which annotations request a topology.
struct TopologyRule: Sendable {
    /// Whether the project also reads the annotations of a workload, and not only those of its pods.
    var readsWorkloads: Bool
    /// Adds what an object's annotations request. The last argument is the object's labels.
    var read: @Sendable (inout TopologyWish, [String: String], [String: String]) -> Void
    /// Why the project would not start pods with this request in the cluster.
    var problem: @Sendable (GangConventions, TopologyWish) -> String? = { _, _ in nil }
    /// Divides a group of pods into the subgroups that their requests need.
    var divide: @Sendable (inout GangNode, GangConventions) -> Void = { _, _ in }

    /// In order of precedence.
    static let all = Integration.all.compactMap(\.topology)
    static let ofWorkloads = Self.all.filter(\.readsWorkloads)
}
