import SchedulingModel

/// When to request each pool's machines from the provider, and which pools have been listed.
struct PoolLists: Sendable {
    private struct Query {
        var call = RetryState()
        /// Nil if no list is needed.
        var dueMillis: Instant?
        var lastStart = Instant.min
    }

    private var queries: [String: Query] = [:]
    private var answered: Set<String> = []

    /// After this many failed lists, a pool no longer delays purchases for other pools. The pool may refer to a node
    /// group that does not exist.
    private static let attempts = 3

    /// Whether the provider has listed the pool since this process became leader. Until then nothing is bought for the
    /// pool.
    func has(_ pool: String) -> Bool { self.answered.contains(pool) }

    /// Whether every pool has been listed, or has failed to be listed `attempts` times.
    func isComplete(for pools: [NodePool]) -> Bool {
        pools.allSatisfy { self.has($0.name) || self.queries[$0.name]?.call.failures ?? 0 >= Self.attempts }
    }

    mutating func request(_ pool: String, atMillis time: Instant) {
        let due = self.queries[pool]?.dueMillis ?? .max
        self.queries[pool, default: Query()].dueMillis = min(due, time)
    }

    /// Requests a list that begins at least `pauseMillis` after the last one, so that many requests share it.
    mutating func request(_ pool: String, pausingMillis pauseMillis: Int64, _ now: Instant) {
        self.request(pool, atMillis: max(now, (self.queries[pool]?.lastStart ?? .min) + pauseMillis))
    }

    /// Requests lists of pools that have never been listed.
    mutating func requestFirst(of pools: [NodePool], _ now: Instant) {
        for pool in pools where !self.has(pool.name) && self.queries[pool.name] == nil {
            self.request(pool.name, atMillis: now)
        }
    }

    /// - Returns: The pools to list now, sorted by name.
    func due(_ now: Instant) -> [String] {
        self.queries.filter { $0.value.dueMillis ?? .max <= now && $0.value.call.isFree(now) }.keys.sorted()
    }

    mutating func begin(_ id: ActionID, of pool: String, _ now: Instant) {
        self.queries[pool]?.dueMillis = nil
        self.queries[pool]?.lastStart = now
        self.queries[pool]?.call.begin(id)
    }

    func failures(of pool: String) -> Int { self.queries[pool]?.call.failures ?? 0 }

    mutating func failed(_ pool: String, retryAtMillis time: Instant, _ now: Instant) {
        self.queries[pool]?.call.fail(retryAtMillis: time)
        self.request(pool, atMillis: now)
    }

    mutating func succeeded(_ pool: String) {
        self.queries[pool]?.call = RetryState()
        self.answered.insert(pool)
    }

    var deadlines: [Instant] {
        self.queries.values.filter { $0.call.busy == nil }.compactMap { query in
            query.dueMillis.map { max($0, query.call.retryMillis) }
        }
    }
}
