import SchedulingModel

/// Simulates the latency of single requests on Kubernetes. Each request is sent to a random replica, as kube-proxy
/// does, and waits there until the replica can process it.
///
/// If there are many replicas, only a few are simulated, with their share of the requests. This is exact enough,
/// because all replicas have separate queues and equal load.
struct ReplicaQueue {
    private let timeline: ReplicaTimeline
    private let concurrency: Int
    private let load: Load
    private let secondsPerRequest: Double
    private var random: SeededGenerator
    /// For each replica, a min-heap of the times at which its places become free. A place is the capacity for one
    /// concurrent request.
    private var places: [Double] = []
    private var replicaCount = 0
    private var step = -1

    private static let replicaLimit = 32
    private static let placeLimit = 4096

    private init(_ timeline: ReplicaTimeline, _ load: Load, concurrency: Int, seed: UInt64) {
        self.timeline = timeline
        self.load = load
        self.secondsPerRequest = load.secondsPerRequest
        self.concurrency = min(concurrency, Self.placeLimit)
        self.random = SeededGenerator(seed: seed &+ 1)
    }

    static func sample(
        _ timeline: ReplicaTimeline, _ load: Load, concurrency: Int, _ arrivals: Arrivals
    ) -> LatencySample {
        var queue = ReplicaQueue(timeline, load, concurrency: concurrency, seed: arrivals.seed)
        let part = Double(queue.concurrency) / Double(concurrency)
        // For each step, the share of the requests that goes to the simulated replicas.
        let shares = timeline.ready.map { part * Double(queue.simulated($0)) / Double(max(1, $0)) }
        var drawn = arrivals
        drawn.expectedCount = 0
        for step in shares.indices {
            drawn.shares[step] *= shares[step]
            drawn.expectedCount += load.requests[step] * shares[step]
        }
        var stretches: [(early: LatencySample, late: LatencySample, requests: Double)] = []
        var (settled, rest) = (0.0, 0.0)
        let target = arrivals.workload[.latencySeconds]
        drawn.forEach(
            in: drawn.isComplete
                ? [drawn.whole]
                : drawn.stretches(
                    strata: Self.strata(timeline, load, concurrency, target: target), requests: load.requests),
            begin: { stretch in
                let second = stretch.seconds.lowerBound
                queue.begin(at: second)
                // The queues need some time to reach their usual length. Requests before that are not counted.
                settled = second == 0 ? 0 : Double(second) + 10 * queue.secondsPerRequest
                stretches.append((LatencySample(), LatencySample(), stretch.weight))
            },
            arrive: { time, seconds in
                let (latency, isCold) = queue.latency(at: time, seconds)
                rest += 1 / shares[Int(time) / Load.stepSeconds]
                let count = Int(rest)
                rest -= Double(count)
                if time < settled {
                    stretches[stretches.count - 1].early.add(latency, isCold: isCold, count: count)
                } else {
                    stretches[stretches.count - 1].late.add(latency, isCold: isCold, count: count)
                }
            })
        return LatencySample.joined(
            stretches.map { ($0.late.count >= $0.early.count ? $0.late : $0.early, $0.requests) })
    }

    /// Classifies each step for stratified sampling: 3 if waiting requests already miss the latency target, 2 if the
    /// replicas are overloaded, 1 if they are nearly overloaded, otherwise 0.
    private static func strata(_ timeline: ReplicaTimeline, _ load: Load, _ concurrency: Int, target: Double) -> [Int] {
        load.work.indices.map { step in
            let places = Double(timeline.ready[step] * concurrency)
            if timeline.backlog[step] >= places * target { return 3 }
            if timeline.backlog[step] > 1e-6 || load.inFlight(step) > places { return 2 }
            return load.inFlight(step) > 0.8 * places ? 1 : 0
        }
    }

    /// The number of replicas to simulate.
    private func simulated(_ count: Int) -> Int {
        min(max(1, count), Self.replicaLimit, max(1, Self.placeLimit / self.concurrency))
    }

    /// Resets the queues for a simulated period that starts at `second`. A period in the middle of the traffic starts
    /// with the requests that would be in progress or waiting at that time.
    private mutating func begin(at second: Int) {
        self.step = second / Load.stepSeconds
        let ready = self.timeline.ready[self.step]
        (self.places, self.replicaCount) = ([], 0)
        let now = Double(second)
        guard ready > 0 else { return }
        let wait = self.timeline.backlog[self.step] / Double(ready * self.concurrency)
        let busy = second == 0 ? 0 : min(1, self.load.inFlight(self.step) / Double(ready * self.concurrency))
        for _ in 0..<self.simulated(ready) {
            let ends = (0..<self.concurrency).map { _ in
                now + wait + (self.random.unit() < busy ? self.secondsPerRequest * self.random.unit() : 0)
            }
            // A sorted array is a valid heap.
            self.places += ends.sorted()
            self.replicaCount += 1
        }
    }

    private mutating func latency(at time: Double, _ seconds: Double) -> (seconds: Double, isCold: Bool) {
        self.follow(to: time)
        var start = time
        while self.replicaCount == 0, self.step + 1 < self.timeline.ready.count {
            // No replica is ready, so the request waits for the first one.
            start = Double((self.step + 1) * Load.stepSeconds)
            self.follow(to: start)
        }
        let isCold = start > time
        guard self.replicaCount > 0 else { return (start - time + seconds, isCold) }
        let replica = self.replicaCount == 1 ? 0 : self.random.int(in: 0...self.replicaCount - 1)
        start = max(start, self.places[replica * self.concurrency])
        self.replaceFirst(of: replica, with: start + seconds)
        return (start - time + seconds, isCold)
    }

    private mutating func follow(to time: Double) {
        let last = min(Int(time) / Load.stepSeconds, self.timeline.ready.count - 1)
        while self.step < last {
            self.step += 1
            let ready = self.timeline.ready[self.step]
            let count = ready == 0 ? 0 : self.simulated(ready)
            if count > self.replicaCount {
                let free = Double(self.step * Load.stepSeconds)
                let more = (count - self.replicaCount) * self.concurrency
                self.places += [Double](repeating: free, count: more)
            } else if count < self.replicaCount {
                // A replica that is removed still finishes its requests.
                self.places.removeLast((self.replicaCount - count) * self.concurrency)
            }
            self.replicaCount = count
        }
    }

    private mutating func replaceFirst(of replica: Int, with time: Double) {
        let first = replica * self.concurrency
        var parent = 0
        while true {
            var child = 2 * parent + 1
            guard child < self.concurrency else { break }
            if child + 1 < self.concurrency, self.places[first + child + 1] < self.places[first + child] { child += 1 }
            guard self.places[first + child] < time else { break }
            self.places[first + parent] = self.places[first + child]
            parent = child
        }
        self.places[first + parent] = time
    }
}
