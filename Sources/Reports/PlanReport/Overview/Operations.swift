/// What only a running controller knows, for its page.
package struct Operations: Sendable {
    /// Only the leader acts, and counts what bought machines cost.
    package var isLeader = false
    /// The pod that leads, if this one does not and knows it.
    package var leader: String?
    package var activity = ActivityLog()
    /// Nil without a history.
    package var past: PastUse?
    /// These three concern only the machines that Berth has bought.
    package var spentThisMonthMicroUSD: Int64?
    package var maxPerMonthMicroUSD: Int64?
    package var maxPerHourMicroUSD: Int64?

    package init() {}

    var value: ReportValue {
        func dollars(_ microUSD: Int64?) -> ReportValue {
            microUSD.map { ReportValue.rounded(Double($0) / 1e6) } ?? .null
        }
        return .object([
            .init("isLeader", .bool(self.isLeader)), .init("activity", self.activity.value),
            .init("leader", .optional(self.leader)),
            .init("past", self.past?.value ?? .null), .init("monthUSD", dollars(self.spentThisMonthMicroUSD)),
            .init("maxUSDPerMonth", dollars(self.maxPerMonthMicroUSD)),
            .init("maxUSDPerHour", dollars(self.maxPerHourMicroUSD)),
        ])
    }
}
