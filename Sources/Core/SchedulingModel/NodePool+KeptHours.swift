extension NodePool {
    /// Average hours per week for which the pool keeps newly bought nodes without any workload.
    ///
    /// Warm nodes and nodes for the pool's minimum are kept all week. A node for a schedule is kept while the
    /// schedule's window is open.
    ///
    /// - Parameters:
    ///   - count: The number of nodes that are bought, from 1. They bring the pool to its current minimum.
    ///   - seconds: The current time, in seconds since 1970.
    public func keptHoursPerWeek(ofNewest count: Int, atSeconds seconds: Int64) -> Double {
        self.keptHoursPerWeek(
            ofNewest: count, of: self.minNodes(atSeconds: seconds), warm: self.warmNodes, atSeconds: seconds)
    }

    /// - Parameters:
    ///   - target: The number of the pool's nodes, including the new ones.
    ///   - warm: How many of the new nodes may be warm nodes.
    package func keptHoursPerWeek(
        ofNewest count: Int, of target: Int, warm: Int = 0, atSeconds seconds: Int64
    ) -> Double {
        // The boot time is ignored, because it adds only a few minutes of cost.
        var pool = self
        pool.bootSeconds = 0
        let end = seconds + 7 * 86_400
        var (time, nodeSeconds) = (seconds, 0.0)
        while time < end {
            let next = min(end, pool.nextChange(afterSeconds: time) ?? end)
            let least = pool.minNodes(atSeconds: time)
            let kept = min(count, max(warm, count - (target - least), 0))
            nodeSeconds += Double(kept) * Double(next - time)
            time = next
        }
        return nodeSeconds / Double(max(1, count)) / 3600
    }
}
