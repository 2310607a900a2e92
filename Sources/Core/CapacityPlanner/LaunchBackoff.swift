public import SchedulingModel

/// The offerings that are in back-off, and until when: those that were refused recently, and those whose machines were
/// lost.
///
/// This is a value type. Times are parameters, and the jitter comes from a seed, so a replay gives the same waits.
public struct LaunchBackoff: Sendable {
    /// The first wait, doubled with each further failure.
    public var firstWaitSeconds: Int64 = 60
    public var longestWaitSeconds: Int64 = 1800
    /// The failures of machines after their launch: reclaimed, or never joined. A successful launch does not reset
    /// them.
    public var setbacks = MachineSetbacks()

    private struct Entry: Hashable {
        var failures: Int
        var untilSeconds: Int64
        /// Whether a launch was sent during the back-off, so that its refusal is news.
        var awaitsAnswer: Bool = false
    }

    private var entries: [OfferingKey: Entry] = [:]
    private var generator: SeededGenerator

    public init(seed: UInt64) { self.generator = SeededGenerator(seed: seed) }

    /// Notes that a launch found no capacity. A refusal during a back-off changes nothing: launches that were sent
    /// together report the same shortage. The first refusal after `awaitSmallerLaunch` does count.
    ///
    /// - Returns: When the offering may be tried again. The wait is between half and all of the current back-off.
    @discardableResult
    public mutating func launchFailed(_ key: OfferingKey, atSeconds now: Int64) -> Int64 {
        var entry = self.entries[key] ?? Entry(failures: 0, untilSeconds: now)
        guard entry.failures == 0 || entry.awaitsAnswer || now >= entry.untilSeconds else { return entry.untilSeconds }
        entry.awaitsAnswer = false
        entry.untilSeconds = max(entry.untilSeconds, now + self.wait(after: entry.failures))
        entry.failures += 1
        self.entries[key] = entry
        return entry.untilSeconds
    }

    /// Notes that a launch found no capacity in any of several offerings. They wait equally long, so that one launch can ask
    /// for all of them again.
    package mutating func launchFailed(_ key: OfferingKey, and others: [OfferingKey], atSeconds now: Int64) {
        let until: Int64 = self.launchFailed(key, atSeconds: now)
        let failures: Int = self.entries[key]?.failures ?? 0
        for other in others {
            self.pause(other, untilSeconds: until)
            self.entries[other]?.failures = failures
        }
    }

    /// Keeps the offering in back-off at least until this time.
    package mutating func pause(_ key: OfferingKey, untilSeconds until: Int64) {
        let entry = self.entries[key]
        self.entries[key] = Entry(
            failures: entry?.failures ?? 0, untilSeconds: max(until, entry?.untilSeconds ?? until))
    }

    /// Keeps the offering back from now on for the shortest wait of its back-off, which does not grow.
    package mutating func pauseAgain(_ key: OfferingKey, atSeconds now: Int64) {
        let failures: Int = max(1, self.entries[key]?.failures ?? 0)
        self.pause(key, untilSeconds: now + self.longestWait(after: failures - 1) / 2)
    }

    /// Keeps other launches back while a smaller one is tried. If that is refused too, the back-off grows.
    package mutating func awaitSmallerLaunch(_ key: OfferingKey, atSeconds now: Int64) {
        // The smaller launch may be dropped, and then gives no answer.
        self.pauseAgain(key, atSeconds: now)
        self.pause(key, untilSeconds: now + self.firstWaitSeconds)
        self.entries[key]?.awaitsAnswer = true
    }

    public mutating func launchSucceeded(_ key: OfferingKey) { self.entries[key] = nil }

    /// Notes that the cloud reclaims a machine.
    public mutating func machineTaken(_ key: OfferingKey, boughtAtSeconds bought: Int64, atSeconds now: Int64) {
        var setbacks = self.setbacks
        setbacks.machineTaken(key, boughtAtSeconds: bought, atSeconds: now) { self.wait(after: $0) }
        self.setbacks = setbacks
    }

    /// Notes that no machine of a launch has become a usable node in time.
    public mutating func machineNeverJoined(_ key: OfferingKey, atSeconds now: Int64) {
        var setbacks = self.setbacks
        // Start with a longer back-off, because a machine that never joins is paid for until its join timeout.
        setbacks.machineNeverJoined(key, atSeconds: now) { self.wait(after: $0 + 4) }
        self.setbacks = setbacks
    }

    public mutating func machineJoined(_ key: OfferingKey) { self.setbacks.machineJoined(key) }

    private func longestWait(after failures: Int) -> Int64 {
        min(self.longestWaitSeconds, self.firstWaitSeconds << Int64(min(failures, 16)))
    }

    private mutating func wait(after failures: Int) -> Int64 {
        let wait: Int64 = self.longestWait(after: failures)
        return wait / 2 + Int64(self.generator.int(in: 0...Int(wait - wait / 2)))
    }

    public func isBlocked(_ key: OfferingKey, atSeconds now: Int64) -> Bool {
        self.blocked(atSeconds: now).contains(key)
    }

    /// When the next back-off ends; nil if no offering is in back-off.
    public func nextEnd(atSeconds now: Int64) -> Int64? {
        (self.entries.values.map(\.untilSeconds).filter { $0 > now } + [self.setbacks.nextEnd(atSeconds: now)])
            .compactMap(\.self).min()
    }

    /// All offerings that are in back-off now, for `CapacityPlanner.plan`.
    ///
    /// - Parameter forgivesFirst: Whether an offering stays available if it has lost only one machine recently.
    public func blocked(atSeconds now: Int64, forgivesFirst: Bool = false) -> Set<OfferingKey> {
        Set(self.entries.filter { now < $0.value.untilSeconds }.keys)
            .union(self.setbacks.blocked(atSeconds: now, leastCount: forgivesFirst ? 2 : 1))
    }
}
