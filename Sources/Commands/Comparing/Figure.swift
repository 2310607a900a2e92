import CommandIO
import PlanReport

/// One measure of what happened and of the replay. Less is better.
struct Figure {
    enum Unit { case seconds, count, amount, dollars }

    enum Verdict: String { case better, same, worse }

    let key: String
    let title: String
    let unit: Unit
    /// Nil if there is nothing to measure.
    let observed: Double?
    let berth: Double?
    /// The difference that the replay's whole seconds and instant calls can cause.
    let noise: Double
    /// False if only the JSON has the figure.
    var isShown: Bool = true

    /// A difference counts if it exceeds the noise and a twentieth.
    var verdict: Verdict {
        guard let observed, let berth, abs(berth - observed) > max(self.noise, observed / 20) else { return .same }
        return berth < observed ? .better : .worse
    }

    /// `40 % less`; empty if the difference does not count.
    var change: String {
        guard let observed, let berth, self.verdict != .same else { return "" }
        let word = self.verdict == .worse ? "more" : self.unit == .count ? "fewer" : "less"
        if self.unit == .count || berth > 3 * observed { return "\(self.text(abs(berth - observed))) \(word)" }
        return "\(NumberText.number(100 * abs(berth - observed) / observed, 0)) % \(word)"
    }

    func text(_ value: Double?) -> String {
        guard let value else { return "-" }
        let largest = max(self.observed ?? 0, self.berth ?? 0)
        let decimals = largest < 100 ? 2 : 0
        return switch self.unit {
        case .seconds: Self.duration(value, inUnitOf: 10 * value < largest ? value : largest)
        case .count: NumberText.number(value, 0)
        case .amount: NumberText.number(value, decimals)
        case .dollars: "$" + NumberText.number(value, decimals)
        }
    }

    static func duration(_ seconds: Double, inUnitOf other: Double? = nil) -> String {
        let units: [(size: Double, name: String)] = [(86_400, "days"), (3600, "h"), (60, "min")]
        let (size, name) = units.first { other ?? seconds >= 2 * $0.size } ?? (1, "s")
        return "\(NumberText.number(seconds / size, seconds < 10 * size ? 1 : 0)) \(name)"
    }
}

extension ReportValue {
    static func rounded(_ value: Double?) -> ReportValue {
        value.map { .number(($0 * 10_000).rounded() / 10_000) } ?? .null
    }
}
