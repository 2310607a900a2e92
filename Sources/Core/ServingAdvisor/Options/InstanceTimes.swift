/// How long serverless instances are running and busy, if no request has to wait for one.
struct InstanceTimes {
    /// The charged seconds of all requests. Each is rounded up as the platform does.
    private(set) var workSeconds = 0.0
    private(set) var activeSeconds = 0.0
    private(set) var wholeSeconds = 0.0
    /// The number of instances that are kept running without requests.
    private(set) var ready: Int
    /// For the instances that are kept running: the charged seconds of their requests, and their idle seconds.
    private(set) var readyWorkSeconds = 0.0
    private(set) var idleReadySeconds = 0.0
    /// For each 15-second step: the number of running instances, and the number that the requests need.
    private(set) var counts: [Int] = []
    private(set) var needed: [Int] = []

    /// The maximum utilization of instances on platforms where requests queue. Near 1 the queue would grow without
    /// limit.
    private static let mostUse = 0.9

    init(_ load: Load, concurrency: Int, platform: ServerlessPlatform, startSeconds: Double, ready: Int = 0) {
        self.ready = ready
        let unit = platform.roundedToSeconds
        let mean = load.secondsPerRequest
        // If all requests take the same time, that time is rounded up. Otherwise, rounding adds half a unit on average.
        let isWhole = unit == 0 || abs((mean / unit).rounded() * unit - mean) < unit * 1e-6
        let rounded = isWhole ? mean : load.hasEqualRequests ? (mean / unit).rounded(.up) * unit : mean + unit / 2
        let stretch = mean > 0 ? rounded / mean : 1
        self.workSeconds = load.workSeconds * stretch
        var kept = WindowMaximum(length: max(1, platform.idleSeconds / Load.stepSeconds))
        var counts = [Int](repeating: 0, count: load.work.count)
        var required = counts
        var before = ready
        let places = Double(concurrency) * (platform.chargesInstances ? Self.mostUse : 1)
        for step in load.work.indices {
            let (inFlight, seconds) = (load.inFlight(step) * stretch, load.seconds(of: step))
            let needed = inFlight > 0 ? max(1, Int((inFlight / places).rounded(.up))) : 0
            let count = max(ready, kept.add(needed))
            (counts[step], required[step]) = (count, needed)
            self.readyWorkSeconds += min(inFlight, Double(ready * concurrency)) * seconds
            self.idleReadySeconds += Double(max(0, ready - needed)) * seconds
            self.wholeSeconds += Double(count) * seconds + Double(max(0, count - before)) * startSeconds
            before = count
            // Requests on the same instance overlap. The chance that the instance is idle is e^(−n) for an average of n
            // requests in progress (an M/G/∞ queue).
            let busy =
                concurrency == 1
                ? inFlight : Double(needed) * (1 - Self.exponential(-inFlight / Double(max(1, needed))))
            let charged = load.requests[step] / seconds * platform.leastActiveSeconds / Double(max(1, needed))
            let least = charged > 0 ? Double(needed) * (1 - Self.exponential(-min(charged, 50))) : 0
            self.activeSeconds += max(busy, least) * seconds
        }
        (self.counts, self.needed) = (counts, required)
    }

    /// The number of instances that are already running when the recorded traffic starts. Zero if any step in the first
    /// five minutes has no requests.
    var opening: Int {
        let first = self.needed.prefix(300 / Load.stepSeconds)
        return first.contains(0) ? 0 : first.max() ?? 0
    }

    /// The total times for `count` identical services.
    func times(_ count: Int) -> InstanceTimes {
        guard count > 1 else { return self }
        var all = self
        all.ready *= count
        for amount in [
            \InstanceTimes.workSeconds, \.activeSeconds, \.wholeSeconds, \.readyWorkSeconds, \.idleReadySeconds,
        ] { all[keyPath: amount] *= Double(count) }
        return all
    }

    /// The exponential function, computed as a series, so that the result is identical on every operating system and
    /// CPU.
    static func exponential(_ power: Double) -> Double {
        let small = power / 1024
        var (sum, term) = (1.0, 1.0)
        for index in 1...8 {
            term *= small / Double(index)
            sum += term
        }
        return (0..<10).reduce(sum) { value, _ in value * value }
    }
}
