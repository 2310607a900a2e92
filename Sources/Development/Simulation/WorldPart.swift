import SchedulingModel

/// Something that only some worlds have. Each part has a random stream of its own, so it changes no other world.
package enum WorldPart: String, CaseIterable, Sendable {
    case slowWatches, followers, drift, poolBudgets, quota, monthlyLimit, longFaults
    /// kube-scheduler is among `schedulerNames`, so Berth plans and buys for its pods, but does not place them.
    case ordinaryPods

    /// The part is in one of this many worlds.
    private var odds: Int {
        switch self {
        case .followers: 1
        case .ordinaryPods: 2
        case .drift: 3
        case .slowWatches, .poolBudgets: 4
        case .quota, .monthlyLimit: 5
        case .longFaults: 12
        }
    }

    /// The random streams of the parts that a world has.
    ///
    /// - Parameter wanted: Nil to let the seed decide.
    static func streams(of wanted: Set<WorldPart>?, seed: UInt64) -> [WorldPart: SeededGenerator] {
        var seeds: SeededGenerator = SeededGenerator(seed: ~seed)
        var streams: [WorldPart: SeededGenerator] = [:]
        for part in Self.allCases {
            var stream: SeededGenerator = SeededGenerator(seed: seeds.next())
            let isChosen: Bool = stream.once(in: part.odds)
            if wanted?.contains(part) ?? isChosen { streams[part] = stream }
        }
        return streams
    }
}

/// Begins, continues and ends the parts.
extension ChaosWorld {
    /// Drift, budgets, the quota and the monthly limit outlast the faults by this long, because most moves begin only then.
    static let restrictionMillis: Int64 = 420_000

    func has(_ part: WorldPart) -> Bool { self.parts[part] != nil }

    mutating func random(in range: ClosedRange<Int>, for part: WorldPart) -> Int {
        self.parts[part]?.int(in: range) ?? range.lowerBound
    }

    mutating func after(_ milliseconds: ClosedRange<Int>, _ step: Step, for part: WorldPart) {
        self.queue.schedule(step, atMillis: self.now + Int64(self.random(in: milliseconds, for: part)))
    }

    mutating func beginParts() {
        if self.cloud.pools.isEmpty {
            for part in [WorldPart.drift, .poolBudgets, .monthlyLimit] { self.parts[part] = nil }
        }
        for part in WorldPart.allCases where self.has(part) {
            self.note("the world has \(part)")
            switch part {
            case .slowWatches, .drift: self.after(5000...60_000, .part(part), for: part)
            case .followers, .ordinaryPods: break
            case .poolBudgets: self.setPoolBudgets()
            case .quota: self.setQuota()
            case .monthlyLimit: self.setMonthlyLimit()
            case .longFaults: self.beginLongFaults()
            }
        }
        guard [.drift, .poolBudgets, .quota, .monthlyLimit].contains(where: self.has) || self.options.scene == .drift
        else { return }
        self.queue.schedule(.endRestrictions, atMillis: self.options.chaosMillis + Self.restrictionMillis)
    }

    mutating func perform(_ part: WorldPart) {
        switch part {
        case .slowWatches: self.slowDownWatch()
        case .drift: self.driftNode()
        case .monthlyLimit: self.countSpending()
        case .longFaults: self.beginOutage()
        case .followers, .poolBudgets, .quota, .ordinaryPods: break
        }
    }

    /// Berth keeps looking at drifted nodes and at its spending, so the world would never come to rest with them.
    mutating func endRestrictions() {
        self.note("the restrictions end")
        self.endDrift()
        self.endQuota()
        self.month = nil
        guard self.has(.poolBudgets) || self.has(.monthlyLimit) else { return }
        self.store.pools[0].disruptionBudgets = self.cloud.pools[0].disruptionBudgets
        self.store.pools[0].spendLimits.removeAll { $0.scope == .month }
        self.store.put(daemons: self.store.pools[0].daemons)
    }
}
