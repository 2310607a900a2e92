/// What Berth does for a waiting pod that only another autoscaler can get a node for.
package enum PlaceholderStatus: Hashable, Sendable {
    case asked
    /// The nodes have not all come. The time is in seconds since 1970.
    case givenUp(untilSeconds: Int64)
    case withheld(because: String)
}
