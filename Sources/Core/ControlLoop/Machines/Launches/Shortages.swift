import SchedulingModel

/// The offerings that had too few machines for a gang.
struct Shortages: Sendable {
    private struct Shortage {
        /// How many more machines the offering is thought to have.
        var leftCount: Int
        /// When the offering counts as unknown again.
        var forgetSeconds: Int64
        /// No launch asks for so many machines before `endSeconds`.
        var lackingCount: Int = .max
        var endSeconds: Int64 = .min
        /// How often machines have come, and were given back.
        var roundCount: Int = 0
    }

    private var byOffering: [NodeOffering.ID: Shortage] = [:]

    /// Longer than the longest wait.
    private static let memorySeconds: Int64 = 3600
    /// The wait after machines were given back. It doubles with each round.
    private static let roundSeconds: ClosedRange<Int64> = 600...1800
    /// How long Berth asks for fewer spot machines than an offering has just refused.
    private static let spotSeconds: Int64 = 300

    private func known(_ offering: NodeOffering.ID, _ now: Int64) -> Shortage? {
        self.byOffering[offering].flatMap { now < $0.forgetSeconds ? $0 : nil }
    }

    /// Notes that too few machines have come, and are given back.
    ///
    /// - Parameter firstWait: In seconds, for a gang that may take a part next time.
    mutating func noteReturn(of count: Int, to offering: NodeOffering.ID, firstWait: Int64?, atSeconds now: Int64) {
        let rounds: Int = self.known(offering, now)?.roundCount ?? 0
        let usual: Int64 = min(Self.roundSeconds.lowerBound << min(rounds, 4), Self.roundSeconds.upperBound)
        self.byOffering[offering] = Shortage(
            leftCount: count, forgetSeconds: now + Self.memorySeconds, lackingCount: count + 1,
            endSeconds: now + (rounds == 0 ? firstWait ?? usual : usual), roundCount: rounds + 1)
    }

    /// Notes that the offering has at most so many more machines.
    mutating func note(atMost count: Int, of offering: NodeOffering.ID, atSeconds now: Int64) {
        var shortage: Shortage =
            self.known(offering, now) ?? Shortage(leftCount: count, forgetSeconds: now + Self.memorySeconds)
        shortage.leftCount = min(shortage.leftCount, count)
        self.byOffering[offering] = shortage
    }

    /// Call it after `note(atMost:of:atSeconds:)`. Smaller launches may still succeed.
    mutating func noteRefusedSpot(_ count: Int, of offering: NodeOffering.ID, atSeconds now: Int64) {
        guard var shortage = self.byOffering[offering] else { return }
        shortage.lackingCount = now < shortage.endSeconds ? min(count, shortage.lackingCount) : count
        shortage.endSeconds = max(shortage.endSeconds, now + Self.spotSeconds)
        self.byOffering[offering] = shortage
    }

    /// Notes that a launch has got all its machines.
    mutating func noteLaunch(of count: Int, from offering: NodeOffering.ID, atSeconds now: Int64) {
        guard let shortage = self.byOffering[offering] else { return }
        self.byOffering[offering]?.leftCount = max(0, shortage.leftCount - count)
        if count > shortage.leftCount, now >= shortage.endSeconds { self.byOffering[offering] = nil }
    }

    /// For each offering that was short in the last hour, the machines that it is thought to have.
    func leftCounts(atSeconds now: Int64) -> [NodeOffering.ID: Int] {
        self.byOffering.filter { now < $0.value.forgetSeconds }.mapValues(\.leftCount)
    }

    /// For each offering, the smallest launch that has to wait.
    func lackingCounts(atSeconds now: Int64) -> [NodeOffering.ID: Int] {
        self.byOffering.filter { now < $0.value.endSeconds }.mapValues(\.lackingCount)
    }

    var endSeconds: [Int64] { self.byOffering.values.map(\.endSeconds) }
}
