/// Requests per second as recorded by a monitoring system, one rate per step. A rate is nil if it is unknown.
public struct RecordedTraffic: Hashable, Sendable {
    public var startSeconds: Int64
    public var stepSeconds: Int
    public var rates: [Double?]
    /// Output tokens per second, for the same steps; empty for services without tokens.
    public var tokens: [Double] = []
    /// Evenly spaced quantiles of the output tokens per request, ascending.
    public var tokenQuantiles: [Double] = []

    public init(startSeconds: Int64, stepSeconds: Int, rates: [Double?]) {
        self.startSeconds = startSeconds
        self.stepSeconds = stepSeconds
        self.rates = rates
    }

    public var unknownCount: Int { self.rates.count { $0 == nil } }

    /// The traffic from the first to the last known step. Unknown steps get the rate from the same time of the nearest
    /// known day, or the average if there is none.
    ///
    /// - Returns: Nil if no step is known.
    public func traffic() -> Traffic? {
        guard let first = self.rates.firstIndex(where: { $0 != nil }),
            let last = self.rates.lastIndex(where: { $0 != nil })
        else { return nil }
        let known = self.rates[first...last].compactMap(\.self)
        let average = known.reduce(0, +) / Double(known.count)
        var requests: [Double] = []
        var tokens: [Double] = []
        requests.reserveCapacity((last - first + 1) * self.stepSeconds)
        for step in first...last {
            let source = self.rates[step] == nil ? self.sameTime(as: step, in: first...last) : step
            let rate = source.flatMap { self.rates[$0] } ?? average
            requests.append(contentsOf: repeatElement(rate, count: self.stepSeconds))
            guard !self.tokens.isEmpty else { continue }
            tokens.append(contentsOf: repeatElement(source.map { self.tokens[$0] } ?? 0, count: self.stepSeconds))
        }
        return Traffic(
            startSeconds: self.startSeconds + Int64(first * self.stepSeconds), requests: requests, tokens: tokens,
            tokenQuantiles: self.tokenQuantiles, intervalSeconds: self.stepSeconds)
    }

    private func sameTime(as step: Int, in steps: ClosedRange<Int>) -> Int? {
        let day = 86_400 / self.stepSeconds
        for distance in stride(from: day, through: max(day, steps.count), by: day) {
            for other in [step - distance, step + distance] where steps.contains(other) && self.rates[other] != nil {
                return other
            }
        }
        return nil
    }
}
