import SchedulingModel

/// Offerings whose nodes become ready but never usable: their devices do not appear, or a start-up taint stays.
struct UnusableOfferings: Sendable {
    private struct Finding {
        var shortfall: OfferingShortfall
        /// The revision of the pool's settings and DaemonSets when the shortfall was found.
        var revision: Int
        /// How many launches in a row have had this shortfall.
        var launchCount: Int
    }

    private var found: [NodeOffering.ID: Finding] = [:]

    /// What the last node of the offering lacked.
    subscript(offering: NodeOffering.ID) -> OfferingShortfall? { self.found[offering]?.shortfall }

    var isEmpty: Bool { self.found.isEmpty }

    /// - Returns: How many launches in a row have had the same shortfall.
    mutating func note(_ shortfall: OfferingShortfall, revision: Int) -> Int {
        let id = NodeOffering.ID(pool: shortfall.pool, key: shortfall.offering)
        let before = self.found[id].map { $0.shortfall.reasons == shortfall.reasons ? $0.launchCount : 0 } ?? 0
        self.found[id] = Finding(shortfall: shortfall, revision: revision, launchCount: before + 1)
        return before + 1
    }

    /// - Returns: Whether the offering was known as unusable.
    mutating func noteUsable(_ offering: NodeOffering.ID) -> Bool { self.found.removeValue(forKey: offering) != nil }

    /// Forgets the offerings of pools whose settings or DaemonSets have changed, and returns them.
    mutating func takeOutdated(by revisions: [String: Int]) -> [NodeOffering.ID] {
        let outdated = self.found.filter { revisions[$0.key.pool, default: 0] != $0.value.revision }.map(\.key)
        for offering in outdated { self.found[offering] = nil }
        return outdated
    }
}
