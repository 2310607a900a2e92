public import SchedulingModel

/// Offerings whose machines were reclaimed by the cloud or never became usable nodes.
///
/// Each such failure (a setback) excludes the offering from all purchases for a while, longer each time. An offering
/// whose last machine did not start is `broken` for `savingSeconds`.
public struct MachineSetbacks: Sendable {
    /// The period over which savings are counted. Setbacks are forgotten after this time. Losing a machine that ran at
    /// least this long restarts the count of setbacks.
    public var savingSeconds: Int64 = 4 * 3600

    private struct Entry: Hashable {
        var count = 0
        var lastSeconds = Int64.min
        var untilSeconds = Int64.min
        var notForSavingsUntil = Int64.min
        /// Whether the last setback was a machine that never became a usable node, and no machine of the offering has
        /// joined since.
        var isBroken = false
    }

    private var entries: [OfferingKey: Entry] = [:]

    public init() {}

    /// Notes that the cloud reclaims a machine.
    ///
    /// If the machine was bought before the last setback, its loss counts as part of the same shortage: the back-off
    /// restarts but does not grow.
    ///
    /// - Parameter wait: The back-off after the given number of earlier setbacks.
    mutating func machineTaken(
        _ key: OfferingKey, boughtAtSeconds bought: Int64, atSeconds now: Int64, wait: (Int) -> Int64
    ) {
        let hasServed = now - bought >= self.savingSeconds
        self.note(key, isNews: bought >= self.entries[key]?.lastSeconds ?? .min, isFirst: hasServed, now, wait)
        if !hasServed { self.entries[key]?.notForSavingsUntil = now + self.savingSeconds }
    }

    /// Notes that no machine of a launch has become a usable node in time.
    mutating func machineNeverJoined(_ key: OfferingKey, atSeconds now: Int64, wait: (Int) -> Int64) {
        self.note(key, isNews: true, isFirst: false, now, wait)
        self.entries[key]?.notForSavingsUntil = now + self.savingSeconds
        self.entries[key]?.isBroken = true
    }

    /// Notes that a machine has become a usable node, so the offering is not broken.
    mutating func machineJoined(_ key: OfferingKey) {
        if self.entries[key]?.isBroken == true { self.entries[key] = nil }
    }

    private mutating func note(
        _ key: OfferingKey, isNews: Bool, isFirst: Bool, _ now: Int64, _ wait: (Int) -> Int64
    ) {
        var entry = self.entries[key] ?? Entry()
        if isFirst || entry.count > 0 && now - entry.lastSeconds >= self.savingSeconds { entry.count = 0 }
        if isNews || entry.count == 0 { entry.count += 1 }
        entry.lastSeconds = now
        entry.untilSeconds = max(entry.untilSeconds, now + wait(entry.count - 1))
        self.entries[key] = entry
    }

    /// Offerings that are in back-off now.
    ///
    /// - Parameter leastCount: Offerings with fewer setbacks in a row are left out.
    func blocked(atSeconds now: Int64, leastCount: Int) -> Set<OfferingKey> {
        self.keys { now < $0.untilSeconds && $0.count >= leastCount }
    }

    /// Offerings whose last machine did not start. Other offerings are tried first.
    public func broken(atSeconds now: Int64) -> Set<OfferingKey> {
        self.keys { $0.isBroken && now < $0.notForSavingsUntil }
    }

    /// When the next back-off ends, or the `savingSeconds` after a setback.
    func nextEnd(atSeconds now: Int64) -> Int64? {
        self.entries.values.flatMap { [$0.untilSeconds, $0.notForSavingsUntil] }.filter { $0 > now }.min()
    }

    private func keys(where isIncluded: (Entry) -> Bool) -> Set<OfferingKey> {
        self.entries.isEmpty ? [] : Set(self.entries.filter { isIncluded($0.value) }.keys)
    }
}
