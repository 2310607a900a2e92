/// How many spot machines one zone holds over time. The trace repeats.
package struct SpotCapacity: Hashable, Sendable {
    private let secondsPerTick: Int64
    private let counts: [Int]

    /// - Precondition: There is a count, and a tick has at least a second.
    package init(_ counts: [Int], secondsPerTick: Int64) {
        self.counts = counts
        self.secondsPerTick = secondsPerTick
    }

    /// The lowest count in this time.
    func count(during seconds: ClosedRange<Int64>) -> Int {
        let ticks = max(0, seconds.lowerBound) / self.secondsPerTick...max(0, seconds.upperBound) / self.secondsPerTick
        return ticks.map { self.counts[Int($0 % Int64(self.counts.count))] }.min() ?? 0
    }

    func nextTick(afterSeconds time: Int64) -> Int64 { (max(0, time) / self.secondsPerTick + 1) * self.secondsPerTick }
}
