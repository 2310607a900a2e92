public import SchedulingModel

/// The nodes to buy, and the settings for their monthly cost.
public struct PurchaseReport: Sendable {
    public var plan: PurchasePlan
    /// Hours of use per week. A month has 52 / 12 weeks.
    public var hoursPerWeek: Double

    public init(plan: PurchasePlan, hoursPerWeek: Double) {
        self.plan = plan
        self.hoursPerWeek = hoursPerWeek
    }

    /// The paid hours per week: all hours in which the nodes run to meet the pool's minimum size, plus the hours of use
    /// outside those. Use is assumed to be spread evenly over the week.
    private func hours(of purchase: Purchase) -> Double {
        guard let kept = purchase.keptHoursPerWeek else { return self.hoursPerWeek }
        return purchase.pods.isEmpty ? kept : kept + self.hoursPerWeek * (1 - kept / 168)
    }

    /// The monthly cost of all purchases in dollars, with the given price per hour for each; nil if a price is unknown.
    private func monthlyUSD(_ microUSDPerHour: (Purchase) -> Int64?) -> Double? {
        var week = 0.0
        for purchase in self.plan.purchases {
            guard let price = microUSDPerHour(purchase) else { return nil }
            week += Double(price) / 1e6 * self.hours(of: purchase)
        }
        // Rounded to cents.
        return (week * 52 / 12 * 100).rounded() / 100
    }

    private var month: Double { self.monthlyUSD(\.pricePerHourMicroUSD) ?? 0 }

    private static func usd(_ microUSD: Int64) -> ReportValue { .number(Double(microUSD) / 1e6) }

    /// Why no node is bought for the pod; nil if the purchase plan does not list it as unserved.
    ///
    /// - Complexity: O(log *n*) for *n* pods without a purchase.
    public func unserved(_ pod: PodKey) -> UnservedPod? {
        var (low, high) = (0, self.plan.unserved.count)
        while low < high {
            let middle = (low + high) / 2
            if self.plan.unserved[middle].pod < pod { low = middle + 1 } else { high = middle }
        }
        return low < self.plan.unserved.count && self.plan.unserved[low].pod == pod ? self.plan.unserved[low] : nil
    }

    // MARK: JSON

    /// The members to add to the plan's JSON document.
    func members() -> [ReportValue.Member] {
        [
            .init("purchases", .array(self.plan.purchases.map(self.value(of:)))),
            .init("unserved", .array(self.plan.unserved.map(Self.value(of:)))),
            .init("bill", self.billValue),
        ]
            + (self.plan.knownMarkets.isEmpty
                ? [] : [.init("spotMarkets", .array(self.plan.knownMarkets.map(Self.value)))])
    }

    private static func value(of offering: NodeOffering) -> ReportValue {
        func number(_ value: Double?) -> ReportValue { .number(((value ?? 0) * 10_000).rounded() / 10_000) }
        let evidence = offering.lesson?.evidence
        return .object([
            .init("pool", .string(offering.pool)), .init("instanceType", .string(offering.key.instanceType)),
            .init("zone", .string(offering.key.zone)),
            .init("interruptionsPerHour", number(offering.interruptionsPerHour)),
            .init("machineHours", number(evidence?.machineHours)), .init("shortages", number(evidence?.shortages)),
            .init("soldOutAnswers", number(evidence?.soldOutAnswers)),
        ])
    }

    private var billValue: ReportValue {
        .object([
            .init("pricePerHourUSD", Self.usd(self.plan.pricePerHourMicroUSD)),
            .init("expectedCostPerHourUSD", Self.usd(self.plan.expectedCostPerHourMicroUSD)),
            .init("lowerBoundPerHourUSD", Self.usd(self.plan.lowerBoundPerHourMicroUSD)),
            .init("hoursPerWeek", .number(self.hoursPerWeek)),
            .init("pricePerMonthUSD", .number(self.month)),
            .init("onDemandPricePerMonthUSD", self.onDemandMonth.map(ReportValue.number) ?? .null),
        ])
    }

    /// The monthly cost with on-demand prices; nil if a node cannot be bought on demand.
    private var onDemandMonth: Double? { self.monthlyUSD(\.onDemandPricePerHourMicroUSD) }

    private func value(of purchase: Purchase) -> ReportValue {
        let kept = purchase.keptHoursPerWeek.map { [ReportValue.Member("keptHoursPerWeek", .number($0))] } ?? []
        let estimate = purchase.isPriceEstimated ? [ReportValue.Member("priceIsEstimate", .bool(true))] : []
        return .object(
            [
                .init("pool", .string(purchase.pool)),
                .init("instanceType", .string(purchase.offering.instanceType)),
                .init("zone", .string(purchase.offering.zone)),
                .init("capacityType", .string(purchase.offering.capacityType.rawValue)),
                .init("nodes", .integer(purchase.nodeCount)),
                .init("gpusEach", .integer(purchase.deviceCount)),
                .init("pricePerHourUSD", Self.usd(purchase.pricePerHourMicroUSD)),
                .init("expectedCostPerHourUSD", Self.usd(purchase.expectedCostPerHourMicroUSD)),
                .init("onDemandPricePerHourUSD", purchase.onDemandPricePerHourMicroUSD.map(Self.usd) ?? .null),
                .init("group", .optional(purchase.group?.description)),
                .init("pods", .strings(purchase.pods.map(\.description))),
            ] + kept + estimate)
    }

