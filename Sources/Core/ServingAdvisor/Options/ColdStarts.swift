/// Calculates the share of requests that wait for a serverless instance to start, for traffic that is too large to
/// simulate in full. A sample of the requests would miss the few seconds in which a burst begins.
///
/// The rules are those of `InstanceQueue`. A place is the capacity for one request. A request that finds no free place
/// starts an instance, and unused places are removed after the idle time.
enum ColdStarts {
    static func share(of load: Load, _ rules: InstanceQueue.Rules, opening: Int) -> Double {
        var recent = WindowMaximum(length: max(1, rules.idleSeconds / Load.stepSeconds))
        var warm = max(rules.readyPlaces, recent.add(Self.placesInUse(Double(opening * rules.concurrency))))
        var starting: [(readySeconds: Double, count: Int)] = []
        // `owed` is the expected number of requests for which no place has been started yet.
        var (cold, owed) = (0.0, 0.0)
        for step in load.work.indices {
            let busy = load.inFlight(step)
            var used = min(warm, Self.placesInUse(busy))
            var time = Double(step * Load.stepSeconds)
            let end = time + load.seconds(of: step)
            while time < end {
                while let first = starting.first, first.readySeconds <= time {
                    warm += starting.removeFirst().count
                    used = warm
                }
                let rate = load.requests[step] / load.seconds(of: step) * Self.chanceThatAllAreBusy(warm, busy)
                let next = min(
                    end, starting.first?.readySeconds ?? time + (rate > 0 ? max(1, rules.startSeconds) : .infinity))
                cold += rate * (next - time)
                owed += rate * (next - time)
                if owed >= 1 {
                    let count = Int((owed / Double(rules.concurrency)).rounded(.up)) * rules.concurrency
                    starting.append((time + rules.startSeconds, count))
                    owed = 0
                }
                time = next
            }
            warm = max(rules.readyPlaces, recent.add(used))
        }
        return load.requestCount > 0 ? min(1, cold / load.requestCount) : 0
    }

    /// Estimates the peak number of concurrent requests: the average plus four standard deviations.
    private static func placesInUse(_ busy: Double) -> Int { Int((busy + 4 * busy.squareRoot()).rounded(.up)) }

    /// The probability that all `places` are in use, if `busy` requests are in progress on average. This is Erlang's
    /// loss formula, which holds for any distribution of request durations.
    static func chanceThatAllAreBusy(_ places: Int, _ busy: Double) -> Double {
        guard places > 0 else { return 1 }
        guard busy > 0, Double(places) < busy + 3 * busy.squareRoot() + 3 else { return 0 }
        var (sum, term, left) = (1.0, 1.0, Double(places))
        while term > sum * 1e-4 {
            term *= left / busy
            sum += term
            left -= 1
        }
        return 1 / sum
    }
}
