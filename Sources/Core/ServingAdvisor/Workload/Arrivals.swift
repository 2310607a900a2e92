import SchedulingModel

/// Generates individual requests from the traffic's request counts. The same seed gives the same requests.
///
/// Within a second, or within an interval with a known count, requests arrive independently of each other. If there are
/// more requests than the limit, only some periods are simulated.
struct Arrivals {
    let traffic: Traffic
    let workload: Workload
    /// For each step, the simulated share of the recorded requests. Above 1 for more traffic than recorded.
    var shares: [Double]
    /// The expected number of requests in all steps together.
    var expectedCount: Double
    var seed: UInt64
    var limit: Int

    /// A period that is simulated.
    struct Stretch {
        var seconds: Range<Int>
        /// The number of requests that the period stands for.
        var weight = 1.0
        /// The period ends early after this many requests.
        var limit = Int.max
    }

    /// The maximum number of requests in one simulated period. It is enough for queues to reach their usual length.
    private static let stretchLimit = 2000

    /// Whether every request is simulated.
    var isComplete: Bool { self.expectedCount <= Double(self.limit) }

    var whole: Stretch { Stretch(seconds: 0..<self.traffic.durationSeconds) }

    /// The possible durations of a request in seconds, each equally likely.
    var requestSeconds: [Double] {
        let answers = self.traffic.tokenQuantiles.isEmpty ? [0] : self.traffic.tokenQuantiles
        return answers.map { self.workload[.secondsPerRequest] + self.workload[.secondsPerToken] * $0 }
    }

    /// Chooses the periods to simulate by stratified sampling. A stratum is a class of steps with similar latency.
    /// Every stratum gets periods, so that rare overloads are neither missed nor given too much weight.
    ///
    /// - Parameters:
    ///   - strata: The stratum of each step, as a small number. Steps with similar latency have the same stratum.
    ///   - requests: For each step, the number of requests.
    func stretches(strata: [Int], requests: [Double]) -> [Stretch] {
        var totals = [Double](repeating: 0, count: (strata.max() ?? 0) + 1)
        for step in strata.indices { totals[strata[step]] += requests[step] }
        // Each stratum gets periods in proportion to the square root of its requests, which favors small strata.
        let perRoot = Double(self.limit / Self.stretchLimit) / totals.reduce(0) { $0 + $1.squareRoot() }
        let weights = totals.map { $0 / max(1, ($0.squareRoot() * perRoot).rounded()) }
        var random = SeededGenerator(seed: self.seed)
        // For each stratum: the requests so far, the periods so far, and the request at which the next period begins.
        var progress = weights.map { (seen: 0.0, count: 0.0, next: $0 * random.unit()) }
        var stretches: [Stretch] = []
        var end = 0
        for (step, stratum) in strata.enumerated() {
            progress[stratum].seen += requests[step]
            while progress[stratum].next < progress[stratum].seen {
                if end <= step { end = strata[step...].firstIndex { $0 != stratum } ?? strata.count }
                let seconds = step * Load.stepSeconds..<min(end * Load.stepSeconds, self.traffic.durationSeconds)
                stretches.append(Stretch(seconds: seconds, weight: weights[stratum], limit: Self.stretchLimit))
                progress[stratum].count += 1
                progress[stratum].next = weights[stratum] * (progress[stratum].count + random.unit())
            }
        }
        return stretches
    }

    /// - Parameters:
    ///   - begin: Called at the start of each period.
    ///   - arrive: Called for each request, with its arrival in seconds since the start of the traffic and the time
    ///     that it takes.
    func forEach(in stretches: [Stretch], begin: (Stretch) -> Void = { _ in }, arrive: (Double, Double) -> Void) {
        var random = SeededGenerator(seed: self.seed)
        let times = self.requestSeconds
        for stretch in stretches {
            begin(stretch)
            var drawn = 0
            for second in stretch.seconds where self.traffic.requests[second] > 0 {
                if drawn == stretch.limit { break }
                let share = self.shares[second / Load.stepSeconds]
                let rate = self.traffic.requests[second] * share
                guard rate > 0 else { continue }
                let isExact = share == 1 && self.traffic.intervalSeconds == 1 && rate == rate.rounded()
                // The gaps between requests are exponentially distributed. If the count is known, they are scaled so
                // that exactly that many requests fit.
                let gaps = isExact ? (0...Int(rate)).map { _ in random.exponential() } : []
                let length = isExact ? gaps.reduce(0, +) : rate
                var (time, index) = ((isExact ? gaps[0] : random.exponential()) / length, 0)
                while drawn < stretch.limit, isExact ? index < gaps.count - 1 : time < 1 {
                    drawn += 1
                    arrive(Double(second) + time, times[times.count == 1 ? 0 : random.int(in: 0...times.count - 1)])
                    index += 1
                    time += (isExact ? gaps[index] : random.exponential()) / length
                }
            }
        }
    }
}
