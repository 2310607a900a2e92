/// A limit on the hourly price of bought machines. Amounts are millionths of a US dollar per hour.
public struct SpendLimit: Hashable, Sendable {
    public enum Scope: String, Hashable, CaseIterable, Sendable {
        /// The machines of one pool.
        case pool
        /// All machines that Berth has bought.
        case total
        /// All machines that Berth has bought. The amount left for the month must pay for one more hour of them.
        case month
    }

    public var scope: Scope
    public var maxPerHourMicroUSD: Int64
    /// The price of the machines that count towards the limit, including those that are being launched.
    package var usedPerHourMicroUSD: Int64 = 0
    /// Whether the rest is kept for work of higher priority, which waits for more than the rest.
    package var isKeptForOthers = false
    /// Whether nothing is allowed because the record of the month's spending could not be read.
    package var isSpendingUnknown: Bool = false

    public init(_ scope: Scope, maxPerHourMicroUSD: Int64) {
        self.scope = scope
        self.maxPerHourMicroUSD = maxPerHourMicroUSD
    }

    /// Whether this is the month's limit, and nothing is known to be left of it.
    package var isSpent: Bool { self.scope == .month && self.maxPerHourMicroUSD <= 0 && !self.isSpendingUnknown }

    /// How many more machines of this price the limit allows. A machine that is already paid for is always allowed.
    package func allowedCount(atPrice price: Int64) -> Int {
        guard price > 0 else { return .max }
        let left = self.maxPerHourMicroUSD.subtractingSaturated(self.usedPerHourMicroUSD)
        return self.isKeptForOthers ? 0 : Int(clamping: max(0, left) / price)
    }
}
