/// Simulates the latency of single requests on a serverless platform, which starts an instance if none is free. Each
/// instance can process several requests at a time; the capacity for one request is called a place.
struct InstanceQueue {
    /// How a platform starts and stops instances.
    struct Rules: Hashable {
        var concurrency: Int
        var startSeconds: Double
        /// How long an instance without requests is kept.
        var idleSeconds: Int
        /// The number of instances that are never stopped.
        var ready: Int
        /// Whether idle instances are charged; see `InstanceWaits`.
        var chargesInstances = false

        var readyPlaces: Int { self.ready * self.concurrency }
    }

    private let rules: Rules
    /// The times at which busy places become free. A sorted list is fast enough, because requests of similar length end
    /// in the order in which they started.
    private var busy: [Double] = []
    private var firstBusy = 0
    /// The times at which the idle places became free. The place that became free last is used first.
    private var idle: [Double] = []
    private var firstIdle = 0
    /// For each instance that is starting, the time at which it is ready and the number of its places that no request
    /// waits for yet.
    private var spare: [(ready: Double, count: Int)] = []

    private init(_ rules: Rules) { self.rules = rules }

    /// - Parameter load: The load of one model.
    static func sample(_ instances: InstanceTimes, _ rules: Rules, _ load: Load, _ arrivals: Arrivals) -> LatencySample
    {
        let (all, cold) = self.sampleOfStarts(instances, rules, load, arrivals)
        guard rules.chargesInstances else { return all }
        return InstanceWaits.adding(to: all, cold: cold, instances, rules, load, arrivals)
    }

    /// The latencies of all requests, and of those that wait for an instance to start.
    private static func sampleOfStarts(
        _ instances: InstanceTimes, _ rules: Rules, _ load: Load, _ arrivals: Arrivals
    ) -> (all: LatencySample, cold: LatencySample) {
        guard arrivals.isComplete else {
            let share = ColdStarts.share(of: load, rules, opening: instances.opening)
            var (warm, cold) = (LatencySample(), LatencySample())
            for seconds in arrivals.requestSeconds {
                warm.add(seconds)
                cold.add(rules.startSeconds + seconds, isCold: true)
            }
            return (LatencySample.merged([(warm, 1 - share), (cold, share)]), cold)
        }
        var queue = InstanceQueue(rules)
        // Requests arrive at random, so the peak number of places in use is above the average.
        let busy = Double(instances.opening * rules.concurrency)
        queue.idle = [Double](repeating: 0, count: max(rules.readyPlaces, Int(busy + 4 * busy.squareRoot())))
        var (all, cold) = (LatencySample(), LatencySample())
        arrivals.forEach(in: [arrivals.whole]) { time, seconds in
            let wait = queue.wait(at: time)
            queue.occupy(until: time + wait + seconds)
            all.add(wait + seconds, isCold: wait > 0)
            if wait > 0 { cold.add(wait + seconds, isCold: true) }
        }
        return (all, cold)
    }

    private mutating func wait(at time: Double) -> Double {
        while self.firstBusy < self.busy.count, self.busy[self.firstBusy] <= time {
            self.idle.append(self.busy[self.firstBusy])
            self.firstBusy += 1
        }
        if self.firstBusy > 4096 {
            self.busy.removeFirst(self.firstBusy)
            self.firstBusy = 0
        }
        self.spare.removeAll { instance in
            if instance.ready <= time { self.idle += [Double](repeating: instance.ready, count: instance.count) }
            return instance.ready <= time
        }
        while self.firstIdle < self.idle.count, self.idle[self.firstIdle] < time - Double(self.rules.idleSeconds),
            self.idle.count - self.firstIdle + self.busy.count - self.firstBusy > self.rules.readyPlaces
        {
            self.firstIdle += 1
        }
        if self.firstIdle > 4096 {
            self.idle.removeFirst(self.firstIdle)
            self.firstIdle = 0
        }
        if self.firstIdle < self.idle.count {
            self.idle.removeLast()
            return 0
        }
        // Use a place on an instance that another request has started, or start a new instance.
        if let index = self.spare.firstIndex(where: { $0.count > 0 }) {
            self.spare[index].count -= 1
            return self.spare[index].ready - time
        }
        if self.rules.concurrency > 1 {
            self.spare.append((time + self.rules.startSeconds, self.rules.concurrency - 1))
        }
        return self.rules.startSeconds
    }

    private mutating func occupy(until end: Double) {
        var position = self.busy.count
        while position > self.firstBusy, self.busy[position - 1] > end { position -= 1 }
        self.busy.insert(end, at: position)
    }
}
