/// Distributes the counts of long intervals over their seconds, without jumps between intervals.
///
/// Within each interval, the rate follows a parabola that keeps the interval's total and joins the neighboring
/// parabolas at both ends. With a constant rate per interval, the simulated replicas would react to jumps that never
/// happened.
/// - SeeAlso: Colella and Woodward (1984), the piecewise parabolic method.
enum SmoothCounts {
    /// - Parameters:
    ///   - rates: The average number of requests per second in each interval.
    ///   - length: The length of an interval in seconds.
    /// - Returns: The requests in each second.
    static func spread(_ rates: [Double], length: Int) -> [Double] {
        guard length > 1, rates.count > 1 else { return rates.flatMap { [Double](repeating: $0, count: length) } }
        let edges = self.edges(rates)
        var requests: [Double] = []
        requests.reserveCapacity(rates.count * length)
        for (index, rate) in rates.enumerated() {
            var (first, last) = (edges[index], edges[index + 1])
            if length <= Self.shortSeconds { (first, last) = Self.withoutOvershoot(first, rate, last) }
            let (slope, curve) = (last - first, 6 * (rate - (first + last) / 2))
            var before = 0.0
            for second in 1...length {
                let part = Double(second) / Double(length)
                let sum = part * (first + part * ((slope + curve) / 2 - part * curve / 3))
                requests.append(max(0, (sum - before) * Double(length)))
                before = sum
            }
        }
        return requests
    }

    /// Intervals up to this length already show the real peaks, so the smoothed curve must not overshoot them.
    private static let shortSeconds = 300

    /// Adjusts the rates at the start and end of an interval, so that the parabola stays between these two rates.
    private static func withoutOvershoot(_ first: Double, _ mean: Double, _ last: Double) -> (Double, Double) {
        let (before, after) = (mean - first, last - mean)
        if before * after <= 0 { return (mean, mean) }
        if abs(before) > 2 * abs(after) { return (mean - 2 * after, last) }
        return abs(after) > 2 * abs(before) ? (first, mean + 2 * before) : (first, last)
    }

    /// The rates at the borders of the intervals. Each is at most three times the lower rate of the adjacent intervals,
    /// because the parabola would become negative otherwise.
    private static func edges(_ rates: [Double]) -> [Double] {
        let last = rates.count - 1
        let inner = (1...last).map { index in
            let (left, right) = (rates[index - 1], rates[index])
            let (before, after) = (rates[max(0, index - 2)], rates[min(last, index + 1)])
            let smooth = (7 * (left + right) - before - after) / 12
            return min(max(smooth, min(left, right)), max(left, right), 3 * min(left, right))
        }
        let end = { (rate: Double, edge: Double) in min(max(0, 2 * rate - edge), 3 * rate) }
        return [end(rates[0], inner[0])] + inner + [end(rates[last], inner[last - 1])]
    }
}
