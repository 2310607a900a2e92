public import SchedulingModel

/// The cost of interruptions, for comparing spot with on-demand.
public struct InterruptionModel: Hashable, Sendable {
    /// The average work lost in an interruption, in hours: half the time between checkpoints.
    public var lostWorkHours = 0.25
    /// The hours from the interruption until work continues: notice, purchase, boot, and loading the checkpoint.
    public var restartHours = 0.2

    /// Whether work that repeats and states no run time may use spot until it has lost a run.
    package var triesSpotOnce: Bool = false

    public init() {}

    package var stopPrices: StopPrices {
        var prices: StopPrices = StopPrices()
        prices.usualLossSeconds = Int64((self.lostWorkHours * 3600).rounded())
        prices.restartSeconds = Int64((self.restartHours * 3600).rounded())
        return prices
    }

    /// The expected cost per hour of `count` nodes, in millionths of a dollar. If the nodes work together, all of them
    /// lose their work when one is interrupted.
    ///
    /// The formula is price · count · (1 + *r* · (`lostWorkHours` + `restartHours`)). *r* is how often per hour any of the
    /// nodes is interrupted if they work together, and otherwise how often one is.
    public func expectedCostPerHour(_ offering: NodeOffering, count: Int, together: Bool) -> Double {
        let price = Double(offering.pricePerHourMicroUSD) * Double(count)
        let rate = offering.interruptionsPerHour(ofAnyOf: together ? count : 1)
        return price * (1 + rate * (self.lostWorkHours + self.restartHours))
    }
}
