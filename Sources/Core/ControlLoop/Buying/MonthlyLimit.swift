import SchedulingModel

/// Lowers the pools' limit for the month by what has been spent.
///
/// The record is read before each write, so that an operator can correct or delete it. Nothing is bought before the first
/// read, or while the record makes no sense.
struct MonthlyLimit: Sendable {
    /// The pools with the whole limit.
    var configured: [NodePool] = []
    private(set) var record: MonthlySpending?
    /// Whether the last write has not succeeded. `record` then knows more than the stored one.
    private var isUnstored = false
    /// The sum by which the limit is lowered.
    private var deductedMicroUSD = Int64.max
    private var nextRead = Instant.min
    /// A read before `nextRead`, because the record may lack a launch.
    private var earlyRead: Instant = .max
    private var isBusy = false
    /// Whether this process could write at the last step.
    private var couldWrite: Bool = false
    /// Nil if nobody keeps a record. The whole limit is then left.
    private let intervalMillis: Int64?

    /// Launches within this time share one write.
    private static let launchDelayMillis: Int64 = 2000
    private static let retryMillis: Int64 = 5000

    init(_ configuration: ControlLoopConfiguration) { self.intervalMillis = configuration.spendingIntervalMillis }

    private var limitMicroUSD: Int64? {
        guard self.intervalMillis != nil else { return nil }
        return self.configured.lazy.flatMap(\.spendLimits).first { $0.scope == .month }?.maxPerHourMicroUSD
    }

    /// The pools with what is left for the month. Once that is nothing, they keep no paid node without work.
    var pools: [NodePool] {
        guard let limit = self.limitMicroUSD else { return self.configured }
        return self.configured.map { pool in
            var pool = pool
            for index in pool.spendLimits.indices where pool.spendLimits[index].scope == .month {
                pool.spendLimits[index].maxPerHourMicroUSD = max(0, limit - self.deductedMicroUSD)
                pool.spendLimits[index].isSpendingUnknown = self.record == nil
            }
            if pool.spendLimits.contains(where: \.isSpent),
                pool.offerings.contains(where: { $0.pricePerHourMicroUSD > 0 })
            {
                (pool.minNodes, pool.warmNodes, pool.schedules) = (0, 0, [])
            }
            return pool
        }
    }

    /// When the record is read next; nil without a limit, or while a call is in progress.
    var deadline: Instant? { self.isBusy || self.limitMicroUSD == nil ? nil : min(self.nextRead, self.earlyRead) }

    /// Records the higher price soon. A later leader would not count a machine that it deletes before its first read.
    mutating func noteLaunch(_ now: Instant) { self.earlyRead = min(self.earlyRead, now + Self.launchDelayMillis) }

    /// Requests a read if one is due. A new leader reads at once, because it may crash before the interval has passed.
    mutating func step(mayWrite: Bool, _ outbox: inout Outbox, _ now: Instant) {
        if mayWrite, !self.couldWrite, !self.isBusy { self.earlyRead = now }
        self.couldWrite = mayWrite
        guard let due = self.deadline, due <= now else { return }
        (self.isBusy, self.earlyRead) = (true, .max)
        outbox.ask(.spending(.read))
    }

    /// Takes the result of a call. A read is followed by a write.
    ///
    /// - Parameter machines: Only a leader that has read the launch claims knows them, so only it `mayWrite`.
    mutating func finish(
        _ result: StoreResult<MonthlySpending?>, holding machines: [HeldMachines], mayWrite: Bool,
        _ configuration: ControlLoopConfiguration, _ outbox: inout Outbox, _ now: Instant
    ) {
        (self.isBusy, self.nextRead) = (false, now + (self.intervalMillis ?? 0))
        if case .failed = result, mayWrite { self.nextRead = min(self.nextRead, now + Self.retryMillis) }
        let rate: Int64 = machines.reduce(0) { $0.addingSaturated($1.pricePerHourMicroUSD) }
        self.take(result, perHourMicroUSD: rate, atSeconds: configuration.wallTime(at: now).seconds)
        guard case .read = result, mayWrite, let record = self.record else { return }
        (self.isBusy, self.isUnstored) = (true, true)
        outbox.ask(.spending(.write(record)))
    }

    /// Counts on even if the call has failed.
    private mutating func take(
        _ result: StoreResult<MonthlySpending?>, perHourMicroUSD rate: Int64, atSeconds now: Int64
    ) {
        self.record?.advance(toSeconds: now, perHourMicroUSD: rate)
        switch result {
        case .written: self.isUnstored = false
        case .failed: break
        case .read(var stored):
            stored?.advance(toSeconds: now, perHourMicroUSD: rate)
            if !self.isUnstored || stored?.spentMicroUSD ?? .max > self.record?.spentMicroUSD ?? -1 {
                self.record = stored
            }
        }
        self.deduct(self.record?.spentMicroUSD ?? .max)
    }

    /// A change of the pools discards the survey in progress, so a decrease of less than 1 % is left for later.
    private mutating func deduct(_ spent: Int64) {
        let left = max(0, (self.limitMicroUSD ?? 0) - self.deductedMicroUSD)
        if spent < self.deductedMicroUSD || spent - self.deductedMicroUSD > left / 100 { self.deductedMicroUSD = spent }
    }
}
