import SchedulingModel

/// A time on the loop's own clock, which only goes forward and means nothing to another process. Durations are
/// milliseconds; sums and differences saturate.
struct Instant: Hashable, Comparable, Sendable {
    /// Before, and after, every real time.
    static let min = Instant(millis: .min)
    static let max = Instant(millis: .max)
    static let zero = Instant(millis: 0)

    var millis: Int64

    var seconds: Int64 { self.millis / 1000 }

    init(millis: Int64) { self.millis = millis }

    init(seconds: Int64) { self.millis = seconds.multipliedSaturated(by: 1000) }

    static func < (lhs: Self, rhs: Self) -> Bool { lhs.millis < rhs.millis }

    static func + (time: Self, millis: Int64) -> Self { Instant(millis: time.millis.addingSaturated(millis)) }

    static func - (time: Self, millis: Int64) -> Self { Instant(millis: time.millis.subtractingSaturated(millis)) }

    static func - (lhs: Self, rhs: Self) -> Int64 { lhs.millis.subtractingSaturated(rhs.millis) }
}

extension Sequence<Instant> {
    /// The first of these deadlines that lies after `time`.
    func earliest(after time: Instant) -> Instant? { self.lazy.filter { $0 > time && $0 < .max }.min() }
}

/// A time since 1970, as API objects, the cloud and the audit log have it. It must be converted before it can be
/// compared with an `Instant`.
struct WallTime: Hashable, Sendable {
    var millis: Int64

    var seconds: Int64 { self.millis / 1000 }

    init(millis: Int64) { self.millis = millis }

    init(seconds: Int64) { self.millis = seconds.multipliedSaturated(by: 1000) }
}

extension ControlLoopConfiguration {
    func wallTime(at time: Instant) -> WallTime { WallTime(millis: time.millis.addingSaturated(self.epochMillis)) }

    func instant(at time: WallTime) -> Instant { Instant(millis: time.millis.subtractingSaturated(self.epochMillis)) }
}
