import SchedulingModel

/// Simulates the replicas and nodes of a service on Kubernetes, in steps of 15 seconds.
///
/// Only amounts of work are simulated here; `ReplicaQueue` simulates single requests. Replicas run on as few nodes as
/// the planner needs for them. Nodes without replicas are removed after 300 seconds.
struct ReplicaTimeline {
    struct Terms {
        var packing: ReplicaPacking
        /// The pool that provides the settings for warm nodes and minimums; nil if none apply.
        var pool: NodePool?
        /// The start of the traffic, in seconds since 1970.
        var trafficStart: Int64 = 0
        /// The number of equal models that share the nodes. Load and replicas are those of one model.
        var modelCount = 1
        /// The number of requests that a replica processes at the same time.
        var concurrency: Int
        var startSeconds: Double
        var bootSeconds: Double
        var minReplicas: Int
        /// Whether the number of replicas stays constant.
        var isFixed = false
        var seed: UInt64

        /// The nodes needed for this number of replicas of each model.
        func nodes(for replicas: Int) -> Int { self.packing.nodes(for: replicas * self.modelCount) }

        /// The pool's minimum number of nodes for each minute of a week that starts with the traffic. Only one value if
        /// the pool has no schedules.
        var minimums: [Int] {
            guard let pool, !pool.schedules.isEmpty else { return [self.pool?.minNodes ?? 0] }
            return (0..<7 * 1440).map { pool.minNodes(atSeconds: self.trafficStart + Int64($0 * 60)) }
        }
    }

    /// The utilization at which the autoscaler aims: requests in progress, as a share of the replica's concurrency.
    /// Like CPU utilization, it never exceeds 1, however many requests wait.
    static let targetUse = 0.7
    /// The time between the cloud's interruption notice and the end of a spot node.
    private static let noticeSeconds = 120.0
    private static let emptyNodeSteps = 300 / Load.stepSeconds

    /// For each step, the number of ready replicas.
    private(set) var ready: [Int] = []
    /// For each step, the waiting requests, in seconds of work.
    private(set) var backlog: [Double] = []
    private(set) var nodes: [Int] = []
    private(set) var nodeSeconds = 0.0
    private(set) var peakNodes = 0
    private(set) var peakReplicas = 0

    /// Replicas that are starting, with the time in seconds at which they are ready.
    private var starting: [(seconds: Double, count: Int)] = []
    private var booting: [(seconds: Double, count: Int)] = []

    init(_ load: Load, _ terms: Terms) {
        let target = Self.targetUse * Double(terms.concurrency)
        // The service ran before the recorded traffic, so it starts with the replicas that the first minutes need.
        let opening = load.work.indices.prefix(Self.emptyNodeSteps).map(load.inFlight).max() ?? 0
        let first = Int((opening / target).rounded(.up))
        let (mostReplicas, mostNodes) = (terms.packing.mostReplicas / terms.modelCount, terms.packing.mostNodes)
        var replicas = min(mostReplicas, terms.isFixed ? terms.minReplicas : max(terms.minReplicas, first))
        var autoscaler = HorizontalPodAutoscaler(minReplicas: terms.minReplicas, target: target)
        autoscaler.begin(with: replicas)
        var neededNodes = WindowMaximum(length: Self.emptyNodeSteps)
        _ = neededNodes.add(terms.nodes(for: replicas))
        var random = SeededGenerator(seed: terms.seed)
        let (minimums, warmNodes) = (terms.minimums, terms.pool?.warmNodes ?? 0)
        var nodes = min(mostNodes, max(terms.nodes(for: replicas) + warmNodes, minimums[0]))
        var (readyCount, waiting) = (replicas, 0.0)
        self.ready.reserveCapacity(load.work.count)
        self.nodes.reserveCapacity(load.work.count)
        self.backlog.reserveCapacity(load.work.count)
        for step in load.work.indices {
            let (now, seconds) = (Double(step * Load.stepSeconds), load.seconds(of: step))
            _ = Self.takeDue(&self.booting, now)
            readyCount += Self.takeDue(&self.starting, now)
            let chance = Double(nodes) * terms.packing.offering.interruptionsPerHour * seconds / 3600
            if chance > 0, random.unit() < chance {
                // A replacement node is bought as soon as the notice arrives.
                let lost = min(readyCount, max(1, terms.packing.replicasPerNode / terms.modelCount))
                readyCount -= lost
                let gap = max(0, terms.bootSeconds - Self.noticeSeconds) + terms.startSeconds
                self.starting.append((now + gap, lost))
            }
            self.ready.append(readyCount)
            self.nodes.append(nodes)
            self.backlog.append(waiting)
            let capacity = Double(readyCount * terms.concurrency) * seconds
            let served = min(capacity, waiting + load.work[step])
            waiting += load.work[step] - served
            self.nodeSeconds += Double(nodes) * seconds
            self.peakNodes = max(self.peakNodes, nodes)
            self.peakReplicas = max(self.peakReplicas, replicas)
            guard !terms.isFixed else { continue }
            let metric = replicas == 0 ? waiting : served / seconds
            let wanted = min(mostReplicas, autoscaler.replicas(current: replicas, ready: readyCount, metric: metric))
            let later = now + Double(Load.stepSeconds)
            if wanted > replicas {
                self.start(wanted - replicas, beside: replicas, nodes: nodes, at: later, terms)
            } else if wanted < replicas {
                readyCount -= self.cancel(replicas - wanted)
            }
            replicas = wanted
            let minimum = minimums[Int(later) / 60 % minimums.count]
            let kept = min(mostNodes, max(neededNodes.add(terms.nodes(for: replicas)) + warmNodes, minimum))
            if kept > nodes { self.booting.append((later + terms.bootSeconds, kept - nodes)) }
            nodes = kept
        }
    }

    /// Removes the entries that are ready by now, and returns their total count.
    private static func takeDue(_ entries: inout [(seconds: Double, count: Int)], _ now: Double) -> Int {
        // In most steps nothing is due, and `contains` is much faster than `removeAll`.
        guard entries.contains(where: { $0.seconds <= now }) else { return 0 }
        defer { entries.removeAll { $0.seconds <= now } }
        return entries.reduce(0) { $0 + ($1.seconds <= now ? $1.count : 0) }
    }

    /// Replicas that fit on running nodes start at once. The others wait for new nodes.
    private mutating func start(_ count: Int, beside replicas: Int, nodes: Int, at now: Double, _ terms: Terms) {
        let up = nodes - self.booting.reduce(0) { $0 + $1.count }
        let places = up * terms.packing.replicasPerNode / terms.modelCount
        let atOnce = min(count, max(0, places - replicas))
        if atOnce > 0 { self.starting.append((now + terms.startSeconds, atOnce)) }
        if count > atOnce { self.starting.append((now + terms.bootSeconds + terms.startSeconds, count - atOnce)) }
    }

    /// Removes replicas: starting ones first, and of these the latest first.
    ///
    /// - Returns: How many of the removed replicas were ready.
    private mutating func cancel(_ count: Int) -> Int {
        var left = count
        while left > 0, let last = self.starting.last {
            let ended = min(left, last.count)
            left -= ended
            if ended == last.count {
                self.starting.removeLast()
            } else {
                self.starting[self.starting.count - 1].count -= ended
            }
        }
        return left
    }
}
