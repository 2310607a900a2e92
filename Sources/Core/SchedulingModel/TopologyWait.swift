/// How long a gang waits for its preferred domain before it starts elsewhere. The longer of the two values counts.
package struct TopologyWait: Hashable, Sendable {
    package var seconds: Int64
    /// Of the gang's stated run time. A long job gains the most from close nodes, and loses the least by waiting.
    package var percent: Int64

    package static let none = TopologyWait()
    /// Limits the wait that a percentage gives, because a deadline is often far longer than the work.
    private static let longestShareSeconds: Int64 = 86_400

    package init(seconds: Int64 = 0, percent: Int64 = 0) { (self.seconds, self.percent) = (seconds, percent) }

    package mutating func extend(to other: TopologyWait) {
        (self.seconds, self.percent) = (max(self.seconds, other.seconds), max(self.percent, other.percent))
    }

    /// The wait of a gang with these members. Without a stated run time, a percentage gives no wait.
    package func seconds(for members: [PodState]) -> Int64 {
        let runSeconds = members.compactMap(\.runTime.statedSeconds).max() ?? 0
        return max(self.seconds, min(runSeconds.multipliedSaturated(by: self.percent) / 100, Self.longestShareSeconds))
    }
}
