package import SchedulingModel

/// Keeps the record of the month's spending, and the pools' limits that follow from it.
extension ControlLoop {
    /// The configured pools, with what is left of the month's limit.
    package var declaredPools: [NodePool] { self.templates.declared }

    /// Nil without a limit for the month, or without a record that makes sense.
    package var spentThisMonthMicroUSD: Int64? { self.monthlyLimit.record?.spentMicroUSD }

    mutating func take(spending result: StoreResult<MonthlySpending?>) {
        self.monthlyLimit.finishCall(self.now)
        let rate = self.heldMachines.reduce(Int64(0)) { $0.addingSaturated($1.pricePerHourMicroUSD) }
        self.monthlyLimit.take(
            result, perHourMicroUSD: rate, atSeconds: self.configuration.wallTime(at: self.now).seconds)
        if self.declare(self.monthlyLimit.configured) { self.outbox.requestCycle() }
        // Only a leader that has read the launch claims knows the machines.
        guard case .read = result, self.isLeader, self.hasSynced, let record = self.monthlyLimit.record else { return }
        self.monthlyLimit.beginWrite()
        self.outbox.ask(.spending(.write(record)))
    }

    /// - Returns: Whether the pools have changed.
    mutating func declare(_ configured: [NodePool]) -> Bool {
        self.monthlyLimit.configured = configured
        let pools = self.monthlyLimit.pools
        guard self.templates.declared != pools else { return false }
        self.templates.declare(pools)
        return true
    }

    mutating func readSpending(_ now: Instant) {
        guard let due = self.monthlyLimit.deadline, due <= now else { return }
        self.monthlyLimit.beginCall()
        self.outbox.ask(.spending(.read))
    }
}