    private static func value(of unserved: UnservedPod) -> ReportValue {
        var members: [ReportValue.Member] = [
            .init("pod", .string(unserved.pod.description)),
            .init("reason", .string(unserved.reason.rawValue)),
        ]
        if !unserved.fullPools.isEmpty { members.append(.init("fullPools", .strings(unserved.fullPools.map(\.name)))) }
        return .object(members)
    }

    // MARK: Table

    /// - Parameter highestPrice: What a purchase may cost for each hour of useful work.
    func section(_ style: TableStyle, highestPrice: (Purchase) -> Int64) -> [String] {
        guard !self.plan.purchases.isEmpty else { return [] }
        var columns = AlignedColumns()
        columns.add("NODES", "INSTANCE TYPE", "ZONE", "CAPACITY TYPE", "USD/HOUR", "ON DEMAND", "FOR")
        for purchase in self.plan.purchases {
            columns.add(
                String(purchase.nodeCount), purchase.offering.instanceType, purchase.offering.zone,
                purchase.offering.capacityType.rawValue,
                Self.mark([purchase]) + Self.text(purchase.pricePerHourMicroUSD),
                purchase.onDemandPricePerHourMicroUSD.map {
                    Self.mark([purchase], \.isOnDemandPriceEstimated) + Self.text($0)
                } ?? "-",
                Self.purpose(of: purchase))
        }
        return [style.heading("To buy")] + columns.lines(indentation: 2) + self.bill(upTo: highestPrice)
            + self.plan.knownMarkets.compactMap { offering in
                offering.lesson.map { "  \(offering.key): \($0.evidence.text(correcting: $0.listedRate))" }
            }
    }

    private static func purpose(of purchase: Purchase) -> String {
        if let group = purchase.group { return "gang \(group)" }
        if purchase.isForSpares { return "spares of gangs" }
        return purchase.pods.isEmpty ? "minimum of the pool" : AmountText.count(purchase.pods.count, "pod")
    }

    /// The price, with the expected cost and the lower bound if these differ from it noticeably.
    private var hourlyText: String {
        let (price, expected, least) = (
            self.plan.pricePerHourMicroUSD, self.plan.expectedCostPerHourMicroUSD, self.plan.lowerBoundPerHourMicroUSD
        )
        var text = "\(Self.text(price)) USD per hour"
        if expected - price > price / 100 {
            text += ", or \(Self.text(expected)) with the work that interruptions waste"
        }
        if Self.text(least) != Self.text(0), expected - least > expected / 100 {
            text += "; a better choice of nodes may exist, for \(Self.text(least)) at best"
        }
        return text
    }

    private func bill(upTo highestPrice: (Purchase) -> Int64) -> [String] {
        let hours = Set(self.plan.purchases.map { AmountText.oneDecimal(self.hours(of: $0)) }).sorted()
        let (mark, onDemandMark) = (
            Self.mark(self.plan.purchases), Self.mark(self.plan.purchases, \.isOnDemandPriceEstimated)
        )
        let most: Double = self.monthlyUSD(highestPrice) ?? 0
        let month = mark + Self.dollars(self.month) + (most > self.month ? " to \(Self.dollars(most))" : "")
        let onDemand = self.onDemandMonth.map { ", on demand \(onDemandMark)\(Self.dollars($0))" } ?? ""
        let hasEstimate = !(mark + onDemandMark).isEmpty
        return [
            "  \(mark)\(self.hourlyText)",
            "  \(month) per month at \(hours.joined(separator: " or ")) hours a week\(onDemand)",
        ] + (hasEstimate ? ["  ~ an estimate: set priceFactor or prices in the pool's settings"] : [])
    }

    /// `~` if a sum of these purchases' prices contains an estimate.
    static func mark(_ purchases: [Purchase], _ isEstimate: (Purchase) -> Bool = \.isPriceEstimated) -> String {
        purchases.contains(where: isEstimate) ? "~" : ""
    }

    /// Dollars with two decimals.
    package static func text(_ microUSD: Int64) -> String {
        let cents = microUSD.addingSaturated(5_000) / 10_000
        let rest = cents % 100
        return "\(cents / 100).\(rest < 10 ? "0" : "")\(rest)"
    }

    private static func dollars(_ dollars: Double) -> String {
        guard abs(dollars) < 1e12 else { return "unknown" }
        return "$" + Self.text(Int64((dollars * 1e6).rounded()))
    }
}

extension MarketEvidence {
    /// The learned rate of interruptions, and how much evidence there is.
    package func text(correcting listed: Double) -> String {
        let counts = [self.shortages, self.soldOutAnswers, self.machineHours].map(AmountText.oneDecimal)
        return
            "\(AmountText.oneDecimal(self.rate(correcting: listed) * 100)) interruptions in 100 machine hours, learned from "
            + "\(counts[0]) shortages and \(counts[1]) sold-out answers in \(counts[2]) machine hours"
    }
}
