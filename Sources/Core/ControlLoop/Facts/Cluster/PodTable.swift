import SchedulingModel

/// All observed pods by key.
///
/// An analysis reads a copy of the loop, and the next write to a single dictionary would copy all pods. So the pods are
/// divided into shards, and a write copies only its own.
struct PodTable: Sendable {
    /// A power of two.
    private static let shardCount = 64

    private var shards = [[PodKey: ObservedPod]](repeating: [:], count: Self.shardCount)

    subscript(key: PodKey) -> ObservedPod? { self.shards[Self.shard(of: key)][key] }

    /// In no particular order.
    var values: some Sequence<ObservedPod> { self.shards.filter { !$0.isEmpty }.map(\.values).joined() }

    /// - Parameter pod: Nil removes the pod.
    /// - Returns: The former pod.
    mutating func replace(_ key: PodKey, by pod: ObservedPod?) -> ObservedPod? {
        exchange(&self.shards[Self.shard(of: key)][key], with: pod)
    }

    private static func shard(of key: PodKey) -> Int { key._rawHashValue(seed: 0) & (Self.shardCount - 1) }
}
