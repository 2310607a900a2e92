import ControlLoop
import SchedulingModel

/// A monthly limit of which little is left, and what the machines have really cost since.
struct SimulatedMonth {
    static let limitMicroUSD: Int64 = 10_000_000_000
    /// How often Berth records its spending, and how often the true cost is counted.
    static let intervalMillis: Int64 = 30_000

    /// What was left at the start, and after each interval.
    var leftMicroUSD: [Int64]
    /// The highest price of all machines that each launch may lead to, by its token.
    var allowedPrices: [String: Int64] = [:]

    /// What Berth may believe to be left. It counts its machines only now and then, and rounds by a hundredth.
    var allowedPrice: Int64 {
        let (first, recent) = (self.leftMicroUSD[0], self.leftMicroUSD.dropLast(4).last ?? self.leftMicroUSD[0])
        return max(0, recent + (first - recent) / 10 + first / 100)
    }
}

extension ChaosWorld {
    mutating func setMonthlyLimit() {
        let dollars: Int = self.random(in: 5...40, for: .monthlyLimit) * (self.has(.longFaults) ? 3 : 1)
        let left: Int64 = Int64(dollars) * 1_000_000
        self.note("$\(dollars) are left for the month")
        self.month = SimulatedMonth(leftMicroUSD: [left])
        self.memories.spending = MonthlySpending(atSeconds: 0, spentMicroUSD: SimulatedMonth.limitMicroUSD - left)
        self.store.pools[0].spendLimits.append(SpendLimit(.month, maxPerHourMicroUSD: SimulatedMonth.limitMicroUSD))
        self.countSpending()
    }

    mutating func countSpending() {
        guard let left = self.month?.leftMicroUSD.last else { return }
        let price: Int64 = self.cloud.pools[0].price(of: self.boughtMachines(of: self.cloud.pools[0].name))
        self.month?.leftMicroUSD.append(left - price * SimulatedMonth.intervalMillis / 3_600_000)
        self.queue.schedule(.part(.monthlyLimit), atMillis: self.now + SimulatedMonth.intervalMillis)
    }

    mutating func noteMonthlyAllowance(for claims: [LaunchClaim]) {
        guard let allowed = self.month?.allowedPrice else { return }
        for claim in claims { self.month?.allowedPrices[claim.token] = allowed }
    }
}
