/// Spreads the search for moves over several surveys, so that it reaches every waiting workload after each change.
struct SearchTurns: Sendable {
    /// The most waiting workloads that one survey looks at.
    private static let limit: Int = 8

    private var nextIndex: Int = 0
    /// How many workloads have had no turn since the last change.
    private(set) var leftCount: Int = 0

    /// The workloads whose turn it is, in the order of the queue.
    mutating func take<Workload>(from queue: [Workload], isNews: Bool) -> [Workload] {
        let start: Int = self.leftCount > 0 && self.nextIndex < queue.count ? self.nextIndex : 0
        let end: Int = min(queue.count, start + Self.limit)
        let leftCount: Int = isNews || self.leftCount == 0 ? queue.count : min(self.leftCount, queue.count)
        (self.nextIndex, self.leftCount) = (end, max(0, leftCount - (end - start)))
        return Array(queue[start..<end])
    }
}
