/// What the bought machines have cost while this controller was the leader.
package struct Savings: Hashable, Sendable {
    package var spentUSD = 0.0
    /// The price of the same machines on demand.
    package var onDemandUSD = 0.0
    /// The parts of `spentUSD` that paid for unused accelerators, and for work that was done before.
    package var idleUSD = 0.0
    package var repeatedUSD = 0.0

    package init() {}

    var value: ReportValue {
        let sums = [
            ("spentUSD", self.spentUSD), ("onDemandUSD", self.onDemandUSD), ("idleUSD", self.idleUSD),
            ("repeatedUSD", self.repeatedUSD),
        ]
        return .object(sums.map { .init($0, .number(($1 * 100).rounded() / 100)) })
    }
}
